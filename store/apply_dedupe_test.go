package store

import (
	"bytes"
	"reflect"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// first returns the first entry of a bucket.
func (h *harness) first(id bucketID) (k, v []byte) {
	h.t.Helper()
	if err := h.read(func(tx *bolt.Tx) error {
		k, v = id.find(tx).Cursor().First()
		k, v = bytes.Clone(k), bytes.Clone(v)
		return nil
	}); err != nil {
		h.t.Fatal(err)
	}
	return k, v
}

// withDigest returns a message with a digest (content hash) and a DedupeFor period of one
// second. During that period, a message with the same account and digest is a duplicate.
func withDigest(account string, content byte) Message {
	m := message(account)
	m.Digest, m.DedupeFor = [16]byte{content, 15: 1}, 1000
	return m
}

// item applies an Accept command with one message, and returns the result for that message.
func (h *harness) item(m Message) AcceptItem {
	h.t.Helper()
	return h.items(m)[0]
}

func TestDuplicateGetsTheFirstsNumber(t *testing.T) {
	h := newHarness(t)
	n := h.accept(withDigest("shop", 1))[0]
	again := AcceptItem{Code: AcceptDuplicate, Number: n}
	check := func(what string, m Message, want AcceptItem) {
		t.Helper()
		if got := h.item(m); got != want {
			t.Errorf("%s: result of Accept = %+v, want %+v", what, got, want)
		}
	}
	check("immediate duplicate", withDigest("shop", 1), again)
	check("different content", withDigest("shop", 2), AcceptItem{Code: AcceptOK, Number: n + 1})
	check("another account", withDigest("bank", 1), AcceptItem{Code: AcceptOK, Number: n + 2})
	plain := withDigest("shop", 1)
	plain.Digest = [16]byte{}
	check("without a digest", plain, AcceptItem{Code: AcceptOK, Number: n + 3})
	longer := withDigest("shop", 1)
	longer.DedupeFor = 60_000
	h.now = t0 + 999
	check("in the last ms, with a longer DedupeFor", longer, again)
	h.restart()
	check("after a restart", withDigest("shop", 1), again)
	follower := newHarness(t)
	if err := follower.Restore(bytes.NewReader(h.snapshot())); err != nil {
		t.Fatal(err)
	}
	follower.index, follower.now = h.index, h.now
	for _, h := range []*harness{h, follower} {
		if got := h.item(withDigest("shop", 1)); got != again {
			t.Errorf("result after a snapshot = %+v, want AcceptDuplicate", got)
		}
	}
	h.now = t0 + 1000
	check("a second later", withDigest("shop", 1), AcceptItem{Code: AcceptOK, Number: n + 4})
	check("duplicate of the second message", withDigest("shop", 1), AcceptItem{Code: AcceptDuplicate, Number: n + 4})
}

// A duplicate does not count against any limit. It is recognised even when a limit is reached.
func TestDuplicateIsNotCharged(t *testing.T) {
	h := newHarness(t)
	c := &Accept{
		Token:   Token{Node: "n1", Incarnation: 1, Seq: 1, Lowest: 1},
		Charges: [][]Charge{{{Key: "rate/shop", Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: 1, Burst: 2, Period: 1e6}}}}},
	}
	for _, content := range []byte{1, 1, 1, 2, 2, 3} {
		c.Messages = append(c.Messages, Submission{Message: withDigest("shop", content)})
	}
	want := &AcceptResult{Items: []AcceptItem{
		{Code: AcceptOK, Number: 1}, {Code: AcceptDuplicate, Number: 1}, {Code: AcceptDuplicate, Number: 1},
		{Code: AcceptOK, Number: 2}, {Code: AcceptDuplicate, Number: 2}, {Code: AcceptOverLimit},
	}}
	// Repeating the command must give the same result.
	for range 2 {
		if got := h.apply(c); !reflect.DeepEqual(got, want) {
			t.Fatalf("result of Accept:\n got %+v\nwant %+v", got, want)
		}
		h.restart()
	}
	if f := h.Figures(); f.NextNumber != 3 || f.Messages[StateAccepted] != 2 {
		t.Errorf("figures = %+v, want 2 accepted messages and NextNumber 3", f)
	}
}

// A client can resubmit a failed message. The new submit must not count as a duplicate.
// Otherwise the message would never be sent.
func TestFailedMessageMayComeAgain(t *testing.T) {
	tests := []struct {
		name string
		end  func(h *harness, n Number)
		want AcceptCode
	}{
		{"waits", func(*harness, Number) {}, AcceptDuplicate},
		{"delivered", func(h *harness, n Number) {
			h.report(DeliveryReport{Number: n, Attempt: h.begin(n).ID, Ending: EndDelivered})
		}, AcceptDuplicate},
		{"unknown", func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeUncertain})
			h.apply(&Close{Items: []CloseItem{{Number: n, Revision: h.status(n).Revision, Ending: EndUnknown}}})
		}, AcceptDuplicate},
		{"undeliverable", func(h *harness, n Number) {
			h.report(DeliveryReport{Number: n, Attempt: h.begin(n).ID, Ending: EndUndeliverable})
		}, AcceptOK},
		{"rejected", func(h *harness, n Number) {
			h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeRejected, Ending: EndRejected})
		}, AcceptOK},
		{"deleted", func(h *harness, n Number) {
			h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1, Ending: EndDeleted}}})
		}, AcceptOK},
		{"replaced", func(h *harness, n Number) {
			h.apply(&Replace{Number: n, Revision: 1, Message: withDigest("shop", 1)})
		}, AcceptOK},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := newHarness(t)
			n := h.accept(withDigest("shop", 1))[0]
			tt.end(h, n)
			h.restart()
			it := h.item(withDigest("shop", 1))
			if it.Code != tt.want || it.Code == AcceptDuplicate && it.Number != n {
				t.Errorf("result of the second submit = %+v, want code %d", it, tt.want)
			}
		})
	}
}

