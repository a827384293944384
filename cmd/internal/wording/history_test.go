package wording

import (
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

func TestReasonOfAnEarlierVersion(t *testing.T) {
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
		if got := wordingFor(t, "zh").ChangeReason(adminapi.PolicyVersion{Reason: reason}); got != want {
			t.Errorf("ChangeReason(%q) = %q, want %q", reason, got, want)
		}
		if got := wordingFor(t, "en").ChangeReason(adminapi.PolicyVersion{Reason: reason}); got != reason {
			t.Errorf("English ChangeReason(%q) = %q", reason, got)
		}
	}
}

func TestReasonOfAVersionWithACommand(t *testing.T) {
	const typed = "rollback to 3: account add x"
	command := adminapi.NewPolicyCommand
	trial := command(adminapi.CommandTrial, "a", "1m0s")
	trialOfRollback := trial
	trialOfRollback.Details = []adminapi.PolicyCommand{command(adminapi.CommandRollback, "1000")}
	for _, tt := range []struct {
		command adminapi.PolicyCommand
		en, zh  string // before the typed words
	}{
		{command(adminapi.CommandApply), "", ""},
		{command(adminapi.CommandEdit, "account add shop"), "account add shop: ", "account add shop："},
		{command(adminapi.CommandAccountAdd, "a: b"), "account add a: b: ", "添加账号 a: b："},
		{command(adminapi.CommandAccountSet, "my shop", "rate", "x"), "account set my shop rate x: ", "修改账号 my shop 的设置（速率（条/秒）、x）："},
		{command(adminapi.CommandPasswordAgain, "a"), "account password a --again: ", "重新生成账号 a 的新密码："},
		{command(adminapi.CommandPriceSet, "otp", "own"), "price set otp own: ", "设置单价（验证码, own）："},
		{trial, "trial with a for 1m0s: ", "先在账号 a 上试用 1m0s："},
		{trialOfRollback, "trial with a for 1m0s: rollback to 1000: ", "先在账号 a 上试用 1m0s：恢复为第 1000 版："},
	} {
		for code, want := range map[string]string{"en": tt.en, "zh": tt.zh} {
			if got := wordingFor(t, code).ChangeReason(adminapi.PolicyVersion{Command: &tt.command, OperatorReason: typed}); got != want+typed {
				t.Errorf("%s reason of %v = %q, want %q", code, tt.command, got, want+typed)
			}
		}
	}
}

func TestAuditTranslatesOnlyTheNodesReasons(t *testing.T) {
	const verdict, rollback = "trial of version 7 with a undone: the leader has no journal", "rollback to 3"
	for e, translated := range map[adminapi.AuditEntry]bool{
		{Action: "POST policy", By: "[trial]", Reason: verdict}:                       true,
		{Action: "POST policy", By: "[trial]", Address: "127.0.0.1", Reason: verdict}: false,
		{Action: "POST policy", By: "ann", Reason: verdict}:                           false,
		{Action: "POST brakes", By: "[trial]", Reason: verdict}:                       false,
		{Action: "POST policy", Target: "version=3 base=4", Reason: rollback}:         true,
		{Action: "POST policy", Target: "version=30", Reason: rollback}:               false,
		{Action: "POST policy", Target: "version=3", Reason: "account add x"}:         false,
	} {
		if got := wordingFor(t, "zh").AuditReason(e); (got != e.Reason) != translated {
			t.Errorf("AuditReason(%+v) = %q, want translated = %v", e, got, translated)
		}
	}
}
