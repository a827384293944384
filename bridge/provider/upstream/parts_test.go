package upstream

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// lateBy is the delay of a late response. The route's timeout is 3 s.
const lateBy = 6 * time.Second

// A reply is how the SMSC responds to a submit_sm.
type reply struct {
	status smpp.Status
	after  time.Duration
}

var (
	lateOK        = reply{smpp.StatusOK, lateBy}
	lateThrottled = reply{smpp.StatusThrottled, lateBy}
	noReply       = reply{after: -1}
)

// replies scripts the responses to the first submits. The SMSC accepts further ones immediately.
func (c *centre) replies(script ...reply) {
	c.does(func(w *wire, h smpp.Header, _ smpp.PDU) bool {
		if h.ID != smpp.SubmitSMID || len(script) == 0 {
			return false
		}
		next := script[0]
		script = script[1:]
		if next != noReply {
			// The connection may have closed by then, so the error is ignored.
			time.AfterFunc(next.after, func() {
				_, _ = w.Write(smpp.Append(nil, next.status, h.Sequence, &smpp.SubmitSMResp{MessageID: "late"}))
			})
		}
		return true
	})
}

// A resumer plays the dispatcher's side of Call.Resume.
type resumer struct {
	unwanted atomic.Bool
	running  atomic.Int32
}

func (d *resumer) resume() (isWanted func() bool, done func()) {
	d.running.Add(1)
	return func() bool { return !d.unwanted.Load() }, func() { d.running.Add(-1) }
}

// timesOut submits a message of n parts, and wants the call to end with a timeout.
func (r *rig) timesOut(n int) *resumer {
	r.t.Helper()
	d := new(resumer)
	c := call("o", strings.Repeat("a", 153*n))
	c.Resume = d.resume
	var returned atomic.Bool
	c.PartThrottled = func() {
		if returned.Load() {
			r.t.Error("PartThrottled was called after Send had returned")
		}
	}
	start := time.Now()
	a := r.Send(r.t.Context(), c)
	returned.Store(true)
	if took := time.Since(start); a.Code != codeTimeout || took >= lateBy {
		r.t.Errorf("answer = %+v after %v, want a timeout before any late response", a, took)
	}
	return d
}

// wantParts checks the submitted parts, and the code of the late answer. An empty code means none.
func (r *rig) wantParts(code string, parts ...int) provider.Answer {
	r.t.Helper()
	var got []int
	for _, m := range r.centre.got() {
		place, _, _, _ := m.SegmentIn(smpp.AlphabetGSM7)
		got = append(got, int(place.Seq))
	}
	r.sink.mu.Lock()
	defer r.sink.mu.Unlock()
	a := r.sink.settled["o"]
	if a.Kind == store.OutcomeUncertain { // The bridge ignores such an answer.
		a = provider.Answer{}
	}
	if a.Code != code || !slices.Equal(got, parts) {
		r.t.Errorf("late answer %+v after the parts %v, want the code %q after %v", a, got, code, parts)
	}
	return a
}

