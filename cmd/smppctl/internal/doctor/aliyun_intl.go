package doctor

import (
	"context"

	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/aliyunintl"
	"smppbridge/bridge/provider"
)

// checkAliyunIntl checks a route to Alibaba Cloud's international API. It first checks that the
// endpoint is reachable. It then tests the AccessKey by querying a made-up message id. No SMS
// is sent.
func (p *probe) checkAliyunIntl(ctx context.Context) {
	p.checkHTTP(ctx, failClockOffset)
	if p.failed() || p.keys == nil || !p.awaitKey(ctx) {
		return
	}
	client, err := aliyunintl.New(aliyun.Config{
		Routes: []aliyun.Route{{Name: p.Name, Endpoint: p.Addr, Plain: p.Plain, Credentials: p.keys, Timeout: p.Timeout}},
	})
	if err == nil {
		_, err = client.Query(ctx, provider.Query{Route: p.Name, BizID: "1"})
	}
	p.reportQuery("QueryMessage", err)
}
