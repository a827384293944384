package consoletest

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// navigate runs a script that leaves the page, as the browser's buttons Back and Reload do.
func (b *browser) navigate(script string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.tab, *timeout)
	defer cancel()
	_, err := chromedp.RunResponse(ctx, chromedp.Evaluate[chromedp.Void]("void setTimeout(() => "+script+")"))
	must(b.t, err)
}

func (b *browser) back()   { b.t.Helper(); b.navigate("history.back()") }
func (b *browser) reload() { b.t.Helper(); b.navigate("location.reload()") }

// switchLanguage changes the language of a page that has something to lose, and so is not loaded again.
func (b *browser) switchLanguage() {
	b.t.Helper()
	b.fill("#lang", "\r")
	b.chinese = !b.chinese
	b.see("html:lang("+b.say("en", "zh")+") h1", "")
}

func (b *browser) wantValue(selector, part string) {
	b.t.Helper()
	if got := eval[string](b, "document.querySelector(%q).value", selector); !strings.Contains(got, part) {
		b.t.Errorf("the field %s lacks %q: %.200q", selector, part, got)
	}
}

func (b *browser) logIn(name, password string) {
	b.t.Helper()
	b.fill("[name=name]", name)
	b.fill("[name=password]", password)
	b.follow("main button", b.say("Log in", "登录"))
}

const policyText = "textarea[name=document]"

// appendToPolicy types a line at the end of the editor's text.
func (b *browser) appendToPolicy(line string) {
	b.t.Helper()
	eval[bool](b, "(e => !e.setSelectionRange(e.value.length, e.value.length))(document.querySelector(%q))", policyText)
	b.fill(policyText, line)
}

func TestBackInThePolicyEditorRevertsNothing(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		b.failing.Store(true)
		review := func() { b.follow("main button.go", b.say("Review the changes", "查看差异")) }
		for i, rate := range []string{"4711", "4712"} {
			b.open(n.console() + "/policy/edit")
			if i == 1 { // A pasted policy has no version line.
				eval[string](b, `(e => e.value = e.value.replace(/.*\n/, ''))(document.querySelector(%q))`, policyText)
			}
			b.appendToPolicy("# checked " + rate)
			review()
			n.ctl("account", "set", "test", "rate="+rate)
			b.back()
			review()
			b.see("#meanwhile", "rate: "+rate)
			b.checkForm()
			review()
			b.follow("main button.go", b.say("Apply", "应用"))
			if policy := n.ctl("policy", "show"); !strings.Contains(policy, "rate: "+rate) || !strings.Contains(policy, "# checked "+rate) {
				t.Errorf("the policy lacks one of the two changes:\n%s", policy)
			}
		}
	})
}

func TestPreferencesAndLoginsLoseNothing(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		b.failing.Store(true)
		password := n.addAdmin("boss")
		b.open(n.console() + "/policy/edit")
		b.logIn("boss", password)
		b.appendToPolicy("# unsaved")
		b.fill("header .to-"+b.say("dark", "light"), "\r")
		b.see("html[data-theme="+b.say("dark", "light")+"]", "")
		b.switchLanguage()
		b.see("h1", b.say("Edit the policy", "编辑策略"))
		b.see(".editor .numbers", "")
		b.wantValue(policyText, "# unsaved")

		eval[bool](b, `fetch('/logout', {method: 'POST'}).then(response => response.ok)`) // as in another tab
		b.fill("#lang", "\r")
		b.see("#postponed", "")
		b.wantValue(policyText, "# unsaved")
		b.chinese = !b.chinese
		b.follow("main button.go", "")
		b.see(".note", b.say("Your login has ended", "登录已失效"))
		b.checkForm()
		b.switchLanguage()
		b.logIn("boss", password)
		b.see(".diff", "# unsaved")

		b.open(n.console() + "/users/new")
		b.fill("main [name=name]", "阿依古丽·买买提")
		b.tick("[name=account][value=otp]")
		b.switchLanguage()
		b.follow("main button", b.say("Add the user", "添加用户"))
		b.see(".verdict", "otp")
		secret := b.secret()
		b.fill("#lang", "\r")
		b.see("#postponed", "")
		b.see(".secret", secret)
		b.chinese = !b.chinese
		b.reload()
		b.seeDone()
		b.see(".verdict", b.say("shown only once", "只显示一次"))

		const chosen = "tea at half past nine"
		b.open(n.console() + "/password")
		b.fill("[name=old]", password)
		b.fill("[name=new]", chosen)
		b.fill("[name=again]", chosen)
		b.follow("main button.go", "")
		b.reload()
		b.see("h1", b.say("Your password is changed", "登录密码已修改"))
	})
}

func TestRefusedFormsComeBack(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		b.failing.Store(true)
		b.open(n.console() + "/statistics/prices")
		b.retype(`[name="price.notice"]`, "0.057")
		n.ctl("account", "set", "test", "rate=4711")
		b.follow("main button.go", "")
		b.see("#meanwhile", "4711")
		b.wantValue(`[name="price.notice"]`, "0.057")
		b.checkForm()
		b.follow("main button.go", "")
		b.see("#verdict.ok, #verdict.warn", "")

		b.open(n.console() + "/accounts/new/form")
		b.fill("[name=account]", "otp")
		b.fill("[name=password]", "legacy12")
		b.follow("main button.go", "")
		b.see("#fault", "otp")
		b.wantValue("[name=password]", "legacy12")
	})
}

func TestBackAndReloadShowResultsAgain(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		b.open(n.console() + "/test?account=test")
		b.fill("[name=phone]", customerPhone)
		b.fill(`[name="var.content"]`, "hello")
		b.follow("main button.go", "")
		b.follow("#preview button", "")
		b.back()
		b.seeDone()

		b.search(customerPhone[7:])
		await(t, func() error {
			b.reload()
			return b.find("#messages", "")
		})
		b.follow("#messages a", "")
		b.back()
		b.see("h1", b.say("1 message", "1 条短信"))
		if url := eval[string](b, "location.href"); !regexp.MustCompile(`/forms/\w+$`).MatchString(url) {
			t.Errorf("URL of the search = %s, want only a token", url)
		}

		n.ctl("account", "remove", "vendor", "--yes")
		b.open(n.console() + "/templates/SMS_100000004/remove")
		b.follow("main form button", "")
		b.reload()
		b.seeDone()
	})
}
