package store

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// DueOf returns only the given account's messages, even if one account name is a prefix of
// another.
func TestDueIsByAccount(t *testing.T) {
	h := newHarness(t)
	names := []string{"", "a", "aa", "ab", "b", "\x00", "\x01a", "\xff\xff", strings.Repeat("n", 300)}
	want := map[string][]Number{}
	for i := range 4 * len(names) {
		m := message(names[i%len(names)])
		m.SendAt = t0 + int64(100-i)
		// Prepend the number, because each new message is due earlier than the previous one.
		want[m.Account] = append([]Number{h.accept(m)[0]}, want[m.Account]...)
	}
	check := func() {
		t.Helper()
		var counts []DueAccount
		var all []DueItem
		for _, name := range names {
			items, err := readDueOf(h, ActionSend, name, maxTime)
			var got []Number
			for _, it := range items {
				got = append(got, it.Number)
			}
			if err != nil || !slices.Equal(got, want[name]) {
				t.Errorf("due messages of %q = %v, want %v; error = %v", name, got, want[name], err)
			}
			all = append(all, items...)
			if len(got) > 0 {
				counts = append(counts, DueAccount{name, len(got)})
			}
		}
		slices.SortFunc(counts, func(a, b DueAccount) int { return strings.Compare(a.Account, b.Account) })
		if got := h.DueAccounts(ActionSend); !slices.Equal(got, counts) {
			t.Errorf("DueAccounts = %v, want %v", got, counts)
		}
		if at, ok, err := h.NextDue(ActionSend, 0); at != nextAfter(all, 0) || !ok || err != nil {
			t.Errorf("NextDue = t0%+d, want t0%+d; error = %v", at-t0, nextAfter(all, 0)-t0, err)
		}
	}
	check()
	h.now = t0 + 1000
	for i, name := range names {
		for _, n := range want[name][:i%5] {
			h.begin(n)
		}
		want[name] = want[name][i%5:]
	}
	check()
	h.restart()
	check()

	var snapshot bytes.Buffer
	s, err := h.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.WriteTo(&snapshot); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	h = newHarness(t)
	if err := h.Restore(&snapshot); err != nil {
		t.Fatal(err)
	}
	check()
	if got := h.DueAccounts(ActionUrgent); len(got) != 0 {
		t.Errorf("DueAccounts(ActionUrgent) = %v, want none", got)
	}
	if got := h.DueAccounts(ActionCall); len(got) != 0 {
		t.Errorf("DueAccounts(ActionCall) = %v, want none", got)
	}
}

// Reading from a cursor returns no message twice. The zero cursor starts from the beginning.
func TestDueOfContinuesFromACursor(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("shop"), message("shop"), message("shop"), message("bank"))
	later := message("shop")
	later.SendAt = t0 + 500
	n = append(n, h.accept(later)[0])
	read := func(after DueCursor, until int64, limit int, want ...Number) DueCursor {
		t.Helper()
		items, next, err := h.DueOf(ActionSend, "shop", after, until, limit)
		var got []Number
		for _, it := range items {
			got = append(got, it.Number)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("DueOf after cursor %+v = %v, want %v; error = %v", after, got, want, err)
		}
		return next
	}
	c := read(DueCursor{}, t0, 2, n[0], n[1])
	if c != (DueCursor{t0, n[1]}) {
		t.Errorf("cursor = %+v, want the position of the second message", c)
	}
	// Start sending the message at the cursor, so that it is no longer due. The cursor must
	// still work.
	h.begin(n[1])
	c = read(c, t0, 2, n[2])
	if next := read(c, t0, 2); next != c {
		t.Errorf("an empty read moved the cursor from %+v to %+v", c, next)
	}
	read(c, t0+500, 2, n[4])
	read(DueCursor{}, t0+500, 9, n[0], n[2], n[4])
	read(DueCursor{}, t0+500, 0)

	for _, tt := range []struct{ after, want int64 }{{0, t0}, {t0 - 1, t0}, {t0, t0 + 500}, {t0 + 499, t0 + 500}, {t0 + 500, 0}} {
		if at, ok, err := h.NextDueOf(ActionSend, "shop", tt.after); at != tt.want || ok != (tt.want != 0) || err != nil {
			t.Errorf("NextDueOf after t0%+d = t0%+d, %t, %v; want the first later due time, if any", tt.after-t0, at-t0, ok, err)
		}
	}
	if at, ok, err := h.NextDueOf(ActionSend, "bank", t0); ok || err != nil {
		t.Errorf("NextDueOf for bank = %d, %v; want no due time", at, err)
	}
	if at, ok, err := h.NextDue(ActionSend, t0); at != t0+500 || !ok || err != nil {
		t.Errorf("NextDue = t0%+d, %t, %v; want t0+500", at-t0, ok, err)
	}
	if at, ok, err := h.NextDue(ActionCall, 0); at != h.status(n[1]).DueAt || !ok || err != nil {
		t.Errorf("NextDue(ActionCall) = t0%+d, %t, %v; want the call's deadline", at-t0, ok, err)
	}
	if _, err := h.Due(ActionSend, t0, 9); !errors.Is(err, errByAccount) {
		t.Errorf("Due with a send action: error = %v, want errByAccount", err)
	}
}

