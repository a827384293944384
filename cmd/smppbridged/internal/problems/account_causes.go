package problems

import (
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

const (
	signatureEN = "the credentials are wrong, or a gateway changes the request, such as its Host header"
	signatureZH = "密钥错误，或网关改动了请求（如 Host 头）"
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
var accountCauses = []*rule{
	accountCause("aliyun", "balance", `isv\.AMOUNT_NOT_ENOUGH`, "the balance is too low", "余额不足"),
	accountCause("tencent", "balance", `FailedOperation\.InsufficientBalanceInSmsPackage`, "the balance is too low", "余额不足"),
	accountCause("aliyun", "balance", `isv\.OUT_OF_SERVICE`, "the service is suspended, so check the balance", "业务停机，请检查余额"),
	ofMachine(accountCause("aliyun", "key", `InvalidAccessKeyId.*|InvalidSecurityToken|no_credentials`,
		"the credentials are missing, wrong or expired", "密钥缺失、错误或已过期")),
	ofMachine(accountCause("aliyun", "key", `SignatureDoesNotMatch|IncompleteSignature`, signatureEN, signatureZH)),
	accountCause("tencent", "key", `AuthFailure`, signatureEN, signatureZH),
	ofMachine(accountCause("aliyun", "permission", `isp\.RAM_PERMISSION_DENY|NoPermission.*|Forbidden.*`, "the credentials lack a permission", "密钥缺少权限")),
	ofMachine(accountCause("aliyun", "address", `isv\.DENY_IP_RANGE`, "the node's IP address is not allowed", "节点的 IP 地址被禁止")),
	accountCause("aliyun", "limit", `isv\.(DAY|MONTH)_LIMIT_CONTROL`, "the daily or monthly limit is reached", "已达到日或月发送限额"),
	ofMachine(accountCause("aliyun", "clock", `InvalidTimeStamp.*`, "the node's clock is wrong", "节点时钟不准")),
	accountRefusal("aliyun", "", "", with("code", accountErrors), "", ""),
	accountRefusal("tencent", "tencent", "", with("class", "account"), "", ""),
}

func ofMachine(r *rule) *rule {
	r.ofMachine = true
	return r
}

// DependsOnMachine reports whether Alibaba Cloud may refuse only some members with a code. Each
// machine has its own key, address and clock, and a RAM policy can list addresses.
func DependsOnMachine(code string) bool {
	family, _, _ := strings.Cut(code, ".")
	return slices.ContainsFunc(accountCauses, func(r *rule) bool {
		codes := r.value.filters[0].pattern
		return r.ofMachine && (codes.MatchString(code) || codes.MatchString(family))
	})
}

func accountCause(provider, next, codes, en, zh string) *rule {
	return accountRefusal(provider, codes, "RouteStopped."+next, with("code", codes), ": "+en, "："+zh)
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
