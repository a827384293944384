package journal

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

func TestCountByPriced(t *testing.T) {
	const firstPriced, lastPriced = 3, 4 // policy versions
	for _, tt := range []struct {
		name          string
		versions      []uint64 // of one message each
		deleted       uint64   // the newest version that is gone at the time of the count
		want          string
		readsMessages bool
	}{
		{"the price begins", []uint64{2, 2, 3}, 0, "no:2 yes:1 ", true},
		{"the price ends", []uint64{4, 5}, 0, "no:1 yes:1 ", true},
		{"the version without a price is gone", []uint64{2, 3}, 2, "no:1 yes:1 ", true},
		{"another change", []uint64{3, 4}, 0, "yes:2 ", false},
		{"the only version is gone", []uint64{3}, 3, "yes:1 ", false},
		{"all versions are gone", []uint64{3, 4}, 4, "yes:2 ", false},
		{"no price yet", []uint64{1, 2}, 0, "no:2 ", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newSearchRig(t, t.TempDir())
			var deleted uint64
			r.cfg.Cost = func(version uint64, _, _ string, segments int) (int64, error) {
				switch {
				case version <= deleted:
					return 0, errors.New("no such version")
				case version < firstPriced || version > lastPriced:
					return 0, nil
				}
				return 45 * int64(segments), nil
			}
			for i, v := range tt.versions {
				r.add(store.Step{Number: store.Number(i + 1), PolicyVersion: v, TemplateCode: "T", Route: "main", Segments: 1, Ending: store.EndDelivered, Err: "000"})
			}
			r.commitAndImport()
			deleted = tt.deleted
			got := ""
			for _, g := range r.count(Filter{Since: searchDay.Start()}, "priced").Groups {
				got += fmt.Sprintf("%s:%d ", g.Key["priced"], g.Segments)
			}
			if got != tt.want {
				t.Errorf("segments = %q, want %q", got, tt.want)
			}
			for column, want := range map[string]bool{"priced": tt.readsMessages, "class": false} {
				if got := r.readsMessages(column); got != want {
					t.Errorf("a count by %s reads each message: %v, want %v", column, got, want)
				}
			}
		})
	}
}

// readsMessages reports whether missing prices make a count by the column slow.
func (r *searchRig) readsMessages(column string) (reads bool) {
	search, err := newSearch(r.tb.Context(), r.Journal, Filter{Since: searchDay.Start()}, true)
	r.check(err)
	c := groupCounter{search: search, by: []string{column}}
	r.check(c.read(r.tb.Context(), searchDay, func(conn *sqlite3.Conn) error {
		versions, errVersions := policyVersions(conn)
		reads, err = c.hidesUnpriced(conn, versions)
		return errors.Join(errVersions, err)
	}))
	return reads
}
