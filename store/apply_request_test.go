package store

import "testing"

func TestRequestRepeats(t *testing.T) {
	const minute = 60_000
	h, m := newNamed(t), message("shop")
	h.apply(&Raise{Version: RefVersion})
	try := func(r Request, wantCode AcceptCode, want Number) {
		t.Helper()
		got := h.apply(&Accept{Messages: []Submission{{Message: m, Charges: -1, Request: &r}}}).(*AcceptResult).Items[0]
		if got.Code != wantCode || got.Number != want {
			t.Fatalf("%+v: result = %+v, want code %d and message %d", r, got, wantCode, want)
		}
	}
	cancel := func(n Number) {
		_, s, _ := h.Store.Lookup(n)
		h.apply(&Close{Items: []CloseItem{{Number: n, Revision: s.Revision, Ending: EndDeleted}}})
	}
	signed := func(id byte, until int64) Request {
		return Request{Digest: [16]byte{id}, Until: t0 + until*minute, Signed: true}
	}

	m.Digest, m.DedupeFor = [16]byte{9}, 1000*minute
	try(signed(1, 10), AcceptOK, 1)
	try(signed(2, 10), AcceptDuplicate, 1) // the same time and message as the first record
	try(signed(3, 1), AcceptDuplicate, 1)
	h.now += 2 * minute
	try(signed(3, 12), AcceptDuplicate, 1) // the purge of the expired record must spare the new one
	cancel(1)
	for range 2 {
		for _, r := range []Request{signed(1, 10), signed(1, 9), signed(2, 10), signed(3, 12)} {
			try(r, AcceptDuplicate, 1)
		}
		h.restart()
	}
	try(signed(1, 11), AcceptOK, 2)

	m.Digest, m.DedupeFor = [16]byte{}, 0
	key := Request{Digest: [16]byte{4}, Until: t0 + 60*minute}
	try(key, AcceptOK, 3)
	try(key, AcceptDuplicate, 3)
	cancel(3)
	try(key, AcceptOK, 4)
	h.restart()
	try(key, AcceptDuplicate, 4)
	h.now += 60 * minute
	try(key, AcceptOK, 5)

	// A correction of the clock moves the records of a message, and keeps them apart.
	m.Digest, m.DedupeFor = [16]byte{10}, minute
	keys := []Request{{Digest: [16]byte{5}, Until: h.now + 10*minute}, {Digest: [16]byte{6}, Until: h.now + 10*minute}}
	try(keys[0], AcceptOK, 6)
	try(keys[1], AcceptDuplicate, 6)
	h.now -= 30 * minute
	h.apply(&Rewind{To: h.now})
	h.restart()
	h.now += 2 * minute
	try(keys[0], AcceptDuplicate, 6)
	try(keys[1], AcceptDuplicate, 6)

	// A failure does not free the key if a second SMS or an operator's copy may arrive.
	h, m = newest(t), message("shop")
	try(key, AcceptOK, 1)
	h.finish(Outcome{Attempt: h.begin(1).ID, Kind: OutcomeAccepted})
	second := h.secondWay(1).Number
	h.finish(Outcome{Attempt: h.begin(second).ID, Kind: OutcomeAccepted})
	for _, r := range []DeliveryReport{{Number: 1, Ending: EndUndeliverable}, {Number: second, Ending: EndDelivered}} {
		r.Attempt = h.status(r.Number).Attempt
		h.report(r)
		try(key, AcceptDuplicate, 1)
	}
	key.Digest = [16]byte{8}
	try(key, AcceptOK, 3)
	cancel(3)
	m.Resends = 3
	try(Request{}, AcceptOK, 4)
	m.Resends = 0
	try(key, AcceptDuplicate, 3)
}
