package nodetest

import (
	"strings"
	"testing"
)

func TestPolicyPagesInChinese(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		english, policy := userAt(t, s.HTTPAddr.String()), string(s.Opts.Policy)
		chinese := english.with("Accept-Language", "zh")
		check := func(c userClient, status int, old, next string, more ...string) browsedPage {
			t.Helper()
			return c.browse(status, "/policy/edit", append(more, "base", "1", "document", strings.Replace(policy, old, next, 1))...)
		}
		const account, variable = "system_id: test,", "${content}"
		check(chinese, 400, account, account+" rate: -1,").shows(" 行：accounts[", "-1 超出范围", "!out of range", `!data-line=""`)
		check(english, 400, account, account+" rate: -1,").shows("document:", "-1 is out of range")
		check(chinese, 400, variable, variable+"${more}").shows("策略：模板有误", "紧挨在一起", "!nothing tells")
		check(chinese, 400, "name: sim,", "name: sim, credentials: other,").shows("credentials 中没有", "!is not among")
		check(chinese, 200, account, "system_id: renamed,").shows("账号 test 会被删除", "!is removed")
		check(chinese, 200, variable, variable+"{name}").shows("会被当作固定文字")
		check(chinese, 400, account, account+" rate: 5,", "step", "apply", "first", "nobody").shows("策略中没有账号", "!has no account")
		chinese.browse(200, "/accounts/test/settings").submit(400, "保存", "set.rate", "2000000").shows("超出范围", "!out of range")
		chinese.browse(200, "/accounts/test/settings").submit(200, "保存", "set.rate", "7")
		chinese.browse(200, "/policy").shows("修改账号 test 的设置", "[节点 n1 的策略文件]", "!account set")
		english.browse(200, "/policy").shows("account set test rate", "[file on n1]")
		// The audit log has only the status of a refusal, because its text can quote private data.
		english.browse(200, "/audit").shows("Change the policy", "failed: 400 Bad Request", "!has no account", "!策略中没有账号")
		chinese.browse(200, "/audit").shows("修改策略", "失败：输入有误（400）", "!Bad Request", "!策略中没有账号")

		chinese.browse(200, "/messages/export.csv").shows("受理时间 (UTC+8),短信编号,账号")
		chinese.browse(200, "/statistics/export.csv?by=class").shows("类别,受理,送达")
		chinese.browse(200, "/templates/SMS_100000001").shows("验证码</dd>")
		english.browse(200, "/templates/SMS_100000001").shows("otp</dd>")
	})
}
