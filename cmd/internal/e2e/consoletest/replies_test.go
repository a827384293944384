package consoletest

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestOperatorPassesOnOneReplyAndHandlesAnother(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.resize(375)
		replies := `[{"phone_number":"13700000001","content":"请改到周五","dest_code":"77"},{"phone_number":"13700000002","content":"谢谢","dest_code":"77"}]`
		resp, err := http.Post("http://"+n.Addr("simulator")+"/sim/incoming", "application/json", strings.NewReader(replies))
		must(t, err)
		must(t, resp.Body.Close())
		await(t, func() error {
			b.open(n.console() + "/messages/replies")
			return b.find("#states", b.say("Held for an operator (2)", "等待人工处理 (2)"))
		})
		b.follow("#uncollected button", b.say("Show numbers and texts", "查看号码和内容"))

		pass := b.say("Pass on", "转交")
		b.openPanel(pass)
		eval[string](b, `document.querySelector('details[open] select').value = 'test'`)
		b.checkForm()
		b.follow(confirmButton, pass)
		b.see("[role=status]", b.say("passed on to test", "已转交给 test"))
		b.see("#uncollected", "1370000000") // The list keeps its full numbers.
		b.inspect()

		handle := b.say("Mark as handled", "标记为已处理")
		b.openPanel(handle)
		b.follow(confirmButton, handle)
		b.see("[role=status]", b.say("marked as handled", "已标记为已处理"))

		b.open(n.console() + "/accounts/test")
		b.inspect()
		b.follow("main a", b.say("1 uncollected", "1 条未接收"))
		b.see("#uncollected", b.say("Waits for the account test", "等待账号 test 接收"))
		b.inspect()
	})
}

func TestRepliesAreTextAndOnlyForTheirOperators(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.resize(375)
		n.ctl("account", "set", "test", "incoming.dest_codes=77", "--yes")
		n.ctl("account", "set", "slow", "incoming.dest_codes=88", "--yes")
		const phone, markup, foreign = "13700000001", "=1+1 <img src=x>", "for another desk"
		replies := `[{"phone_number":"` + phone + `","content":"` + markup + `\u001b[2J\u202e","dest_code":"77"},
			{"phone_number":"` + phone + `","content":"` + foreign + `","dest_code":"88"}]`
		resp, err := http.Post("http://"+n.Addr("simulator")+"/sim/incoming", "application/json", strings.NewReader(replies))
		must(t, err)
		must(t, resp.Body.Close())
		await(t, func() error {
			b.open(n.console() + "/messages/replies")
			return b.find("#states", "(2)")
		})
		n.ctl("user", "add", "boss", "--role", "admin")
		logInAs := func(name string, flags ...string) {
			added := n.ctl(append([]string{"user", "add", name, "--http", filepath.Join(n.data, "admin.sock")}, flags...)...)
			b.open(n.console() + "/messages/replies")
			b.logIn(name, regexp.MustCompile(`password (\w+)`).FindStringSubmatch(added)[1])
		}
		lacks := func(text string) {
			t.Helper()
			if b.find("main", text) == nil {
				t.Errorf("page %s shows %q", eval[string](b, "location.pathname"), text)
			}
		}
		export, read := b.say("Export replies", "导出回复"), b.say("Show numbers and texts", "查看号码和内容")

		logInAs("desk", "--role", "operate", "--account", "test")
		b.openPanel(export)
		b.checkForm()
		b.inspect()
		file := eval[string](b, `(form =>
			fetch(form.action + '?' + new URLSearchParams(new FormData(form))).then(r => r.text()))(document.getElementById('export'))`)
		if strings.Count(file, "\n") != 2 || !strings.Contains(file, ",'"+markup+" [2J ,") || strings.Contains(file, foreign) {
			t.Errorf("the file = %q, want only the own reply, as text", file)
		}
		b.search(phone)
		b.follow("#replies button", read)
		b.see("#replies bdi", markup)
		lacks(foreign)
		b.inspect()

		b.follow("header button", b.say("Log out", "退出"))
		logInAs("guest", "--role", "view")
		lacks(export)
		b.search(phone)
		b.see("#replies", b.say("Other text", "其他内容"))
		lacks(read)
		lacks(markup)
	})
}
