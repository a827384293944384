package bridgetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// pricedPolicy returns a policy in which each SMS segment costs 0.1. It has an account "shop"
// with the given YAML settings.
func pricedPolicy(settings string) string {
	return strings.NewReplacer("notice: {", "notice: {cost: 0.1, batch: 4, ", "otp: {", "otp: {cost: 0.1, ",
		"accounts:\n", "accounts:\n  - {system_id: shop, password_hash: \"HASH\", sign_name: 测试, "+settings+"}\n").Replace(promisePolicy)
}

// withBudget binds a transmitter to the account "shop" and passes it to f. The fake clock
// starts on 1 January at 08:00 (UTC+8).
func withBudget(t *testing.T, settings string, f func(*testing.T, *rig, *esme)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(pricedPolicy(settings))
		pass(time.Second)
		f(t, r, r.bind("shop", smpp.Transmitter))
	}, func(c *bridge.Config) {
		c.Registerer, c.Session.EnquireLink = prometheus.NewRegistry(), 10000*time.Hour
	})
}

// sendBacklog pauses sending, submits n messages and then resumes sending.
func sendBacklog(r *rig, e *esme, text string, n int) []store.Number {
	r.Pause()
	numbers := e.submits(text, n)
	r.Resume()
	pass(3 * time.Second)
	return numbers
}

func wantRecipients(t *testing.T, a *api, want int) {
	t.Helper()
	got := 0
	for _, c := range a.called() {
		got += len(c.Recipients)
	}
	if got != want {
		t.Fatalf("the API got %d messages, want %d", got, want)
	}
}

func wantSpent(t *testing.T, r *rig, want string) {
	t.Helper()
	if got := r.policy.Budgets.Meter("shop").Spending(r.state.Clock()).Month.Spent.String(); got != want {
		t.Errorf("node %s: spent %s this month, want %s", r.state.ID, got, want)
	}
}

func TestBudgetWarnsStopsAndRenews(t *testing.T) {
	withBudget(t, "budget: {day: 1, month: 1.5}", func(t *testing.T, r *rig, e *esme) {
		for i, n := range []int{7, 1} {
			sendBacklog(r, e, "hello", n)
			if got := r.metric("budget_warning", "account=shop"); got != float64(i) {
				t.Errorf("budget_warning = %v when %d%% of the budget is spent, want %d", got, 70+10*i, i)
			}
		}
		last := sendBacklog(r, e, "hello", 30)[29]
		wantRecipients(t, r.api, 10)
		wantValue(t, "budget_used_ratio", r.metric("budget_used_ratio", "account=shop"), 1)
		r.wantLogged(1, "budget nearly spent")
		r.wantLogged(1, "budget spent")
		w, err := r.WhereNumber(t.Context(), last)
		if err != nil || w.Waits == nil {
			t.Fatalf("WhereNumber = %+v, %v; want a message that waits", w, err)
		}
		if got := *w.Waits; len(got) != 1 || got[0].Reason != "budget" {
			t.Errorf("reasons for waiting = %+v, want only \"budget\"", got)
		}
		r.bind("any", smpp.Transmitter).accepted("another account")
		r.jump(1, 15*time.Hour)
		pass(3 * time.Second)
		wantRecipients(t, r.api, 11)
		r.jump(1, time.Hour) // midnight renews the daily budget, but not the monthly one
		pass(3 * time.Second)
		wantRecipients(t, r.api, 16)
		r.putPolicy(pricedPolicy("budget: {month: 100}"))
		pass(3 * time.Second)
		wantRecipients(t, r.api, 39)
		wantValue(t, "budget_used_ratio of the month", r.metric("budget_used_ratio", "account=shop"), 0.038)
		wantValue(t, "the raise is logged", strings.Contains(r.logs.String(), "budget available again"), true)
	})
}

