package backupdir

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestNameIsParsedBack(t *testing.T) {
	s := NewSnapshot(time.Date(2026, 1, 5, 3, 15, 0, 0, time.UTC), "k3x9q2ab", 2, 48211)
	const want = "state-2026-01-05-031500.k3x9q2ab.2-48211"
	if got := s.Name(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, ok := ParseName(want); !ok || got != s {
		t.Errorf("ParseName(%q) = %+v, %v; want %+v", want, got, ok, s)
	}
}

func TestOtherNamesAreNoSnapshots(t *testing.T) {
	for _, name := range []string{
		"state-2026-01-05-031500",
		"state-2026-01-05-031500.part-123",
		"state-2026-01-05-031500.sms.1-5.part-123",
		"state-2026-01-05-031500.sms.1-5.gz",
		"state-2026-01-05-031500..1-5",
		"state-2026-01-05-031500.sms.1-05",
		"state-2026-01-05-031500.sms.1-99999999999999999999",
		"state-before-upgrade.sms.1-5",
		"._state-2026-01-05-031500.sms.1-5",
	} {
		if got, ok := ParseName(name); ok {
			t.Errorf("ParseName(%q) = %+v, want no snapshot", name, got)
		}
	}
}

func TestListOrdersByEpochAndIndex(t *testing.T) {
	want := []string{
		"state-2030-01-01-000000.sms.1-9",
		"state-2026-01-02-000000.sms.1-10",
		"state-2026-01-03-000000.sms.1-10",
		"state-1970-01-01-000000.sms.2-3",
		"state-1970-01-01-000000.new.10-1",
	}
	dir := filepath.Join(t.TempDir(), "备份 [1]")
	if err := os.MkdirAll(filepath.Join(dir, "state-2026-01-01-000000.sms.11-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range append([]string{ConfigName, "state-2031-01-01-000000"}, want...) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	snapshots, err := List(dir)
	var got []string
	for _, s := range snapshots {
		got = append(got, s.Name())
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("got %q, %v; want %q", got, err, want)
	}
	if !snapshots[2].Behind(snapshots[3]) || snapshots[3].Behind(snapshots[2]) || snapshots[1].Behind(snapshots[2]) {
		t.Error("Behind does not follow the epoch and the index alone")
	}
	if ids := ClusterIDs(snapshots); !slices.Equal(ids, []string{"new", "sms"}) {
		t.Errorf("got the cluster ids %q, want new and sms", ids)
	}
	if _, err := List(filepath.Join(dir, "missing")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing folder: got %v", err)
	}
}
