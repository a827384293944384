package operationtest

import (
	"net"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func wantAdminAnswer(s *System, method, path, body string, code int, text string) {
	s.T.Helper()
	if got, answer := s.Ask(method, path, body); got != code || !strings.Contains(answer, text) {
		s.T.Fatalf("%s %s: response = %d %s, want status %d and a body that contains %q", method, path, got, answer, code, text)
	}
}

func TestDrainEmptiesLeaderAndUndrainRestoresIt(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartThree(t, DevAccounts(t), func(o *node.Options) { o.SMPP.Listen, o.API.Listen = FreeAddr(t), FreeAddr(t) }).AwaitLeader()
		app, e := NewApplication(s, "test"), DialESME(t, s.SMPPAddr.String())
		e.MustBind(smpp.Transmitter, "test", Password)

		// A drain begins with a grace period (grace_ms). In this period, /readyz fails, but the
		// node still accepts messages.
		wantAdminAnswer(s, "POST", "/v1/drain", `{"grace_ms":-1}`, 400, "grace")
		wantAdminAnswer(s, "POST", "/v1/drain", `{"grace_ms":3600001}`, 400, "grace")
		wantAdminAnswer(s, "POST", "/v1/drain", `{"grace_ms":3600000}`, 200, `"empty": false`)
		wantAdminAnswer(s, "GET", "/readyz", "", 503, `"error": "drain`) // Load balancers match this.
		wantAdminAnswer(s, "GET", "/metrics", "", 200, "\nsmppbridge_drained 1")
		wantAdminAnswer(s, "GET", "/v1/cluster/readiness", "", 200, "drained")
		s.Eventually("the leadership moves in the grace period", func() bool { return !s.Cluster.IsLeader() })
		app.Send(PlainSMS).Is(http.StatusOK, 0)
		AwaitForks()
		wantAdminAnswer(s, "POST", "/v1/undrain", "", 200, `"draining": false`)
		_, readiness := s.Ask("GET", "/v1/cluster/readiness", "")
		Want(t, "the members see a drain after the undrain", strings.Contains(readiness, "drained"), false)

		wantAdminAnswer(s, "POST", "/v1/drain", `{}`, 200, `"empty": false`)
		unbind, _ := e.Expect(smpp.UnbindID)
		e.Respond(unbind.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		e.Close()
		s.Eventually("the drain is complete", func() bool { return s.Drainer.Status().Empty })
		wantAdminAnswer(s, "GET", "/v1/drain", "", 200, `"leader": false`)
		// While another program holds one of the ports, an undrain fails and leaves both closed.
		for _, addr := range []net.Addr{s.SMPPAddr, s.APIAddr} {
			AwaitForks()
			taken, err := Listen("tcp", addr.String())
			if err != nil {
				t.Fatalf("the drained node still has its port: %v", err)
			}
			wantAdminAnswer(s, "POST", "/v1/undrain", "", 409, "address already in use")
			wantAdminAnswer(s, "GET", "/readyz", "", 503, "drained")
			taken.Close()
		}

		AwaitForks()
		wantAdminAnswer(s, "POST", "/v1/undrain", "", 200, `"draining": false`)
		wantAdminAnswer(s, "GET", "/metrics", "", 200, "\nsmppbridge_drained 0")
		s.Eventually("readiness", func() bool { return s.Ready() == nil })
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit("13900000001", "hello")) // A node that still moves its clients sends no receipt.
		app.Send(PlainSMS).Is(http.StatusOK, 0)
		resp, err := http.Get("http://" + s.APIAddr.String() + "/api/sms/openapi.json")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		Want(t, "the HTTP API closes connections after the undrain", resp.Close, false)
	})
}

// A load balancer must not cut a drain short because the node has a fault too.
func TestDrainComesFirstInReadiness(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		three := StartThree(t)
		s := three.AwaitLeader()
		wantAdminAnswer(s, "POST", "/v1/drain", `{"grace_ms":3600000}`, 200, `"draining": true`)
		for _, other := range three.Nodes {
			if other != s {
				other.Stop()
			}
		}
		s.Eventually("the node has lost its quorum", func() bool { return s.Cluster.Ready() != nil })
		wantAdminAnswer(s, "GET", "/readyz", "", 503, `"error": "drained by an operator; `)
		wantAdminAnswer(s, "POST", "/v1/cluster/leave", `{}`, 503, "not ready")
	})
}

func TestDrainOfOnlyNodeNeedsForce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.HTTP.Listen = FreeAddr(t) })
		wantAdminAnswer(s, "POST", "/v1/drain", `{}`, 409, "no other node")
		wantAdminAnswer(s, "GET", "/readyz", "", 200, "ready")
		Want(t, "readiness that the members see after the refusal", s.Drainer.Readiness(t.Context())[0].Ready, "ready")
		c := s.Bind("test", smpp.Transmitter)
		wantAdminAnswer(s, "POST", "/v1/drain", `{"force":true}`, 200, `"draining": true`)
		unbind, _ := c.Expect(smpp.UnbindID)
		s.Eventually("the drain has looked for another leader", func() bool { return s.Drainer.Status().Problem != "" })
		Want(t, "the node is empty while a client is bound", s.Drainer.Status().Empty, false)
		c.Respond(unbind.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		c.Close()
		s.Eventually("the drain is complete", func() bool { return s.Drainer.Status().Empty })
	})
}
