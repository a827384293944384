package consoletest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// TestGallery saves the pages of a busy node, and a limited user's first page.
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
			b.inspect()
		}
		b.search(customerPhone)
		b.inspect()
		b.follow("#messages a", "")
		b.inspect()

		b.open(n.console() + "/messages?state=failed&err=111")
		b.openPanel(b.say("failed messages", "重发失败"))
		b.inspect()
		for _, path := range []string{"/manual/", "/manual/" + b.say("en", "zh") + "/daily.md", "/manual/zh/search?q=钉钉"} {
			b.open(n.console() + path)
			b.savePictures()
		}

		n.ctl("user", "add", "duty1", "--role", "admin")
		added := n.ctl("user", "add", "branch", "--role", "operate", "--account", "bank", "--http", filepath.Join(n.data, "admin.sock"))
		b.open(n.console())
		b.inspect()
		b.fill("[name=name]", "branch")
		b.fill("[name=password]", regexp.MustCompile(`\w{16}`).FindString(added))
		b.follow("main button", "")
		b.inspect()
	})
}

// TestGalleryOfChanges saves the results that no other test shows.
func TestGalleryOfChanges(t *testing.T) {
	if *pictures == "" {
		t.Skip("needs the flag -pictures")
	}
	onAPhone(t, func(t *testing.T, b *browser) {
		nodes := startCluster(t)
		n := nodes[0]
		b.open(n.console() + "/accounts/new/form")
		b.fill("[name=account]", "901234")
		b.chooseSignature()
		b.tick("[value=cmpp]")
		b.follow("main button", "")
		b.inspect()
		b.open(n.console() + "/accounts/901234/password")
		b.inspect()

		n.ctl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", "hello")
		b.open(n.console() + "/messages/0000000001")
		b.openPanel("…")
		b.follow(confirmButton, "")
		b.inspect()

		must(t, nodes[2].Cmd.Process.Kill())
		b.open(n.console() + "/policy/edit")
		eval[string](b, `(e => e.value = e.value.replace('burst: 5', 'burst: 5, window: 1'))(document.querySelector('[name=document]'))`)
		b.follow("main button", "")
		b.fill("[name=first]", "slow")
		b.inspect()
		b.follow("main button", "")
		b.inspect()
		b.open(n.console() + "/policy")
		b.inspect()
	})
}
