package dispatch

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/liveness"
	"smppbridge/store"
)

// pingPolicy adds one-time codes (码), codes that are resent (再), and messages with a long
// validity that are not (久). Messages with 知 are resent.
var pingPolicy = strings.NewReplacer(
	"classes:\n", `classes:
  otp: {validity: 5m, urgent: true, on_uncertain: report, newest_only: false}
  late: {validity: 5m, urgent: true, on_uncertain: resend, resend_after: 5m}
  long: {validity: 24h, on_uncertain: report}
`,
	"templates:\n", `templates:
  - {code: SMS_5, class: otp, text: "码${code}", phone_limit: false}
  - {code: SMS_6, class: late, text: "再${content}", phone_limit: false}
  - {code: SMS_7, class: long, text: "久${content}", phone_limit: false}
`).Replace(refusalPolicy)

var errSilent = errors.New("no answer")

var lostCall = provider.Answer{Kind: store.OutcomeUncertain, Code: "server_error", Outage: true, Whole: true}

func onRoute(name string) func(provider.Call) bool {
	return func(c provider.Call) bool { return c.Route == name }
}

type denial struct{ error }

func (denial) Denied() bool { return true }

// A pingRig is a refusingRig whose queries the test controls.
type pingRig struct {
	*refusingRig
	monitor *liveness.Monitor

	callTime atomic.Int64 // the duration of a call

	queryMu  sync.Mutex
	queryErr error         // guarded by queryMu
	takes    time.Duration // the duration of a query; guarded by queryMu
	queries  int           // guarded by queryMu
	querier  bool          // whether the routes are like Tencent's; guarded by queryMu
}

// inPingRig runs f in fake time, after route a1 has sent one message.
func inPingRig(t *testing.T, name string, f func(*testing.T, *pingRig)) {
	t.Helper()
	underNewLeader(t, name, pingPolicy, func(t *testing.T, r *pingRig) {
		r.wantSent(time.Second, r.acceptTo("main", "知hello", 0))
		f(t, r)
	})
}

// underNewLeader runs f in fake time, before any call or query.
func underNewLeader(t *testing.T, name, doc string, f func(*testing.T, *pingRig)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &pingRig{refusingRig: &refusingRig{rig: newRig(t, doc)}}
			r.monitor = liveness.NewMonitor(r, r.querierOf, r.node.Steady)
			r.sender, r.routes.monitor = r.monitor, r.monitor
			ended := make(chan error)
			go func() { ended <- r.run(t.Context()) }()
			t.Cleanup(func() { <-ended })
			f(t, r)
		})
	})
}

func (r *pingRig) querierOf(string) provider.Querier {
	r.queryMu.Lock()
	defer r.queryMu.Unlock()
	if r.querier {
		return r
	}
	return nil
}

// Send implements provider.Sender.
func (r *pingRig) Send(ctx context.Context, c provider.Call) provider.Answer {
	time.Sleep(time.Duration(r.callTime.Load()))
	return r.refusingRig.Send(ctx, c)
}

func (r *pingRig) callsTake(d time.Duration) { r.callTime.Store(int64(d)) }

// Query implements provider.Querier.
func (r *pingRig) Query(ctx context.Context, _ provider.Query) (provider.Found, error) {
	r.queryMu.Lock()
	err, takes := r.queryErr, r.takes
	r.queries++
	r.queryMu.Unlock()
	select {
	case <-time.After(takes):
		return provider.Found{}, err
	case <-ctx.Done():
		return provider.Found{}, ctx.Err()
	}
}

// Find implements provider.Sender.
func (r *pingRig) Find(ctx context.Context, _, _, _ string, _ time.Time) (provider.Found, error) {
	return r.Query(ctx, provider.Query{})
}

func (r *pingRig) queriesEnd(err error, after time.Duration) {
	r.queryMu.Lock()
	defer r.queryMu.Unlock()
	r.queryErr, r.takes = err, after
}

func (r *pingRig) queryCount() int {
	r.queryMu.Lock()
	defer r.queryMu.Unlock()
	return r.queries
}

// poll makes a query, as package outcome does.
func (r *pingRig) poll() {
	_, _ = r.monitor.Find(r.t.Context(), "a1", "1", "13900000000", time.Now())
	pass(time.Second)
}

