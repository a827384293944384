package store

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"
)

func TestBackupHasLiveDataOnly(t *testing.T) {
	t.Parallel()
	for _, storedFreelist := range []bool{false, true} {
		h := newHarness(t)
		h.applyRandom(1, 300)
		var put, remove Put
		for i := range 600 { // values from a few bytes to several pages
			item := PutItem{Space: "test", Key: fmt.Sprint(i), Value: bytes.Repeat([]byte("kept."), 1+i*i%2500)}
			if i%3 > 0 {
				remove.Items = append(remove.Items, PutItem{Space: item.Space, Key: item.Key})
				item.Value = bytes.Repeat([]byte("gone."), 1+i*i%2500)
			}
			put.Items = append(put.Items, item)
		}
		h.apply(&Raise{Version: Version})
		h.apply(&put)
		h.apply(&remove)
		if storedFreelist { // as after the use of bbolt's own tool
			h.Store.Close()
			db, err := bolt.Open(h.path, 0o600, nil)
			if err != nil || db.Close() != nil {
				t.Fatal(err)
			}
			h.open()
		}
		if !bytes.Contains(h.snapshot(), []byte("gone.")) {
			t.Fatal("the state file has no deleted data, so the test shows nothing")
		}
		n, err := h.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		want := h.sum()
		h.applyRandom(2, 50) // frees pages that the backup needs
		var backup bytes.Buffer
		if err := errors.Join(n.WriteBackup(&backup), n.Close()); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(backup.Bytes(), []byte("gone.")) {
			t.Error("the backup has deleted data")
		}
		path, other := filepath.Join(t.TempDir(), "backup"), newHarness(t)
		if err := errors.Join(os.WriteFile(path, backup.Bytes(), 0o600), UnpackBackup(path), other.RestoreFile(path)); err != nil {
			t.Fatal(err)
		}
		if other.sum() != want {
			t.Error("the restored backup differs from the state")
		}
		if err := other.read(func(tx *bolt.Tx) error { return <-tx.Check() }); err != nil {
			t.Errorf("bbolt finds a fault in the restored backup: %v", err)
		}
	}
}
