package consoletest

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func (n *node) addAdmin(name string) (password string) {
	return regexp.MustCompile(`password (\w+)`).FindStringSubmatch(n.ctl("user", "add", name, "--role", "admin"))[1]
}

func (b *browser) seeDone() {
	b.t.Helper()
	b.see("h1", b.say("Done at", "已于"))
}

// seeDraft waits for the editor. An expired page leads there by script, which can interrupt an evaluation.
func (b *browser) seeDraft(line string) {
	b.t.Helper()
	await(b.t, func() error {
		isShown, err := chromedp.Run(b.tab, chromedp.Evaluate[bool](`!!document.querySelector('#draft-restored:not([hidden])')`))
		if err == nil && !isShown {
			return errors.New("the editor has not restored the draft")
		}
		return err
	})
	b.wantValue(policyText, line)
}

func (b *browser) wantNoDraft(when string) {
	b.t.Helper()
	if eval[int](b, "sessionStorage.length") > 0 {
		b.t.Errorf("the tab has a draft %s", when)
	}
}

func TestUnsavedPolicySurvives(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		data, address := t.TempDir(), daemontest.FreeAddr(t)
		n := startNode(t, data, "--http", address)
		b.failing.Store(true)
		password := n.addAdmin("boss")
		editor := n.console() + "/policy/edit"
		logOutElsewhere := func() { eval[bool](b, `fetch('/logout', {method: 'POST'}).then(response => response.ok)`) }
		submit := func() { b.follow("main button.go", "") }
		addLine := func(line string) { // far from the password hashes, which a dev node renews at each start
			eval[bool](b, `(e => !e.setSelectionRange(...Array(2).fill(e.value.indexOf('classes:'))))(document.querySelector(%q))`, policyText)
			b.fill(policyText, line+"\r")
		}

		b.open(editor)
		b.logIn("boss", password)
		addLine("# unsaved")
		logOutElsewhere()
		submit()
		b.see(".note", b.say("Your login has ended", "登录已失效"))
		b.reload()
		b.logIn("boss", password)
		b.seeDraft("# unsaved")
		b.checkForm()

		submit()
		must(t, n.Stop())
		n = startNode(t, data, "--http", address)
		must(t, n.Ready())
		b.fill("#lang", "\r")
		b.chinese = !b.chinese
		b.seeDraft("# unsaved")

		submit()
		b.see("#meanwhile", "")
		submit()
		b.see("[value=apply]", "")
		logOutElsewhere()
		b.follow("header [name=theme]", "")
		b.logIn("boss", password)
		b.seeDraft("# unsaved")

		// The draft keeps its base, so it reverts nothing.
		n.ctl("account", "set", "test", "rate=4711", "--http", data+"/admin.sock")
		b.open(n.console() + "/policy")
		b.checkForm()
		b.follow("#draft-offer a", "")
		submit()
		b.see("#meanwhile", "4711")
		addLine("# later")
		b.reload()
		b.seeDraft("# later")
		submit()
		submit()
		b.see(".diff", "# unsaved")
		b.wantNoDraft("after Apply")
		b.back()
		b.seeDone()

		b.open(editor)
		b.wantValue(policyText, "4711")
		addLine("# discarded")
		b.follow("main a", b.say("Discard", "放弃"))
		b.wantNoDraft("after Discard")

		b.open(editor)
		addLine("# private")
		b.follow("header button", b.say("Log out", "退出"))
		b.wantNoDraft("after the logout")

		b.open(editor)
		b.logIn("boss", password)
		addLine("# private")
		logOutElsewhere()
		b.reload()
		other := n.ctl("user", "add", "next", "--role", "admin", "--http", data+"/admin.sock")
		b.logIn("next", regexp.MustCompile(`password (\w+)`).FindStringSubmatch(other)[1])
		b.wantNoDraft("for another user")
	})
}

func TestOldResultsAreNotPresentedAsCurrent(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/policy/edit")
		b.appendToPolicy("# mine")
		b.follow("main button.go", "")
		b.follow("main button.go", "")
		n.ctl("account", "set", "test", "rate=4711")
		b.back()
		b.seeDone()
		b.checkForm()
		b.follow(verdictButton, "")
		b.see(".verdict", b.say("version 3", "第 3 版"))

		b.search(customerPhone)
		b.openPanel(b.say("Block this number", "屏蔽此号码"))
		b.follow(confirmButton, "")
		n.ctl("blocklist", "remove", customerPhone)
		b.reload()
		b.seeDone()
		b.follow(verdictButton, "")
		b.see("#blocks", b.say("Block this number", "屏蔽此号码"))

		b.open(n.console() + "/audit")
		b.see("#audit a", b.say("Policy version 2", "策略第 2 版"))
		b.checkForm()
	})
}

func TestPastedInput(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		n.ctl("pause", "account", "test")
		n.ctl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", "hello", "--wait", "0s")
		b.reloadUntil(n.console()+"/messages", "#messages", "")
		for _, typed := range []string{"手机：" + customerPhone, "张三 " + customerPhone, "尾号" + customerPhone[7:]} {
			b.search(typed)
			b.see("#messages", customerPhone[7:])
		}

		b.open(n.console() + "/messages")
		b.tick("#filters")
		b.retype("[name=since]", "2020年12月31日")
		b.retype("[name=before]", "2020-12-31 24:00")
		b.follow("#message-filter button", "")
		b.see(".head", "2020-12-31 24:00")

		b.open(n.console() + "/accounts/test")
		b.openPanel(b.say("Cancel", "撤销"))
		for typed, isValid := range map[string]bool{"２": false, "11": false, "1": true} {
			b.retype("details[open] [name=confirm]", typed)
			if got := eval[bool](b, "document.activeElement.checkValidity()"); got != isValid {
				t.Errorf("the count %q is valid: %t", typed, got)
			}
		}
		b.retype("details[open] [name=confirm]", "１")
		b.follow(confirmButton, "")
		b.see("main", b.say("1 message was cancelled", "已撤销 1 条"))

		for _, path := range []string{"/", "/statistics"} {
			b.open(n.console() + path + "?from=2020-12-31&to=2020-12-01")
			b.checkForm()
			eval[string](b, "document.querySelector('[name=to]').value = '2021-01-01'")
			b.follow("#period button", "")
			if url := eval[string](b, "location.href"); !strings.Contains(url, path+"?from=2020-12-31&to=2021-01-01") {
				t.Errorf("the corrected dates lead to %s", url)
			}
		}
	})
}
