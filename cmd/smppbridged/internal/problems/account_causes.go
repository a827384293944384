package problems

import (
	"cmp"
	"strings"
	"time"

	"smppbridge/cmd/internal/accounterror"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// connectionCauses are variants of the rule RouteFails for a route that cannot connect. The last
// one also covers faults that only a newer leader knows.
var connectionCauses = func() (list []*rule) {
	for name := range strings.FieldsSeq(`dns refused blocked proxy_unreachable proxy_login proxy_denied proxy_tunnel
		handshake not_tls unknown_ca certificate_name certificate_time .*`) {
		words := wording.Languages()
		list = append(list, &rule{
			name: "RouteFails", variant: name, kind: adminapi.KindRoute, serious: true, wait: time.Minute, keep: 10 * time.Minute,
			value: gauge("bridge_route_disconnected", with("fault", name)), cause: "RouteStopped", over: routeSends, next: "RouteFails.connect",
			en: strings.TrimSpace("Route {object} cannot connect. " + words[wording.English].Word("fault."+name, "")),
			zh: "通道 {object} 无法建立连接。" + words["zh"].Word("fault."+name, ""),
		})
	}
	return list
}()

// accountCauses are variants of the rule RouteStopped that name the cause. If several variants
// of a rule match, the first one in metricRules describes the problem.
var accountCauses = func() (list []*rule) {
	for _, cause := range accounterror.Causes() {
		codes := accounterror.Labels(cause)
		list = append(list, accountCause("aliyun", cmp.Or(releasedVariants[cause], codes), codes, cause))
	}
	const noPackage = `FailedOperation\.InsufficientBalanceInSmsPackage`
	return append(list,
		accountCause("tencent", noPackage, noPackage, accounterror.NoBalance),
		accountCause("tencent", "AuthFailure", "AuthFailure", accounterror.Signature),
		accountRefusal("aliyun", "", "", with("code", accounterror.Labels(accounterror.Causes()...)), "", ""),
		accountRefusal("tencent", "tencent", "", with("class", "account"), "", ""))
}()

// releasedVariants has the names by which members of older releases exchange the readings for a
// cause, where these differ from its codes. They are only names, and select nothing.
var releasedVariants = map[accounterror.Cause]string{
	accounterror.BadKey:     `InvalidAccessKeyId.*|InvalidSecurityToken|no_credentials`,
	accounterror.Permission: `isp\.RAM_PERMISSION_DENY|NoPermission.*`,
	accounterror.Limit:      `isv\.(DAY|MONTH)_LIMIT_CONTROL`,
	accounterror.NotOpened:  `isv\.PRODUCT_UN_SUBSCRIPT|isv\.PRODUCT_UNSUBSCRIBE|isv\.ACCOUNT_NOT_EXISTS`,
}

func accountCause(provider, variant, codes string, cause accounterror.Cause) *rule {
	words := wording.Languages()
	en, zh := words[wording.English].Text(cause.Clause), words["zh"].Text(cause.Clause)
	return accountRefusal(provider, variant, strings.TrimPrefix(cause.Step, "next."), with("code", codes), ": "+en, "："+zh)
}

// accountRefusal returns a variant of the rule RouteStopped. The texts end its descriptions.
func accountRefusal(provider, variant, next string, codes filter, en, zh string) *rule {
	name := map[string]struct{ en, zh string }{"aliyun": {"Alibaba Cloud", "阿里云"}, "tencent": {"Tencent Cloud", "腾讯云"}}[provider]
	return &rule{
		name: "RouteStopped", variant: variant, kind: adminapi.KindRoute, serious: true, keep: 12 * time.Minute,
		value: increase(provider+"_calls_total", 5, codes), over: accountAccepted, next: next,
		en: name.en + " refused the account of route {object}" + en,
		zh: name.zh + "拒绝了通道 {object} 的账号" + zh,
		partly: &rule{
			name: "RouteStopped", kind: adminapi.KindRoute, next: "RouteStopped.partly",
			en: "Route {object} works, but " + name.en + " refused a call in the last 5 minutes" + en,
			zh: "通道 {object} 可用，但最近 5 分钟内有个别调用被" + name.zh + "拒绝" + zh,
		},
	}
}
