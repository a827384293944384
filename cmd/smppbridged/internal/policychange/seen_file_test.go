package policychange

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestFileWithoutARecordLooksEdited(t *testing.T) {
	const (
		first, applied, edited = "signatures: [甲]", "signatures: [乙]", "signatures: [丙]"
		operator               = "n1/alice"
	)
	for _, tt := range []struct {
		name                    string
		firstAuthor, lastAuthor string
		file                    string
		savedAfter              time.Duration // counted from the version in force
		want                    bool
	}{
		{"edited after the operator's version", "n1", operator, edited, time.Hour, true},
		{"edited before the operator's version", "n1", operator, edited, -time.Hour, false},
		{"the node has joined with a file of its own", "n2", operator, edited, time.Hour, false},
		{"the version in force is from another node's file", "n1", "n2", edited, time.Hour, false},
		{"the first version was saved again", "n1", operator, first, time.Hour, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			node := statetest.NewNode(t)
			for _, put := range []*store.PutPolicy{
				{Doc: []byte(first), Author: tt.firstAuthor},
				{Doc: []byte(applied), Author: tt.lastAuthor, Base: 1},
			} {
				if _, err := node.Commit(t.Context(), put); err != nil {
					t.Fatal(err)
				}
			}
			inForce := node.Store.Policy()
			path := filepath.Join(t.TempDir(), "policy.yaml")
			if err := os.WriteFile(path, []byte(tt.file), 0o600); err != nil {
				t.Fatal(err)
			}
			saved := store.FromMillis(inForce.At).Add(tt.savedAfter)
			if err := os.Chtimes(path, saved, saved); err != nil {
				t.Fatal(err)
			}

			f := &Follower{Store: node.Store}
			f.Config.NodeID, f.Config.Policy.File = "n1", path
			if got := f.looksEdited(inForce, []byte(tt.file)); got != tt.want {
				t.Errorf("looksEdited = %t, want %t", got, tt.want)
			}
		})
	}
}
