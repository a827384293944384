package admintest

import (
	"testing"
	"time"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestOnlyTheFormRefusesAWeakPassword(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest := UserAt(t, s.HTTPAddr.String())
		old := RootOf(s).Expect(200, `POST /v1/users {"name":"duty1","role":"admin"}`).Field("secret")
		user := guest.With("Cookie", guest.Browse(303, "/login", "name", "duty1", "password", old).LeadsTo("/"))
		for weak, reason := range map[string]string{
			"999999999999":   "six equal or consecutive characters",
			"q7#x2wq7#x2w":   "one shorter piece repeated",
			"my-Password-7q": "contains the word",
			"x7#Duty1-lx9w":  "contains your user name",
			old:              "must differ from the current one",
		} {
			// The field "name" is for password managers. The rule uses the name of the login.
			user.Browse(400, "/password", "name", "other", "old", old, "new", weak, "again", weak).Shows(reason, "!"+weak)
		}
		user.Expect(200, `POST /v1/password {"old":"`+old+`","new":"999999999999"}`)
		guest.Browse(303, "/login", "name", "duty1", "password", "999999999999")
	})
}

func TestConsoleLoginIsLockedForTenMinutes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		guest, root := UserAt(t, s.HTTPAddr.String()), RootOf(s)
		password := root.Expect(200, `POST /v1/users {"name":"duty1","role":"admin"}`).Field("secret")
		user := guest.With("Cookie", guest.Browse(303, "/login", "name", "duty1", "password", password).LeadsTo("/"))
		for range 5 {
			guest.Browse(403, "/login", "name", "duty1", "password", "wrong")
		}
		time.Sleep(time.Minute)
		guest.Browse(403, "/login", "name", "duty1", "password", password).Shows("for 10 minutes")
		user.Browse(403, "/password", "old", password, "new", "Qh7#mv2-Lx9w", "again", "Qh7#mv2-Lx9w").Shows("for 10 minutes")
		user.Browse(200, "/")

		password = root.Expect(200, `POST /v1/users/duty1 {"password":true}`).Field("secret")
		guest.Browse(303, "/login", "name", "duty1", "password", password)
	})
}
