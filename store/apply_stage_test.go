package store

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"testing"
)

// Stage returns results immediately, but readers see no change before Commit.
func TestStagedChangesAreInvisibleUntilCommit(t *testing.T) {
	h := newHarness(t)
	first := h.accept(message("shop"))[0]
	before, sum := h.Figures(), h.sum()
	changed, stop := h.Watch(WatchSend)
	defer stop()
	for len(changed) > 0 {
		<-changed
	}
	for range 3 {
		h.index++
		c := &Accept{Messages: []Submission{{Message: message("shop"), Charges: -1}}}
		results, err := h.Stage([]Entry{{Index: h.index, Term: 1, Command: Encode(h.now, c)}})
		if err != nil {
			t.Fatal(err)
		}
		if r := results[0].(*AcceptResult); r.Items[0].Number != first+Number(h.index-1) {
			t.Errorf("result of entry %d = %+v, want the next message number", h.index, r)
		}
	}
	if index, _ := h.Applied(); index != 1 || h.LastNumber() != first || h.Figures() != before || h.sum() != sum || len(changed) != 0 {
		t.Errorf("before the commit: applied index = %d, last number = %v, signals = %d; want 1, 1 and 0", index, h.LastNumber(), len(changed))
	}
	if _, _, err := h.Lookup(first + 1); !errors.Is(err, ErrNotFound) {
		t.Errorf("Lookup of a staged message = %v, want ErrNotFound", err)
	}
	if err := h.Commit(); err != nil {
		t.Fatal(err)
	}
	if index, _ := h.Applied(); index != 4 || h.LastNumber() != first+3 || len(changed) != 1 {
		t.Errorf("after the commit: applied index = %d, last number = %v, signals = %d; want 4, 4 and 1", index, h.LastNumber(), len(changed))
	}
	h.want(first+3, StateAccepted, ActionSend)
}

// This test stages random commands in batches. It commits some batches. It loses the others in
// a restart and stages them again. A second store applies the same commands one by one. Both
// stores must produce the same results and the same final state.
func TestStagedAndLostIsDecidedAlikeAgain(t *testing.T) {
	rounds := 20
	if testing.Short() {
		rounds = 5
	}
	lost := 0
	for seed := range uint64(rounds) {
		rnd := rand.New(rand.NewPCG(seed, 78))
		single := newHarness(t)
		d := &driver{h: single, rnd: rnd, inc: 1}
		var entries []Entry
		var want []Result
		for range 250 {
			c := d.next()
			single.index++
			e := Entry{Index: single.index, Term: 1, Command: Encode(single.now, c)}
			results, err := single.Apply([]Entry{e})
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			entries, want = append(entries, e), append(want, results[0])
		}
		other := newHarness(t)
		for at := 0; at < len(entries); {
			n := min(1+rnd.IntN(20), len(entries)-at)
			got, err := other.Stage(entries[at : at+n])
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if !reflect.DeepEqual(got, want[at:at+n]) {
				t.Fatalf("seed %d: the results differ in the batch that starts at entry %d", seed, at+1)
			}
			at += n
			switch rnd.IntN(6) {
			case 0, 1:
				if err := other.Commit(); err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
			case 2:
				other.restart()
				index, _ := other.Applied()
				lost += at - int(index)
				at = int(index)
			}
		}
		if err := other.Commit(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if other.sum() != single.sum() {
			t.Errorf("seed %d: the checksums of the two stores differ", seed)
		}
		if got, want := other.Figures(), single.Figures(); !sameFigures(got, want) {
			t.Errorf("seed %d: figures\n got %+v\nwant %+v", seed, got, want)
		}
	}
	if lost == 0 {
		t.Error("the test never lost a staged entry")
	}
}

// When Stage fails, it discards all staged entries, including those of earlier calls. The store
// then accepts no further changes.
func TestFailedStageRollsBack(t *testing.T) {
	h := newHarness(t)
	h.accept(message("shop"))
	sum := h.sum()
	good := Entry{Index: 2, Term: 1, Command: Encode(h.now, &Accept{Messages: []Submission{{Message: message("shop"), Charges: -1}}})}
	if _, err := h.Stage([]Entry{good}); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Stage([]Entry{{Index: 3, Term: 1, Command: []byte("no command")}}); err == nil {
		t.Fatal("Stage accepted a malformed command")
	}
	if err := h.Commit(); err == nil {
		t.Error("Commit succeeded after a failed Stage")
	}
	if _, err := h.Stage([]Entry{good}); err == nil {
		t.Error("Stage succeeded after a failed Stage")
	}
	if err := h.RestoreFile(h.path); err == nil {
		t.Error("RestoreFile succeeded after a failed Stage")
	}
	h.restart()
	if index, _ := h.Applied(); index != 1 || h.sum() != sum {
		t.Errorf("applied index after a restart = %d, want 1 and an unchanged state", index)
	}
}

// RestoreFile ignores a snapshot that is older than the store's state, including staged
// entries. Here the store has committed entry 1 and staged entries 2 to 6. So it must ignore a
// snapshot that ends at entry 3.
func TestRestoreCountsWhatIsStaged(t *testing.T) {
	h, other := newHarness(t), newHarness(t)
	var entries []Entry
	for i := range uint64(6) {
		entries = append(entries, numberedEntry(i+1))
	}
	if _, err := h.Apply(entries[:1]); err != nil {
		t.Fatal(err)
	}
	if _, err := other.Apply(entries[:3]); err != nil {
		t.Fatal(err)
	}
	if err := other.Store.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Stage(entries[1:]); err != nil {
		t.Fatal(err)
	}
	if err := h.RestoreFile(other.path); err != nil {
		t.Fatal(err)
	}
	if index, _ := h.Applied(); index != 6 {
		t.Errorf("after RestoreFile: applied index = %d, want 6", index)
	}
}
