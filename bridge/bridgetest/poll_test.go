package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// detailsAPI is a fake API that lists the messages sent to each phone.
type detailsAPI struct {
	*api
	mu sync.Mutex
	// ended is the set of send calls whose SMS has a final state. The key is the OutID, the id
	// that the bridge gives a call. Guarded by mu.
	ended map[string]bool
	err   error         // error that queries return (guarded by mu)
	slow  time.Duration // delay before err is returned (guarded by mu)
	asked []string      // route and phone of each query (guarded by mu)
}

// ask records a query and returns the configured error.
func (a *detailsAPI) ask(route, phone string) error {
	a.mu.Lock()
	a.asked = append(a.asked, route+" "+phone)
	err, slow := a.err, a.slow
	a.mu.Unlock()
	if err != nil {
		time.Sleep(slow)
	}
	return err
}

// The method "say" returns the delivery status of the SMS with this OutID.
func (a *detailsAPI) say(outID string) provider.Found {
	if !a.ended[outID] {
		return provider.Found{Known: true}
	}
	return provider.Found{Known: true, Final: true, Ending: store.EndUndeliverable, Err: "101", Code: "MOBILE_NOT_ON_SERVICE", DoneAt: time.Now()}
}

// Find implements Sender.
func (a *detailsAPI) Find(_ context.Context, route, outID, phone string, _ time.Time) (provider.Found, error) {
	if outID == pingID {
		return provider.Found{}, nil
	}
	if err := a.ask(route, phone); err != nil {
		return provider.Found{}, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.say(outID), nil
}

// Sent implements Sender.
func (a *detailsAPI) Sent(_ context.Context, route, phone string, from, to time.Time) (list []provider.SentSMS, err error) {
	if err := a.ask(route, phone); err != nil || from.After(to) {
		return nil, errors.Join(err)
	}
	calls := a.called()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range calls {
		if c.Recipients[0].Phone == phone {
			list = append(list, provider.SentSMS{OutID: c.OutID, Found: a.say(c.OutID)})
		}
	}
	return list, nil
}

// queries returns the recorded queries and clears them.
func (a *detailsAPI) queries() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	asked := a.asked
	a.asked = nil
	return asked
}

// The method "end" marks the SMS of some send calls as undeliverable. The arguments are indexes
// into the list of send calls.
func (a *detailsAPI) end(which ...int) {
	calls := a.called()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, n := range which {
		a.ended[calls[n].OutID] = true
	}
}

func (a *detailsAPI) fail(err error, after ...time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.err, a.slow = err, 0
	for _, d := range after {
		a.slow = d
	}
}

// inPolls runs a test with a bridge that sends through a detailsAPI. The optional arguments
// edit the test policy. They are pairs of old and new strings, as in strings.NewReplacer.
func inPolls(t *testing.T, f func(*testing.T, *rig, *detailsAPI), replace ...string) {
	a := &detailsAPI{ended: make(map[string]bool)}
	inRig(t, func(t *testing.T, r *rig) {
		a.api = r.api
		if len(replace) > 0 {
			r.putPolicy(strings.NewReplacer(replace...).Replace(promisePolicy))
		}
		pass(time.Second)
		f(t, r, a)
	}, func(c *bridge.Config) { c.Sender, c.Retention = a, 200*time.Hour })
}

// phoneOf addresses a submit_sm to the n-th phone.
func phoneOf(n int) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.DestinationAddr = fmt.Sprintf("138%08d", n) }
}

// If a message gets no delivery report, the bridge polls the API. TestPollSchedule checks the
// times of these polls. After 72 hours, the message gets the final state "unknown".
func TestPollSchedule(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		began := r.node.Now()
		var ages []time.Duration
		for range 2 * 76 {
			r.jump(1, 29*time.Minute+58*time.Second)
			for range a.queries() {
				ages = append(ages, r.node.Now().Sub(began).Round(time.Hour/2))
			}
			if st := r.status(n); st.State == store.StateFinal {
				break
			}
		}
		// The first two polls are due after 2 and 10 minutes. The test advances the clock in
		// steps of 30 minutes, so it sees only one poll for both.
		want := []time.Duration{time.Hour / 2, time.Hour, 6 * time.Hour, 24 * time.Hour, 48 * time.Hour}
		if !slices.Equal(ages, want) {
			t.Errorf("the message was polled at the ages %v, want %v", ages, want)
		}
		st := r.status(n)
		if age := r.node.Now().Sub(began); st.State != store.StateFinal || st.Ending != store.EndUnknown || age < 72*time.Hour || age > 73*time.Hour {
			t.Errorf("State = %v, Ending = %d, age = %v; want final, unknown and 72h", st.State, st.Ending, age)
		}
		if got := r.metric("unreported_total", "age=72h"); got != 1 {
			t.Errorf("%v messages without a report at 72h, want 1", got)
		}
	})
}

