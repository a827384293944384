package admintest

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

func TestARequiredLoginClosesTheListenerWithoutUsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.HTTP.Login, o.HTTP.Proxy = configs.LoginRequired, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
		})
		guest := UserAt(t, s.HTTPAddr.String())
		wantPage := func(closed bool) {
			t.Helper()
			guest.Expect(401, "GET /v1/status")
			Want(t, "the page shows the command", strings.Contains(guest.Expect(200, "GET /login").Body, "smppctl user add"), closed)
		}
		for _, op := range adminapi.Specs() {
			if op.Role != adminapi.None {
				guest.Expect(401, requestOf(op))
			}
		}
		guest.Expect(200, "GET /readyz", "GET /metrics", "GET /manual/en/")
		wantPage(true)
		Want(t, "warning of an open listener", strings.Contains(RootOf(s).Expect(200, "GET /v1/problems").Body, "AdminOpen"), false)

		token := RootOf(s).Add("a", "admin", true)
		guest.With("Authorization", "Bearer "+token).Expect(200, "GET /v1/status")
		wantPage(false)

		RootOf(s).Expect(200, "DELETE /v1/users?all=true")
		wantPage(true)
	})
}
