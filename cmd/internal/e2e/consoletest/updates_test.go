package consoletest

import (
	"testing"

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
		b.follow("main button", b.say("Show the difference", "查看差异"))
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
		b.see("#stale", b.say("The part that you are using", "当前操作区域"))

		run(b, chromedp.KeyEvent("\x1b"))
		b.see("details:not([open]) > summary:focus", "")
		if seconds := eval[int](b, `document.activeElement.blur(); update()`); seconds != 0 {
			t.Errorf("update interval after the trial = %d s, want 0", seconds)
		}
		b.see(".verdict", b.say("version 3", "第 3 版"))
	})
}
