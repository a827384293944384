package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// The account setting "dedupe" is the period in which a repeated submit counts as a duplicate.
// A duplicate gets the original message_id and causes no second SMS. A metric counts the
// duplicates. After the period, the same submit creates a new message.
func TestDuplicates(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(fieldPolicy)
		pass(time.Second)
		a, b := r.bind("once", smpp.Transceiver), r.bind("once", smpp.Transmitter)
		first := a.accepted("hello")
		if again := b.accepted("hello"); again != first { // The duplicate arrives on another session.
			t.Errorf("the duplicate got message_id %s, want %s", again, first)
		}
		other := a.accepted("hello again")
		pass(time.Second)
		if got := len(r.api.called()); got != 2 || other == first {
			t.Errorf("API calls = %d, second message_id = %s; want 2 and a new id", got, other)
		}
		r.report(first)
		if got := a.take(smpp.StatusOK).MessageID; got != first.String() {
			t.Errorf("receipt's message_id = %s, want %s", got, first)
		}
		if got := r.metric("duplicates_total", "account=once"); got != 1 {
			t.Errorf("%v duplicates counted, want 1", got)
		}
		r.jump(1, time.Minute)
		if again := a.accepted("hello"); again == first {
			t.Error("the message still counts as a duplicate after the dedupe period")
		}
	})
}

// TestDuplicateIsNotCharged checks that a duplicate does not count against the account's
// limits.
func TestDuplicateIsNotCharged(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(replaceOne(t, fieldPolicy, "dedupe: 60s", "dedupe: 60s, daily_quota: 2"))
		pass(time.Second)
		e := r.bind("once", smpp.Transmitter)
		first := e.accepted("hello")
		for range 5 {
			if again := e.accepted("hello"); again != first {
				t.Errorf("the duplicate got message_id %s, want %s", again, first)
			}
		}
		e.accepted("hello again")
		wantValue(t, "status with a quota of two", e.statusOf("hello for the third time"), smpp.StatusThrottled)
		if again := e.accepted("hello"); again != first {
			t.Errorf("with the quota used up, the duplicate got message_id %s, want %s", again, first)
		}
	})
}
