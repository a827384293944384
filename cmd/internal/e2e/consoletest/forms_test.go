package consoletest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// onAPhone runs a task in Chinese at the width of a phone. For pictures, it also runs it in English.
func onAPhone(t *testing.T, task func(*testing.T, *browser)) {
	t.Parallel()
	for _, language := range []string{"zh", "en"} {
		if language == "en" && *pictures == "" {
			continue
		}
		t.Run(language, func(t *testing.T) {
			b := startBrowser(t, language)
			b.resize(phoneWidth)
			task(t, b)
		})
	}
}

func withANode(t *testing.T, task func(*testing.T, *browser, *node)) {
	onAPhone(t, func(t *testing.T, b *browser) { task(t, b, startNode(t, t.TempDir())) })
}

// checkForm is like fits, but also checks the accessibility.
func (b *browser) checkForm() {
	b.t.Helper()
	b.fits()
	if faults := b.accessibilityFaults(); len(faults) > 0 {
		b.t.Errorf("page %s: %q", eval[string](b, "location.pathname"), faults)
	}
}

// chooseSignature completes a new account. The form proposes no signature, because other accounts have both.
func (b *browser) chooseSignature() {
	b.t.Helper()
	eval[string](b, `document.querySelector('[name="set.sign_name"]').value = '阿里云测试'`)
}

func (b *browser) tick(selector string) {
	b.t.Helper()
	b.fill(selector, " ")
}

func (b *browser) retype(selector, text string) {
	b.t.Helper()
	eval[string](b, "document.querySelector(%q).value = ''", selector)
	b.fill(selector, text)
}

func (b *browser) confirm(label string) {
	b.t.Helper()
	b.openPanel(label)
	b.follow(confirmButton, label)
}

func (b *browser) secret() string {
	return eval[string](b, "document.querySelector('.secret').innerText")
}

var hashOrVersion = regexp.MustCompile(`\$argon2[^"]*|# smppbridge policy version \d+`)

// changes runs a step, and checks the lines that it adds to the policy. The step may replace only
// the given number of lines.
func (n *node) changes(removed int, added []string, step func()) {
	n.t.Helper()
	lines := func() []string {
		return strings.Split(hashOrVersion.ReplaceAllString(n.ctl("policy", "show"), "HASH"), "\n")
	}
	before := lines()
	step()
	after := lines()
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		before, after = before[1:], after[1:]
	}
	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		before, after = before[:len(before)-1], after[:len(after)-1]
	}
	if len(before) != removed || len(after) != len(added) {
		n.t.Fatalf("the step replaces %q with %q; want %d lines replaced with %q", before, after, removed, added)
	}
	for i, text := range added {
		if !strings.Contains(after[i], text) {
			n.t.Errorf("new line = %q, want it to contain %q", after[i], text)
		}
	}
}

// client returns an SMPP client that submits one message to a phone and waits for its receipt.
func (n *node) client(account, password, phone string) *exec.Cmd {
	cmd := exec.CommandContext(n.t.Context(), filepath.Join(*bin, "smppctl"), "send", "--addr", n.Addr("SMPP"), "--account", account, "--phone", phone, "--text", "hello", "--wait", "10m")
	cmd.Env = []string{"SMPP_PASSWORD=" + password}
	return cmd
}

