package problems

import (
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// recipientErrors matches the errs of receipts that are about one phone. Package streak has the same
// list.
const recipientErrors = "033|038|039|040|043|10[1-7]"

// A streak reads the times of an account's latest failure and success, for one kind of attempt.
type streak struct{ lastFailure, lastSuccess *rule }

func newStreak(kind string) *streak {
	read := func(name, metric string) *rule {
		return &rule{name: name, variant: kind, kind: adminapi.KindAccount, value: gauge(metric, with("kind", kind))}
	}
	return &streak{read("LastFailure", "bridge_last_failure_timestamp_seconds"), read("LastSuccess", "bridge_last_success_timestamp_seconds")}
}

var (
	submits, logins  = newStreak("submit"), newStreak("login")
	messages, phones = newStreak("message"), newStreak("phone")
	texts, longTexts = newStreak("text"), newStreak("long_text")

	streakRules = []*rule{
		submits.lastFailure, submits.lastSuccess, logins.lastFailure, logins.lastSuccess,
		messages.lastFailure, messages.lastSuccess, phones.lastFailure, phones.lastSuccess,
		texts.lastFailure, texts.lastSuccess, longTexts.lastFailure, longTexts.lastSuccess,
	}
)

// recentFailures measures failures among the latest attempts. The highest count of a node decides.
func recentFailures(kind string) measure { return gauge("bridge_recent_failures", with("kind", kind)) }

// recentRefusals measures refusals. Each node counts only its own, so the counts add up.
func recentRefusals(kind string) measure {
	m := recentFailures(kind)
	m.partial = true
	return m
}

// refusedEarlier follows a refused batch or wording. Other accepted messages do not show that the next one
// will pass, so they give no all-clear.
var refusedEarlier = &rule{
	name: "AccountRefused", variant: "past", kind: adminapi.KindAccount,
	en: "{object} submits successfully, but many messages were refused for their texts, fields or numbers in the last 24 hours",
	zh: "{object} 目前可以正常提交，但最近 24 小时内有多条短信因内容、字段或号码有误被拒绝",
}

// accountRules find the accounts whose messages do not go out, however few they send.
var accountRules = []*rule{{
	name: "AccountRefused", variant: "long", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute, keep: 5 * time.Minute,
	value: recentRefusals("long_text"), atLeast: 10, streak: longTexts, afterwards: refusedEarlier, next: "TextsUnmatched",
	en: "{object}: {count} of the latest long texts were accepted but not sent, because they match no template",
	zh: "{object}：最近有 {count} 条长短信已受理，但因没有匹配的模板而未发送",
}, {
	name: "AccountRefused", variant: "texts", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute, keep: 5 * time.Minute,
	value: recentFailures("text"), atLeast: 10, streak: texts, afterwards: refusedEarlier,
	en: "{object}: {count} of the latest submits match no template, or have wrong values for it",
	zh: "{object}：最近有 {count} 条短信因没有匹配的模板或变量取值有误被拒绝",
}, {
	name: "AccountRefused", variant: "batch", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute, keep: 5 * time.Minute,
	value: increase("bridge_invalid_submits_total", 5),
	base:  increase("bridge_submits_total", 5, with("status", "ESME_ROK")), test: aboveBase, atLeast: 20,
	streak: submits, afterwards: refusedEarlier,
	en: "{object}: most submits were refused for their texts, fields or numbers: {count} in 5 minutes",
	zh: "{object}：大部分短信因内容、字段或号码有误被拒绝，5 分钟内共 {count} 条",
}, {
	name: "AccountRefused", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute, keep: 5 * time.Minute,
	value: recentRefusals("submit"), atLeast: 10, streak: submits,
	en: "{object}: at least {count} submits in a row were refused",
	zh: "{object}：已连续至少 {count} 条短信提交被拒绝",
}, {
	name: "LoginsFail", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute,
	value: recentRefusals("login"), atLeast: 10, streak: logins,
	en: "The client of {object} cannot log in: at least {count} logins in a row were refused",
	zh: "{object} 的客户端无法登录：已连续至少 {count} 次被拒绝",
}, {
	name: "BindsRefused", kind: adminapi.KindAccount, wait: 5 * time.Minute,
	value: recentRefusals("any_login"), atLeast: 10, cause: "LoginsFail", next: "LoginsFail",
	en: "At least {count} logins as {object} were refused, perhaps those of a stranger or a second client",
	zh: "以 {object} 的名义登录已至少 {count} 次被拒绝，可能来自陌生地址或另一个客户端",
}, {
	name: "MessagesFail", variant: "latest", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute,
	value: recentFailures("message"), atLeast: 10, streak: messages,
	en: "{object}: the provider or a carrier failed {count} of the latest messages",
	zh: "{object}：最近的短信中有 {count} 条在服务商或运营商处失败",
}, {
	name: "MessagesFail", variant: "phones", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute,
	value: recentFailures("phone"), atLeast: 10, streak: phones,
	en: "{object}: nearly all of the latest phones are reported as unreachable, invalid or blocked",
	zh: "{object}：最近发送的号码几乎全部因关机、空号或被拦截等原因失败",
}}