// beginOutage makes all calls of route a1 fail, and opens its circuit.
func (r *pingRig) beginOutage() {
	r.queriesEnd(errSilent, 0)
	r.fail(lostCall, onRoute("a1"))
	r.accept("main", "码lost", circuitFailures)
	pass(atOnce)
	r.wantOpen("a1", true)
}

func (r *pingRig) endOutage() {
	r.queriesEnd(nil, 0)
	r.fail(provider.Answer{}, noCalls)
}

// wantTried lets time pass, and checks whether a call has carried the message.
func (r *pingRig) wantTried(after time.Duration, n store.Number, want bool) {
	r.t.Helper()
	pass(after)
	if got := r.status(n).Attempt != 0; got != want {
		r.t.Fatalf("after %v: message was tried = %v, want %v", after, got, want)
	}
}

func TestCodeWaitsForAnAnswer(t *testing.T) {
	for _, tt := range []struct {
		name        string
		hangs       time.Duration // the duration of a query during the outage
		err         error         // the result of a query afterwards
		takes, want time.Duration
	}{
		{name: "errors", want: time.Second},
		{name: "queries that hang", hangs: time.Minute, want: time.Second},
		{name: "a denial is an answer", err: denial{errSilent}, want: time.Second},
		{name: "a slow answer", takes: 4 * time.Second, want: 5 * time.Second},
	} {
		inPingRig(t, tt.name, func(t *testing.T, r *pingRig) {
			r.beginOutage()
			r.queriesEnd(errSilent, tt.hangs)
			codes := r.accept("main", "码1234", 3)
			r.wantTried(100*time.Second, codes[0], false)
			r.endOutage()
			r.queriesEnd(tt.err, tt.takes)
			r.wantSent(tt.want+atOnce, codes...)
			r.wantOpen("a1", false)
		})
	}
}

func TestWhichMessagesWaitForAnAnswer(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		querier    bool
		waits      time.Duration
	}{
		{"a notice that can be resent", "知hello", false, firstOpenPeriod},
		{"a code", "码1234", false, 4 * time.Minute},
		{"a code that expires before its resend", "再1234", false, 4 * time.Minute},
		{"a message with a long validity", "久hello", false, firstOpenPeriod + maxPingWait},
		{"a notice on a route that never resends", "知hello", true, firstOpenPeriod + maxPingWait},
	} {
		inPingRig(t, tt.name, func(t *testing.T, r *pingRig) {
			r.queryMu.Lock()
			r.querier = tt.querier
			r.queryMu.Unlock()
			r.beginOutage()
			n := r.acceptTo("main", tt.text, 9)
			r.wantTried(tt.waits-2*time.Second, n, false)
			r.wantTried(2*time.Second, n, true)
		})
	}
	inPingRig(t, "the second SMS of a message that can be resent", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		second := []store.Submission{r.submission("main", "知hello", 9)}
		second[0].Message.AvoidCompany = "tencent"
		n := r.commit(second)[0]
		r.wantTried(time.Minute, n, false)
		r.endOutage()
		r.wantSent(2*time.Second, n)
	})
	inPingRig(t, "a code that comes late in a long outage", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		pass(2 * maxPingWait)
		r.wantTried(time.Minute, r.acceptTo("main", "码1234", 9), false)
	})
	inPingRig(t, "a backlog loses one message in each wait", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.accept("main", "久hello", 5)
		pass(2 * maxPingWait)
		r.wantFailedAtMost(circuitFailures + 1)
	})
}