// Unresolved lists the messages whose API call has an unknown outcome. It returns them page by
// page, sorted by message number.
func TestUnresolved(t *testing.T) {
	h := newHarness(t)
	var want []Number
	for i := range 20 {
		n := h.accept(message("shop"), message("bank"))
		h.now++
		a := h.begin(n...)
		if i%3 == 0 {
			// Give later messages earlier due times. The test then notices if Unresolved sorts
			// by due time.
			h.finish(Outcome{Attempt: a.ID, Kind: OutcomeUncertain, DueAt: h.now + int64(1000-7*i)})
			want = append(want, n...)
		}
	}
	var got []Uncertain
	for limit := 1; ; limit++ {
		after := Number(0)
		if len(got) > 0 {
			after = got[len(got)-1].Number
		}
		page, err := h.Unresolved(after, limit)
		if err != nil || len(page) > limit {
			t.Fatalf("Unresolved returned %d messages after %s, error = %v; want at most the limit", len(page), after, err)
		}
		if len(page) == 0 {
			break
		}
		got = append(got, page...)
	}
	var numbers []Number
	for _, u := range got {
		numbers = append(numbers, u.Number)
		if a, err := h.AttemptByOutID(u.OutID); err != nil || a.ID != u.Status.Attempt {
			t.Errorf("status %+v: attempt found by OutId = %d, %v; want Status.Attempt", u.Status, a.ID, err)
		}
		if u.Route != "main" || u.Since != u.Status.AcceptedAt+1 || u.Members != 2 || u.DueAt != u.Status.DueAt || u.Message.Text == "" {
			t.Errorf("uncertain message = %+v, want its text, due time and call details", u)
		}
	}
	if !slices.Equal(numbers, want) {
		t.Errorf("uncertain messages = %v, want %v", numbers, want)
	}
	if f := h.Figures(); f.Messages[StateUncertain] != uint64(len(want)) {
		t.Errorf("uncertain messages in Figures = %d, want %d", f.Messages[StateUncertain], len(want))
	}
	for _, limit := range []int{0, -1} {
		if page, err := h.Unresolved(0, limit); len(page) != 0 || err != nil {
			t.Errorf("Unresolved with limit %d = %d messages, %v; want none", limit, len(page), err)
		}
	}
}

// NextDueOf returns the next time at which one of the account's messages is due for the given
// send action. It considers only messages with DueAt > after. If there is no such message, ok
// is false.
func (s *Store) NextDueOf(a Action, account string, after int64) (at int64, ok bool, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		at, ok = firstDue(bktDue.find(tx).Cursor(), duePrefix(a, account), after)
		return nil
	})
	return at, ok, err
}
