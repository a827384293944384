package admintest

import (
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestPolicyPagesInChinese(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		english, policy := UserAt(t, s.HTTPAddr.String()), string(s.Opts.Policy)
		chinese := english.With("Accept-Language", "zh")
		check := func(c UserClient, status int, old, next string, more ...string) BrowsedPage {
			t.Helper()
			return c.Browse(status, "/policy/edit", append(more, "base", "1", "document", strings.Replace(policy, old, next, 1))...)
		}
		const account, variable = "system_id: test,", "${content}"
		check(chinese, 400, account, account+" rate: -1,").Shows(" 行：accounts[", "-1 超出范围", "!out of range", `!data-line=""`)
		check(english, 400, account, account+" rate: -1,").Shows("document:", "-1 is out of range")
		check(chinese, 400, variable, variable+"${more}").Shows("策略：模板有误", "紧挨在一起", "!nothing tells")
		check(chinese, 400, "name: sim,", "name: sim, credentials: other,").Shows("credentials 中没有", "!is not among")
		check(chinese, 200, account, "system_id: renamed,").Shows("账号 test 会被删除", "!is removed")
		check(chinese, 200, variable, variable+"{name}").Shows("会被当作固定文字")
		check(chinese, 400, account, account+" rate: 5,", "step", "apply", "first", "nobody").Shows("策略中没有账号", "!has no account")
		chinese.Browse(200, "/accounts/test/settings").Submit(400, "保存", "set.rate", "2000000").Shows("超出范围", "!out of range")
		chinese.Browse(200, "/accounts/test/settings").Submit(200, "保存", "set.rate", "7")
		chinese.Browse(200, "/policy").Shows("修改账号 test 的设置", "[节点 n1 的策略文件]", "!account set")
		english.Browse(200, "/policy").Shows("account set test rate", "[file on n1]")
		// The audit log has only the status of a refusal, because its text can quote private data.
		english.Browse(200, "/audit").Shows("Change the policy", "failed: 400 Bad Request", "!has no account", "!策略中没有账号")
		chinese.Browse(200, "/audit").Shows("修改策略", "失败：输入有误（400）", "!Bad Request", "!策略中没有账号")

		chinese.Browse(200, "/messages/export.csv").Shows("受理时间 (UTC+8),短信编号,账号")
		chinese.Browse(200, "/statistics/export.csv?by=class").Shows("类别,受理,送达")
		chinese.Browse(200, "/templates/SMS_100000001").Shows("验证码</dd>")
		english.Browse(200, "/templates/SMS_100000001").Shows("otp</dd>")
	})
}
