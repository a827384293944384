package problems

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// memberRules name the mistakes in one member's setup. Package fitness measures them.
var memberRules = []*rule{
	memberCannotSend("key_refused", "Alibaba Cloud refuses the AccessKey of node {object}", "阿里云拒绝了节点 {object} 的 AccessKey"),
	memberUnfit("key_missing", "Node {object} cannot load its AccessKey", "节点 {object} 无法获取 AccessKey"),
	memberUnfit("no_signature", "The AccessKey of node {object} belongs to a cloud account that has none of the policy's signatures",
		"节点 {object} 的 AccessKey 所属的云账号没有策略中的任何签名"),
	memberCannotSend("sends_refused", "Alibaba Cloud refuses the sends of node {object}", "阿里云拒绝了节点 {object} 的发送请求"),
	memberCannotSend("api_unreachable", "Node {object} cannot reach Alibaba Cloud, although another member can",
		"节点 {object} 无法访问阿里云，而其他成员可以"),

	memberDiffers("callback_secret", "Node {object} has another callback secret than the other members, so it refuses pushed reports",
		"节点 {object} 的回调密钥与其他成员不同，会拒收推送的状态报告"),
	memberDiffers("smpp_tls", "Node {object} differs from the other members in whether SMPP over TLS is on", "节点 {object} 是否启用 SMPP over TLS 与其他成员不一致"),
	memberDiffers("cmpp", "Node {object} differs from the other members in whether CMPP is on", "节点 {object} 是否启用 CMPP 与其他成员不一致"),
	memberDiffers("api", "Node {object} differs from the other members in whether the HTTP API is on", "节点 {object} 是否启用 HTTP 接口与其他成员不一致"),

	expires("ClusterCertificateExpires", "cluster", "The cluster certificate", "集群证书"),
	expires("CertificateExpires", "smpp", "The SMPP certificate", " SMPP 证书"),
	expires("AdminCertificateExpires", "admin", "The certificate of the admin listener", "管理端口证书"),
	expires("HTTPCertificateExpires", "api", "The certificate of the HTTP API", " HTTP 接口证书"),
}

func memberUnfit(reason, en, zh string) *rule {
	return &rule{name: "MemberUnfit", variant: reason, separate: true, kind: adminapi.KindNode, wait: 5 * time.Minute,
		value: gauge("member_unfit", with("reason", reason)), en: en, zh: zh}
}

func memberCannotSend(reason, en, zh string) *rule {
	r := memberUnfit(reason, en, zh)
	r.next = "MemberUnfit." + reason
	return r
}

func memberDiffers(setting, en, zh string) *rule {
	return &rule{name: "MemberDiffers", variant: setting, separate: true, kind: adminapi.KindNode, wait: 15 * time.Minute,
		value: gauge("member_differs", with("setting", setting)), en: en, zh: zh}
}

// expires returns the rule for a listener's certificate. A short-lived certificate is always in its
// last 14 days, so it must also be in the last quarter of its lifetime.
func expires(name, listener, en, zh string) *rule {
	en, zh = en+" of node {object} ", "节点 {object} 的"+zh
	return &rule{
		name: name, kind: adminapi.KindNode, serious: true, next: "CertificateExpires",
		value: timeUntil(listener + "_certificate_expiry_timestamp_seconds"), limit: 14 * 86400,
		base: gauge(listener + "_certificate_lifetime_seconds"), test: belowQuarter,
		describe: func(secondsLeft float64) (string, string) {
			switch {
			case secondsLeft <= 0:
				return en + "has expired", zh + "已过期"
			case secondsLeft < 2*3600:
				return en + "expires within two hours", zh + "将在 2 小时内过期"
			}
			return en + "is valid for only {hours} more hours", zh + "有效期仅剩 {hours} 小时"
		},
	}
}
