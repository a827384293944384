package store

import (
	"bytes"
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// newest returns a test store with the highest cluster version. That version enables all store
// commands.
func newest(t testing.TB) *harness {
	t.Helper()
	h := newNamed(t)
	h.apply(&Raise{Version: Version})
	return h
}

func (h *harness) put(items ...PutItem) []bool {
	h.t.Helper()
	return h.apply(&Put{Items: items}).(*PutResult).Changed
}

func TestRegistry(t *testing.T) {
	h := newest(t)
	brake := func(value string) PutItem {
		return PutItem{Space: "brake", Key: "account/shop", Value: []byte(value)}
	}
	absent := brake("other")
	absent.Absent = true
	gone, goneIfAbsent := brake(""), brake("")
	goneIfAbsent.Absent = true
	steps := []struct {
		name string
		item PutItem
		want bool
	}{
		{"remove a missing record", gone, false},
		{"put if absent, record is missing", func() PutItem { it := brake("hold"); it.Absent = true; return it }(), true},
		{"put if absent, record exists", absent, false},
		{"same value", brake("hold"), false},
		{"another value", brake("refuse"), true},
		{"remove with Absent", goneIfAbsent, false},
		{"empty Space", PutItem{Key: "k", Value: []byte("v")}, false},
		{"empty Key", PutItem{Space: "s", Value: []byte("v")}, false},
		{"the same key of another space", PutItem{Space: "optout", Key: "account/shop", Value: []byte("v")}, true},
		{"maximum sizes", PutItem{Space: strings.Repeat("s", MaxSpace), Key: strings.Repeat("k", MaxRecordKey), Value: make([]byte, MaxRecordValue)}, true},
		{"space too long", PutItem{Space: strings.Repeat("s", MaxSpace+1), Key: "k", Value: []byte("v")}, false},
		{"key too long", PutItem{Space: "s", Key: strings.Repeat("k", MaxRecordKey+1), Value: []byte("v")}, false},
		{"value too large", PutItem{Space: "s", Key: "k", Value: make([]byte, MaxRecordValue+1)}, false},
	}
	for _, step := range steps {
		h.now++
		version := h.RegistryVersion()
		if got := h.put(step.item); !slices.Equal(got, []bool{step.want}) {
			t.Errorf("%s: PutResult.Changed = %v, want %t", step.name, got, step.want)
		}
		if moved := h.RegistryVersion() > version; moved != step.want {
			t.Errorf("%s: RegistryVersion must increase exactly when a record changes; increased = %t", step.name, moved)
		}
	}
	for range 2 {
		got, ok := h.Record("brake", "account/shop")
		if want := (Record{"brake", "account/shop", []byte("refuse"), t0 + 5}); !ok || !reflect.DeepEqual(got, want) {
			t.Errorf("record %+v, want %+v", got, want)
		}
		if n := h.RecordCount("optout"); n != 1 || h.RecordCount("s") != 0 {
			t.Errorf("unexpected number of opt-out records: %d", n)
		}
		h.restart()
	}
	if got := h.put(gone); !got[0] || h.RecordCount("brake") != 0 {
		t.Errorf("after the removal: Changed = %v, records = %d; want [true] and 0", got, h.RecordCount("brake"))
	}
	if _, ok := h.Record("brake", "account/shop"); ok {
		t.Error("the removed record still exists")
	}
}

// Store.Records returns pages that are sorted by key. The pages contain only records of the
// requested namespace (Space), even if other namespaces have similar names.
func TestRecordsInOrder(t *testing.T) {
	h := newest(t)
	var items []PutItem
	for i := range 25 {
		for _, space := range []string{"opt", "optout", "optouu"} {
			items = append(items, PutItem{Space: space, Key: fmt.Sprintf("shop\x00%d", i*i), Value: fmt.Append(nil, i)})
		}
	}
	h.put(items...)
	var keys []string
	for after := ""; ; {
		page, err := h.Records("optout", after, 7)
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			break
		}
		for _, r := range page {
			if r.Space != "optout" || len(r.Value) == 0 || r.At != t0 {
				t.Errorf("record = %+v, want an opt-out with a value and the time t0", r)
			}
			keys = append(keys, r.Key)
		}
		after = keys[len(keys)-1]
	}
	if len(keys) != 25 || !slices.IsSorted(keys) {
		t.Errorf("got %d keys: %q; want 25 sorted keys", len(keys), keys)
	}
}