func TestBudgetStopSetting(t *testing.T) {
	const ok, refused = smpp.StatusOK, smpp.StatusThrottled
	for _, tt := range []struct {
		settings     string
		notice, code smpp.Status
		spent        string
	}{
		{"budget: {day: 0.15}", refused, ok, "0.30"},
		{"budget: {day: 0.15, stop: all}", refused, refused, "0.20"},
		{"budget: {day: 0.15, stop: none}", ok, ok, "0.40"},
		{"budget: {day: 0.15, stop: all}, dry_run: true", ok, ok, "0.00"},
	} {
		withBudget(t, tt.settings, func(t *testing.T, r *rig, e *esme) {
			sendBacklog(r, e, strings.Repeat("a", 100), 1) // this text needs two segments
			if notice, code := e.statusOf("hello"), e.statusOf("您的验证码是4711。"); notice != tt.notice || code != tt.code {
				t.Errorf("%s: notice result = %v, one-time code result = %v; want %v and %v", tt.settings, notice, code, tt.notice, tt.code)
			}
			pass(time.Second)
			wantSpent(t, r, tt.spent)
		})
	}
}

func TestBudgetRefundsUnsentMessages(t *testing.T) {
	for kind, want := range map[store.OutcomeKind]string{store.OutcomeRejected: "0.00", store.OutcomeRetry: "0.00", store.OutcomeUncertain: "0.30"} {
		withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
			r.onCall(func(provider.Call) provider.Answer {
				return provider.Answer{Kind: kind, Ending: store.EndRejected, Err: "043", Whole: true}
			})
			sendBacklog(r, e, "hello", 3)
			wantSpent(t, r, want)
		})
	}
	withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
		r.node.Decide(first[*store.Begin](refused, 1))
		e.accepted("您的验证码是4711。")
		// The rate limit per phone number delays this second SMS. An unsent SMS costs nothing.
		e.accepted("您的验证码是4712。")
		pass(5 * time.Second)
		wantSpent(t, r, "0.10")
	})
}

func TestBudgetChargesARefusedBatchOnce(t *testing.T) {
	withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
		rejectBatches(r)
		sendBacklog(r, e, "hello", 3)
		pass(10 * time.Minute)
		wantRecipients(t, r.api, 6)
		wantSpent(t, r, "0.30")
	})
}

// rejectBatches makes the API reject each batch, perhaps for one of its recipients.
func rejectBatches(r *rig) {
	r.onCall(func(c provider.Call) provider.Answer {
		if len(c.Recipients) > 1 {
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "043"}
		}
		return goesWell(c)
	})
}

func TestRejectedBatchDoesNotBlockItsRetries(t *testing.T) {
	withBudget(t, "budget: {day: 0.4}", func(t *testing.T, r *rig, e *esme) {
		rejectBatches(r)
		sendBacklog(r, e, "hello", 6)
		pass(10 * time.Minute)
		singles := slices.DeleteFunc(r.api.called(), func(c provider.Call) bool { return len(c.Recipients) > 1 })
		wantValue(t, "sent messages", len(singles), 4)
		wantSpent(t, r, "0.40")
	})
}

func TestRejectedBatchIsRefundedAtItsOwnPrice(t *testing.T) {
	for _, old := range []string{"cost: 0", "cost: 0.1", "cost: 0.5"} {
		withBudget(t, "binds: 1", func(t *testing.T, r *rig, e *esme) {
			r.putPolicy(strings.ReplaceAll(pricedPolicy("binds: 1"), "cost: 0.1", old))
			pass(time.Second)
			rejectBatches(r)
			r.Pause()
			e.submits("hello", 4)
			r.Resume()
			pass(100 * time.Millisecond)
			wantRecipients(t, r.api, 4)
			r.putPolicy(strings.ReplaceAll(pricedPolicy("budget: {day: 9}"), "cost: 0.1", "cost: 0.2"))
			pass(10 * time.Minute)
			wantRecipients(t, r.api, 8)
			wantSpent(t, r, "0.80")
		})
	}
}

func TestRejectedBatchThatWasSentStaysCharged(t *testing.T) {
	withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
		rejectBatches(r)
		r.api.mu.Lock()
		r.api.find = func(string) (provider.Found, error) {
			return provider.Found{Known: true, Final: true, Ending: store.EndDelivered}, nil
		}
		r.api.mu.Unlock()
		sendBacklog(r, e, "hello", 4)
		pass(10 * time.Minute)
		wantRecipients(t, r.api, 4)
		wantSpent(t, r, "0.40")
	})
}

