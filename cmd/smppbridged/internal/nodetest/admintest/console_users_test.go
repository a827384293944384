package admintest

import (
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

const shownPassword = `<code class="secret">(.*?)</code>`

// startWithAdminLogin returns a visitor, and the admin "boss" with the cookie of a login.
func startWithAdminLogin(t *testing.T) (s *System, guest, boss UserClient) {
	s = StartSystem(t)
	guest = UserAt(t, s.HTTPAddr.String())
	return s, guest, logInToConsole(guest, "boss", RootOf(s).Add("boss", "admin", false))
}

func logInToConsole(guest UserClient, name, password string) UserClient {
	guest.T.Helper()
	return guest.With("Cookie", guest.Browse(303, "/login", "name", name, "password", password).LeadsTo("/"))
}

func TestConsoleDoesNotAddTheFirstUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest := UserAt(t, s.HTTPAddr.String())
		const command = "smppctl user add NAME --role admin"
		guest.Browse(200, "/users").Shows(command, "!/users/new")
		guest.Browse(403, "/users/new").Shows(command)
		guest.Browse(403, "/users/new", "name", "boss", "role", "admin").Shows(command)
		Want(t, "users", guest.Expect(200, "GET /v1/users").Field("users"), "[]")
	})
}

func TestConsoleManagesAUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, guest, boss := startWithAdminLogin(t)
		const name = "检验科.li@lab"
		added := boss.Browse(200, "/users/new").Submit(200, "Add the user", "name", " "+name+" ", "account", "test", "account", "otp")
		added.Shows("“view”, only for these accounts: otp, test")
		Want(t, "Cache-Control of the password", added.Header.Get("Cache-Control"), "no-store")
		first := added.Submatch(shownPassword)
		user := logInToConsole(guest, name, first)
		user.Browse(404, "/messages/0000000001")
		user.Browse(403, "/test")

		list := boss.Browse(200, "/users")
		list.Shows(name, "otp, test", "(OIDC) are not listed", "!"+first, `!<option value="admin"`)
		list.Submit(200, "Change the role", "role", "operate").Shows("“operate”, only for these accounts: otp, test", `!class="secret"`)
		user.Browse(200, "/test")
		user.Browse(403, "/nodes")

		second := list.Submit(200, "Reset the password").Submatch(shownPassword)
		list.Submit(409, "Reset the password").Shows("has changed in the meantime", `!class="secret"`) // a reload
		boss.With("Accept-Language", "zh").Browse(409, "/users/password", "name", name, "base", "old").Shows("已经更换过", "!meantime")
		user.Browse(303, "/")
		guest.Browse(403, "/login", "name", name, "password", first).Shows("smppctl user password NAME")
		logInToConsole(guest, name, second)
		third := boss.Browse(200, "/users").Submit(200, "Reset the password").Submatch(shownPassword)
		user = logInToConsole(guest, name, third)

		boss.Browse(200, "/users").Submit(200, "Remove the user").Shows("The user is removed")
		user.Browse(303, "/")
		list.With("Accept-Language", "zh").Browse(404, "/users/remove", "name", name).Shows("!no such user", "!"+name)

		audit := RootOf(s).Expect(200, "GET /v1/audit?by=boss").Body
		WantTexts(t, audit, name, "!"+first, "!"+second)
	})
}

func TestConsoleExplainsARefusedUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		_, _, boss := startWithAdminLogin(t)
		add := func(status int, fields ...string) BrowsedPage {
			return boss.With("Accept-Language", "zh").Browse(status, "/users/new", fields...)
		}
		add(409, "name", "boss", "role", "operate").Shows("该用户已存在", `value="boss"`, `value="operate" checked`)
		add(400, "name", "<i>", "role", "view").Shows("用户名应为", "!<i>")
		add(400, "name", "li", "role", "admin", "account", "otp").Shows("请改选其他角色", `value="otp" checked`)
		add(400, "name", "li", "role", "view", "account", "removed").Shows(`value="removed" checked`)
		boss.Browse(200, "/users").Shows("!>li<")
	})
}

func TestConsoleRefusesActionsOnOneselfAndByOtherRoles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _, boss := startWithAdminLogin(t)
		_, operator := s.AddStaff() // One of these tokens is an admin, so the API would let boss go.
		boss.Browse(200, "/users").Shows(`name="name" value="a"`, `!name="name" value="boss"`, "token, until", "!/users/password")
		operator.Browse(200, "/").Shows(`!href="/users"`)
		operator.Browse(403, "/users")
		operator.Browse(403, "/users/new", "name", "li", "role", "view")
		for _, path := range []string{"/users/role", "/users/password", "/users/remove"} {
			boss.Browse(403, path, "name", "boss", "role", "view").Shows("Only another admin")
			boss.Browse(400, path, "name", "", "role", "view")
			boss.With("Sec-Fetch-Site", "cross-site").Browse(403, path, "name", "v", "role", "admin")
			operator.Browse(403, path, "name", "v", "role", "admin")
		}
		boss.Browse(400, "/users/role", "name", "v")
		boss.Browse(409, "/users/password", "name", "v").Shows("either a password or a token")
		boss.Browse(200, "/users")
	})
}