// Two messages have the same digest. The second arrives after DedupeFor has passed, so both are
// accepted. Then the first message fails. The store must still detect duplicates of the second
// message.
func TestFailureOfAnOldMessageKeepsTheNewerDigest(t *testing.T) {
	h := newHarness(t)
	first := h.accept(withDigest("shop", 1))[0]
	h.now += 1000
	second := h.accept(withDigest("shop", 1))[0]
	h.reject(first)
	if it := h.item(withDigest("shop", 1)); it != (AcceptItem{Code: AcceptDuplicate, Number: second}) {
		t.Errorf("result = %+v, want a duplicate of %s", it, second)
	}
}

// A submit_multi is stored as one message per destination. The ESME learns only the first
// message's number, as the message_id. So the store must return that number for a duplicate of
// any of these messages.
func TestDuplicateOfAGroupGoesByItsHead(t *testing.T) {
	h := newHarness(t)
	group := func() []Message {
		m := multi("1", "2", "3", "4")
		for i, content := range []byte{1, 2, 2, 3} { // the third message duplicates the second
			m[i].Digest, m[i].DedupeFor = withDigest("", content).Digest, 1000
		}
		return m
	}
	ok, dup := AcceptOK, AcceptDuplicate
	if got, want := h.items(group()...), []AcceptItem{{ok, 1, 0}, {ok, 2, 0}, {dup, 1, 0}, {ok, 3, 0}}; !reflect.DeepEqual(got, want) {
		t.Fatalf("first submit_multi = %+v, want %+v", got, want)
	}
	h.wantGroup(1, 1, 2, 3)
	if got, want := h.items(group()...), []AcceptItem{{dup, 1, 0}, {dup, 1, 0}, {dup, 1, 0}, {dup, 1, 0}}; !reflect.DeepEqual(got, want) {
		t.Fatalf("repeated submit_multi = %+v, want %+v", got, want)
	}
	h.reject(1) // message 1 fails, so its destination can be submitted again
	if got, want := h.items(group()...), []AcceptItem{{ok, 4, 0}, {dup, 1, 0}, {dup, 1, 0}, {dup, 1, 0}}; !reflect.DeepEqual(got, want) {
		t.Fatalf("submit_multi after the first message failed = %+v, want %+v", got, want)
	}
	h.wantGroup(4)
	h.wantGroup(1, 1, 2, 3)
}

// The Accept and Purge commands both remove expired digests from memory and from the database
// file.
func TestRecentIsForgotten(t *testing.T) {
	h := newHarness(t)
	for i := range 100 {
		m := withDigest("shop", byte(i))
		if i == 50 {
			m.DedupeFor = 3_600_000
		}
		h.accept(m)
	}
	entries := func() (file int) {
		if err := h.read(func(tx *bolt.Tx) error {
			return bktRecent.find(tx).ForEach(func(_, _ []byte) error { file++; return nil })
		}); err != nil {
			t.Fatal(err)
		}
		memory := h.machine.recent.Len()
		if memory != file {
			t.Errorf("digests in memory = %d, in the file = %d; want them equal", memory, file)
		}
		return file
	}
	if n := entries(); n != 100 {
		t.Fatalf("digests = %d, want 100", n)
	}
	h.now += 1000
	for i := range 50 {
		h.accept(withDigest("bank", byte(i)))
	}
	if n := entries(); n != 51 { // 50 new digests remain, plus the digest with the long DedupeFor
		t.Errorf("digests = %d, want 51", n)
	}
	h.now += 1000
	h.apply(&Purge{})
	if n := entries(); n != 1 {
		t.Errorf("digests after a purge = %d, want 1", n)
	}
	h.now += 3_600_000
	h.apply(&Purge{})
	if n := entries(); n != 0 {
		t.Errorf("digests after the last purge = %d, want 0", n)
	}
}

// A restart must not change which digests a node deletes.
func TestForgottenDigestIsTheSameAfterRestart(t *testing.T) {
	run := func(restart bool) uint64 {
		h := newHarness(t)
		h.now = t0
		var burst []Message
		for i := byte(1); i <= 8; i++ {
			burst = append(burst, withDigest("shop", i))
		}
		n := h.accept(burst...)
		h.apply(&Raise{Version: 2})
		first := n[7]
		// Let all eight digests expire. The next Accept command removes only two of them.
		h.now = t0 + 2000
		second := h.accept(withDigest("shop", 8))[0]
		end := func(n Number) {
			h.apply(&Close{Items: []CloseItem{{Number: n, Revision: h.status(n).Revision, Ending: EndDeleted}}})
		}
		end(second)
		if restart {
			h.restart()
		}
		end(first)
		h.apply(&Mark{})
		_, hash := h.Marked()
		return hash
	}
	if a, b := run(false), run(true); a != b {
		t.Errorf("hash without a restart = %016x, with a restart = %016x; want them equal", a, b)
	}
}
