package consoletest

import (
	"regexp"
	"strings"
	"testing"
)

func TestAdminManagesUsers(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.open(n.console() + "/users")
		b.see("main code", "smppctl user add")
		b.checkForm()

		password := regexp.MustCompile(`password (\w+)`).FindStringSubmatch(n.ctl("user", "add", "boss", "--role", "admin"))[1]
		b.open(n.console() + "/users")
		b.see("main code", "smppctl user password")
		b.savePictures()
		b.logIn("boss", password)
		addUser := func(name string, accounts ...string) {
			b.follow("main a", b.say("Add a user…", "添加用户…"))
			b.fill("main [name=name]", name)
			for _, account := range accounts {
				b.tick("[name=account][value=" + account + "]")
			}
			b.checkForm()
			b.follow("main button", b.say("Add the user", "添加用户"))
			b.see(".secret", "")
			b.fits()
			b.follow("main a", b.say("All users", "全部用户"))
		}
		addUser("lab1", "otp", "test")
		addUser(strings.Repeat("z", 40) + "@hospital.example.com")
		b.inspect()

		// The actions belong to lab1, which is the first user with a menu.
		changeRole := b.say("Change the role", "修改角色")
		b.openPanel(changeRole)
		b.checkForm()
		eval[string](b, `document.querySelector('.act[open] select').value = 'operate'`)
		b.follow(confirmButton, changeRole)
		b.see(".verdict", b.say("“operate”, only for these accounts: otp, test", "“操作员”，仅限以下账号：otp, test"))

		b.open(n.console() + "/users")
		b.confirm(b.say("Reset the password", "重置密码"))
		reset := b.secret()
		b.follow("header button", b.say("Log out", "退出"))
		b.logIn("lab1", reset)
		b.see("#accounts", b.say("Your accounts", "我的账号"))
		b.follow("header button", b.say("Log out", "退出"))
		b.logIn("boss", password)

		b.follow("nav a", b.say("Users", "用户"))
		b.confirm(b.say("Remove the user", "删除用户"))
		b.follow("main a", b.say("All users", "全部用户"))
		if b.find("#users", "lab1") == nil {
			t.Error("the list still has the removed user")
		}
	})
}
