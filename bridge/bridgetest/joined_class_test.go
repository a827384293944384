package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A joined message stores no class, template or signature. These tests check that its readers treat it
// like the same text in one piece.

func forWholeAndJoinedCode(t *testing.T, f func(*testing.T, *rig), edits ...string) {
	for name, submit := range map[string]func(*esme){
		"whole": func(e *esme) { e.accepted("码1234") },
		"joined": func(e *esme) {
			e.accepted("码12", sar(1, 2, 1))
			e.accepted("34", sar(1, 2, 2))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inSecondWay(t, func(t *testing.T, r *rig, e *esme) {
				r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
				submit(e)
				f(t, r)
			}, edits...)
		})
	}
}

func TestUncertainListsTheClassAndTemplate(t *testing.T) {
	forWholeAndJoinedCode(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		list, _, err := r.Uncertain(t.Context(), 0, 10)
		if err != nil || len(list) != 1 {
			t.Fatalf("Uncertain() = %+v, %v; want one message", list, err)
		}
		wantValue(t, "class", list[0].Class, "otp")
		wantValue(t, "template", list[0].Template, "SMS_1")
	})
}

// The class otp gets a second SMS even if it is not urgent.
func TestUncertainCodeWaitsForTheSecondWay(t *testing.T) {
	forWholeAndJoinedCode(t, func(t *testing.T, r *rig) {
		pass(3 * time.Minute)
		wantValue(t, "calls to the other provider", r.callsOn("other"), 1)
	}, "validity: 5m", "validity: 5m, urgent: false, on_uncertain: report, resend_after: 1m", "second_way: 20s", "second_way: 2m")
}

// Without a validity_period, an SMSC may deliver a code days later.
func TestSMSCGetsTheValidityOfTheClass(t *testing.T) {
	forWholeAndJoinedCode(t, func(t *testing.T, r *rig) {
		want := r.node.Now().Add(5 * time.Minute)
		pass(time.Second)
		wantRecipients(t, r.api, 1)
		got := r.api.called()[0].Recipients[0].Original.Expires
		if got.Sub(want).Abs() > time.Second {
			t.Errorf("the SMS expires at %v, want %v", got, want)
		}
	}, "second_way: 20s", "route: other")
}

// A concatenated message gets its class's validity only when it is joined.
func TestUncertainAnnouncesNoResendAfterTheClassExpires(t *testing.T) {
	for resendAfter, want := range map[string]string{"1m": "resend", "6m": "report"} {
		forWholeAndJoinedCode(t, func(t *testing.T, r *rig) {
			pass(time.Second)
			list, _, err := r.Uncertain(t.Context(), 0, 10)
			if err != nil || len(list) != 1 {
				t.Fatalf("Uncertain() = %+v, %v; want one message", list, err)
			}
			wantValue(t, "the announcement with resend_after "+resendAfter, list[0].Then, want)
		}, "validity: 5m", "validity: 5m, on_uncertain: resend, resend_after: "+resendAfter)
	}
}
