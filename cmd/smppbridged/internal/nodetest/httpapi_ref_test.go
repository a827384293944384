package nodetest

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"smppbridge/store"
)

const smsWithRef = `{"phone":"13800138000","content":"private","ref":"private-1"}`

// stopFollowers stops two of the three nodes. The returned function starts them again.
func stopFollowers(f *Three) (leader *System, restart func()) {
	leader = f.awaitLeader()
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
		f := StartThree(t, devAccounts(t))
		for _, s := range f.Nodes {
			s.Eventually("the cluster has switched to the newest version", func() bool { return s.Store.ClusterVersion() == store.Version })
		}
		leader, restart := stopFollowers(f)
		app := newApplication(leader, "test")
		app.send(smsWithRef).is(504, 255)
		leader.Eventually("the node is neither the leader nor ready", func() bool {
			return !leader.Cluster.IsLeader() && app.call(http.MethodGet, "/readyz", "").status == 503
		})
		app.send(plainSMS).is(503, 8)
		restart()
		id := newApplication(f.Nodes[1], "test").send(smsWithRef).id()
		Want(t, "id from another node", newApplication(f.Nodes[2], "test").send(smsWithRef).id(), id)
		wantSMS(f.Nodes[0], 1)
	})
}

func TestRefIsFoundAndMasked(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		app, user := newApplication(s, "test"), userAt(t, s.HTTPAddr.String())
		const ref = "login-13800138000"
		id := app.send(plainSMSWith(`"ref":"1017"`)).id()
		app.send(`{"phone":"13800138000,13900139000","content":"private","ref":"`+ref+`"}`).is(200, 0)
		app.awaitFinal(id)
		s.importAll()
		Want(t, "id for the ref", app.call(http.MethodGet, "/api/sms/refs/1017", "").id(), id)
		newApplication(s, "otp").call(http.MethodDelete, "/api/sms/refs/1017", "").is(404, 12)

		user.browse(200, "/messages", "q", "1017").shows("1 message", "had this ref")
		user.browse(200, "/messages", "q", ref).shows("2 messages") // A redirect would put the number into a URL.
		user.browse(200, "/messages/"+id).shows(">1017<")
		user.browse(200, "/messages/export.csv").shows("login-138****8000", "!13800138000")
		_, body := s.adminRequest(http.MethodPost, "/v1/messages/find", `{"ref":"`+ref+`","unmasked":true}`)
		Want(t, "whole refs", strings.Count(body, ref), 2)
		user.browse(200, "/v1/audit").shows("ref=login-****8000", "!13800138000")

		s.mustRequest(http.MethodPost, "/v1/messages/forget", `{"phone":"13800138000"}`, 200, nil)
		user.browse(200, "/messages", "q", ref).shows("No message found")
		user.browse(200, "/messages/export.csv").shows("139****9000", "!138****8000")
	})
}