// A provider can list an SMS too late, so the resend may be a duplicate.
func TestUnansweredCallAndItsResendAreBothCharged(t *testing.T) {
	for _, whole := range []bool{true, false} {
		withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
			r.onCall(func(provider.Call) provider.Answer {
				r.onCall(goesWell)
				return provider.Answer{Kind: store.OutcomeUncertain, Whole: whole}
			})
			sendBacklog(r, e, "hello", 4)
			pass(30 * time.Minute)
			wantRecipients(t, r.api, 8)
			wantSpent(t, r, "0.80")
		})
	}
}

// The batch's charge stays, because only the leader that made it may refund it.
func TestNewLeaderRefundsNothingOfARejectedBatch(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(pricedPolicy("budget: {month: 1}"))
		pass(2 * time.Second)
		old, next := f.at(1), f.at(2)
		rejectBatches(old.rig)
		sendBacklog(old.rig, old.bind("shop", smpp.Transmitter), "hello", 4)
		wantRecipients(t, f.api, 4)
		old.crash()
		f.lead(next)
		old.start()
		pass(10 * time.Minute)
		wantRecipients(t, f.api, 8)
		wantSpent(t, next.rig, "0.80")
	})
}

// The batch is refunded at once, so its single retries must be charged.
func TestSplitBatchIsCharged(t *testing.T) {
	withBudget(t, "budget: {day: 1}", func(t *testing.T, r *rig, e *esme) {
		r.onCall(func(c provider.Call) provider.Answer {
			if len(c.Recipients) > 1 {
				return provider.Answer{Kind: store.OutcomeRetry, Err: "043", Account: true, Whole: true}
			}
			return goesWell(c)
		})
		sendBacklog(r, e, "hello", 4)
		pass(10 * time.Minute)
		wantSpent(t, r, "0.40")
	})
}

func TestBudgetSurvivesCrashesAndLeaderChanges(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(pricedPolicy("budget: {month: 1}"))
		leader := f.at(1)
		for _, next := range []int{2, 1, 3, 2} {
			pass(2 * time.Second)
			leader.Pause()
			f.at(next).bind("shop", smpp.Transmitter).submits("hello", 3)
			leader.Resume()
			pass(100 * time.Millisecond)
			leader.crash()
			f.lead(f.at(next))
			leader.start()
			leader = f.at(next)
		}
		pass(2 * time.Second)
		wantRecipients(t, f.api, 10)
		for _, m := range f.members {
			wantSpent(t, m.rig, "1.00")
			if got := m.bind("shop", smpp.Transmitter).statusOf("hello"); got != smpp.StatusThrottled {
				t.Errorf("node %s responded with %v, want ESME_RTHROTTLED", m.id, got)
			}
		}
	})
}

// The new leader learns of the spending at its election, while its background load is pausing.
func TestNewLeaderCannotOverspend(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(pricedPolicy("budget: {month: 1}"))
		pass(2 * time.Second)
		old, next := f.at(1), f.at(2)
		old.Pause()
		old.bind("shop", smpp.Transmitter).submits("hello", 30)
		pass(time.Second)
		next.hold()
		if _, err := f.commit(&store.Put{Items: []store.PutItem{{Space: "test", Key: "a", Value: []byte("a")}}}); err != nil {
			t.Fatal(err)
		}
		old.Resume()
		pass(3 * time.Second)
		wantRecipients(t, f.api, 10)
		old.crash()
		next.step(1) // The record above causes a load, and the pause after it.
		pass(time.Millisecond)
		f.lead(next)
		old.start()
		pass(3 * time.Second)
		wantRecipients(t, f.api, 10)
	})
}

func TestCostByPolicyVersion(t *testing.T) {
	withBudget(t, "binds: 1", func(t *testing.T, r *rig, _ *esme) {
		old := r.state.Store.Policy().Version
		r.putPolicy(strings.NewReplacer("cost: 0.1", "cost: 0.045", "SMS_1", "SMS_9").Replace(pricedPolicy("binds: 1")))
		pass(time.Second)
		prices := billing.NewPrices(r.state.Store)
		_, err := prices.Cost(old, "SMS_8", "main", 1)
		wantValue(t, "error for a template that no version has", err, nil)
		for _, wait := range []time.Duration{5*time.Minute - time.Second, time.Second} {
			if _, err := prices.Cost(old+2, "SMS_2", "main", 1); err == nil {
				t.Error("Cost returned no error for a policy version that has been missing for less than 5 minutes")
			}
			r.bind("any", smpp.Transmitter)
			pass(wait)
		}
		for _, tt := range []struct {
			version               uint64
			template, route, want string
		}{
			{old, "SMS_2", "main", "0.30"},
			{old + 1, "SMS_2", "main", "0.135"},
			// The old policy has no template SMS_9, so the newer price applies.
			{old, "SMS_9", "main", "0.135"},
			{old, "SMS_2", configs.RouteDryRun, "0.00"},
			{old + 2, "SMS_2", "main", "0.00"}, // this policy version is not stored
		} {
			if got, err := prices.Cost(tt.version, tt.template, tt.route, 3); err != nil || got.String() != tt.want {
				t.Errorf("%+v: unexpected result of Cost: %v, %v", tt, got, err)
			}
		}
	})
}

