package outcome

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// refusedCall records a batch of two messages that the API has refused.
func (r *rig) refusedCall() store.Attempt {
	return r.call("api", store.Outcome{Kind: store.OutcomeUncertain, Alone: true}, rigBatch(2)...)
}

func TestMessageIsResolvedWithItsBatch(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*store.DueItem)
		want   bool
	}{
		{"the batch was refused", func(*store.DueItem) {}, true},
		{"the batch had no answer", func(it *store.DueItem) { it.Status.Alone = false }, false},
		{"the message is held after a recovery", func(it *store.DueItem) { it.Status.Held = true }, false},
		{"its class never resends", func(it *store.DueItem) { it.Message.TemplateCode = "SMS_2" }, false},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			it := r.item(r.refusedCall().Members[0].Number)
			tt.change(it)
			if got := r.refusedBatchOf(it, r.pol, newRefusedBatches()) != nil; got != tt.want {
				t.Errorf("resolved with its batch = %t, want %t", got, tt.want)
			}
		})
	}
}

// The API has refused a whole batch with an error of the account.
func TestMarginAfterARefusalOfTheAccount(t *testing.T) {
	for _, tt := range []struct {
		name              string
		confirmed         bool // a single message has got the same error
		reference, listed bool // another call has succeeded, and the provider lists it
		want              time.Duration
	}{
		{name: "no evidence"},
		{name: "a single message was refused too", confirmed: true, want: accountMargin},
		{name: "a reference is not listed yet", confirmed: true, reference: true},
		{name: "a reference is listed", confirmed: true, reference: true, listed: true, want: batchMargin},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			b := refusedBatch{attempt: r.refusedCall()}
			why := AccountRefusal{Route: "api", Code: "isv.AMOUNT_NOT_ENOUGH"}
			r.NoteAccountRefusal(why, b.attempt.ID, 2)
			if tt.confirmed {
				r.NoteAccountRefusal(why, 0, 1)
			}
			if tt.reference {
				a := r.call("api", acceptedAs("7^0"), rigMessage())
				r.NoteAccepted("api", a.ID)
				r.api.rows = []provider.SentSMS{{OutID: a.OutID, Found: provider.Found{Known: tt.listed}}}
			}
			r.beginMargin(t.Context(), r.pol, &b, patternAllRefused)
			var got time.Duration
			if b.pattern == patternAllRefused {
				got = time.Until(b.confirmAt)
			}
			if got != tt.want {
				t.Errorf("margin = %v, want %v", got, tt.want)
			}
		})
	}
}

// If all other members were sent, the batch's own rows show how far the provider's list has come.
func TestOneRefusedMemberNeedsOnlyTheShortMargin(t *testing.T) {
	inRig(t, "a single message was refused too", func(t *testing.T, r *rig) {
		b := refusedBatch{attempt: r.refusedCall()}
		r.NoteAccountRefusal(AccountRefusal{Route: "api"}, b.attempt.ID, 2)
		r.NoteAccountRefusal(AccountRefusal{Route: "api"}, 0, 1)
		if r.beginMargin(t.Context(), r.pol, &b, patternOneRefused); time.Until(b.confirmAt) != batchMargin {
			t.Errorf("margin = %v, want %v", time.Until(b.confirmAt), batchMargin)
		}
	})
}

// Of two members, one is missing. It caused the refusal only if the other was sent.
func TestMissingMemberCausedTheRefusal(t *testing.T) {
	const pending store.Ending = 0
	for other, want := range map[store.Ending]batchPattern{
		pending:                patternOneRefused,
		store.EndDelivered:     patternOneRefused,
		store.EndUndeliverable: patternOneRefused,
		store.EndRejected:      patternNone,
		store.EndUnknown:       patternNone,
	} {
		count := memberCount{missing: 1}
		if count.addKnown(other); count.pattern(2) != want {
			t.Errorf("the other member's end is %v: pattern = %d, want %d", other, count.pattern(2), want)
		}
	}
}