// TestPollIsNotEarly checks that a message is first polled two minutes after it was sent, if its
// route gets pushed reports. The ESME gets the result of the poll in a receipt.
func TestPollIsNotEarly(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		r.expectPushes("main")
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		a.end(0)
		pass(118 * time.Second)
		if got := a.queries(); len(got) != 0 || r.status(n).State != store.StateSent {
			t.Errorf("got %d queries in the first two minutes, want 0", len(got))
		}
		pass(4 * time.Second)
		if got := a.queries(); len(got) != 1 || got[0] != "main 13800138000" {
			t.Errorf("queries = %v, want exactly one", got)
		}
		if st := r.status(n); st.State != store.StateFinal || st.Ending != store.EndUndeliverable || st.Err != "101" {
			t.Errorf("State = %v, Ending = %d, Err = %s; want final, undeliverable and 101", st.State, st.Ending, st.Err)
		}
		// Both the operator and the ESME see the provider's error code.
		w, err := r.Where(t.Context(), n.String())
		if err != nil || w.Code != "MOBILE_NOT_ON_SERVICE" {
			t.Errorf("Where.Code = %q (%v), want MOBILE_NOT_ON_SERVICE", w.Code, err)
		}
		_, p := r.bind("any", smpp.Receiver).Expect(smpp.DeliverSMID)
		m := p.(*smpp.DeliverSM)
		if code, _ := m.TLVs.Get(0x1403); code != "" || !strings.HasSuffix(m.ShortMessage, " err:101 text:MOBILE_NOT_ON_SERVIC") {
			t.Errorf("receipt text = %q, vendor TLV = %q; want the provider's error code only in the text", m.ShortMessage, code)
		}
	})
}

// TestReportedIsNotPolled checks that the bridge polls only for messages that have no delivery
// report.
func TestReportedIsNotPolled(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		for i := range 40 {
			e.accepted("hello", phoneOf(i))
		}
		pass(2 * time.Second)
		for n := store.Number(1); n <= 40; n++ {
			if n == 7 || n == 23 {
				continue
			}
			at, err := r.state.Store.Attempt(r.status(n).Attempt)
			if err != nil {
				t.Fatal(err)
			}
			in := []provider.IncomingReport{{OutID: at.OutID, Phone: fmt.Sprintf("138%08d", n-1), Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}}
			if err := r.Report(t.Context(), in); err != nil {
				t.Fatal(err)
			}
		}
		r.jump(20, 30*time.Minute)
		asked := a.queries()
		slices.Sort(asked)
		if got := slices.Compact(slices.Clone(asked)); !slices.Equal(got, []string{"main 13800000006", "main 13800000022"}) {
			t.Errorf("polled %v, want the two messages without a report", got)
		}
		if len(asked) > 8 {
			t.Errorf("got %d queries for two messages in ten hours, want at most 8", len(asked))
		}
	})
}

// TestPollTogether checks that one query covers all messages sent to a phone on one day.
func TestPollTogether(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		var numbers []store.Number
		for i := range 6 {
			numbers = append(numbers, e.accepted(fmt.Sprint("hello ", i), phoneOf(1)))
			pass(time.Second)
		}
		calls := len(r.api.called())
		a.end(0, 2, 4)
		r.jump(1, 3*time.Minute)
		if got := a.queries(); calls != 6 || len(got) != 1 {
			t.Errorf("queries = %d, send calls = %d; want 1 and 6", len(got), calls)
		}
		for i, n := range numbers {
			want := store.StateSent
			if i%2 == 0 {
				want = store.StateFinal
			}
			if st := r.status(n); st.State != want {
				t.Errorf("state of message %d = %v, want %v", i, st.State, want)
			}
		}
	})
}

// TestPollBudget checks that polling obeys the route's query_qps limit. A route at its limit
// must not delay the polling of other routes.
func TestPollBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		// The poller needs more than two scans of the store to read this many messages.
		for i := range 562 {
			e.accepted("hello", phoneOf(i))
		}
		pass(time.Second)
		r.bind("slow", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.jump(1, 3*time.Minute)
		a.queries()
		pass(10 * time.Second)
		got := a.queries()
		main, other := 0, 0
		for _, q := range got {
			if strings.HasPrefix(q, "main ") {
				main++
			} else {
				other++
			}
		}
		if main < 18 || main > 22 {
			t.Errorf("queries in 10 s = %d, want about 20", main)
		}
		pass(10 * time.Second)
		for _, q := range a.queries() {
			if strings.HasPrefix(q, "slow ") {
				other++
			}
		}
		if st := r.status(563); other == 0 && st.DueAt < r.node.Now().UnixMilli() {
			t.Errorf("a route at its query limit blocked the polling of another route")
		}
	}, "qps: 1000}\n  - {name: slow", "qps: 1000, query_qps: 2}\n  - {name: slow")
}

// TestPollFailure checks that a failed query is retried with backoff. Meanwhile the message
// stays in the state "sent".
func TestPollFailure(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		a.fail(errors.New("503"))
		r.jump(60, time.Minute)
		if got := len(a.queries()); got < 6 || got > 30 || r.status(n).State != store.StateSent {
			t.Errorf("queries in an hour = %d, message state = %v; want 6 to 30 and sent", got, r.status(n).State)
		}
		a.fail(nil)
		a.end(0)
		r.jump(20, time.Minute)
		if st := r.status(n); st.State != store.StateFinal {
			t.Errorf("the message has the state %v after the API recovered, want final", st.State)
		}
	})
}

