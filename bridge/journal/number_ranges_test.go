package journal

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// addAged adds a message that is "age" days old.
func (r *searchRig) addAged(age Day, m store.Step) {
	m.AcceptedAt = (searchDay - age).Start().UnixMilli()
	r.add(m)
}

// tidy does the work that a node does at its start.
func (j *Journal) tidy(t *testing.T) { (&housekeeping{j: j}).run(t.Context()) }

func (j *Journal) expectID(t *testing.T, id string, want ...store.Number) {
	t.Helper()
	page, err := j.Find(t.Context(), Query{Filter: Filter{ID: id}, Steps: true})
	var got []store.Number
	for _, m := range page.Messages {
		got = append(got, m.Number)
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("messages with id %s = %d, error = %v; want %d", id, got, err, want)
	}
}

// A search leaves an idle connection to each day that it has read.
func TestIDOpensOnlyItsDay(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	for age := range Day(5) {
		r.addAged(age, store.Step{Number: store.Number(5 - age)})
	}
	r.commitAndImport()
	r.tidy(t)

	r.expectID(t, "0000000003", 3)
	r.expectID(t, "3", 3)
	r.expectID(t, "0000000003.3", 3)
	r.expectID(t, "0000000009.9")
	r.count(Filter{ID: "0000000003"})
	_, err := r.Steps(t.Context(), StepsQuery{MessageID: "0000000009"})
	r.check(err)
	_, err = (&search{journal: r.Journal}).rowsNear(t.Context(), searchDay.Start(), 3, 9)
	r.check(err)
	if got, want := slices.Sorted(maps.Keys(r.idle)), []Day{searchDay - 2}; !slices.Equal(got, want) {
		t.Errorf("opened days = %v, want %v", got, want)
	}
}

// Each message arrives after the range of its day is known. Another day already has the id.
func TestRepeatedIDIsFoundInAllDays(t *testing.T) {
	hex8 := func(n store.Number) store.Step { return store.Step{Number: n, Shape: store.ShapeHex8} }
	tests := []struct {
		name, id     string
		first, added store.Step
		neighbour    store.Number // another message on the day of "added"
	}{
		{"wrapped", "00000010", hex8(16), hex8(1<<32 + 16), 1 << 32},
		{"wrapped within the day", "00000010", hex8(16), hex8(1<<32 + 16), 2<<32 + 15},
		{"other format", "0000000010", store.Step{Number: 10, Shape: store.ShapeDec10}, store.Step{Number: 16}, 15},
		{"number used again", "0000000010", store.Step{Number: 16}, store.Step{Number: 16}, 17},
		{"list without its head", "0000000010", store.Step{Number: 16}, store.Step{Number: 200, Head: 16}, 201},
		{"the same in a wide range", "0000000010", store.Step{Number: 16}, store.Step{Number: 200, Head: 16}, 5000},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := newSearchRig(t, t.TempDir())
			r.addAged(30, test.first)
			r.addAged(20, store.Step{Number: test.neighbour})
			r.commitAndImport()
			r.expectID(t, test.id, test.first.Number)
			r.addAged(20, test.added)
			r.commitAndImport()
			for range 2 { // The first search reads the new range, and the second relies on it.
				r.expectID(t, test.id, test.added.Number, test.first.Number)
			}
		})
	}
}

func TestIDIsFoundInFilledGap(t *testing.T) {
	for _, source := range []string{"member", "backup"} {
		t.Run(source, func(t *testing.T) {
			net := &copyNetwork{}
			whole, late := net.add(t, "whole"), net.add(t, "late", "whole")
			net.commit(deliveredSteps(1, importNoon-dayMillis), late)
			net.commit(deliveredSteps(2, importNoon), late)
			net.commit(deliveredSteps(3, importNoon+60_000))
			late.must(late.Sync(t.Context()))
			late.expectID(t, "0000000002")
			if dir := t.TempDir(); source == "backup" {
				whole.mustBackUp(dir)
				late.copies.others = func() []string { return nil }
				late.restore(dir)
			} else {
				whole.must(whole.Sync(t.Context()))
				late.must(late.copies.round(t.Context()))
			}
			// A search that finds nothing looks at the files again, which would hide a stale range.
			if !slices.Contains(late.daysWith([]store.Number{2}), dayAt(importNoon)) {
				t.Error("the day keeps its range from before the copy")
			}
			late.expectID(t, "0000000002", 2)
			late.expectID(t, "0000000001", 1)
		})
	}
}

func TestIDIsFoundInFileReplacedByHand(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.addAged(30, store.Step{Number: 1})
	r.addAged(0, store.Step{Number: 9})
	r.commitAndImport()
	replace := func(n store.Number) {
		r.tidy(t)
		other := newSearchRig(t, t.TempDir())
		other.addAged(30, store.Step{Number: n})
		other.commitAndImport()
		r.check(os.Rename(other.Path(searchDay-30), r.Path(searchDay-30)))
	}
	replace(2)
	r.expectID(t, "0000000002", 2)
	replace(9) // An id that another day has too must wait for the housekeeping.
	r.tidy(t)
	r.expectID(t, "0000000009", 9, 9)
}

func TestRangeFromBeforeAWriteIsNotKept(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.check(r.ranges.learn(searchDay, func() (numberRange, error) {
		r.add(store.Step{Number: 1})
		r.commitAndImport()
		return numberRange{}, nil
	}))
	if len(r.daysWith([]store.Number{1})) == 0 {
		t.Error("a search would skip the day of the new message")
	}
}

// Readers see a row from its commit on, while the writer still syncs and closes the file.
func TestIDIsFoundBeforeItsWriterEnds(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	r.add(store.Step{Number: 1})
	r.commitAndImport()
	r.tidy(t)
	r.check(r.writeDay(searchDay, func(conn *sqlite3.Conn) error {
		r.check(conn.Exec("UPDATE messages SET number = 2; COMMIT; BEGIN"))
		rows, err := (&search{journal: r.Journal}).rowsWithID(t.Context(), exactIDs("0000000002"))
		if len(rows) != 1 {
			t.Errorf("rows with the committed id = %d, want 1", len(rows))
		}
		return err
	}))
}