// The registry is the store's key-value table. Its watchers are notified when a record changes
// and when a snapshot is restored.
func TestRegistryWakes(t *testing.T) {
	h, source := newest(t), newest(t)
	wake, cancel := h.Watch(WatchRegistry)
	defer cancel()
	woken := func() bool {
		select {
		case <-wake:
			return true
		default:
			return false
		}
	}
	record := PutItem{Space: "brake", Key: "k", Value: []byte("v")}
	for i, want := range []bool{true, false} {
		if h.put(record); woken() != want {
			t.Errorf("Put %d: watcher notified = %t; only the first Put must notify it", i, !want)
		}
	}
	for range 9 {
		source.now++
		source.put(PutItem{Space: "brake", Key: "other", Value: fmt.Append(nil, source.now)})
	}
	version := h.RegistryVersion()
	if err := h.Restore(bytes.NewReader(source.snapshot())); err != nil {
		t.Fatal(err)
	}
	if _, ok := h.Record("brake", "other"); !ok || !woken() || h.RegistryVersion() <= version {
		t.Errorf("after Restore: record found = %t, version = %d; want the record, a higher version and a notification", ok, h.RegistryVersion())
	}
	if _, ok := h.Record("brake", "k"); ok {
		t.Error("a record that is not in the snapshot still exists")
	}
}

// Store.Record must not allocate, because it is called for every submit_sm.
func TestRecordAllocatesNothing(t *testing.T) {
	h := newest(t)
	h.put(PutItem{Space: "optout", Key: "shop\x0013800000000", Value: []byte("1")})
	found := true
	if n := testing.AllocsPerRun(100, func() {
		_, ok := h.Record("optout", "shop\x0013800000000")
		_, none := h.Record("optout", "shop\x0013800000001")
		found = found && ok && !none
	}); n != 0 || !found {
		t.Errorf("allocations = %v, lookups correct = %t; want 0 and true", n, found)
	}
}

// BenchmarkOptOuts1M opens a file with 1,000,000 opt-outs and looks up phone numbers in it.
func BenchmarkOptOuts1M(b *testing.B) {
	path := filepath.Join(b.TempDir(), "state")
	s, err := Open(path, Options{ClusterID: "bench", NoSync: true})
	if err != nil {
		b.Fatal(err)
	}
	l := &lifecycleDriver{b: b, s: s, now: t0}
	l.apply(&Raise{Version: Version})
	key := func(i int) string { return fmt.Sprintf("shop\x00138%08d", i) }
	start := cpuTime(b)
	for i := range 1000 {
		c := &Put{Items: make([]PutItem, 1000)}
		for j := range c.Items {
			c.Items[j] = PutItem{Space: "optout", Key: key(i*1000 + j), Value: []byte(`{"by":"mo"}`)}
		}
		l.apply(c)
	}
	perPut := float64(cpuTime(b)-start) / 1e6
	heap := func() float64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / 1e6
	}
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	s, l.s = nil, nil
	empty := heap()
	start = cpuTime(b)
	if s, err = Open(path, Options{}); err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	perOpen, memory := float64(cpuTime(b)-start)/1e9, heap()-empty
	keys := make([]string, 1024)
	for i := range keys {
		keys[i] = key(i * 977)
	}
	b.ResetTimer()
	for i := 0; b.Loop(); i++ {
		if _, ok := s.Record("optout", keys[i%len(keys)]); !ok {
			b.Fatal("an opt-out record was not found")
		}
	}
	b.ReportMetric(perPut, "cpu-ns/put")
	b.ReportMetric(perOpen, "cpu-s/open")
	b.ReportMetric(memory, "MB-memory")
	b.ReportMetric(float64(s.Figures().FileSize)/1e6, "MB-file")
	if n := s.RecordCount("optout"); n != 1_000_000 {
		b.Fatalf("unexpected number of opt-out records: %d", n)
	}
}