func TestLateResponseResumesTheMessage(t *testing.T) {
	ok, throttled := reply{}, reply{status: smpp.StatusThrottled}
	slowlyThrottled := reply{smpp.StatusThrottled, 2500 * time.Millisecond} // The last response follows the deadline.
	for name, tt := range map[string]struct {
		script []reply
		parts  []int
		kind   store.OutcomeKind
		code   string
	}{
		"first part":            {[]reply{lateOK}, []int{1, 2, 3}, store.OutcomeAccepted, codeOK},
		"second part":           {[]reply{ok, lateOK}, []int{1, 2, 3}, store.OutcomeAccepted, codeOK},
		"last part":             {[]reply{ok, ok, lateOK}, []int{1, 2, 3}, store.OutcomeAccepted, codeOK},
		"every part":            {[]reply{lateOK, lateOK, lateOK}, []int{1, 2, 3}, store.OutcomeAccepted, codeOK},
		"first part throttled":  {[]reply{lateThrottled}, []int{1}, store.OutcomeRetry, "ESME_RTHROTTLED"},
		"second part throttled": {[]reply{ok, lateThrottled}, []int{1, 2, 2, 3}, store.OutcomeAccepted, codeOK},
		"last part throttled":   {[]reply{ok, ok, lateThrottled}, []int{1, 2, 3, 3}, store.OutcomeAccepted, codeOK},
		"throttled after the call's deadline": {
			[]reply{ok, {smpp.StatusThrottled, 20 * time.Second}}, []int{1, 2, 2, 3}, store.OutcomeAccepted, codeOK,
		},
		"resumed part throttled": {[]reply{lateOK, throttled}, []int{1, 2, 2, 3}, store.OutcomeAccepted, codeOK},
		"it stays throttled": {
			append([]reply{lateOK}, slices.Repeat([]reply{slowlyThrottled}, 20)...),
			[]int{1, 2, 2, 2, 2}, store.OutcomeRejected, "ESME_RTHROTTLED",
		},
		"second part fails":       {[]reply{ok, {smpp.StatusSysErr, lateBy}}, []int{1, 2}, store.OutcomeRejected, "ESME_RSYSERR"},
		"resumed part fails":      {[]reply{lateOK, {status: smpp.StatusSysErr}}, []int{1, 2}, store.OutcomeRejected, "ESME_RSYSERR"},
		"first part unanswered":   {[]reply{noReply}, []int{1}, 0, ""},
		"resumed part unanswered": {[]reply{lateOK, noReply}, []int{1, 2}, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.centre.replies(tt.script...)
				d := r.timesOut(3)
				pass(2 * time.Minute)
				if a := r.wantParts(tt.code, tt.parts...); a.Kind != tt.kind {
					t.Errorf("kind = %d, want %d", a.Kind, tt.kind)
				}
				if n := d.running.Load(); n != 0 {
					t.Errorf("%d calls of done are missing", n)
				}
			})
		})
	}
}

func TestSlowResumedPartsHaveNoCommonDeadline(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		slow := reply{after: r.route.Timeout - time.Millisecond}
		r.centre.replies(lateOK, slow, slow, slow, slow, slow)
		r.timesOut(7)
		pass(time.Minute)
		r.wantParts(codeOK, 1, 2, 3, 4, 5, 6, 7)
	})
}

func TestCallWithoutResumeStaysAFragment(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.replies(lateOK)
		r.submit("o", strings.Repeat("a", 153*3))
		pass(time.Minute)
		r.wantParts(codePartial, 1)
	})
}

func TestEachResumedPartMustBeWanted(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.replies(lateOK, reply{after: 2 * time.Second})
		d := r.timesOut(3)
		pass(lateBy - r.route.Timeout + time.Second)
		d.unwanted.Store(true)
		pass(time.Minute)
		r.wantParts(codePartial, 1, 2)
	})
}

func TestStopDoesNotWaitForResumedParts(t *testing.T) {
	for name, tt := range map[string]struct {
		parts int
		after time.Duration // the second part's submit
		code  string
	}{
		"a middle part is in flight":  {3, time.Second, codePartial},
		"a middle part has timed out": {3, 10 * time.Second, codePartial},
		"the last part is in flight":  {2, time.Second, ""},
		"the last part has timed out": {2, 10 * time.Second, ""},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.centre.replies(lateOK, noReply)
				d := r.timesOut(tt.parts)
				pass(lateBy - r.route.Timeout + tt.after)
				start := time.Now()
				r.stop()
				if took, n := time.Since(start), d.running.Load(); took != 0 || n != 0 {
					t.Errorf("Run returned after %v with %d resumed messages, want neither", took, n)
				}
				r.wantParts(tt.code, 1, 2)
			})
		})
	}
}

func TestNoResumedPartFollowsTheUnbind(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.replies(lateOK)
		r.timesOut(3)
		pass(lateBy - r.route.Timeout - unbindTimeout/2)
		r.centre.does(func(_ *wire, h smpp.Header, _ smpp.PDU) bool { return h.ID == smpp.UnbindID })
		if err := r.SetRoutes(nil); err != nil {
			t.Fatal(err)
		}
		pass(time.Minute)
		r.wantParts(codePartial, 1)
	})
}
