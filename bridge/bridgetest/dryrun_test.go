package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// dryPolicy is promisePolicy plus two accounts with dry_run. It also limits one-time codes to
// one per minute for each phone number.
var dryPolicy = strings.NewReplacer(
	"validity: 5m,", "validity: 5m, phone_limits: [{per: minute, limit: 1}],",
	"accounts:\n", `accounts:
  - {system_id: dry, password_hash: "HASH", sign_name: 测试, dry_run: true}
  - {system_id: dryack, password_hash: "HASH", sign_name: 测试, dry_run: true, ack: submitted}
`).Replace(promisePolicy)

func inDry(t *testing.T, f func(*testing.T, *rig), change ...func(*bridge.Config)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(dryPolicy)
		pass(time.Second)
		f(t, r)
	}, change...)
}

// receiptOf reads a receipt, which must be for message n.
func (e *esme) receiptOf(n store.Number) smpp.Receipt {
	e.r.t.Helper()
	_, p := e.Expect(smpp.DeliverSMID)
	got, err := smpp.ParseReceipt(p.(*smpp.DeliverSM).ShortMessage, time.UTC)
	if err != nil || got.MessageID != n.String() {
		e.r.t.Fatalf("receipt = %+v (%v), want message_id %s", got, err, n)
	}
	return got
}

// TestDryRun checks that an ESME account with dry_run never causes a call to the provider's
// API. The store still records a send attempt. The message ends as "delivered", and the ESME
// gets a receipt.
func TestDryRun(t *testing.T) {
	inDry(t, func(t *testing.T, r *rig) {
		for _, account := range []string{"dry", "dryack"} {
			e := r.bind(account, smpp.Transceiver)
			n := e.accepted("hello")
			if got := e.receiptOf(n); got.State != smpp.StateDelivered || got.Err != "000" {
				t.Errorf("%s: receipt = %+v, want delivered with err 000", account, got)
			}
			st := r.status(n)
			if st.State != store.StateFinal || st.Ending != store.EndDelivered || st.Tries != 1 {
				t.Errorf("%s: unexpected status %+v", account, st)
			}
			if m, _, err := r.state.Store.Lookup(n); err != nil || m.Code != provider.CodeDryRun {
				t.Errorf("%s: code = %q (%v), want CodeDryRun", account, m.Code, err)
			}
			if a, err := r.state.Store.Attempt(st.Attempt); err != nil || a.Route != configs.RouteDryRun || a.BizID == "" {
				t.Errorf("%s: attempt = %+v (%v), want the dry-run route and a BizID", account, a, err)
			}
		}
		if n := len(r.api.called()) + r.api.asked(); n != 0 {
			t.Errorf("the API got %d requests, want 0", n)
		}
	})
}

// TestDryRunUsesNoRouteOrPhoneLimit checks that a dry run works while the route is down. A dry
// run must not count against the per-number rate limit of real messages.
func TestDryRunUsesNoRouteOrPhoneLimit(t *testing.T) {
	const code = "您的验证码是4711。"
	inDry(t, func(t *testing.T, r *rig) {
		dry, wet := r.bind("dry", smpp.Transceiver), r.bind("otp", smpp.Transceiver)
		dry.receiptOf(dry.accepted(code))
		// Dry runs have a separate per-number rate limit, so this second message must wait.
		second := dry.accepted(code)
		sent := wet.accepted(code)
		pass(time.Second)
		if calls := r.api.called(); len(calls) != 1 || r.status(sent).State != store.StateSent {
			t.Errorf("API calls = %d, want 1 for the account without dry_run", len(calls))
		}
		if got := r.status(second).State; got != store.StateAccepted {
			t.Errorf("the second one-time code within a minute has state %v, want accepted", got)
		}
		r.onCall(func(provider.Call) provider.Answer { return unreachable })
		other := r.bind("any", smpp.Transmitter)
		for i := range 8 {
			other.accepted("hello", to(i))
			pass(time.Second)
		}
		if got := r.circuitOf("main"); got != "open" {
			t.Fatalf("the route's circuit breaker is %s, want open", got)
		}
		third := dry.accepted("hello")
		pass(time.Second)
		if got := r.status(third).Ending; got != store.EndDelivered {
			t.Errorf("with all routes down: Ending = %v, want delivered", got)
		}
	})
}

// TestDryRunOutcomeLost drops the store command that records the result of a dry run. The
// message must still reach a final state, without any request to the API.
func TestDryRunOutcomeLost(t *testing.T) {
	for name, lose := range map[string]func(store.Command) bool{
		"the answer": func(c store.Command) bool { _, ok := c.(*store.Finish); return ok },
		"the report": func(c store.Command) bool { _, ok := c.(*store.Report); return ok },
	} {
		t.Run(name, func(t *testing.T) {
			inDry(t, func(t *testing.T, r *rig) {
				e := r.bind("dry", smpp.Transmitter)
				r.node.Decide(func(c store.Command) fate {
					if lose(c) {
						return lost
					}
					return applied
				})
				n := e.accepted("hello")
				// The node retries the lost command for 10 s. Wait until it has given up.
				pass(15 * time.Second)
				r.node.Decide(nil)
				r.jump(20, time.Minute)
				if r.status(n).State != store.StateFinal {
					r.jump(73, time.Hour)
				}
				if st := r.status(n); st.State != store.StateFinal || st.Tries != 1 {
					t.Errorf("status is %+v, want final after 1 attempt", st)
				}
				if n := len(r.api.called()) + r.api.asked(); n != 0 {
					t.Errorf("the API got %d requests, want 0", n)
				}
			})
		})
	}
}
