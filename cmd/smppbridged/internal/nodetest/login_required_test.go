package nodetest

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
)

func TestARequiredLoginClosesTheListenerWithoutUsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.HTTP.Login, o.HTTP.Proxy = configs.LoginRequired, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
		})
		guest := userAt(t, s.HTTPAddr.String())
		wantPage := func(closed bool) {
			t.Helper()
			guest.expect(401, "GET /v1/status")
			Want(t, "the page shows the command", strings.Contains(guest.expect(200, "GET /login").body, "smppctl user add"), closed)
		}
		for _, op := range adminapi.Specs() {
			if op.Role != adminapi.None {
				guest.expect(401, requestOf(op))
			}
		}
		guest.expect(200, "GET /readyz", "GET /metrics", "GET /manual/en/")
		wantPage(true)
		Want(t, "warning of an open listener", strings.Contains(rootOf(s).expect(200, "GET /v1/problems").body, "AdminOpen"), false)

		token := rootOf(s).add("a", "admin", true)
		guest.with("Authorization", "Bearer "+token).expect(200, "GET /v1/status")
		wantPage(false)

		rootOf(s).expect(200, "DELETE /v1/users?all=true")
		wantPage(true)
	})
}
