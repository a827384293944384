package doctor

import (
	"context"
	"slices"

	"smppbridge/bridge/aliyun"
	"smppbridge/bridge/aliyunintl"
	"smppbridge/bridge/provider"
)

// checkAliyunIntl checks that a route's endpoint at Alibaba Cloud's international site is
// reachable. It then tests the AccessKey without sending an SMS, by querying a made-up message
// id.
func (p *probe) checkAliyunIntl(ctx context.Context) {
	p.checkHTTP(ctx, failClockOffset)
	failed := slices.ContainsFunc(p.findings, func(f Finding) bool { return f.Result == Fail })
	if failed || p.keys == nil || !p.awaitKey(ctx) {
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
