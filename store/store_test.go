package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	bolt "go.etcd.io/bbolt"
)

func TestOpenRefuses(t *testing.T) {
	good := newHarness(t)
	good.applyRandom(1, 100)
	raw := good.snapshot()
	schema := newHarness(t)
	err := schema.file.db.Update(func(tx *bolt.Tx) error {
		return bktMeta.find(tx).Put([]byte(metaSchema), binary.BigEndian.AppendUint16(nil, 99))
	})
	if err != nil {
		t.Fatal(err)
	}
	schema.Store.Close()
	later, err := os.ReadFile(schema.path)
	if err != nil {
		t.Fatal(err)
	}
	tests := []struct {
		name    string
		file    []byte
		cluster string
		want    string
	}{
		{"cut short", raw[:len(raw)-5000], "", "cut short"},
		{"only the meta pages", raw[:8192], "", "cut short"},
		{"not a store", bytes.Repeat([]byte("x"), 1<<15), "", "invalid database"},
		{"newer schema", later, "", "schema 99"},
		{"cluster id", nil, "Not Valid", "cluster id"},
	}
	for _, tt := range tests {
		path := filepath.Join(t.TempDir(), "state")
		if tt.file != nil {
			if err := os.WriteFile(path, tt.file, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, err := Open(path, Options{ClusterID: tt.cluster, MmapSize: testMmap})
		if err == nil {
			s.Close()
		}
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: Open error = %v, want it to contain %q", tt.name, err, tt.want)
		}
	}
	var se *SchemaError
	if _, err := Open(schema.path, Options{MmapSize: testMmap}); !errors.As(err, &se) || se.Schema != 99 {
		t.Errorf("Open with a newer schema = %v, want a SchemaError", err)
	}
}

func TestFileIsLocked(t *testing.T) {
	// This test is slow, because the second Open blocks for lockTimeout.
	t.Parallel()
	h := newHarness(t)
	if _, err := Open(h.path, Options{MmapSize: testMmap}); !errors.Is(err, ErrLocked) {
		t.Errorf("second Open = %v, want ErrLocked", err)
	}
}

// If a log entry is invalid, Apply rolls back the whole transaction. The store then refuses all
// entries until it is reopened.
func TestFailedApplyChangesNothing(t *testing.T) {
	good := Encode(t0, &Accept{Messages: []Submission{{Message: message("shop"), Charges: -1}}})
	unknown := bytes.Clone(good)
	unknown[1] = 200
	longer := append(bytes.Clone(good), 0)
	broken := bytes.Clone(good)
	// Corrupt the message: set the hasParts flag without adding any parts.
	broken[envelopeSize+11] |= hasParts
	for name, bad := range map[string][]byte{"unknown kind": unknown, "trailing byte": longer, "message": broken, "empty": {}} {
		h := newHarness(t)
		h.applyRandom(1, 20)
		want := h.sum()
		entries := []Entry{{Index: h.index + 1, Term: 1, Command: good}, {Index: h.index + 2, Term: 1, Command: bad}}
		_, err := h.Apply(entries)
		if err == nil {
			t.Fatalf("%s: Apply succeeded, want an error", name)
		}
		if _, again := h.Apply(entries[:1]); again == nil {
			t.Errorf("%s: Apply succeeded after a failed Apply", name)
		}
		if err := h.Restore(strings.NewReader("")); err == nil {
			t.Errorf("%s: Restore succeeded after a failed Apply", name)
		}
		h.restart()
		if h.sum() != want {
			t.Errorf("%s: the failed Apply changed the file", name)
		}
		if r, err := h.Apply(entries[:1]); err != nil || r[0].(*AcceptResult).Items[0].Code != AcceptOK {
			t.Errorf("%s: Apply after a restart = %v, want the message accepted", name, err)
		}
	}
}

func TestAppliedEntriesAreSkipped(t *testing.T) {
	h := newHarness(t)
	entry := func(i uint64) Entry {
		return Entry{Index: i, Term: 1, Command: Encode(t0, &Accept{Messages: []Submission{{Message: message("shop"), Charges: -1}}})}
	}
	if _, err := h.Apply([]Entry{entry(5), {Index: 6, Term: 2}, entry(9)}); err != nil {
		t.Fatal(err)
	}
	h.restart()
	results, err := h.Apply([]Entry{entry(5), {Index: 6, Term: 2}, entry(9), entry(10)})
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range results[:3] {
		if r != (None{}) {
			t.Errorf("result of the repeated entry %d = %+v, want None", i, r)
		}
	}
	if n := results[3].(*AcceptResult).Items[0].Number; n != 3 {
		t.Errorf("message number in the new entry = %s, want 3", n)
	}
	if i, term := h.Applied(); i != 10 || term != 1 {
		t.Errorf("applied index = %d, term = %d; want 10 and 1", i, term)
	}
	if _, err := h.Apply([]Entry{entry(12), entry(11)}); err == nil {
		t.Error("entries out of order were applied")
	}
}

func TestClockNeverGoesBack(t *testing.T) {
	h := newHarness(t)
	h.accept(message("shop"))
	h.now -= 5000
	n := h.accept(message("shop"))[0]
	if st := h.status(n); st.AcceptedAt != t0 || h.Clock() != t0 {
		t.Errorf("AcceptedAt = t0%+d, state clock = t0%+d; want t0 for both", st.AcceptedAt-t0, h.Clock()-t0)
	}
}

func TestPurge(t *testing.T) {
	h := newHarness(t)
	m := message("shop")
	m.Wants = WantsFailure
	numbers := h.accept(m, m, m, m)
	end := func(n Number, e Ending) {
		a := h.begin(n)
		h.finish(Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: fmt.Sprint("b", n), DueAt: h.now})
		h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: e})
	}
	end(numbers[0], EndDelivered)
	// The messages request receipts only for failures, so only this one gets a receipt.
	end(numbers[1], EndUndeliverable)
	h.now += 1000
	end(numbers[3], EndDelivered)
	purge := func(before int64, limit uint32) PurgeResult {
		return *h.apply(&Purge{Before: before, Limit: limit}).(*PurgeResult)
	}
	there := func(want ...bool) {
		t.Helper()
		for i, n := range numbers {
			if _, _, err := h.Lookup(n); (err == nil) != want[i] {
				t.Errorf("Lookup of message %s: error = %v; message expected to exist: %t", n, err, want[i])
			}
		}
	}
	if r := purge(t0, 10); r.Messages != 0 {
		t.Errorf("cutoff before all messages: Purge = %+v, want none deleted", r)
	}
	if r := purge(t0+1000, 10); r.Messages != 1 || r.More {
		t.Errorf("cutoff before the last message: Purge = %+v, want Messages = 1 and More = false", r)
	}
	// Only message 1 is deleted. Message 2 has an undelivered receipt, message 3 is not final,
	// and message 4 became final too recently.
	there(false, true, true, true)
	if _, err := h.Attempt(1); !errors.Is(err, ErrNotFound) {
		t.Errorf("Attempt of a purged message = %v, want ErrNotFound", err)
	}
	h.apply(&Delivered{brief: true, Account: "shop", Seqs: []uint64{1}})
	if r := purge(t0+1001, 1); r.Messages != 1 || !r.More {
		t.Errorf("first Purge with limit 1 = %+v, want Messages = 1 and More = true", r)
	}
	h.restart()
	if r := purge(t0+1001, 1); r.Messages != 1 || r.More {
		t.Errorf("second Purge with limit 1 = %+v, want Messages = 1 and More = false", r)
	}
	there(false, false, true, false)
	if r := purge(t0+1001, 0); r.Messages != 0 || r.More {
		t.Errorf("last Purge = %+v, want Messages = 0 and More = false", r)
	}
}

