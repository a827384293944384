package doctor

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/configs"
)

// tencentClockOffset is the maximum clock skew that Tencent Cloud accepts.
const tencentClockOffset = 5 * time.Minute

// A tencentRefusal is an error of package tencent.
type tencentRefusal interface {
	error
	WrongKey() bool
	WrongAppID() bool
}

// checkTencent checks that Tencent Cloud is reachable. It then tests the key and the SdkAppId with one query
// for a made-up message. Any other error is only a warning, because a key may be limited to sending.
func (p *probe) checkTencent(ctx context.Context) {
	p.checkHTTP(ctx, tencentClockOffset)
	if p.failed() || p.tencentKey == nil {
		return
	}
	// A machine that joins a cluster has no policy yet. It can still test the key, because the API
	// authenticates a call before it looks at the application.
	settings := configs.RouteTencent{AppID: "0", Region: "ap-guangzhou"}
	route := p.route()
	if route != nil {
		settings = route.Tencent
	}
	err := p.queryTencent(ctx, settings)
	refusal, refused := errors.AsType[tencentRefusal](err)
	wrongAppID := refused && refusal.WrongAppID()
	if err == nil || wrongAppID && route == nil {
		p.ok("keys", p.sprintf("%s: the API accepts credentials.%s", p.label(), p.Credentials))
		return
	}
	text := p.sprintf("%s: %s", p.label(), p.cannot("query", err.Error()))
	switch {
	case wrongAppID:
		p.add(Fail, "keys", text, p.sprintf("Set the route's tencent.app_id to the SdkAppId of an SMS application in the account of credentials.%s.", p.Credentials))
	case refused && refusal.WrongKey():
		p.add(Fail, "keys", text, p.sprintf("Put a valid SecretId and SecretKey from Tencent Cloud's CAM console into the file of credentials.%s. The SMS application's AppKey does not work.", p.Credentials))
	default:
		p.add(Warn, "keys", text, p.sprintf("The key and the SdkAppId are not confirmed, so send a test message. If the key may only send, also allow sms:PullSmsSendStatusByPhoneNumber, which the node needs when a report is lost."))
	}
}

func (p *probe) queryTencent(ctx context.Context, settings configs.RouteTencent) error {
	client := tencent.New(tencent.Config{Keys: map[string]*tencent.KeyFile{p.Credentials: p.tencentKey}})
	err := client.SetRoutes([]configs.Route{{
		Name: p.Name, Endpoint: p.Addr, Plain: p.Plain, Credentials: p.Credentials, Timeout: configs.Duration(p.Timeout), Tencent: settings,
	}})
	if err != nil {
		return err
	}
	_, err = client.Query(ctx, provider.Query{Route: p.Name, International: "86" + ProbePhone, BizID: "1", Begun: time.Now()})
	return err
}
