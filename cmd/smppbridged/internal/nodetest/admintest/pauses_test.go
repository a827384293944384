package admintest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// An operator can pause an ESME account. The admin API calls such a pause a "brake". The pause
// must survive a restart. The operator can count and cancel the waiting messages. Sending
// resumes when the pause is removed.
func TestPausesEndpoint(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","reason":"trial","by":"ops"}`, http.StatusOK, nil)
		c := s.Bind("test", smpp.Transceiver)
		ids := []string{c.MustSubmit(Phone, "one"), c.MustSubmit(Phone, "two")}
		s.Restart()
		var doc adminapi.Pauses
		s.MustRequest(http.MethodGet, "/v1/brakes", "", http.StatusOK, &doc)
		if len(doc.Pauses) != 1 {
			t.Fatalf("/v1/brakes = %+v, want one pause", doc)
		}
		Want(t, "kind, name and mode of the pause", doc.Pauses[0].Kind+" "+doc.Pauses[0].Name+" "+doc.Pauses[0].Mode, "account test hold")
		Want(t, "author and reason of the pause", doc.Pauses[0].By+" "+doc.Pauses[0].Reason, "ops trial")
		Want(t, "waiting messages", doc.Pauses[0].Waiting, 2)
		Want(t, "SMS sent", s.SMSCount(Phone), 0)

		var done operator.Cancelled
		s.MustRequest(http.MethodPost, "/v1/cancel", `{"account":"test","dry_run":true}`, http.StatusOK, &done)
		Want(t, "messages counted by the dry run", done.Messages, 2)
		Want(t, "messages cancelled by the dry run", done.Cancelled, 0)
		s.MustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, &done)
		Want(t, "cancelled", done.Cancelled, 2)
		c = s.Bind("test", smpp.Transceiver)
		for _, id := range ids {
			Want(t, "receipt state", c.Receipt(id).State, smpp.StateDeleted)
		}
		id := c.MustSubmit(Phone, "three")
		s.MustRequest(http.MethodDelete, "/v1/brakes/account/test", "", http.StatusOK, nil)
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
		Want(t, "SMS sent", s.SMSCount(Phone), 1)

		for _, bad := range []struct {
			method, path, body string
			code               int
		}{
			{http.MethodPost, "/v1/brakes", `{"kind":"account","name":"nobody"}`, http.StatusNotFound},
			{http.MethodPost, "/v1/brakes", `{"kind":"country","name":"x"}`, http.StatusBadRequest},
			{http.MethodPost, "/v1/brakes", `{"kind":"route","name":"sim","mode":"refuse"}`, http.StatusBadRequest},
			{http.MethodPost, "/v1/brakes", `{"account":"test"}`, http.StatusBadRequest},
			{http.MethodPost, "/v1/brakes", ``, http.StatusBadRequest},
			{http.MethodDelete, "/v1/brakes/account/test", "", http.StatusNotFound},
			{http.MethodPost, "/v1/cancel", `{}`, http.StatusBadRequest},
			{http.MethodPost, "/v1/cancel", `{"account":"nobody"}`, http.StatusNotFound},
			{http.MethodGet, "/v1/uncertain?limit=x", "", http.StatusBadRequest},
		} {
			s.MustRequest(bad.method, bad.path, bad.body, bad.code, nil)
		}
	})
}

// If the node sends a message but gets no response from the provider, /v1/uncertain lists the
// message. The list must not contain the message text or the full phone number.
func TestUncertainAnswer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		var doc adminapi.Uncertain
		s.MustRequest(http.MethodGet, "/v1/uncertain", "", http.StatusOK, &doc)
		if doc.Total != 0 || doc.Messages == nil {
			t.Errorf("/v1/uncertain = %+v, want an empty list", doc)
		}
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultDrop})
		id := s.Bind("test", smpp.Transceiver).MustSubmit(Phone, "private")
		var text string
		s.Eventually("/v1/uncertain lists the message", func() bool { // The node retries the message every second, so the message keeps leaving and re-entering the list. The test must therefore poll.
			var code int
			code, text = s.Admin(http.MethodGet, "/v1/uncertain?limit=10")
			return code == http.StatusOK && strings.Contains(text, id)
		})
		if strings.Contains(text, Phone) || strings.Contains(text, "private") {
			t.Errorf("/v1/uncertain contains private data: %s", text)
		}
	})
}

// A pause that is set on one node applies to all nodes, and it survives a leader change.
func TestPauseOnThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for _, s := range f.Nodes { // A new cluster begins in an old compatibility mode (cluster version), which does not support pauses. Wait until the leader has raised the version.
			s.Eventually("the cluster version is raised", func() bool { return s.Store.ClusterVersion() >= store.Version })
		}
		refuses := func(c *Client) bool {
			st, _ := c.Submit(Phone, "private")
			return st == smpp.StatusThrottled
		}
		var clients []*Client
		for _, s := range f.Nodes {
			clients = append(clients, s.Bind("test", smpp.Transmitter))
		}
		f.Nodes[1].MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","mode":"refuse"}`, http.StatusOK, nil)
		stopped := time.Now()
		for i, s := range f.Nodes {
			s.Eventually("the node refuses submits", func() bool { return refuses(clients[i]) })
		}
		t.Logf("all nodes refused submits after %v", time.Since(stopped))
		f.Nodes[2].MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","mode":"hold"}`, http.StatusOK, nil)
		for i, s := range f.Nodes {
			s.Eventually("the node accepts submits", func() bool { return !refuses(clients[i]) })
		}
		leader := f.AwaitLeader()
		leader.Eventually("all API calls in progress have finished", func() bool { return Decoded[statusDoc](leader, "/v1/status").Messages["sending"] == 0 })
		before := smsCount(f)
		f.HandOverTo(f.Nodes[1])
		c := f.Nodes[2].Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		f.Nodes[1].Bind("otp", smpp.Transmitter).MustSubmit("13900000077", "您的验证码是4711，5分钟内有效，请勿泄露。")
		f.Nodes[1].Eventually("another account's message is sent", func() bool { return f.Nodes[1].SMSCount("13900000077") > 0 })
		Want(t, "SMS sent to the paused account's recipient", smsCount(f), before)
		f.Nodes[0].MustRequest(http.MethodDelete, "/v1/brakes/account/test", "", http.StatusOK, nil)
		Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
	})
}

// SMSCount returns the number of SMS that the simulator has sent to the default test number.
func smsCount(f *Three) int { return f.Nodes[0].SMSCount(Phone) }

// The node can respond to a submit before the message is visible in the store. A cancel request
// that follows immediately must still find the message.
func TestCancelFindsJustAcceptedMessage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("test", smpp.Transmitter)
		for i := range 20 {
			c.MustSubmit(fmt.Sprint(13900000100+i), "private")
			var done operator.Cancelled
			s.MustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, &done)
			Want(t, "cancelled messages", done.Cancelled, 1)
		}
	})
}
