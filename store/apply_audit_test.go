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
	// Cap 2 keeps only the newest two of these five entries. Entries a, b and c have no Cap, so
	// they remain.
	add("12345", 2, "abc45")
	h.restart()
	h.now += 2000
	// All five remaining entries have now expired. Adding an entry also deletes up to four
	// (auditPurge) expired entries.
	add("d", 0, "5d")
	// The first "a" was deleted, so the new "a" is not a duplicate. This command also deletes
	// the expired "5".
	add("a", 0, "da")
}

func TestSnapshotCarriesAuditLog(t *testing.T) {
	from, to := newest(t), newest(t)
	from.apply(&Audit{Entry: []byte("a")})
	if err := to.Restore(bytes.NewReader(from.snapshot())); err != nil {
		t.Fatal(err)
	}
	if records, err := ReadAudit(to.Store, 0, 2); err != nil || len(records) != 1 {
		t.Errorf("entries after the restore = %v, error = %v; want one entry", records, err)
	}
}
