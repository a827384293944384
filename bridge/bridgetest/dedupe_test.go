package bridgetest

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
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

// scheduledSubmits are the ways to submit one text with a schedule. try is 0 for the original.
var scheduledSubmits = map[string]func(e *esme, schedule string, try uint16){
	"submit_sm": func(e *esme, schedule string, _ uint16) {
		e.accepted("hello", scheduledFor(schedule))
	},
	"submit_multi": func(e *esme, schedule string, _ uint16) {
		m := submitMulti("hello", "8613800138000")
		m.Message.ScheduleDeliveryTime = schedule
		if status, _ := e.multi(m); status != smpp.StatusOK {
			e.r.t.Errorf("status of submit_multi = %v, want ESME_ROK", status)
		}
	},
	"parts": func(e *esme, schedule string, _ uint16) {
		e.accepted("hel", udh16(1, 2, 1), scheduledFor(schedule))
		e.accepted("lo", udh16(1, 2, 2), scheduledFor(schedule))
	},
	"parts with a new reference": func(e *esme, schedule string, try uint16) {
		e.accepted("hel", udh16(try, 2, 1), scheduledFor(schedule))
		e.accepted("lo", udh16(try, 2, 2), scheduledFor(schedule))
	},
}

func scheduledFor(schedule string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = schedule }
}

// stamp formats a time as jSMPP does in China, with tenths of a second.
func stamp(at time.Time) string {
	local := at.UTC().Add(8 * time.Hour)
	return fmt.Sprintf("%s%d32+", local.Format("060102150405"), local.Nanosecond()/1e8)
}

// Some clients write their clock into schedule_delivery_time. The original comes at 00:00:10, and
// the resubmit 20 s later.
func TestDedupeIgnoresTheClientsClock(t *testing.T) {
	const s = time.Second
	start := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // of the fake clock
	at := func(d time.Duration) string { return stamp(start.Add(d)) }
	for _, tt := range []struct {
		name          string
		first, second string
		want          int // SMS
	}{
		{name: "a right clock", first: at(10 * s), second: at(30 * s), want: 1},
		{name: "a clock in the wrong zone", first: at(10*s - 8*time.Hour), second: at(30*s - 8*time.Hour), want: 1},
		{name: "a clock 59 s ahead", first: at(69 * s), second: at(89 * s), want: 1},
		{name: "a tenth after a whole minute", first: at(s / 10), second: at(20 * s), want: 1},
		{name: "schedules 61 s ahead", first: at(71 * s), second: at(91 * s), want: 2},
		{name: "whole minutes", first: at(0), second: at(60 * s), want: 2},
		{name: "relative schedules", first: "000000000005000R", second: "000000000015000R", want: 2},
		{name: "a schedule that comes near", first: at(80 * s), second: at(80 * s), want: 1},
	} {
		for kind, submit := range scheduledSubmits {
			t.Run(tt.name+"/"+kind, func(t *testing.T) {
				inRig(t, func(t *testing.T, r *rig) {
					r.putPolicy(partsPolicy)
					pass(start.Add(10 * s).Sub(r.node.Now()))
					e := r.bind("deduped", smpp.Transmitter)
					submit(e, tt.first, 0)
					r.skip(20 * s)
					submit(e, tt.second, 1)
					r.skip(2 * time.Minute)
					wantValue(t, "number of SMS", len(r.api.called()), tt.want)
				})
			})
		}
	}
}

// Each part has its own stamp, and the client resubmits only the last part, and then all.
func TestDedupeOfPartsWithDifferentStamps(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(partsPolicy)
		pass(time.Second)
		e := r.bind("deduped", smpp.Transmitter)
		part := func(text string, seq uint8) store.Number {
			pass(time.Second)
			return e.accepted(text, udh16(1, 2, seq), scheduledFor(stamp(r.node.Now())))
		}
		part("hel", 1)
		last := part("lo", 2)
		wantValue(t, "message_id of the resubmitted part", part("lo", 2), last)
		part("hel", 1)
		part("lo", 2)
		pass(time.Second)
		wantValue(t, "number of SMS", len(r.api.called()), 1)
	})
}
