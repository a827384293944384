package dispatch

import (
	"context"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A probe is a single API call that tests whether a failed route works again. After abandoning
// a planned probe, the dispatcher must plan a new one. A route never has two probes at a time.
func TestAbandonedProbeIsRepeated(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", 3)
		c := r.trip("a1")
		c.tryHalfOpen(c.until)
		for range 2 {
			plan := r.planRound(64)
			if len(plan.calls) != 1 || !plan.calls[0].probe {
				t.Fatalf("planned %d API calls, want exactly one probe", len(plan.calls))
			}
			if again := r.planRound(64); len(again.calls) != 0 {
				t.Fatalf("planned %d more API calls during the probe, want 0", len(again.calls))
			}
			r.abandon(plan.calls)
		}
	})
}

// A slowSender answers after a second.
type slowSender struct{ *rig }

func (s slowSender) Send(ctx context.Context, c provider.Call) provider.Answer {
	time.Sleep(time.Second)
	return s.rig.Send(ctx, c)
}

// The dispatcher limits concurrent API calls to protect the CPU. It must probe a failed route
// even if other routes have used up that limit.
func TestProbeGoesWhenAllCallsAreTaken(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", 3)
		r.accept("one", "知hello", 3)
		r.cpuLimit.next = r.node.Now().Add(time.Hour)
		r.cpuLimit.limit = minCallLimit
		r.routes.running = minCallLimit
		c := r.trip("a1")
		c.until = r.node.Steady()
		// The probe stays in flight during all rounds. After its answer, a second one would be due.
		r.sender = slowSender{r}
		for range 3 {
			if _, err := r.round(t.Context()); err != nil {
				t.Fatal(err)
			}
			pass(0)
		}
		r.calls.Wait()
		if len(r.sent) != 1 || r.sent[0].Route != "a1" {
			t.Errorf("calls = %+v, want one probe of route a1", r.sent)
		}
	})
}

// probesOf returns the messages of a plan's probes.
func probesOf(plan *roundPlan) (numbers []store.Number) {
	for _, c := range plan.calls {
		if c.probe {
			numbers = append(numbers, c.members[0].Number)
		}
	}
	return numbers
}

func TestProbeIsInNoOtherCall(t *testing.T) {
	inRigWith(t, "two routes are half-open and one works", refusalPolicy, func(t *testing.T, r *rig) {
		r.acceptTo("any", "知hello", 1)
		r.halfOpen("a1")
		r.halfOpen("a2")
		if plan := r.planRound(64); len(plan.calls) != 1 || !plan.calls[0].probe {
			t.Errorf("calls = %q, want only one probe", callsOf(plan))
		}
	})
}

func TestProbeIsTheOldestMessageThatFitsTheRoute(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.acceptTo("mixed", "批hello", 1) // The route "part" lacks this template.
		fitting := r.accept("mixed", "知hello", 2)
		r.halfOpen("part")
		if got := probesOf(r.planRound(64)); !slices.Equal(got, fitting[:1]) {
			t.Errorf("probes = %v, want %v", got, fitting[:1])
		}
	})
}

func TestCodeIsAProbeOnlyIfNeeded(t *testing.T) {
	wait := func(*rig) { pass(urgentProbeDelay) }
	for _, tt := range []struct {
		name   string
		avoid  string // set for a second SMS
		change func(*rig)
		want   bool
	}{
		{"another route works", "", func(*rig) {}, false},
		{"the route has waited long for a probe", "", wait, true},
		{"a second SMS, although the route has waited long", "elsewhere", wait, false},
		{"the other routes have only an exemption", "", func(r *rig) {
			r.trip("a2").exempt = exemptMainland
			r.trip("b1")
		}, true},
	} {
		inRigWith(t, tt.name, refusalPolicy, func(t *testing.T, r *rig) {
			code := r.submission("any", "知hello", 1)
			code.Message.Urgent = true
			n := r.commit([]store.Submission{code})[0]
			r.halfOpen("a1")
			tt.change(r)
			p := r.planned(n)
			p.Message.AvoidCompany = tt.avoid
			if got := r.routes.mayProbe(&p, r.route("a1")); got != tt.want {
				t.Errorf("mayProbe = %t, want %t", got, tt.want)
			}
			if got := len(probesOf(r.planRound(64))) > 0; tt.avoid == "" && got != tt.want {
				t.Errorf("the code is planned as a probe = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestSearchForAProbeStartsAtTheRoutesFirstMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		from := func(text string, at int64) source {
			p := r.planned(r.acceptTo("mixed", text, 1))
			return source{routes: new(p.group()), at: store.DueCursor{At: at}}
		}
		for _, tt := range []struct {
			name    string
			sources []source
			want    int64
		}{
			{"an older message waits for another route", []source{from("批hello", 1), from("知hello", 2)}, 2},
			{"the older group is first", []source{from("知hello", 1), from("知hello", 2)}, 1},
			{"the older group is last", []source{from("知hello", 2), from("知hello", 1)}, 1},
			{"the backlog was rewound", []source{from("知hello", 7)}, 7},
		} {
			q := backlog{readTo: store.DueCursor{At: 5}, sources: tt.sources}
			if got := q.waitsFor(r.route("part")).At; got != tt.want {
				t.Errorf("%s: the search starts at %d, want %d", tt.name, got, tt.want)
			}
		}
	})
}