func TestQueriesThatSayNothingAboutSending(t *testing.T) {
	send := func(r *pingRig) { r.wantSent(time.Second, r.acceptTo("main", "知hello", 8)) }
	failedPoll := func(r *pingRig) {
		r.queriesEnd(errSilent, 0)
		r.poll()
	}
	cancelledPoll := func(r *pingRig) {
		r.queriesEnd(context.Canceled, 0)
		r.poll()
	}
	// A notice ends an outage before a ping has noticed that.
	noticeEndsOutage := func(queries error) func(*pingRig) {
		return func(r *pingRig) {
			r.beginOutage()
			pass(10 * time.Second)
			r.endOutage()
			r.queriesEnd(queries, 0)
			r.wantSent(3*time.Second, r.accept("main", "知hello", 2)...)
		}
	}
	pingOutlivesOutage := func(r *pingRig) {
		r.beginOutage()
		r.queriesEnd(errSilent, 5*time.Second)
		pass(firstOpenPeriod + time.Second)
		r.endOutage()
		r.wantSent(10*time.Second, r.accept("main", "知hello", 2)...)
	}
	for _, tt := range []struct {
		name    string
		earlier []func(*pingRig)
		probes  bool
	}{
		{"the check was the only query", nil, false},
		{"sending worked after a cancelled query", []func(*pingRig){cancelledPoll, send}, false},
		{"a query was the first to find the outage", []func(*pingRig){(*pingRig).poll, failedPoll}, false},
		{"sending worked after a failed query", []func(*pingRig){(*pingRig).poll, failedPoll, send}, true},
		{"queries work again", []func(*pingRig){failedPoll, send, (*pingRig).endOutage, (*pingRig).poll}, false},
		{"queries came back after the last outage", []func(*pingRig){noticeEndsOutage(nil)}, false},
		{"a ping hung beyond the last outage", []func(*pingRig){pingOutlivesOutage}, false},
		{"queries did not come back", []func(*pingRig){noticeEndsOutage(errSilent)}, true},
	} {
		inPingRig(t, tt.name, func(t *testing.T, r *pingRig) {
			for _, step := range tt.earlier {
				step(r)
			}
			r.beginOutage()
			r.wantTried(firstOpenPeriod, r.acceptTo("main", "码1234", 9), tt.probes)
		})
	}
	inPingRig(t, "a route without queries", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.queriesEnd(provider.ErrCannotAsk, 0)
		r.wantTried(firstOpenPeriod, r.acceptTo("main", "码1234", 9), true)
	})
	inPingRig(t, "a route without queries, whose receipts are missing", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.queriesEnd(provider.ErrCannotAsk, 0)
		n := r.acceptTo("main", "码1234", 9)
		for range 2 * firstOpenPeriod / time.Second {
			_, _ = r.monitor.Find(t.Context(), "a1", "1", "13900000000", time.Now())
			pass(time.Second / 2)
		}
		r.wantTried(0, n, true)
	})
}

func TestPingsAndTheCircuit(t *testing.T) {
	inPingRig(t, "answers do not shorten the open period", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.queriesEnd(nil, 0)
		r.poll()
		codes := r.accept("main", "码1234", 2)
		r.wantTried(firstOpenPeriod-2*time.Second, codes[0], false)
		r.wantTried(time.Second, codes[0], true)
		r.wantTried(2*firstOpenPeriod-time.Second, codes[1], false)
		r.wantTried(time.Second, codes[1], true)
	})
	inPingRig(t, "an answer during the open period is too old", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.queriesEnd(nil, 0)
		r.poll()
		r.queriesEnd(errSilent, time.Minute)
		r.wantTried(time.Minute, r.acceptTo("main", "码1234", 9), false)
	})
	inPingRig(t, "the API fails again before a code comes", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.queriesEnd(nil, 0)
		pass(time.Minute)
		r.queriesEnd(errSilent, 0)
		r.poll()
		r.wantTried(time.Minute, r.acceptTo("main", "码1234", 9), false)
	})
	inPingRig(t, "a code takes another route, and returns after an answer", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		pass(time.Minute)
		r.wantSent(atOnce, r.acceptTo("any", "码1234", 7))
		r.endOutage()
		pass(time.Minute)
		r.wantSent(atOnce, r.acceptTo("any", "码1234", 8))
		r.wantSent(atOnce, r.acceptTo("any", "码1234", 9))
		r.wantOpen("a1", false)
	})
	inPingRig(t, "without an answer, codes stay on another route", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.fail(provider.Answer{}, noCalls)
		pass(2 * maxPingWait)
		r.wantSent(atOnce, r.acceptTo("any", "码1234", 8))
		r.wantSent(atOnce, r.acceptTo("any", "码1234", 9))
		r.wantOpen("a1", true)
	})
	inPingRig(t, "a refusal shows that the API answers", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.fail(provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033", Whole: true}, callsTo("13900000008"))
		r.acceptTo("main", "知hello", 8)
		r.wantSent(firstOpenPeriod, r.acceptTo("main", "码1234", 9))
	})
	inPingRig(t, "a report shows that the API sends", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		n := r.acceptTo("main", "码1234", 9)
		for _, last := range []bool{false, true} {
			r.routes.mu.Lock()
			calls := r.routes.states["a1"].unanswered
			calls[0].confirmed, calls[len(calls)-1].confirmed = true, last
			r.routes.mu.Unlock()
			r.wantTried(10*time.Second, n, last)
		}
	})
}

