package doctor

import (
	"context"
	"net/http"
	"time"

	"smppbridge/bridge/provider/httpcall"
)

// checkHTTP checks a provider's connection, certificate and clock with one unsigned request.
func (p *probe) checkHTTP(ctx context.Context, maxClockOffset time.Duration) {
	began := time.Now()
	header, err := p.head(ctx)
	if err != nil {
		p.failEndpoint(err)
		return
	}
	p.ok("endpoint", p.sprintf("%s: %s answers in %d ms", p.label(), p.Addr, time.Since(began).Milliseconds()))
	if date, err := http.ParseTime(header.Get("Date")); err == nil {
		p.checkClock(max(began.Sub(date), time.Until(date)), maxClockOffset)
	}
}

func (p *probe) head(ctx context.Context) (http.Header, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodHead, p.url().String(), nil)
	if err != nil {
		return nil, err
	}
	proxy, err := httpcall.ProxyFor(req.URL)
	if err != nil {
		return nil, err
	}
	client := httpcall.New(httpcall.Config{Proxy: proxy, Timeout: p.Timeout})
	defer client.CloseIdleConnections()
	resp, err := client.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	return resp.Header, resp.Body.Close()
}
