package dispatch

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A refusingRig is a test fixture that runs the dispatcher in the background. The fixture also
// acts as the SMS API, and can make selected API calls fail.
type refusingRig struct {
	*rig
	log bytes.Buffer

	answer provider.Answer          // guarded by mu
	fails  func(provider.Call) bool // guarded by mu
	failed int                      // number of failed API calls (guarded by mu)
}

// refusalPolicy is rigPolicy with two changes. Messages stay valid for an hour. An additional
// account, "any", may use the routes a1, a2 and b1.
var refusalPolicy = strings.Replace(rigPolicy, "validity: 1m", "validity: 1h", 1) +
	`  - {system_id: any, password_hash: "HASH", sign_name: 测试}`

// inRefusingRig runs f as a subtest, in fake time.
func inRefusingRig(t *testing.T, name, doc string, f func(*testing.T, *refusingRig)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &refusingRig{rig: newRig(t, doc)}
			r.sender, r.node.Log = r, slog.New(slog.NewTextHandler(&r.log, nil))
			ended := make(chan error)
			go func() { ended <- r.run(t.Context()) }()
			t.Cleanup(func() { <-ended })
			f(t, r)
		})
	})
}

// Send implements provider.Sender.
func (r *refusingRig) Send(ctx context.Context, c provider.Call) provider.Answer {
	r.mu.Lock()
	if r.fails != nil && r.fails(c) {
		defer r.mu.Unlock()
		r.failed++
		return r.answer
	}
	r.mu.Unlock()
	return r.rig.Send(ctx, c)
}

// fail makes the API return the given answer for the selected calls. The API accepts all other
// calls.
func (r *refusingRig) fail(a provider.Answer, calls func(provider.Call) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answer, r.fails = a, calls
}

func allCalls(provider.Call) bool { return true }

func noCalls(provider.Call) bool { return false }

// callsTo returns a filter for API calls. The filter selects a call if any recipient's phone
// number starts with prefix.
func callsTo(prefix string) func(provider.Call) bool {
	return func(c provider.Call) bool {
		return slices.ContainsFunc(c.Recipients, func(to provider.Recipient) bool { return strings.HasPrefix(to.Phone, prefix) })
	}
}

// acceptWithPrefix stores n new messages for the account "main". Their phone numbers differ,
// but all start with prefix.
func (r *refusingRig) acceptWithPrefix(prefix, text string, n int) []store.Number {
	messages := make([]store.Submission, n)
	for i := range messages {
		messages[i] = r.submission("main", text, i)
		messages[i].Message.Phone = fmt.Sprintf("%s%08d", prefix, i)
	}
	return r.commit(messages)
}

// atOnce is shorter than every retry backoff. A message that is sent within this time did not
// wait for a retry.
const atOnce = 300 * time.Millisecond

func (r *refusingRig) wantSent(within time.Duration, numbers ...store.Number) {
	r.t.Helper()
	pass(within)
	for _, n := range numbers {
		if st := r.status(n); st.State != store.StateSent {
			r.t.Fatalf("after %v: state of message %s = %v, want sent", within, n, st.State)
		}
	}
}

func (r *refusingRig) wantOpen(route string, want bool) {
	r.t.Helper()
	r.routes.mu.Lock()
	defer r.routes.mu.Unlock()
	if got := !r.routes.states[route].circuit.closed(); got != want {
		r.t.Fatalf("route %s: circuit is open or half-open = %v, want %v", route, got, want)
	}
}

func (r *refusingRig) wantFailedAtMost(maxCount int) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failed > maxCount {
		r.t.Errorf("%d calls failed, want at most %d", r.failed, maxCount)
	}
}