func TestRateOfPings(t *testing.T) {
	wantQueries := func(r *pingRig, want int, during func()) {
		r.t.Helper()
		before := r.queryCount()
		during()
		if got := r.queryCount() - before; got != want {
			r.t.Errorf("%d queries, want %d", got, want)
		}
	}
	inPingRig(t, "one a second, until one is answered", func(t *testing.T, r *pingRig) {
		wantQueries(r, 0, func() { r.beginOutage(); pass(firstOpenPeriod - time.Second) })
		wantQueries(r, 60, func() { pass(time.Minute) })
		r.endOutage()
		wantQueries(r, 1, func() { pass(time.Minute) })
	})
	inPingRig(t, "none on a paused route", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		r.pause(policy.PauseRoute, "a1")
		wantQueries(r, 0, func() { pass(time.Minute) })
	})
	inPingRig(t, "none beside other queries", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		wantQueries(r, 60, func() {
			for range 60 {
				r.poll()
			}
		})
	})
	inPingRig(t, "three after the outage, if queries stay blocked", func(t *testing.T, r *pingRig) {
		r.beginOutage()
		pass(10 * time.Second)
		r.fail(provider.Answer{}, noCalls)
		r.accept("main", "知hello", 2)
		wantQueries(r, 3, func() { pass(time.Minute) })
	})
}

func TestCheckOfQueries(t *testing.T) {
	send := func(r *pingRig) { r.wantSent(atOnce, r.acceptTo("main", "码1234", 8)) }
	block := func(r *pingRig) { r.queriesEnd(errSilent, 0) }
	drop := func(r *pingRig) { r.queriesEnd(errSilent, 5*time.Second) }
	allow := func(r *pingRig) { r.queriesEnd(nil, 0) }
	wait := func(*pingRig) { pass(11 * time.Minute) }
	callHangs := func(r *pingRig) {
		r.fail(lostCall, allCalls)
		r.callsTake(10 * time.Second)
		r.acceptTo("main", "码1234", 7)
		pass(10 * time.Second)
		r.callsTake(0)
	}
	type steps []func(*pingRig)
	for _, tt := range []struct {
		name    string
		earlier steps
		probes  bool
	}{
		{"a gateway refuses queries", steps{block, send, wait}, true},
		{"a gateway drops queries", steps{drop, send, wait}, true},
		{"the gateway comes later", steps{send, block, wait, send, wait, send}, true},
		{"the gateway is opened", steps{block, send, wait, allow, send}, false},
		{"one ping fails between two calls", steps{block, send, send, allow, wait}, false},
		{"the outage begins with the check", steps{block, send}, false},
		{"the API hangs from the check on", steps{drop, send, callHangs}, false},
	} {
		underNewLeader(t, tt.name, pingPolicy, func(t *testing.T, r *pingRig) {
			for _, step := range tt.earlier {
				step(r)
			}
			r.beginOutage()
			r.wantTried(3*firstOpenPeriod, r.acceptTo("main", "码1234", 9), tt.probes)
		})
	}
	for name, err := range map[string]error{"checks are rare": nil, "failed checks are rare": errSilent} {
		underNewLeader(t, name, pingPolicy, func(t *testing.T, r *pingRig) {
			r.queriesEnd(err, 0)
			for range 9 {
				send(r)
				pass(time.Minute)
			}
			if got := r.queryCount(); got > 3 {
				t.Errorf("%d queries, want at most 3", got)
			}
		})
	}
}