// Each Purge command examines a limited number of messages. In this test, many unfinished
// messages precede a finished one. Repeated Purge commands must still reach the finished
// message.
func TestPurgeIsBounded(t *testing.T) {
	h := newHarness(t)
	m := message("shop")
	m.Wants = 0
	var many []Message
	for range 3 * purgeScanFactor * minPurgeScan {
		many = append(many, m)
	}
	h.accept(many...)
	last := h.accept(m)[0]
	h.apply(&Close{Items: []CloseItem{{Number: last, Revision: 1, Ending: EndRejected}}})
	h.now += 10
	for round := range 5 {
		r := h.apply(&Purge{Before: h.now, Limit: 1}).(*PurgeResult)
		if want := round < 3; r.More != want && round != 3 {
			t.Errorf("Purge in round %d = %+v, want More = true until the scan is complete", round, r)
		}
		if round < 3 {
			h.restart()
			continue
		}
		if r.Messages == 1 {
			return
		}
	}
	t.Error("Purge never reached the final message")
}

func TestWatch(t *testing.T) {
	h := newHarness(t)
	woken := map[Topic]<-chan struct{}{}
	var cancels []func()
	for topic := WatchSend; topic <= WatchOutcome; topic++ {
		c, cancel := h.Watch(topic)
		woken[topic], cancels = c, append(cancels, cancel)
	}
	expect := func(what string, topics ...Topic) {
		t.Helper()
		want := map[Topic]bool{}
		for _, topic := range topics {
			want[topic] = true
		}
		for topic, c := range woken {
			got := false
			select {
			case <-c:
				got = true
			default:
			}
			if got != want[topic] {
				t.Errorf("%s: wrong notification for topic %d: notified = %t", what, topic, got)
			}
		}
	}
	expect("before anything")
	n := h.accept(message("shop"))[0]
	// A second Accept command must not queue a second signal in the channel.
	h.accept(message("shop"))
	expect("accepted", WatchSend)
	a := h.begin(n)
	expect("begun")
	h.apply(&Lead{DueAt: t0})
	expect("new leader", WatchResolve)
	h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered})
	expect("reported", WatchOutbox, WatchOutcome)
	h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered})
	h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1}}})
	expect("already final")
	n = h.accept(message("shop"))[0]
	a = h.begin(n)
	expect("another begun", WatchSend)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain})
	expect("finished", WatchResolve, WatchOutcome)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain})
	expect("finished again")
	h.apply(&Found{Items: []FoundItem{{Number: n, Revision: h.status(n).Revision, Sent: true}}})
	expect("found", WatchOutcome)
	h.apply(&Close{Items: []CloseItem{{Number: n, Revision: h.status(n).Revision, Ending: EndUnknown}}})
	expect("closed", WatchOutbox, WatchOutcome)
	h.apply(&PutPolicy{})
	expect("policy", WatchPolicy)
	for _, cancel := range cancels {
		cancel()
	}
	h.accept(message("shop"))
	expect("after cancel")
}

