package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// mustRequest sends a request to the admin listener, checks the status and decodes the response.
func (s *system) mustRequest(method, path, body string, want int, into any) {
	s.t.Helper()
	code, text := request(s.t, method, "http://"+s.HTTPAddr.String()+path, body)
	if code != want {
		s.t.Fatalf("%s %s: response = %d %s, want status %d", method, path, code, text, want)
	}
	if into != nil {
		if err := json.Unmarshal([]byte(text), into); err != nil {
			s.t.Fatalf("%s: %v", path, err)
		}
	}
}

// An operator can pause an ESME account. The admin API calls such a pause a "brake". The pause
// must survive a restart. The operator can count and cancel the waiting messages. Sending
// resumes when the pause is removed.
func TestPausesEndpoint(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		s.mustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","reason":"trial","by":"ops"}`, http.StatusOK, nil)
		c := s.bind("test", smpp.Transceiver)
		ids := []string{c.mustSubmit(phone, "one"), c.mustSubmit(phone, "two")}
		s.restart()
		var doc adminapi.Brakes
		s.mustRequest(http.MethodGet, "/v1/brakes", "", http.StatusOK, &doc)
		if len(doc.Brakes) != 1 {
			t.Fatalf("/v1/brakes = %+v, want one pause", doc)
		}
		want(t, "kind, name and mode of the pause", doc.Brakes[0].Kind+" "+doc.Brakes[0].Name+" "+doc.Brakes[0].Mode, "account test hold")
		want(t, "author and reason of the pause", doc.Brakes[0].By+" "+doc.Brakes[0].Reason, "ops trial")
		want(t, "waiting messages", doc.Brakes[0].Waiting, 2)
		want(t, "SMS sent", s.smsCount(phone), 0)

		var done bridge.Cancelled
		s.mustRequest(http.MethodPost, "/v1/cancel", `{"account":"test","dry_run":true}`, http.StatusOK, &done)
		want(t, "messages counted by the dry run", done.Messages, 2)
		want(t, "messages cancelled by the dry run", done.Cancelled, 0)
		s.mustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, &done)
		want(t, "cancelled", done.Cancelled, 2)
		c = s.bind("test", smpp.Transceiver)
		for _, id := range ids {
			want(t, "receipt state", c.receipt(id).State, smpp.StateDeleted)
		}
		id := c.mustSubmit(phone, "three")
		s.mustRequest(http.MethodDelete, "/v1/brakes/account/test", "", http.StatusOK, nil)
		want(t, "receipt state", c.receipt(id).State, smpp.StateDelivered)
		want(t, "SMS sent", s.smsCount(phone), 1)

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
			s.mustRequest(bad.method, bad.path, bad.body, bad.code, nil)
		}
	})
}

// If the node sends a message but gets no response from the provider, /v1/uncertain lists the
// message. The list must not contain the message text or the full phone number.
func TestUncertainAnswer(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		var doc adminapi.Uncertain
		s.mustRequest(http.MethodGet, "/v1/uncertain", "", http.StatusOK, &doc)
		if doc.Total != 0 || doc.Messages == nil {
			t.Errorf("/v1/uncertain = %+v, want an empty list", doc)
		}
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultDrop})
		id := s.bind("test", smpp.Transceiver).mustSubmit(phone, "private")
		var text string
		s.eventually("/v1/uncertain lists the message", func() bool { // The node retries the message every second, so the message keeps leaving and re-entering the list. The test must therefore poll.
			var code int
			code, text = s.admin(http.MethodGet, "/v1/uncertain?limit=10")
			return code == http.StatusOK && strings.Contains(text, id)
		})
		if strings.Contains(text, phone) || strings.Contains(text, "private") {
			t.Errorf("/v1/uncertain contains private data: %s", text)
		}
	})
}

// A pause that is set on one node applies to all nodes, and it survives a leader change.
func TestPauseOnThreeNodes(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		for _, s := range f.nodes { // A new cluster begins in an old compatibility mode (cluster version), which does not support pauses. Wait until the leader has raised the version.
			s.eventually("the cluster version is raised", func() bool { return s.Store.ClusterVersion() >= store.Version })
		}
		refuses := func(c *client) bool {
			st, _ := c.submit(phone, "private")
			return st == smpp.StatusThrottled
		}
		var clients []*client
		for _, s := range f.nodes {
			clients = append(clients, s.bind("test", smpp.Transmitter))
		}
		f.nodes[1].mustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","mode":"refuse"}`, http.StatusOK, nil)
		stopped := time.Now()
		for i, s := range f.nodes {
			s.eventually("the node refuses submits", func() bool { return refuses(clients[i]) })
		}
		t.Logf("all nodes refused submits after %v", time.Since(stopped))
		f.nodes[2].mustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"test","mode":"hold"}`, http.StatusOK, nil)
		for i, s := range f.nodes {
			s.eventually("the node accepts submits", func() bool { return !refuses(clients[i]) })
		}
		leader := f.awaitLeader()
		leader.eventually("all API calls in progress have finished", func() bool { return decoded[statusDoc](leader, "/v1/status").Messages["sending"] == 0 })
		before := f.smsCount()
		f.handOverTo(f.nodes[1])
		c := f.nodes[2].bind("test", smpp.Transceiver)
		id := c.mustSubmit(phone, "private")
		f.nodes[1].bind("otp", smpp.Transmitter).mustSubmit("13900000077", "您的验证码是4711，5分钟内有效，请勿泄露。")
		f.nodes[1].eventually("another account's message is sent", func() bool { return f.nodes[1].smsCount("13900000077") > 0 })
		want(t, "SMS sent to the paused account's recipient", f.smsCount(), before)
		f.nodes[0].mustRequest(http.MethodDelete, "/v1/brakes/account/test", "", http.StatusOK, nil)
		want(t, "receipt state", c.receipt(id).State, smpp.StateDelivered)
	})
}

// smsCount returns the number of SMS that the simulator has sent to the default test number.
func (f *testCluster) smsCount() int { return f.nodes[0].smsCount(phone) }

// The node can respond to a submit before the message is visible in the store. A cancel request
// that follows immediately must still find the message.
func TestCancelFindsJustAcceptedMessage(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.bind("test", smpp.Transmitter)
		for i := range 20 {
			c.mustSubmit(fmt.Sprint(13900000100+i), "private")
			var done bridge.Cancelled
			s.mustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, &done)
			want(t, "cancelled messages", done.Cancelled, 1)
		}
	})
}