func TestMovedMessageKeepsThePriceOfItsAcceptance(t *testing.T) {
	withBudget(t, "binds: 1", func(t *testing.T, r *rig, _ *esme) {
		old := r.state.Store.Policy().Version
		replaced := strings.NewReplacer("cost: 0.1", "cost: 0.045", "SMS_1", "SMS_9").Replace(pricedPolicy("binds: 1"))
		r.putPolicy(replaced + "\nformer_templates: [{code: SMS_1, use: SMS_9}]\n")
		pass(time.Second)
		prices := billing.NewPrices(r.state.Store)
		for version, want := range map[uint64]string{old: "0.30", old + 1: "0.135"} {
			got, err := prices.Cost(version, "SMS_9", "main", 3)
			if err != nil || got.String() != want {
				t.Errorf("cost in version %d = %v, error = %v; want %s", version, got, err, want)
			}
		}
	})
}

func TestOnlyAlibabaCloudsMainlandFailuresAreFree(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const doc = `
routes: [{name: main, kind: %s}]
templates:
  - {code: SMS_1, class: notice, text: "甲${a}"}
  - {code: SMS_2, class: international, text: "乙${a}"}
  - {code: SMS_3, class: otp, numbers: any, text: "丙${a}"}
`
		r.putPolicy(fmt.Sprintf(doc, "dysmsapi"))
		china := r.state.Store.Policy().Version
		r.putPolicy(fmt.Sprintf(doc, "aliyun-intl") + `  - {code: SMS_4, class: international, text: "丁${a}"}` + "\n" + `outcomes: {isv.X: {class: permanent, err: "000"}}`)
		pass(time.Second)
		prices := billing.NewPrices(r.state.Store)
		wantValue(t, "a later policy gives the err 000 to a refusal", prices.FailsWith000(china), true)
		wantValue(t, "a cloud route may be an SMSC", prices.MayUseSMSC(china, "main"), false)
		wantValue(t, "a forgotten route may be an SMSC", prices.MayUseSMSC(china, "gone"), true)
		for _, tt := range []struct {
			version         uint64
			template, route string
			mainland, want  bool
		}{
			{china, "SMS_1", "main", true, true},
			{china, "SMS_2", "main", true, false}, // a North American number looks like a mainland one
			{china, "SMS_3", "main", true, true},
			{china, "SMS_3", "main", false, false},
			{china, "SMS_4", "main", true, false}, // the next version has this template
			{china, "gone", "main", true, true},
			{china, "SMS_1", "gone", true, false},
			{china + 1, "SMS_1", "main", true, false},
		} {
			if got := prices.Free(tt.version, tt.template, tt.route, tt.mainland); got != tt.want {
				t.Errorf("%+v: Free = %t", tt, got)
			}
		}
	})
}

func TestRoutePriceReplacesClassPrice(t *testing.T) {
	for _, classCost := range []string{"cost: 0.1", "cost: 0"} {
		withBudget(t, "binds: 1", func(t *testing.T, r *rig, e *esme) {
			r.putPolicy(strings.NewReplacer("cost: 0.1", classCost, "name: main,", "name: main, cost: 0.25,").Replace(pricedPolicy("budget: {day: 1}")))
			pass(time.Second)
			sendBacklog(r, e, "hello", 10)
			wantRecipients(t, r.api, 4)
			cost, err := billing.NewPrices(r.state.Store).Cost(r.state.Store.Policy().Version, "SMS_2", "main", 3)
			if err != nil || cost.String() != "0.75" {
				t.Errorf("cost of three segments = %v, error = %v; want 0.75", cost, err)
			}
		})
	}
}
