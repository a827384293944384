package wording

import "testing"

func TestChangeReason(t *testing.T) {
	for reason, want := range map[string]string{
		"":                                     "",
		"account limits are wrong: fix":        "account limits are wrong: fix", // an operator's own words
		"account add shop: account add x":      "添加账号 shop：account add x",
		"account set shop bind.from rate":      "修改账号 shop 的设置（允许的来源地址、速率（条/秒））",
		"account password shop --finish":       "停用账号 shop 的旧密码",
		"account password shop is lost":        "account password shop is lost",
		"price set otp own":                    "设置单价（验证码, own）",
		"trial with a for 1m0s: rollback to 3": "先在账号 a 上试用 1m0s：恢复为第 3 版",

		"trial of version 7 with a undone: 5 of 9 results are failures (55.6%, usually 1.0%); the limit is 6.0%; refused submits not counted on n2": "第 7 版在账号 a 上试用未通过，已撤回：9 条结果中 5 条失败（55.6%，平时为 1.0%）；上限为 6.0%；未计入节点 n2 拒绝的短信",
	} {
		if got := wordingFor(t, "zh").ChangeReason(reason); got != want {
			t.Errorf("ChangeReason(%q) = %q, want %q", reason, got, want)
		}
		if got := wordingFor(t, "en").ChangeReason(reason); got != reason {
			t.Errorf("English ChangeReason(%q) = %q", reason, got)
		}
	}
}