func TestOperatorAddsAnAccountAndChangesItsPassword(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/accounts")
		b.fits()
		b.follow("main a", b.say("Add…", "添加…"))
		b.fill("[name=account]", "crm")
		b.chooseSignature()
		b.fill(`[name="set.bind.from"]`, "localhost")
		add := b.say("Add the account", "添加账号")
		b.follow("main button", add)
		b.see("#fault", b.say("IP allowlist:", "请输入 IP 地址或网段"))
		b.checkForm()
		b.retype("[aria-invalid]", "127.0.0.1")
		n.changes(0, []string{"system_id: crm", "password_hash", `bind: {from: ["127.0.0.1"]}`, "sign_name: 阿里云测试", "signatures: [阿里云测试]", "ton_1: national"}, func() { b.follow("main button", add) })
		b.see(".copies", n.Addr("SMPP"))
		b.checkForm()

		n.ctl("pause", "account", "crm") // The client stays bound, because its receipt does not come.
		old := n.client("crm", b.secret(), customerPhone)
		must(t, old.Start())
		b.follow("main a", b.say("Open the account", "打开账号"))
		b.follow("main a", b.say("Password…", "密码…"))
		await(t, func() error {
			if out := n.ctl("binds"); !strings.Contains(out, "crm") {
				return fmt.Errorf("binds: %s", out)
			}
			return nil
		})
		n.changes(0, []string{"old_password_hash"}, func() { b.confirm(b.say("Generate a new password", "生成新密码")) })
		password := b.secret()
		b.fits()
		b.follow("main a", b.say("See who", "查看仍使用旧密码"))
		b.see("#password", b.say("1 session still uses", "仍有 1 个会话使用旧密码"))
		finish := b.say("Revoke the old password", "停用旧密码")
		b.openPanel(finish)
		b.checkForm()
		n.changes(1, nil, func() { b.follow(confirmButton, finish) })
		n.ctl("resume", "account", "crm")
		must(t, old.Wait())
		must(t, n.client("crm", password, "13800138001").Run())
		if strings.Contains(eval[string](b, `document.querySelector("main").innerText`), b.say("Undo version", "撤回第")) {
			t.Error("the page offers to undo the revocation")
		}
	})
}

func TestOperatorChangesSettingsAndAddsATemplate(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/accounts/slow")
		b.fits()
		b.follow("main a", b.say("Settings…", "设置…"))
		b.retype(`[name="set.rate"]`, "80")
		b.fill(`[name="set.daily_quota"]`, "9000")
		b.fill(`[name="set.budget.month"]`, "500")
		b.fill(`[name="set.bind.from"]`, "10.0.0.7")
		b.fill(`[name="set.default_alphabet"]`, "gb")
		b.fill(`[name="set.webhook"]`, "http://127.0.0.1:1/sms")
		b.tick("[value=http]")
		b.tick("[value=SMS_100000001]")
		b.checkForm()
		n.changes(1, []string{`templates: [SMS_100000003, SMS_100000001], rate: 80, burst: 5, bind: {from: ["10.0.0.7"], types: [http]}, ` +
			`budget: {month: 500}, daily_quota: 9000, default_alphabet: gbk, webhook: "http://127.0.0.1:1/sms"}`}, func() { b.follow("main button", b.say("Save", "保存")) })
		b.see("summary", b.say("Create a key", "生成签名密钥"))
		b.fits()
		n.changes(1, []string{"rate: 5, burst: 5}"}, func() { b.confirm(b.say("Undo", "撤回")) })

		file := filepath.Join(t.TempDir(), "policy.yaml")
		without := regexp.MustCompile(`(?m)^  - \{code: SMS_100000004.*\n|, (4: )?SMS_100000004`).ReplaceAllString(n.ctl("policy", "show"), "")
		must(t, os.WriteFile(file, []byte(without), 0o600))
		n.ctl("policy", "apply", file, "--yes")
		await(t, func() error {
			b.open(n.console() + "/templates")
			return b.find("#unused", "动账通知")
		})
		b.fits()
		b.follow("#unused a", "")
		b.tick("[value=bank]")
		b.checkForm()
		b.follow("main button", b.say("Add the template", "添加模板"))
		b.see("main", b.say("may use it: bank.", "可使用该模板的账号：bank"))
		b.fits()
		b.confirm(b.say("Undo", "撤回"))
		b.see("main", b.say("SMS_100000004 is removed", "SMS_100000004 会被删除"))
		b.follow("main button", b.say("Restore version", "恢复"))
		if _, got, _ := strings.Cut(n.ctl("policy", "show"), "\n"); !strings.HasSuffix(without, got) {
			t.Errorf("policy after the undo:\n%s", got)
		}

		b.follow("main a", b.say("Edit…", "编辑…"))
		eval[bool](b, `(e => !e.setSelectionRange(...Array(2).fill(e.value.indexOf('60s'))))(document.querySelector('[name=document]'))`)
		b.fill("[name=document]", "x")
		b.follow("main button", b.say("Review the changes", "查看差异"))
		got := eval[string](b, `(e => [e.value.slice(e.selectionStart, e.selectionEnd), e.scrollTop > 0, e.previousElementSibling.value.slice(0, 3)].join(' '))(document.activeElement)`)
		if !strings.HasSuffix(got, "dedupe: x60s} true 1\n2") {
			t.Errorf("selected line, scrolled, first line numbers = %q; want the faulty line in view", got)
		}
		b.checkForm()
	})
}

