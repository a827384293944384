package policychange

import (
	"fmt"
	"os"
	"path/filepath"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/store"
)

// markHandled notes that doc needs no further action, also after a restart.
func (f *Follower) markHandled(doc []byte, version uint64) {
	f.handled, f.version = doc, version
	if !f.Config.Policy.Follow || doc == nil {
		return
	}
	// A crash can lose this write. changedWhileStopped then finds the file in the history.
	path := filepath.Join(f.Config.DataDir, nodefiles.SeenPolicyName)
	if err := os.WriteFile(path, fmt.Appendln(nil, nodefiles.PolicyDigest(doc), version), 0o600); err != nil {
		f.Log.Warn("cannot record the followed policy file", "err", err)
	}
}

// changedWhileStopped reports whether the followed file has new content that the cluster has not had
// since the record. An operator may have applied the file, or copied a version into it.
func (f *Follower) changedWhileStopped(cur store.Policy, doc []byte) bool {
	var digest string
	record, _ := os.ReadFile(filepath.Join(f.Config.DataDir, nodefiles.SeenPolicyName)) // A missing record fails the scan.
	if _, err := fmt.Sscan(string(record), &digest, &f.version); err != nil {
		return f.looksEdited(cur, doc)
	}
	return digest != nodefiles.PolicyDigest(doc) && f.earlierVersion(doc, cur.Version) < f.version
}

// looksEdited decides for a node that has no record, as after an upgrade. The file must be newer
// than the operator's version, and differ from all versions since the first.
func (f *Follower) looksEdited(cur store.Policy, doc []byte) bool {
	if !byOperator(cur) || cur.Version > store.KeptPolicies || f.earlierVersion(doc, cur.Version) != 0 {
		return false
	}
	first, err := f.Store.PolicyVersion(1)
	if err != nil || first.Author != f.Config.NodeID { // A node that has just joined can have any file.
		return false
	}
	info, err := os.Stat(f.Config.Policy.File)
	return err == nil && info.ModTime().After(store.FromMillis(cur.At))
}
