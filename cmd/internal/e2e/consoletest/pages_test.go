package consoletest

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

var screenshots = flag.Bool("screenshots", false, "rewrite the pictures of the console's manual page")

func TestPagesFitLongNames(t *testing.T) {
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
		for _, path := range []string{"/", "/accounts", "/accounts/bank", "/accounts/" + account, "/templates", "/policy", "/audit",
			"/statistics?by=route&period=week", "/routes"} {
			b.open(n.console() + path)
			b.inspect()
		}
		b.openPanel(b.say("Resume", "恢复"))
		b.inspect()
		run(b, chromedp.KeyEvent(kb.Escape))
		b.see("details:not([open]) > summary:focus", "")
	})
}

func TestLoginAndPreferences(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		password := regexp.MustCompile(`[\w-]{16,}`).FindString(n.ctl("user", "add", "duty1", "--role", "admin"))
		b.open(n.console() + "/nodes")
		b.inspect()
		b.fill("[name=name]", "duty1")
		b.fill("[name=password]", password)
		b.follow("main button", b.say("Log in", "登录"))
		b.see("nav [aria-current]", b.say("Nodes", "节点"))

		b.follow("header button", b.say("Dark", "浅色"))
		b.see("html[data-theme="+b.say("dark", "light")+"]", "")
		b.follow("header button", b.say("中文", "English"))
		b.chinese = !b.chinese
		b.search(customerPhone)
		b.see("h1", b.say("found", "未找到"))
		b.inspect()
		b.follow("header button", b.say("中文", "English")) // The results have no URL, but they must stay.
		b.chinese = !b.chinese
		b.see("h1", b.say("found", "未找到"))
		b.follow("header button", b.say("Log out", "退出"))
		b.see("h1", b.say("Log in", "登录"))
	})
}

func TestScreenshots(t *testing.T) {
	if !*screenshots {
		t.Skip("needs the flag -screenshots")
	}
	b := startBrowser(t, "en")
	run(b, chromedp.EmulateViewport(desktopWidth, 722))
	save := func(name string) {
		must(t, os.WriteFile("../../../manual/"+name, run(b, chromedp.CaptureScreenshot()), 0o644))
	}
	b.open(startNodeWithPast(t).console())
	b.see("#verdict", failingTemplate)
	save("overview.png")
	b.search(customerPhone)
	b.follow("#messages a", "")
	b.follow("header button", "中文")
	b.see("h1", "已送达，用时 56 秒")
	save("message.png")
}