func TestOperatorSendsATestAndEndsAnOptOut(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console())
		b.follow(`main a[href="/test"]`, "")
		b.fill("[name=account]", "bank")
		b.fits()
		b.follow("main button", b.say("Next", "下一步"))
		b.fits()
		b.follow("main a", "SMS_100000001")
		b.fill("[name=phone]", customerPhone)
		b.fill(`[name="var.code"]`, "12")
		preview := b.say("Preview the text", "预览")
		b.follow("main button", preview)
		b.see("#fault", b.say("variable code", "变量 code"))
		b.checkForm()
		b.retype(`[name="var.code"]`, "1234")
		b.follow("main button", preview)
		b.see("#preview", "【速通银行】您的验证码是1234")
		b.see("#preview", "0.045")
		b.fits()
		first := eval[string](b, `fetch('/test', {method: 'POST', body: new URLSearchParams(new FormData(document.querySelector('#preview')))}).then(r => r.url)`)
		b.follow("#preview button", customerPhone)
		if second := eval[string](b, "location.href"); second != first || !strings.HasSuffix(first, "/messages/0000000001") {
			t.Errorf("two clicks lead to %s and %s, want the first message twice", first, second)
		}
		b.see("h1", b.say("Delivered after", "已送达，用时"))

		for _, phone := range []string{customerPhone, "13800138009"} { // Only the first has a message.
			n.ctl("optout", "add", phone, "--account", "otp")
			b.search(phone)
			b.see("#blocks", "otp")
			end := b.say("Remove the opt-out", "解除退订")
			b.openPanel(end)
			b.fits()
			b.follow(confirmButton, end)
			b.follow("main :is(a, button)", b.say("Back to the phone", "返回号码查询"))
			b.see("#blocks", b.say("has not opted out", "未退订"))
		}
	})
}

func TestLongListOfCheckboxesIsSearched(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		templates := "\ntemplates:\n"
		for i := range 30 {
			templates += fmt.Sprintf("  - {code: SMS_7%02d, class: notice, text: \"第%[1]d栋的物业费${amount}元已出账。\"}\n", i)
		}
		file := filepath.Join(t.TempDir(), "policy.yaml")
		must(t, os.WriteFile(file, []byte(strings.Replace(n.ctl("policy", "show"), "\ntemplates:\n", templates, 1)), 0o600))
		n.ctl("policy", "apply", file, "--yes")
		n.ctl("account", "set", "test", "templates=SMS_700", "--yes")

		b.open(n.console() + "/accounts/test/settings")
		b.fill("#templates .option-search", "ｓｍｓ_7 第17栋\r") // Enter must not save the form.
		shown := eval[string](b, `[...document.querySelectorAll('#templates label input')].filter(e => e.offsetParent).map(e => e.value).join()`)
		if shown != "SMS_717" {
			t.Errorf("shown templates = %q, want only SMS_717", shown)
		}
		b.checkForm()
		b.tick("#templates [value=SMS_717]")
		b.fill("#templates .option-search", "第99栋")
		b.see("#templates [role=status]", b.say("Nothing found", "没有找到"))
		b.follow("main button.go", "")
		if policy := n.ctl("policy", "show"); !strings.Contains(policy, "[SMS_700, SMS_717]") {
			t.Errorf("the account lacks the hidden or the found template:\n%s", policy)
		}
	})
}
