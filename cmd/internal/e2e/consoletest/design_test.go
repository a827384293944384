package consoletest

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

var (
	// objectInPath matches the name of an account, template or message.
	objectInPath = regexp.MustCompile(`^/(accounts|templates|messages)/[^/]+`)
	// notAPage matches the links to files, and to the manual.
	notAPage = regexp.MustCompile(`^/(manual|v1)/|\.\w+$`)
)

// The test follows the console's links, so it also inspects a page that is added later. Long names
// and reasons must fit.
func TestEveryPageKeepsTheDesign(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNodeWithPast(t)
		const account, route = "MEMBERWARNING01", "mainland_hangzhou_second_account"
		reason := "https://tickets.example.com/" + strings.Repeat("0123456789", 8)
		policy := strings.NewReplacer("system_id: slow", "system_id: "+account, "name: simulator", "name: "+route).Replace(n.ctl("policy", "show"))
		file := filepath.Join(t.TempDir(), "policy.yaml")
		must(t, os.WriteFile(file, []byte(policy), 0o600))
		n.ctl("policy", "apply", file, "--yes", "--reason", reason)
		n.ctl("pause", "account", account, "--reason", reason)
		n.ctl("pause", "route", route, "--reason", reason)

		// Axe needs long for a long list, so the list of messages is a short one.
		links := []string{"/accounts/" + account, "/statistics?by=route&period=week", "/messages?state=failed&account=otp&since=1h", "/"}
		seen := map[string]bool{}
		for ; len(links) > 0; links = links[1:] {
			to, err := url.Parse(links[0])
			must(t, err)
			kind := objectInPath.ReplaceAllString(to.Path, "/$1/*")
			if seen[kind] || notAPage.MatchString(to.Path) {
				continue
			}
			seen[kind] = true
			b.open(n.console() + links[0])
			b.inspect()
			links = append(links, eval[[]string](b, `[...document.querySelectorAll('a[href^="/"]')].map(a => a.getAttribute('href'))`)...)
		}
		for _, kind := range []string{"/audit", "/policy/edit", "/messages/*", "/templates/*/resend", "/accounts/*/remove", "/test"} {
			if !seen[kind] {
				t.Errorf("no link leads to %s", kind)
			}
		}

		b.open(n.console() + "/routes")
		b.focus("td summary", b.say("Resume", "恢复"))
		run(b, chromedp.KeyEvent("\r"))
		b.inspect()
	})
}

// openDeliveredMessage sends a message, and opens its page.
func (b *browser) openDeliveredMessage(n *node) {
	n.ctl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", "hello")
	await(b.t, func() error {
		b.open(n.console() + "/messages/0000000001")
		return b.find(".verdict.ok", "")
	})
}

func TestMenuAndCopyButton(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		record := b.say("Capture PDUs", "抓包")
		b.open(n.console() + "/accounts/test")
		b.openPanel(record)
		b.checkForm()
		eval[int](b, `document.activeElement.blur(); document.querySelector('.menu form').append('outdated'); update()`)
		b.see(".menu[open] .act[open]", "outdated")
		run(b, chromedp.KeyEvent(kb.Escape))
		b.see(".menu[open] .act:not([open]) > summary:focus", "")
		run(b, chromedp.KeyEvent(kb.Escape))
		b.see(".menu:not([open]) > summary:focus", "")
		b.openPanel(record)
		eval[bool](b, `!document.querySelector('h1').click()`)
		b.see(".menu:not([open], :has([open]))", "")

		// A page that comes over plain HTTP from another machine has no navigator.clipboard.
		b.openDeliveredMessage(n)
		eval[bool](b, `delete Navigator.prototype.clipboard`)
		b.focus("#customer button", "")
		run(b, chromedp.KeyEvent("\r"))
		b.see("#customer button", b.say("Copied", "已复制"))
		b.focus("header [name=q]", "")
		run(b, chromedp.KeyEvent("v", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
		if got, want := eval[string](b, `document.activeElement.value`), eval[string](b, `document.querySelector('.copy').innerText`); got != want {
			t.Errorf("pasted text = %q, want %q", got, want)
		}
	})
}

func TestPagesWorkWithoutScripts(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		_, err := chromedp.Call(b.tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		must(t, err)
		b.openDeliveredMessage(n)
		b.see("html:not(.scripted) .copy", "")
		b.openPanel("…")
		if b.find("button[type=button]", "") == nil {
			t.Error("the page shows a button that needs a script")
		}
		b.follow(confirmButton, "")
		b.see(".verdict.ok", "1")
	})
}

func TestSidebarStaysInViewAndLeadsToTheManual(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console())
		run(b, chromedp.EmulateViewport(desktopWidth, 600))
		if scrolled := eval[float64](b, `scrollTo(0, 1e6); scrollY`); scrolled < 100 {
			t.Fatalf("the page scrolls by %v pixels, want a longer page", scrolled)
		}
		const boxes = `[...document.querySelectorAll('nav a')].map(a => a.getBoundingClientRect())`
		if !eval[bool](b, boxes+`.every(box => box.top >= 0 && box.bottom <= innerHeight)`) {
			t.Error("at the end of the page, a link of the sidebar is out of view")
		}
		b.follow("nav a", b.say("Manual", "手册"))
		b.see("#console", b.say("Console", "控制台"))
	})
}
