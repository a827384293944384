package clienttest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"smppbridge/bridge/observe/accounts"
	"smppbridge/cmd/internal/policytext"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

func awaitFinding(s *System, text string) (findings string) {
	s.T.Helper()
	s.Eventually("the account report contains: "+text, func() bool {
		findings = fmt.Sprint(Decoded[accounts.Report](s, "/v1/accounts/test").Accounts[0].Findings)
		return strings.Contains(findings, text)
	})
	return findings
}

func TestWebhookGetsResultsAndReplies(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		h := NewHookReceiver(t)
		s := StartSystem(t, h.Option)
		Want(t, "the account report warns that no ESME is bound", strings.Contains(awaitFinding(s, "smppctl key new test"), "bound"), false)
		key := NewHookKey(s)
		id := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello", func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 })
		AwaitSteps(s, id, "receipt")
		posts := h.Await(s, 1, fmt.Sprintf(`{"id":%q,"phone":%q,"state":"delivered"}`, id, Phone), true)
		Want(t, "events", len(posts), 1)
		Want(t, "signature error", posts[0].Verify(key), nil)

		s.MustRequest(http.MethodPost, "/v1/messages/redeliver", `{"id":"`+id+`"}`, http.StatusOK, nil)
		again := h.Await(s, 2, id, true)[1]
		Want(t, "the redelivered event has the same webhook-id", again.Header.Get("webhook-id") == posts[0].Header.Get("webhook-id"), false)

		second := NewHookKey(s)
		s.PushIncoming(fmt.Sprintf(`{"phone_number":%q,"send_time":"2017-09-01 08:00:00","content":"好","dest_code":"1234","sequence_id":1}`, Phone))
		reply := h.Await(s, 1, "sms.received", true)[0]
		Want(t, "body", reply.Body, `{"type":"sms.received","timestamp":"2017-09-01T00:00:00Z","data":{"phone":"`+Phone+`","to":"1234","content":"好"}}`)
		for _, k := range []string{key, second} {
			Want(t, "signature error", reply.Verify(k), nil)
			Want(t, "the log contains a key", strings.Contains(s.Logs.String(), strings.TrimPrefix(k, "whsec_")), false)
		}
		s.MustRequest(http.MethodDelete, "/v1/accounts/test/keys", "", http.StatusOK, nil)
		awaitFinding(s, "has no key")
		s.MustRequest(http.MethodPost, "/v1/accounts/nobody/keys", "", http.StatusNotFound, nil)
		s.MustRequest(http.MethodDelete, "/v1/accounts/nobody/keys", "", http.StatusNotFound, nil)
	})
}

func TestWebhookIsAddedAndRemoved(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		h, s := NewHookReceiver(t), StartSystem(t)
		original := s.Opts.Policy
		NewHookKey(s)
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "first"))
		s.Eventually("an empty outbox", func() bool { return s.Store.Figures().Outbox == 0 })
		unanswered := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "second")
		c.Expect(smpp.DeliverSMID)
		ReloadWith(s, h.AddTo(original), true)
		h.Await(s, 1, unanswered, true)

		h.Down.Store(true)
		id := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "third")
		findings := awaitFinding(s, "to the webhook failed")
		s.HangUp()
		ReloadWith(s, string(original), true)
		s.Eventually("the webhook and the old binds are gone", func() bool {
			return s.PolicyInUse.Load().Accounts[0].Webhook == "" && len(s.Store.Binds("test")) == 0
		})
		s.Bind("test", smpp.Receiver).Receipt(id)
		Want(t, "the log or the account report contains the webhook URL", strings.Contains(s.Logs.String()+findings, "url-token"), false)
	})
}

func TestWebhookIsHiddenInPolicyDiff(t *testing.T) {
	const short, long = "https://shop.example/sms", "https://shop.example/sms?token=x"
	old, next := &configs.Policy{Accounts: []configs.Account{{Webhook: short}}}, &configs.Policy{Accounts: []configs.Account{{Webhook: long}}}
	if got := policytext.Diff(short+"\n", long+"\n", old, next); !strings.HasSuffix(got, "-(hidden URL 1)\n+(hidden URL 2)\n") {
		t.Errorf("diff = %q, want two hidden URLs", got)
	}
	Want(t, "the diff shows an escaped URL", strings.Contains(policytext.Diff(short, short+`\x3ftoken=x`, old, next), "token"), false)
}

// This test kills the leader while webhook events are still undelivered. The remaining nodes
// must deliver each event with its original webhook-id. The leader, n1, runs as a separate
// process so that the test can kill it.
func TestWebhookSurvivesKilledLeader(t *testing.T) {
	LeaveToSimulation(t)
	t.Parallel()
	h := NewHookReceiver(t)
	h.Down.Store(true)
	f := PrepareThree(t, h.Option)
	s := f.Nodes[1]
	killLeader := f.StartWithProcess()
	key, c := NewHookKey(s), s.Bind("test", smpp.Transmitter)
	webhookIDs := make(map[string]string) // maps a message_id to its webhook-id
	for i := range 10 {
		webhookIDs[c.MustSubmit(fmt.Sprint("1391234000", i), "hello")] = ""
	}
	for id := range webhookIDs {
		webhookIDs[id] = h.Await(s, 1, id, false)[0].Header.Get("webhook-id")
	}
	killLeader()
	h.Down.Store(false)
	for id, webhookID := range webhookIDs {
		p := h.Await(s, 1, id, true)[0]
		Want(t, "webhook-id", p.Header.Get("webhook-id"), webhookID)
		Want(t, "signature error", p.Verify(key), nil)
	}
	s.Eventually("an empty outbox", func() bool { return s.Store.Figures().Outbox == 0 })
}
