package consoletest

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// The test starts a trial, which applies a policy change to only one ESME account at first.
// During a trial, the policy page refreshes itself on a timer. The test skips the wait by
// calling update() in the page's JavaScript.
func TestUpdatesKeepAnOpenPanelAndShowTheirAge(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		b.open(n.console() + "/policy/edit")
		eval[string](b, `(e => e.value = e.value.replace('rate: 5,', 'rate: 25,'))(document.querySelector('[name=document]'))`)
		b.follow("main button", b.say("Review the changes", "查看差异"))
		b.fill("[name=first]", "slow")
		b.follow("main button", b.say("Apply", "应用"))
		b.inspect()

		eval[int](b, `window.realFetch = fetch; fetch = () => Promise.reject(); update()`)
		b.see("#stale", b.say("The update failed", "更新失败"))
		b.openPanel(b.say("Undo", "撤回"))
		n.ctl("policy", "rollback", "--yes", "--reason", "too early")
		eval[int](b, `fetch = realFetch; update()`)
		b.see("#policy-versions", "too early")
		b.see("details[open]", b.say("Undo version 2", "撤回第 2 版"))
		b.see("#stale", b.say("The section that you are using", "当前操作区域"))

		run(b, chromedp.KeyEvent("\x1b"))
		b.see("details:not([open]) > summary:focus", "")
		if seconds := eval[int](b, `document.activeElement.blur(); update()`); seconds != 0 {
			t.Errorf("update interval after the trial = %d s, want 0", seconds)
		}
		b.see(".verdict", b.say("version 3", "第 3 版"))
	})
}

// beforeEachPage runs a script before the console's own script.
func (b *browser) beforeEachPage(script string) {
	_, err := chromedp.Call(b.tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	must(b.t, err)
}

func TestOnlyAnUpdatingPageSaysThatItUpdates(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		promise, warning := b.say("every 10 s", "每 10 秒"), b.say("does not update", "不会自动刷新")
		expect := func(situation, want, unwanted string) {
			t.Helper()
			b.see("main", want)
			if strings.Contains(eval[string](b, "document.body.innerText"), unwanted) {
				t.Errorf("%s, the page says %q", situation, unwanted)
			}
		}

		// Time runs twenty times as fast.
		b.beforeEachPage(`const realTimeout = setTimeout; setTimeout = (f, ms) => realTimeout(f, ms / 20)`)
		b.open(n.console())
		expect("at first", promise, warning)
		eval[bool](b, `window.realFetch = fetch; fetch = (_, {signal}) => new Promise((_, fail) => signal.onabort = fail); true`)
		expect("while requests hang", b.say("The update failed", "更新失败"), promise)
		eval[bool](b, `fetch = realFetch; true`)
		expect("after the recovery", promise, warning)

		// A second declaration of a name is a syntax error, so no line of the console's script runs.
		b.brokenScript.Store(true)
		b.beforeEachPage(`const retrySeconds = 0`)
		b.open(n.console())
		expect("after a syntax error", warning, promise)

		_, err := chromedp.Call(b.tab, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		must(t, err)
		b.open(n.console())
		expect("without scripts", warning, promise)
	})
}
