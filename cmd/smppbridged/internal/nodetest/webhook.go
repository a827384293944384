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

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
)

// A hookReceiver records webhook requests. While h.Down is true, it closes each connection
// without a response.
type hookReceiver struct {
	url   string
	Down  atomic.Bool
	mu    sync.Mutex
	posts []hookPost // guarded by mu
}

type hookPost struct {
	Header   http.Header
	Body     string
	received bool
}

// NewHookReceiver serves a webhook endpoint that records each request.
func NewHookReceiver(t *testing.T) *hookReceiver {
	h := new(hookReceiver)
	server := ServeHTTP(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		p := hookPost{r.Header, string(body), !h.Down.Load()}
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

// AddTo returns a copy of the policy in which the account "test" uses h as its webhook.
func (h *hookReceiver) AddTo(policy []byte) string {
	return strings.Replace(string(policy), "system_id: test,", fmt.Sprintf("system_id: test, bind: {types: [http, transmitter]}, webhook: %q,", h.url), 1)
}

func (h *hookReceiver) Option(o *node.Options) { o.Policy = []byte(h.AddTo(o.Policy)) }

// Await waits for at least n requests whose body contains the text. The argument "received"
// selects either the answered requests (true) or the aborted requests (false).
func (h *hookReceiver) Await(s *System, n int, text string, received bool) (posts []hookPost) {
	s.T.Helper()
	s.Eventually(fmt.Sprint(n, " webhook requests that contain ", text), func() bool {
		h.mu.Lock()
		defer h.mu.Unlock()
		posts = slices.DeleteFunc(slices.Clone(h.posts), func(p hookPost) bool { return p.received != received || !strings.Contains(p.Body, text) })
		return len(posts) >= n
	})
	return posts
}

func (p hookPost) Verify(key string) error {
	w, err := standard.NewWebhook(key)
	if err != nil {
		return err
	}
	return w.Verify([]byte(p.Body), p.Header)
}

// NewHookKey creates and returns a key for the account "test".
func NewHookKey(s *System) string {
	var answer adminapi.AccountKey
	s.MustRequest(http.MethodPost, "/v1/accounts/test/keys", "", http.StatusOK, &answer)
	return answer.Key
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