// TestPollWhenQueriesTimeOut uses a route whose queries all time out. Such queries are slow, so the
// bridge must send only a few. When the route recovers, the bridge must poll for every message.
func TestPollWhenQueriesTimeOut(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	const messages = 500
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		for i := range messages {
			e.accepted("hello", phoneOf(i))
		}
		pass(time.Second)
		a.fail(errors.New("timeout"), 5*time.Second)
		r.jump(1, 3*time.Minute)
		pass(2 * time.Minute)
		if got := len(a.queries()); got < 8 || got > 80 {
			t.Errorf("%d queries for %d messages in two minutes, want 8 to 80", got, messages)
		}
		a.fail(nil)
		pass(2 * time.Minute)
		if got := len(a.queries()); got != messages {
			t.Errorf("got %d queries after the route recovered, want %d", got, messages)
		}
	})
}

// TestPollStopsAfterErrCannotAsk checks that a query is not retried after ErrCannotAsk.
func TestPollStopsAfterErrCannotAsk(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		a.fail(provider.ErrCannotAsk)
		r.jump(71, time.Hour)
		if got := len(a.queries()); got != 1 || r.status(n).State != store.StateSent {
			t.Errorf("queries = %d, message state = %v; want 1 and sent", got, r.status(n).State)
		}
		r.jump(2, time.Hour)
		if st := r.status(n); st.Ending != store.EndUnknown {
			t.Errorf("after 73 h: State = %v, Ending = %d; want final and unknown", st.State, st.Ending)
		}
	})
}

// Early answers without a result change nothing: the message is neither resent nor polled later.
func TestAskEarlySchedule(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		var ages []int
		for age := range 130 {
			pass(time.Second)
			for range a.queries() {
				ages = append(ages, (age+5)/10*10)
			}
		}
		if want := []int{10, 30, 60, 120}; !slices.Equal(ages, want) {
			t.Errorf("the message was queried at the ages %v, want %v", ages, want)
		}
		if st, calls := r.status(n), len(r.api.called()); st.State != store.StateSent || calls != 1 || len(r.ReportSources()) > 0 {
			t.Errorf("State = %v, calls = %d, sources = %v; want sent, 1 and none", st.State, calls, r.ReportSources())
		}
	})
}

func TestAskEarlyOnlyWithoutPushes(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		phones := 0
		check := func(when string, want store.State, source string) {
			t.Helper()
			phones++
			n := r.bind("any", smpp.Transmitter).accepted("hello", phoneOf(phones))
			pass(time.Second)
			a.end(phones - 1)
			pass(12 * time.Second)
			if got := r.status(n).State; got != want || r.ReportSources()["main"] != source {
				t.Errorf("%s: state after 13 s = %v, sources = %v; want %v and %s", when, got, r.ReportSources(), want, source)
			}
		}
		check("on a new node", store.StateFinal, "asked")
		// The push loses the race with the query. It still shows that pushes work.
		push := provider.IncomingReport{OutID: r.api.called()[0].OutID, Phone: "13800000001", Ending: store.EndUndeliverable, Err: "101", DoneAt: r.node.Now()}
		if err := r.Report(t.Context(), []provider.IncomingReport{push}); err != nil {
			t.Fatal(err)
		}
		check("after a push", store.StateSent, "pushed")
		r.jump(1, 3*time.Minute)
		check("after a lost report", store.StateSent, "pushed")
		r.jump(1, 3*time.Hour)
		check("hours after the last push", store.StateFinal, "asked")
	})
}

// Overdue messages go first, and all queries together stay within query_qps.
func TestAskEarlyTakesWhatIsLeft(t *testing.T) {
	inPolls(t, func(t *testing.T, r *rig, a *detailsAPI) {
		e := r.bind("any", smpp.Transmitter)
		for i := range 60 {
			e.accepted("hello", phoneOf(i))
		}
		pass(time.Second)
		r.jump(1, 3*time.Minute)
		e.accepted("hello", phoneOf(99))
		a.queries()
		pass(20 * time.Second)
		if got := a.queries(); len(got) > 42 || slices.Contains(got, "main 13800000099") {
			t.Errorf("queries in 20 s = %v, want at most 42, and none about the young message", got)
		}
		pass(20 * time.Second)
		if got := a.queries(); !slices.Contains(got, "main 13800000099") {
			t.Errorf("later queries = %v, want one about the young message", got)
		}
	}, "qps: 1000}\n  - {name: slow", "qps: 1000, query_qps: 2}\n  - {name: slow")
}

// expectPushes records that a route has got a pushed report, so that its messages get no early queries.
func (r *rig) expectPushes(route string) {
	r.t.Helper()
	record := store.PutItem{Space: "reports", Key: route, Value: []byte("pushed")}
	if _, err := r.node.Apply(&store.Put{Items: []store.PutItem{record}}); err != nil {
		r.t.Fatal(err)
	}
}