// TestReadersBesideApply runs reads concurrently with Apply, for the race detector.
func TestReadersBesideApply(t *testing.T) {
	h := newHarness(t)
	stop := make(chan struct{})
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			for n := Number(1); ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				if err := readAll(h.Store, n%100+1); err != nil {
					t.Error(err)
					return
				}
				runtime.Gosched()
			}
		})
	}
	for seed := range uint64(3) {
		h.applyRandom(seed+1, 100)
	}
	close(stop)
	readers.Wait()
	h.Store.Close()
	if _, _, err := h.Lookup(1); !errors.Is(err, ErrClosed) {
		t.Errorf("Lookup after Close = %v, want ErrClosed", err)
	}
	if _, err := h.Snapshot(); !errors.Is(err, ErrClosed) {
		t.Errorf("Snapshot after Close = %v, want ErrClosed", err)
	}
	if _, err := h.Apply([]Entry{{Index: 1 << 40}}); !errors.Is(err, ErrClosed) {
		t.Errorf("Apply after Close = %v, want ErrClosed", err)
	}
}

// readAll calls the main read methods once.
func readAll(s *Store, n Number) error {
	_, _, err := s.Lookup(n)
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	_, err1 := s.Due(ActionReport, maxTime, 10)
	_, _, err2 := s.NextDue(ActionReport, 0)
	_, err3 := s.Outbox("shop", 0, 10)
	_, err4 := s.Orphans("early")
	if _, err := s.AttemptByOutID(s.OutID(AttemptID(n))); err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	if _, err := s.AttemptByBizID(fmt.Sprint("biz", n)); err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	for _, b := range append(s.AllBinds(), s.Binds("shop")...) {
		if b.Account == "" {
			return errors.New("a bind has no account")
		}
	}
	s.Figures()
	s.OutboxAccounts()
	s.Incarnation("n1")
	s.Configuration()
	if p := s.Policy(); p.Version > 0 {
		if _, err := s.PolicyVersion(p.Version); err != nil {
			return err
		}
	}
	return errors.Join(err, err1, err2, err3, err4)
}

func TestOutID(t *testing.T) {
	h := newHarness(t)
	cluster, epoch, id, err := ParseOutID(h.OutID(255))
	if cluster != "test" || epoch != 1 || id != 255 || err != nil {
		t.Errorf("ParseOutID = %s, %d, %d, %v; want test, 1, 255, nil", cluster, epoch, id, err)
	}
	for _, bad := range []string{"", "test-1", "test-1-2-3", "Test-1-a", "test-x-a", "test-1-g", "123456789-1-a"} {
		if _, _, _, err := ParseOutID(bad); err == nil {
			t.Errorf("ParseOutID(%q) succeeded, want an error", bad)
		}
	}
	n := h.accept(message("shop"))[0]
	h.begin(n)
	for _, other := range []string{"other-1-1", "test-2-1", "test-1-01", "test-1-2", "x"} {
		if _, err := h.AttemptByOutID(other); !errors.Is(err, ErrNotFound) {
			t.Errorf("AttemptByOutID(%s) = %v, want ErrNotFound", other, err)
		}
	}
}
