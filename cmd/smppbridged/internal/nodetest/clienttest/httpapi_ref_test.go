package clienttest

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/store"
)

// stopFollowers stops two of the three nodes. The returned function starts them again.
func stopFollowers(f *Three) (leader *System, restart func()) {
	leader = f.AwaitLeader()
	followers := slices.DeleteFunc(slices.Clone(f.Nodes), func(s *System) bool { return s == leader })
	for _, s := range followers {
		s.Stop()
	}
	return leader, func() {
		for _, s := range followers {
			f.AwaitStart(s, s.StartLater())
		}
	}
}

// The test stops both followers and at once submits a message. The leader appends it to its
// Raft log, but cannot commit it. The outcome is unknown, so the leader responds with 504. A
// repeated request with the same ref (idempotency key) must not send a second SMS. Once the node
// has noticed the outage, it responds with 503 and stores nothing.
func TestHTTPUnknownResultIsRepeatedSafely(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, DevAccounts(t))
		for _, s := range f.Nodes {
			s.Eventually("the cluster has switched to the newest version", func() bool { return s.Store.ClusterVersion() == store.Version })
		}
		leader, restart := stopFollowers(f)
		app := NewApplication(leader, "test")
		app.Send(SMSWithRef).Is(504, 255)
		leader.Eventually("the node is neither the leader nor ready", func() bool {
			return !leader.Cluster.IsLeader() && app.Call(http.MethodGet, "/readyz", "").Status == 503
		})
		app.Send(PlainSMS).Is(503, 8)
		restart()
		id := NewApplication(f.Nodes[1], "test").Send(SMSWithRef).ID()
		Want(t, "id from another node", NewApplication(f.Nodes[2], "test").Send(SMSWithRef).ID(), id)
		WantSMS(f.Nodes[0], 1)
	})
}

func TestRefIsFoundAndMasked(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		app, user := NewApplication(s, "test"), UserAt(t, s.HTTPAddr.String())
		const ref = "login-13800138000"
		id := app.Send(PlainSMSWith(`"ref":"1017"`)).ID()
		app.Send(`{"phone":"13800138000,13900139000","content":"private","ref":"`+ref+`"}`).Is(200, 0)
		app.AwaitFinal(id)
		s.ImportAll()
		Want(t, "id for the ref", app.Call(http.MethodGet, "/api/sms/refs/1017", "").ID(), id)
		NewApplication(s, "otp").Call(http.MethodDelete, "/api/sms/refs/1017", "").Is(404, 12)

		user.Browse(200, "/messages", "q", "1017").Shows("1 message", "had this ref")
		user.Browse(200, "/messages", "q", ref).Shows("2 messages") // A redirect would put the number into a URL.
		user.Browse(200, "/messages/"+id).Shows(">1017<")
		user.Browse(200, "/messages/export.csv").Shows("login-138****8000", "!13800138000")
		_, body := s.AdminRequest(http.MethodPost, "/v1/messages/find", `{"ref":"`+ref+`","unmasked":true}`)
		Want(t, "whole refs", strings.Count(body, ref), 2)
		user.Browse(200, "/v1/audit").Shows("ref=login-****8000", "!13800138000")

		s.MustRequest(http.MethodPost, "/v1/messages/forget", `{"phone":"13800138000"}`, 200, nil)
		user.Browse(200, "/messages", "q", ref).Shows("No message found")
		user.Browse(200, "/messages/export.csv").Shows("139****9000", "!138****8000")
	})
}
