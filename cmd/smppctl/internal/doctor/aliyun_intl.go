package doctor

import (
	"context"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/aliyunintl"
)

// checkAliyunIntl checks a route to Alibaba Cloud's international API. It first checks that the
// endpoint is reachable. It then tests the AccessKey by querying a made-up message id. No SMS
// is sent.
func (p *probe) checkAliyunIntl(ctx context.Context) {
	p.checkHTTP(ctx, failClockOffset)
	if p.failed() || p.keys == nil || !p.awaitKey(ctx) {
		return
	}
	route := aliyun.Route{Name: p.Name, Endpoint: p.Addr, Plain: p.Plain, Credentials: p.keys, Timeout: p.Timeout}
	p.reportQuery("QueryMessage", TryAliyunIntl(ctx, aliyun.Config{Routes: []aliyun.Route{route}}))
}

// TryAliyunIntl checks that the international API accepts the AccessKey of the only route in cfg.
// It sends no SMS.
func TryAliyunIntl(ctx context.Context, cfg aliyun.Config) error {
	client, err := aliyunintl.New(cfg)
	if err != nil {
		return err
	}
	_, err = client.Query(ctx, provider.Query{Route: cfg.Routes[0].Name, BizID: "1"})
	return err
}
