package consoletest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOperatorKeepsAPasswordAndRemovesTheAccount(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/accounts/new/form")
		b.fill("[name=account]", "lis")
		b.chooseSignature()
		b.fill("[name=password]", "lis2009")
		b.follow("main button", b.say("Add the account", "添加账号"))
		must(t, n.client("lis", "lis2009", "13800138001").Run())

		b.open(n.console() + "/accounts/lis/password")
		b.checkForm()
		b.fill("#existing [name=password]", "lis2010")
		b.follow("#existing button", b.say("Use this password", "使用该密码"))
		b.fits()
		must(t, n.client("lis", "lis2010", "13800138002").Run())
		b.follow("main a", b.say("See who", "查看仍使用旧密码"))
		b.see("#password", b.say("was last used", "最近一次使用"))

		b.open(n.console() + "/accounts/lis/settings")
		b.follow("main a", b.say("Remove…", "删除账号…"))
		b.checkForm()
		b.follow("main button", b.say("Remove the account", "删除账号"))
		b.see("h1", b.say("is removed", "已删除账号 lis"))
		b.fits()
		if strings.Contains(n.ctl("policy", "show"), "system_id: lis") {
			t.Error("the policy still has the account")
		}
	})
}

func TestOperatorSetsAPriceAndAddsASignature(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/statistics")
		b.follow("main a", b.say("Prices…", "单价…"))
		b.retype(`[name="price.otp"]`, "0.077")
		b.checkForm()
		n.changes(1, []string{"cost: 0.077"}, func() { b.follow("main button", b.say("Save", "保存")) })
		b.fits()

		doc := strings.NewReplacer(", 速通银行]", "]", "sign_name: 速通银行", "sign_name: 阿里云测试", "signatures: [速通银行]", "signatures: [阿里云测试]")
		file := filepath.Join(t.TempDir(), "policy.yaml")
		must(t, os.WriteFile(file, []byte(doc.Replace(n.ctl("policy", "show"))), 0o600))
		n.ctl("policy", "apply", "--yes", file)
		b.open(n.console() + "/templates")
		b.follow("main a", b.say("Add a signature…", "添加签名…"))
		b.fill("[name=signature]", "速通银行")
		b.checkForm()
		n.changes(1, []string{"速通银行"}, func() { b.follow("main button", b.say("Add the signature", "添加签名")) })
		b.fits()
	})
}
