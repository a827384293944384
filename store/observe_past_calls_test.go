package store

import (
	"bytes"
	"testing"

	bolt "go.etcd.io/bbolt"
)

type pastObserver struct{ pastCalls }

func (o *pastObserver) ObservePast(results []PhoneResult, missedUpTo, lastCall int64) {
	o.pastCalls = pastCalls{results, missedUpTo, lastCall}
}

// callAndDeliver makes one call, delivers its first messages, and returns the time of the call.
func (h *harness) callAndDeliver(messages, delivered int) int64 {
	h.now += 1000
	var numbers []Number
	for range messages {
		numbers = append(numbers, h.accept(Message{Account: "shop", Phone: "13900000000"})...)
	}
	call, _ := h.Attempt(h.begin(numbers...).ID)
	for _, n := range numbers[:delivered] {
		h.report(DeliveryReport{Number: n, Attempt: call.ID, Ending: EndDelivered, Err: "000"})
	}
	return call.Begun
}

func TestObserverLearnsThePast(t *testing.T) {
	h, follower, o := newest(t), newHarness(t), new(pastObserver)
	want := func(when string, at int64) {
		t.Helper()
		if len(o.results) != 2 || o.results[1].At != at || o.results[1].Account != "shop" || o.lastCall != at || o.missedUpTo != 0 {
			t.Errorf("past after %s = %+v, want two results up to %d", when, o.pastCalls, at)
		}
		o.pastCalls = pastCalls{}
	}
	h.callAndDeliver(1, 1)
	h.apply(&Skip{}) // two restarts
	h.apply(&Skip{})
	at := h.callAndDeliver(2, 1)
	ObserveResults(h.Store, ResultObserver{Past: o.ObservePast})
	want("the registration", at)

	ObserveResults(follower.Store, ResultObserver{Past: o.ObservePast})
	if err := follower.Restore(bytes.NewReader(h.snapshot())); err != nil {
		t.Fatal(err)
	}
	want("a snapshot", at)

	h.apply(&Rewind{To: at - 500})
	want("a Rewind", at-500)
}

func TestPastEndsWhereResultsAreMissing(t *testing.T) {
	h := newest(t)
	want := func(when string, limit int, at int64) {
		t.Helper()
		var past pastCalls
		if err := h.read(func(tx *bolt.Tx) error { return past.read(tx, limit) }); err != nil || past.missedUpTo != at {
			t.Errorf("missedUpTo %s = %d, %v; want %d", when, past.missedUpTo, err, at)
		}
	}
	purge := func() {
		h.now += 1000
		h.apply(&Purge{Before: h.now})
	}
	first, second := h.callAndDeliver(1, 0), h.callAndDeliver(1, 1)
	h.callAndDeliver(2, 0)
	want("at the limit", 2, second)
	purge()
	want("with a purged call", 9, first)
	last := h.callAndDeliver(2, 1)
	purge()
	want("with a purged message", 9, last)
}

func TestPastFailureHasItsCode(t *testing.T) {
	h, o := newest(t), new(pastObserver)
	n := h.accept(Message{Account: "shop", Phone: "13900000000"})[0]
	h.report(DeliveryReport{Number: n, Attempt: h.begin(n).ID, Ending: EndUndeliverable, Err: "101", Code: "UNDELIV:101"})
	ObserveResults(h.Store, ResultObserver{Past: o.ObservePast})
	if len(o.results) != 1 || o.results[0].Code != "UNDELIV:101" {
		t.Errorf("past = %+v, want one result with its code", o.results)
	}
}
