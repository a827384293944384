package consoletest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// TestGallery saves each page in both languages and themes, at the widths of a laptop and a phone.
func TestGallery(t *testing.T) {
	if *pictures == "" {
		t.Skip("needs the flag -pictures")
	}
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNodeWithPast(t)
		file := filepath.Join(t.TempDir(), "policy.yaml")
		must(t, os.WriteFile(file, []byte(strings.Replace(n.ctl("policy", "show"), "rate: 5,", "rate: 25,", 1)+"\ncurrency: ¥\n"), 0o600))
		n.ctl("policy", "apply", file, "--yes", "--reason", "New Year")
		n.ctl("pause", "account", "slow", "--reason", "wrong amounts")
		client := smpptest.Dial(t, n.Addr("SMPP"))
		client.MustBind(smpp.Transceiver, "bank", "secret")
		for _, path := range strings.Fields(`/accounts /accounts/bank / /messages?state=failed&err=111 /statistics /accounts/bank/refused
			/accounts/new/form /accounts/bank/settings /accounts/bank/password /test?account=bank /test?account=otp
			/templates /templates/` + failingTemplate + ` /templates/` + failingTemplate + `/resend /routes /nodes /policy /policy/edit /audit`) {
			b.open(n.console() + path)
			b.saveVariants()
		}
		b.search(customerPhone)
		b.saveVariants()
		b.follow("#messages a", "")
		b.saveVariants()

		n.ctl("user", "add", "duty1", "--role", "admin")
		added := n.ctl("user", "add", "branch", "--role", "operate", "--account", "bank", "--http", filepath.Join(n.data, "admin.sock"))
		b.open(n.console())
		b.saveVariants()
		b.fill("[name=name]", "branch")
		b.fill("[name=password]", regexp.MustCompile(`\w{16}`).FindString(added))
		b.follow("main button", "")
		b.saveVariants()
	})
}

func (b *browser) saveVariants() {
	b.saved++
	for _, width := range []int64{phoneWidth, desktopWidth} {
		b.resize(width)
		faults := b.layoutFaults()
		if width == desktopWidth {
			faults = append(faults, b.accessibilityFaults()...)
		}
		if len(faults) > 0 {
			b.t.Errorf("page %s at %d px: %s", eval[string](b, "location.pathname"), width, strings.Join(faults, "\n"))
		}
		for _, theme := range []string{b.say("dark", "light"), b.say("light", "dark")} {
			eval[string](b, "document.documentElement.dataset.theme = %q", theme)
			name := fmt.Sprintf("%02d-%s-%s-%d.png", b.saved, b.say("en", "zh"), theme, width)
			must(b.t, os.WriteFile(filepath.Join(*pictures, name), run(b, chromedp.FullScreenshot(100)), 0o644))
		}
	}
}
