package store

import (
	"fmt"
	"testing"
)

// Records with the same value and timestamp share one copy of the value in memory. For example,
// this applies to all entries of an imported opt-out list. Sharing must also work when the
// records of several lists are interleaved. Startup interleaves them, because it loads records
// in key order.
func TestRecordsShareValues(t *testing.T) {
	h := newest(t)
	item := func(key, value string) PutItem { return PutItem{Space: "optout", Key: key, Value: []byte(value)} }
	h.put(item("a", "out"), item("b", "out"), item("c", "in"))
	a, _ := h.Record("optout", "a")
	b, _ := h.Record("optout", "b")
	if &a.Value[0] != &b.Value[0] {
		t.Error("two equal records from one Put do not share their value")
	}
	h.put(item("a", "in"))
	for key, want := range map[string]string{"a": "in", "b": "out", "c": "in"} {
		if got, _ := h.Record("optout", key); string(got.Value) != want {
			t.Errorf("record %s is %q, want %q", key, got.Value, want)
		}
	}

	var g registry
	copies := map[*sharedValue]bool{}
	for i := range int64(1000) {
		r := Record{Space: "optout", Key: fmt.Sprint(i), Value: []byte("out"), At: i % 100}
		g.change(&r)
		copies[g.spaces[r.Space][r.Key]] = true
	}
	if len(copies) != 100 {
		t.Errorf("got %d copies of the value, want 100 (one per timestamp)", len(copies))
	}
}
