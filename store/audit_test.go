package store

import (
	"bytes"
	"testing"
)

func TestAuditIsBoundedAndSafeToRepeat(t *testing.T) {
	h := newest(t)
	add := func(entries string, limit uint64, want string) {
		t.Helper()
		for _, e := range []byte(entries) {
			h.apply(&Audit{ID: uint64(e), Entry: []byte{e}, KeepFor: 1000, Cap: limit})
		}
		records, err := ReadAudit(h.Store, 0, 100)
		got := ""
		for _, r := range records {
			got += string(r.Entry)
		}
		if err != nil || got != want {
			t.Fatalf("after adding %q: entries = %q, error = %v; want %q", entries, got, err, want)
		}
	}
	add("abca", 0, "abc")
	add("12345", 2, "abc45") // Of the entries added with Cap 2, only the newest two remain. The uncapped a, b and c are not affected.
	h.restart()
	h.now += 2000
	add("d", 0, "5d") // All five old entries have expired. Adding "d" deletes only the oldest four (auditPurge).
	add("a", 0, "da") // The first "a" was deleted, so this "a" is not a duplicate. Adding it also deletes the expired "5".
}

func TestSnapshotCarriesAuditLog(t *testing.T) {
	from, to := newest(t), newest(t)
	from.apply(&Audit{Entry: []byte("a")})
	snap, err := from.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Close()
	var file bytes.Buffer
	if _, err := snap.WriteTo(&file); err != nil {
		t.Fatal(err)
	}
	if err := to.Restore(&file); err != nil {
		t.Fatal(err)
	}
	if records, err := ReadAudit(to.Store, 0, 2); err != nil || len(records) != 1 {
		t.Errorf("entries after the restore = %v, error = %v; want one entry", records, err)
	}
}
