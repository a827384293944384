package tracing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	maxQueued     = 16384 // maximum number of queued spans
	maxBatch      = 512   // maximum number of spans per request
	exportEvery   = time.Second
	exportTimeout = 5 * time.Second
	stopGrace     = time.Second // timeout for exporting the remaining spans at shutdown
)

// An exporter posts spans to the collector. It never repeats a request, because the collector may
// have stored the spans of a failed request.
type exporter struct {
	opts    Options
	client  http.Client
	queue   chan *span
	wake    chan struct{} // signals that a full batch is queued
	failing bool          // whether the last request failed (used only by Run)

	exported, failed, dropped prometheus.Counter
}

func newExporter(o Options) *exporter {
	spans := promauto.With(o.Registerer).NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_tracing_spans_total",
		Help: "Spans by result: exported, failed (the request to the collector failed) or dropped (the queue was full).",
	}, []string{"result"})
	return &exporter{
		opts: o, queue: make(chan *span, maxQueued), wake: make(chan struct{}, 1),
		client: http.Client{
			Timeout: exportTimeout, Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 30 * time.Second},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		exported: spans.WithLabelValues("exported"), failed: spans.WithLabelValues("failed"), dropped: spans.WithLabelValues("dropped"),
	}
}

// add queues a span. It never blocks.
func (e *exporter) add(s *span) {
	select {
	case e.queue <- s:
	default:
		e.dropped.Inc()
	}
	if len(e.queue) >= maxBatch {
		select {
		case e.wake <- struct{}{}:
		default:
		}
	}
}

// Run exports spans until ctx ends. It then exports the queued spans for at most one second.
func (e *exporter) Run(ctx context.Context) {
	defer e.client.CloseIdleConnections()
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	context.AfterFunc(ctx, func() { time.AfterFunc(stopGrace, cancel) })
	for tick := time.Tick(exportEvery); ctx.Err() == nil; {
		select {
		case <-tick:
		case <-e.wake:
		case <-ctx.Done():
		}
		e.flush(late)
	}
	e.flush(late)
}

// flush exports the queued spans. It does not wait for more spans.
func (e *exporter) flush(ctx context.Context) {
	for left := len(e.queue); left > 0 && ctx.Err() == nil; left -= maxBatch {
		spans := make([]*span, min(left, maxBatch))
		for i := range spans {
			spans[i] = <-e.queue
		}
		err := e.post(ctx, spans)
		if err != nil && !e.failing {
			e.opts.Log.Warn("cannot export traces; check traces.endpoint and the collector", "err", err)
		}
		if e.failing = err != nil; e.failing {
			e.failed.Add(float64(len(spans)))
		} else {
			e.exported.Add(float64(len(spans)))
		}
	}
}

func (e *exporter) post(ctx context.Context, spans []*span) error {
	body, err := encode(e.opts.Node(), spans)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.opts.Endpoint, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := e.client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, 1<<16) // reading the body lets the client reuse the connection
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("the collector answered with HTTP status %d", resp.StatusCode)
	}
	return nil
}

// withoutURL removes the URL from an error, because the URL can contain a secret.
func withoutURL(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		return u.Err
	}
	return err
}
