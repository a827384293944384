package consoletest

import "testing"

func TestScriptStandsInForNewFeatures(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/accounts/new/form")
		eval[bool](b, `document.styleSheets[0].disabled = true`) // as if :has were unknown
		for _, c := range []struct{ chosen, other string }{{"cmpp", "smpp"}, {"smpp", "cmpp"}} {
			b.tick("[value=" + c.chosen + "]")
			b.see(".for-"+c.chosen, "")
			if b.find(".for-"+c.other, "") == nil {
				t.Errorf("the form for %s shows a field of %s", c.chosen, c.other)
			}
		}

		// Chromium itself closes only the panels that have the same name.
		b.open(n.console() + "/accounts/test")
		eval[bool](b, `document.querySelectorAll('.act[name]').forEach((panel, i) => { panel.name = i; panel.open = true }); true`)
		b.see("main:has(.act[name][open]):has(.act[name]:not([open]))", "")
	})
}
