package bridgetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/feature/deadnumbers"
	"smppbridge/bridge/feature/keptlist"
	"smppbridge/bridge/policy"
	"smppbridge/store"
)

func TestDiscardCoversAnyNumberOfDuplicates(t *testing.T) {
	for count := 3; count <= 5; count++ {
		inKept(t, "", func(t *testing.T, r *rig, e *esme) {
			var all []store.Number
			for range count {
				all = append(all, e.accepted(labText))
			}
			other := e.accepted(labText, phoneOf(1))
			r.discard(1, all[count-1])
			r.putKept("", labTemplate)
			r.Resender.Kept = keptlist.New(r.state, r.policy, retention) // as after a restart
			r.wantStates(strings.Repeat("discarded/discarded= ", count-1) + "discarded/discarded can_be_sent")
			for _, n := range all {
				r.wantResend(button, "0 map[discarded:1] map[]", n)
			}
			r.wantResend(button, "1 map[] map[]", other)
			r.wantSMS(1)
		})
	}
}

// A hookedContext runs a function whenever its user looks for a cancellation.
type hookedContext struct {
	context.Context
	hook func()
}

func (c hookedContext) Err() error {
	c.hook()
	return c.Context.Err()
}

// A resend has planned two batches. Between them, the only text of the second one gets a reason to be skipped.
func TestRunningResendChecksEachBatchAgain(t *testing.T) {
	const (
		country = "ton_1: national, second_way: 20s" // With second_way, a message stores its country.
		keys    = "opt_out: {classes: [notice]}, " + country
		phone   = twoCountries
		anyTime = ""
	)
	repeat := func(e *esme) store.Number {
		n := e.accepted(labText, number(phone))
		pass(time.Second)
		return n
	}
	putEdited := func(r *rig, edits ...string) {
		doc := strings.NewReplacer("KEYS", keys, "MORE", labTemplate).Replace(keptPolicy)
		r.putPolicy(strings.NewReplacer(edits...).Replace(doc))
		pass(time.Second)
	}
	for _, c := range []struct {
		name, reason, validity string
		arise                  func(r *rig, e *esme, text store.Number)
	}{
		{"nothing", "", anyTime, func(*rig, *esme, store.Number) {}},
		{"a discard", "discarded", anyTime, func(r *rig, _ *esme, n store.Number) { r.discard(1, n) }},
		{"an open repeat", "resent", anyTime, func(_ *rig, e *esme, _ store.Number) { repeat(e) }},
		{"a delivered repeat", "resent", anyTime, func(r *rig, e *esme, _ store.Number) { r.report(repeat(e)) }},
		{"a repeat with an unknown result", "resent", anyTime, func(r *rig, e *esme, _ store.Number) { r.closeAs(repeat(e), store.EndUnknown) }},
		{"a repeat to no phone", "no_such_number", anyTime, func(r *rig, e *esme, _ store.Number) { r.reportFailure(repeat(e), "102") }},
		{"a blocklisted repeat", "blocklisted", anyTime, func(r *rig, e *esme, _ store.Number) { r.reportFailure(repeat(e), "106") }},
		{"an erased repeat", "maybe_resent", anyTime, func(r *rig, e *esme, _ store.Number) {
			putEdited(r, "keep_unmatched: true, ", "keep_texts: false, ")
			r.report(repeat(e))
			putEdited(r)
		}},
		{"another admin's copy", "resent", anyTime, func(r *rig, _ *esme, n store.Number) { r.wantResend(button, "1 map[] map[]", n) }},
		{"another admin's failed copy", "resent", anyTime, func(r *rig, _ *esme, n store.Number) {
			r.wantResend(button, "1 map[] map[]", n)
			r.reportFailure(r.state.Store.LastNumber(), "110")
		}},
		{"the end of the validity", "too_late", "000000003000000R", func(r *rig, _ *esme, _ store.Number) { r.skip(time.Hour) }},
		{"the end of the retention", "purged", anyTime, func(r *rig, _ *esme, _ store.Number) { r.jump(4, retention/2) }},
		{"a forgotten phone", "forgotten", anyTime, func(r *rig, _ *esme, _ store.Number) {
			if _, err := r.state.PutRecord(r.t.Context(), store.PutItem{Space: deadnumbers.SpaceForgotten, Key: phone, Value: []byte{1}}); err != nil {
				r.t.Fatal(err)
			}
		}},
		{"an opt-out", "opted_out", anyTime, func(r *rig, _ *esme, _ store.Number) { r.optOut("lab", phone) }},
		{"a pause", "account_paused", anyTime, func(r *rig, _ *esme, _ store.Number) { r.halt(policy.PauseAccount, "lab", policy.PauseRefuse) }},
		{"a dry run", "dry_run", anyTime, func(r *rig, _ *esme, _ store.Number) { putEdited(r, keys, keys+", dry_run: true") }},
		{"a removed template", "no_template", anyTime, func(r *rig, _ *esme, _ store.Number) { putEdited(r, labTemplate, "") }},
		{"an urgent class", "one_time_code", anyTime, func(r *rig, _ *esme, _ store.Number) {
			putEdited(r, "SMS_LAB, class: notice", "SMS_LAB, class: alarm")
		}},
		{"another country", "other_number", anyTime, func(r *rig, _ *esme, _ store.Number) {
			putEdited(r, "ton_1: national", "ton_1: international", "SMS_LAB, ", "SMS_LAB, numbers: international, ")
		}},
		{"a removed account", "account_removed", anyTime, func(r *rig, _ *esme, _ store.Number) { putEdited(r, "system_id: lab", "system_id: other") }},
	} {
		t.Run(c.name, func(t *testing.T) {
			inKept(t, country, func(t *testing.T, r *rig, e *esme) {
				var numbers []store.Number
				for i := range accept.MaxDrafts {
					numbers = append(numbers, e.accepted(labText, phoneOf(i+1)))
				}
				last := e.accepted(labText, number(phone), validFor(c.validity))
				putEdited(r)
				hasArisen := false
				ctx := hookedContext{t.Context(), func() {
					if !hasArisen && r.state.Store.LastNumber() > last {
						hasArisen = true
						pass(2 * time.Second)
						c.arise(r, e, last)
					}
				}}
				result, err := r.Resender.Resend(ctx, append(numbers, last), button)
				want := fmt.Sprintf("%d map[%s:1] <nil>", accept.MaxDrafts, c.reason)
				if c.reason == "" {
					want = fmt.Sprint(accept.MaxDrafts+1, " map[] <nil>")
				}
				wantValue(t, "count, skipped and error", fmt.Sprint(result.Count, result.Skipped, err), want)
			})
		})
	}
}
