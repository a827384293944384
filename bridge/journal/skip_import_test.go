package journal

import (
	"reflect"
	"strings"
	"testing"

	"smppbridge/store"
)

// A search that skips the import must have the same result as the search after the import.
func TestSearchByPhoneSkipsOnlyAnImportThatChangesNothing(t *testing.T) {
	t.Parallel()
	const phone = "13800138000"
	step := func(kind store.StepKind, n store.Number, phone string, at int64) store.Step {
		return store.Step{Kind: kind, State: store.StateAccepted, Number: n, At: at, AcceptedAt: at, Phone: phone}
	}
	only := func(s store.Step) []store.Step { return []store.Step{s} }
	byPhone := Filter{Phone: phone}
	for name, tt := range map[string]struct {
		filter  Filter
		waiting []store.Step
		quiet   bool // few steps wait
		lost    bool // log entries before the waiting steps are missing
		closed  bool // the waiting steps are not in the current file
		skips   bool
	}{
		"only other phones":         {filter: byPhone, skips: true},
		"another spelling":          {filter: Filter{Phone: "+86 138-0013-8000"}, skips: true},
		"another phone's call":      {filter: byPhone, waiting: only(step(store.StepCall, 2, "", importNoon)), skips: true},
		"a day without a file":      {filter: byPhone, waiting: only(step(store.StepAccepted, 3, "13900000000", importNoon+dayMillis)), skips: true},
		"a new message":             {filter: byPhone, waiting: only(step(store.StepAccepted, 3, phone, importNoon))},
		"a new message, closed":     {filter: byPhone, waiting: only(step(store.StepAccepted, 3, phone, importNoon)), closed: true},
		"a call":                    {filter: byPhone, waiting: only(step(store.StepCall, 1, "", importNoon))},
		"a call that makes a match": {filter: Filter{Phone: phone, State: StateSent}, waiting: only(step(store.StepCall, 1, "", importNoon))},
		"a receipt":                 {filter: byPhone, waiting: only(step(store.StepReceipt, 1, "", importNoon))},
		"a gap":                     {filter: byPhone, lost: true},
		"a quiet node":              {filter: byPhone, quiet: true},
		"a masked phone":            {filter: Filter{Phone: "139****0000"}},
		"no country code":           {filter: Filter{Phone: "61234567"}},
		"a phone and an id":         {filter: Filter{Phone: phone, ID: "1"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newImportRig(t)
			r.feed(step(store.StepAccepted, 1, phone, importNoon), step(store.StepAccepted, 2, "13900000000", importNoon))
			if tt.lost {
				r.batch(step(store.StepAccepted, 3, phone, importNoon))
			}
			r.must(r.Append(r.batch(tt.waiting...)))
			if tt.closed {
				r.steps.cut(true)
			}
			for n := store.Number(10); !tt.quiet && r.Backlog() < busyBytes; {
				others := make([]store.Step, 100)
				for i := range others {
					n++
					others[i] = step(store.StepAccepted, n, "13900000000", importNoon)
					others[i].Text = strings.Repeat("x", 600)
				}
				r.must(r.Append(r.batch(others...)))
			}

			query := Query{Filter: tt.filter, Steps: true}
			got, err := r.Find(t.Context(), query)
			r.must(err)
			if skipped := !r.catchUp.inUse(); skipped != tt.skips {
				t.Fatalf("skipped the import = %v, want %v", skipped, tt.skips)
			}
			if !tt.skips {
				return
			}
			r.must(r.Sync(t.Context()))
			want, err := r.Find(t.Context(), query)
			if err != nil || len(want.Messages) != 1 || !reflect.DeepEqual(got, want) {
				t.Errorf("before the import: %+v\nafter it: %+v, %v\nwant the same message", got, want, err)
			}
		})
	}
}
