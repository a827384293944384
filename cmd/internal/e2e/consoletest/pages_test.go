package consoletest

import (
	"flag"
	"os"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
)

var screenshots = flag.Bool("screenshots", false, "rewrite the pictures of the console's manual page")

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
	b.open(startNodeWithHistory(t, 0).console())
	save("healthy.png")
	b.open(startNodeWithPast(t).console())
	b.see("#verdict", failingTemplate)
	save("overview.png")
	b.search(customerPhone)
	b.follow("#messages a", "")
	b.follow("header button", "中文")
	b.see("h1", "已送达，用时 56 秒")
	save("message.png")
}
