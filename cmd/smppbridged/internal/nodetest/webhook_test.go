package nodetest

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"smppbridge/bridge/accounts"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A hookReceiver records webhook requests. While h.down is true, it closes each connection
// without a response.
type hookReceiver struct {
	url   string
	down  atomic.Bool
	mu    sync.Mutex
	posts []hookPost // guarded by mu
}

type hookPost struct {
	header   http.Header
	body     string
	received bool
}

func newHookReceiver(t *testing.T) *hookReceiver {
	h := new(hookReceiver)
	server := serveHTTP(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		p := hookPost{r.Header, string(body), !h.down.Load()}
		h.mu.Lock()
		defer h.mu.Unlock()
		if err == nil {
			h.posts = append(h.posts, p)
		}
		if !p.received {
			panic(http.ErrAbortHandler)
		}
	}))
	h.url = server.URL + "/sms?token=url-token"
	return h
}

// addTo returns a copy of the policy in which the account "test" uses h as its webhook.
func (h *hookReceiver) addTo(policy []byte) string {
	return strings.Replace(string(policy), "system_id: test,", fmt.Sprintf("system_id: test, bind: {types: [http, transmitter]}, webhook: %q,", h.url), 1)
}

func (h *hookReceiver) option(o *node.Options) { o.Policy = []byte(h.addTo(o.Policy)) }

// await waits for at least n requests whose body contains the text. The argument "received"
// selects either the answered requests (true) or the aborted requests (false).
func (h *hookReceiver) await(s *System, n int, text string, received bool) (posts []hookPost) {
	s.T.Helper()
	s.Eventually(fmt.Sprint(n, " webhook requests that contain ", text), func() bool {
		h.mu.Lock()
		defer h.mu.Unlock()
		posts = slices.DeleteFunc(slices.Clone(h.posts), func(p hookPost) bool { return p.received != received || !strings.Contains(p.body, text) })
		return len(posts) >= n
	})
	return posts
}

func (p hookPost) verify(key string) error {
	w, err := standard.NewWebhook(key)
	if err != nil {
		return err
	}
	return w.Verify([]byte(p.body), p.header)
}

func newHookKey(s *System) string {
	var answer adminapi.AccountKey
	s.mustRequest(http.MethodPost, "/v1/accounts/test/keys", "", http.StatusOK, &answer)
	return answer.Key
}

func awaitFinding(s *System, text string) (findings string) {
	s.T.Helper()
	s.Eventually("the account report contains: "+text, func() bool {
		findings = fmt.Sprint(decoded[accounts.Report](s, "/v1/accounts/test").Accounts[0].Findings)
		return strings.Contains(findings, text)
	})
	return findings
}

func TestWebhookGetsResultsAndReplies(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		h := newHookReceiver(t)
		s := StartSystem(t, h.option)
		Want(t, "the account report warns that no ESME is bound", strings.Contains(awaitFinding(s, "smppctl key new test"), "bound"), false)
		key := newHookKey(s)
		id := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello", func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 })
		awaitSteps(s, id, "receipt")
		posts := h.await(s, 1, fmt.Sprintf(`{"id":%q,"phone":%q,"state":"delivered"}`, id, Phone), true)
		Want(t, "events", len(posts), 1)
		Want(t, "signature error", posts[0].verify(key), nil)

		s.mustRequest(http.MethodPost, "/v1/messages/redeliver", `{"id":"`+id+`"}`, http.StatusOK, nil)
		again := h.await(s, 2, id, true)[1]
		Want(t, "the redelivered event has the same webhook-id", again.header.Get("webhook-id") == posts[0].header.Get("webhook-id"), false)

		second := newHookKey(s)
		s.pushIncoming(fmt.Sprintf(`{"phone_number":%q,"send_time":"2017-09-01 08:00:00","content":"好","dest_code":"1234","sequence_id":1}`, Phone))
		reply := h.await(s, 1, "sms.received", true)[0]
		Want(t, "body", reply.body, `{"type":"sms.received","timestamp":"2017-09-01T00:00:00Z","data":{"phone":"`+Phone+`","to":"1234","content":"好"}}`)
		for _, k := range []string{key, second} {
			Want(t, "signature error", reply.verify(k), nil)
			Want(t, "the log contains a key", strings.Contains(s.Logs.String(), strings.TrimPrefix(k, "whsec_")), false)
		}
		s.mustRequest(http.MethodDelete, "/v1/accounts/test/keys", "", http.StatusOK, nil)
		awaitFinding(s, "has no key")
		s.mustRequest(http.MethodPost, "/v1/accounts/nobody/keys", "", http.StatusNotFound, nil)
		s.mustRequest(http.MethodDelete, "/v1/accounts/nobody/keys", "", http.StatusNotFound, nil)
	})
}

func TestWebhookIsAddedAndRemoved(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		h, s := newHookReceiver(t), StartSystem(t)
		original := s.Opts.Policy
		newHookKey(s)
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "first"))
		s.Eventually("an empty outbox", func() bool { return s.Store.Figures().Outbox == 0 })
		unanswered := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "second")
		c.Expect(smpp.DeliverSMID)
		reloadWith(s, h.addTo(original), true)
		h.await(s, 1, unanswered, true)

		h.down.Store(true)
		id := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "third")
		findings := awaitFinding(s, "to the webhook failed")
		s.HangUp()
		reloadWith(s, string(original), true)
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

const hookNodeConfig = `
node_id: n1
data_dir: %[1]s/data
smpp: {listen: %[2]q}
http: {listen: %[3]q}
cluster: {listen: %[4]q}
callback: {listen: %[5]q, secret: "0123456789abcdef"}
credentials: {default: {source: file, file: %[1]s/key}}
log: {level: warn, format: text}
`

// This test kills the leader while webhook events are still undelivered. The remaining nodes
// must deliver each event with its original webhook-id. The leader, n1, runs as a separate
// process so that the test can kill it.
func TestWebhookSurvivesKilledLeader(t *testing.T) {
	leaveToSimulation(t)
	t.Parallel()
	h := newHookReceiver(t)
	h.down.Store(true)
	f := PrepareThree(t, h.option)
	s := f.Nodes[1]
	killLeader := f.startWithProcess()
	key, c := newHookKey(s), s.Bind("test", smpp.Transmitter)
	webhookIDs := make(map[string]string) // maps a message_id to its webhook-id
	for i := range 10 {
		webhookIDs[c.MustSubmit(fmt.Sprint("1391234000", i), "hello")] = ""
	}
	for id := range webhookIDs {
		webhookIDs[id] = h.await(s, 1, id, false)[0].header.Get("webhook-id")
	}
	killLeader()
	h.down.Store(false)
	for id, webhookID := range webhookIDs {
		p := h.await(s, 1, id, true)[0]
		Want(t, "webhook-id", p.header.Get("webhook-id"), webhookID)
		Want(t, "signature error", p.verify(key), nil)
	}
	s.Eventually("an empty outbox", func() bool { return s.Store.Figures().Outbox == 0 })
}
