package nodetest

import (
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
)

func requestOf(op *adminapi.Spec) string {
	return regexp.MustCompile(`\{\w+\}`).ReplaceAllString(asOperation(op.Pattern), "x")
}

func TestOtherSitesReachNoOperationWithoutUsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		guest := userAt(t, StartSystem(t).HTTPAddr.String())
		foreign := guest.with("Sec-Fetch-Site", "cross-site")
		link, image := foreign.with("Sec-Fetch-Dest", "document"), foreign.with("Sec-Fetch-Dest", "image")
		for _, op := range adminapi.Specs() {
			if op.Role == adminapi.None && op.Method() == "GET" {
				Want(t, "status of a link to "+op.Pattern, link.try(requestOf(op)).code, guest.try(requestOf(op)).code)
				continue
			}
			for _, c := range []userClient{link, image, guest.with("Origin", "http://other.example")} {
				c.expect(403, requestOf(op))
			}
		}
		link.expect(200, "GET /", "GET /messages")
		image.expect(403, "GET /", "GET /messages/export.csv")
	})
}

func TestNodeThatMayHaveMissedTheFirstUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for _, s := range f.Nodes {
			s.Stop()
		}
		a, c := f.Nodes[0], f.Nodes[2]
		started, guest := c.StartLater(), userAt(t, c.Opts.HTTP.Listen)
		c.Eventually("the node has opened its store", func() bool { return guest.try("GET /v1/cluster").code == 200 })
		refused := []string{"GET /audit", "GET /policy/edit"}
		for _, op := range adminapi.Specs() {
			switch path := strings.Fields(requestOf(op))[1]; {
			case op.Role > adminapi.View && path != "/v1/loglevel" && !strings.HasPrefix(path, "/debug/"):
				refused = append(refused, requestOf(op))
			case op.Role == adminapi.View && op.From == adminapi.Started: // some have whole numbers for a higher role
				guest.expect(503, requestOf(op))
			}
		}
		for _, line := range refused {
			if body := guest.expect(503, line).body; !strings.Contains(body, adminapi.SocketName) {
				t.Errorf("%s: the refusal %.300q does not name the socket", line, body)
			}
		}
		guest.expect(200, "GET /v1/problems", "GET /nodes")
		Want(t, "a snapshot without a majority is stale", rootOf(c).expect(200, "GET /v1/cluster/snapshot").stale != "", true)
		f.AwaitStart(a, a.StartLater())
		f.AwaitStart(c, started)
		guest.expect(200, "GET /v1/cluster/snapshot", "GET /v1/policy")
	})
}

func TestOpenListenerIsAWarningUntilTheFirstUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		for _, configured := range []bool{true, false} {
			s := StartSystem(t, func(o *node.Options) {
				if configured {
					o.HTTP.Proxy = &configs.HTTPProxy{From: []string{"127.0.0.1"}}
				}
			})
			warns := func() bool {
				return strings.Contains(rootOf(s).expect(200, "GET /v1/problems").body, "SmppbridgeAdminOpen")
			}
			Want(t, "warning before a proxy's request", warns(), configured)
			userAt(t, s.HTTPAddr.String()).with("X-Forwarded-For", "192.0.2.7").expect(200, "GET /v1/status")
			s.Eventually("the warning appears", warns)
			Want(t, "/readyz has a warning", rootOf(s).expect(200, "GET /readyz").field("warning") != "<nil>", false)
			rootOf(s).add("a", "admin", true)
			s.Eventually("the warning ends", func() bool { return !warns() })
		}
	})
}

func TestSecretsAreNotCached(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := &apiSite{System: StartSystem(t)}
		check := func(role string, lines ...string) {
			for _, line := range lines {
				resp, _ := s.send(role, line)
				Want(t, "Cache-Control of "+line, resp.Header.Get("Cache-Control"), "no-store")
			}
		}
		check("none", "POST /v1/accounts/test/keys", "PUT /v1/accounts/test/cmpp-secret {}", "POST /v1/accounts {}", "GET /v1/unmatched", "GET /v1/users")
		s.tokens = map[string]string{"admin": rootOf(s.System).add("a", "admin", true)}
		check("admin", "GET /v1/policy")
	})
}
