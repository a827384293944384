package bridgetest

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// wantWaits checks why message n is waiting. The string "want" lists the expected reasons, for
// example "hours, route_paused two". A reason can be followed by a route name and an error
// code.
func (r *rig) wantWaits(n store.Number, want string) {
	r.t.Helper()
	w, err := r.Where(r.t.Context(), n.String())
	var list []string
	for _, x := range *cmp.Or(w.Waits, new([]operator.Wait)) {
		list = append(list, strings.TrimSpace(x.Reason+" "+x.Route+" "+x.Code))
	}
	if got := strings.Join(list, ", "); err != nil || got != want || len(list) > 0 && w.WaitsFor != (*w.Waits)[0].Reason {
		r.t.Errorf("node %s: WaitsFor = %q, Waits = %q (%v); want %q", r.state.ID, w.WaitsFor, got, err, want)
	}
}

// lateAdsPolicy returns a policy that allows promotions only from 09:00. The test clock starts
// at 08:00 (UTC+8), so promotions have to wait.
func lateAdsPolicy() string { return strings.Replace(waysPolicy, "08:00-21:00", "09:00-21:00", 1) }

func TestWhereExplainsOnEachNode(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(lateAdsPolicy())
		pass(time.Second)
		is := func(n store.Number, want string) {
			t.Helper()
			pass(100 * time.Millisecond)
			for _, m := range f.members {
				m.wantWaits(n, want)
			}
		}
		leader, e := f.at(1), f.at(2).bind("mixed", smpp.Transmitter)
		ad := e.accepted("推a")
		is(ad, "hours")
		long := e.accepted("推a", sar(1, 2, 1))
		is(long, "parts")
		e.accepted("b", sar(1, 2, 2))
		is(long, "hours")
		// The message's template does not use the route "part", so the Where method must not
		// report this pause.
		leader.halt(policy.PauseRoute, "part", policy.PauseHold)
		leader.halt(policy.PauseRoute, "rest", policy.PauseHold)
		is(ad, "hours, route_paused rest")
		leader.halt(policy.PauseTemplate, "SMS_5", policy.PauseHold)
		leader.halt(policy.PauseAccount, "mixed", policy.PauseRefuse)
		is(long, "account_paused, template_paused, hours, route_paused rest")
		is(f.at(2).bind("slow", smpp.Transmitter).submits("知a", 9)[8], "queue")

		f.api.mu.Lock()
		f.api.send = func(provider.Call) provider.Answer { return unreachable }
		f.api.mu.Unlock()
		e = f.at(3).bind("one", smpp.Transmitter)
		e.submits("知a", 9)
		pass(time.Second)
		stuck := e.accepted("知b")
		is(stuck, "circuit_open one unreachable")
		leader.Pause()
		shared := f.at(3).bind("shared", smpp.Transmitter).accepted("知a")
		// The message can still use route "two", so the failed route "one" is not reported.
		is(shared, "sending_paused")
		leader.halt(policy.PauseRoute, "two", policy.PauseHold)
		is(shared, "circuit_open one unreachable, route_paused two, sending_paused")

		f.links(func(_, _ *member, _ string) (time.Duration, error) { return 0, errors.New("unknown subject") })
		f.at(2).wantWaits(stuck, "leader_unknown")
	})
}

func TestWhereNamesThePrimaryRouteAfterABackupRejects(t *testing.T) {
	for _, err := range []string{"032", "058"} {
		inWays(t, func(t *testing.T, r *rig) {
			r.api.mu.Lock()
			r.api.send = func(c provider.Call) provider.Answer {
				if c.Route == "a1" {
					return unreachable
				}
				return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: err, Whole: true}
			}
			r.api.mu.Unlock()
			r.Resume()
			r.bind("main", smpp.Transmitter).submits("批a", 9) // They open the circuit, and are its probes.
			pass(30 * time.Second)
			code := r.bind("any", smpp.Transmitter).accepted("码1234")
			pass(3 * time.Second)
			r.wantWaits(code, "circuit_open a1 unreachable")
		})
	}
}

// During arrears, each message also tries the primary route, whose err replaces the backup's.
func TestWhereNamesArrearsAfterABackupRejects(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		const arrears = "isv.AMOUNT_NOT_ENOUGH"
		r.api.mu.Lock()
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "b1" {
				return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "032", Whole: true}
			}
			return provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: arrears, Err: "045", Whole: true}
		}
		r.api.mu.Unlock()
		r.Resume()
		codes := r.bind("any", smpp.Transmitter).submits("码1234", 12)
		pass(30 * time.Second)
		namesArrears := func(w operator.Wait) bool { return w.Route == "a1" && w.Code == arrears }
		for _, n := range codes {
			w, err := r.Where(t.Context(), n.String())
			if err != nil || w.Waits == nil || !slices.ContainsFunc(*w.Waits, namesArrears) {
				t.Errorf("message %s: Waits = %v (%v), want the arrears of a1", n, w.Waits, err)
			}
		}
	})
}

func TestWhereOmitsThePrimaryRouteWhileTheBackupIsUntried(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.halt(policy.PauseRoute, "a1", policy.PauseHold)
		r.wantWaits(r.bind("any", smpp.Transmitter).accepted("码1234"), "sending_paused")
	})
}

// An ordinary retry can have the same err as a rejection.
func TestWhereOmitsAPausedBackupWhileThePrimaryRetries(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.mu.Lock()
		r.api.send = func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRetry, Err: "199", Whole: true}
		}
		r.api.mu.Unlock()
		r.Resume()
		r.halt(policy.PauseRoute, "b1", policy.PauseHold)
		code := r.bind("any", smpp.Transmitter).accepted("码1234")
		pass(100 * time.Millisecond)
		r.wantWaits(code, "retry")
	})
}

func TestWhereNamesMissingTemplatesAndSignatures(t *testing.T) {
	inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
		s.set(r, "a", "SMS_2", provider.AuditAbsent)
		n := r.bind("one", smpp.Transmitter).accepted("知a")
		r.wantWaits(n, "template_missing a1 absent, template_missing a2 absent")
		s.set(r, "a", "测试", provider.AuditRejected)
		s.set(r, "a", "SMS_2", provider.AuditPassed)
		r.wantWaits(n, "signature_missing a1 rejected, signature_missing a2 rejected")
		s.set(r, "a", "测试", provider.AuditPassed)
		r.wantWaits(n, "")
	})
}
