package kept

import (
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// A rig is an Index on a store, with a clock that the test sets.
type rig struct {
	*Index
	t       *testing.T
	now     time.Time
	applied uint64
}

func newRig(t *testing.T) *rig {
	s, err := store.Open(t.TempDir()+"/state.db", store.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	r := &rig{Index: New(s, nil, time.Hour), t: t, now: time.Unix(1e9, 0)}
	r.apply(&store.Raise{Version: store.Version})
	return r
}

func (r *rig) apply(c store.Command) {
	r.t.Helper()
	r.applied++
	if _, err := r.store.Apply([]store.Entry{{Index: r.applied, Term: 1, Command: store.Encode(r.now.UnixMilli(), c)}}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) keep(text string, sendAt int64) {
	m := store.Message{Account: "lab", Phone: "13900000000", Text: text, KeepText: true, SendAt: sendAt}
	r.apply(&store.Accept{Messages: []store.Submission{{Message: m, Charges: -1}}})
}

func (r *rig) summary() Summary {
	r.t.Helper()
	_, s, err := r.Find(r.t.Context(), &configs.Account{SystemID: "lab"}, time.Time{})
	if err != nil {
		r.t.Fatal(err)
	}
	return s
}

func TestDeletedTextsAreNotCounted(t *testing.T) {
	r := newRig(t)
	first := r.now
	r.keep("one", 0)
	r.now = first.Add(time.Minute)
	r.keep("two", 0)
	for i, want := range []Summary{{2, first.Add(time.Hour)}, {1, first.Add(time.Hour + time.Minute)}, {}} {
		if got := r.summary(); got.Unsent != want.Unsent || !got.DeletedAt.Equal(want.DeletedAt) {
			t.Errorf("after %d deletions: %v, want %v", i, got, want)
		}
		r.now = want.DeletedAt.Add(time.Second)
		if want.Unsent > 0 {
			r.apply(&store.Purge{Before: r.now.Add(-time.Hour).UnixMilli(), Limit: 10})
		}
	}
}

// A resend sends one text for each schedule. A further counted text would prolong the warning.
func TestScheduledRepeatIsCountedOnce(t *testing.T) {
	const pause = 5 * time.Minute
	for later, want := range map[time.Duration]int{0: 1, pause: 1, 45 * time.Second: 2, time.Hour: 2} {
		r := newRig(t)
		sendAt := r.now.Add(24 * time.Hour)
		r.keep("reminder", sendAt.UnixMilli())
		r.now = r.now.Add(pause)
		r.keep("reminder", sendAt.Add(later).UnixMilli())
		if got := r.summary().Unsent; got != want {
			t.Errorf("a repeat that is due %v later: %d unsent texts, want %d", later, got, want)
		}
	}
}
