package releasedtest

import (
	"path/filepath"
	"strings"
	"testing"
)

// 0.13.0 is the last release that cannot record a backup.
const lastWithoutBackupRecord = "ab5e6c50"

// firstWithBackupFolder is the cluster version of 0.14.0, which added "smppctl backup".
const firstWithBackupFolder = 12

func TestReleasedBackupPassesTheTest(t *testing.T) {
	t.Parallel()
	eachRelease(t, releases(t), func(t *testing.T, old build) {
		if old.version < firstWithBackupFolder {
			return
		}
		s := fill(t, old)
		s.awaitJournal()
		dir := t.TempDir()
		output(t, old.command("smppctl", "backup", dir, "--config", s.path("smppbridged.yaml")))
		test := workingTree().command("smppbridged", "recover", "--backup", dir, "--test")
		test.Env = append(test.Environ(), "TMPDIR="+t.TempDir())
		const want = "accounts: 1, users: 0, opt-outs: 1, waiting messages: 20"
		if out := output(t, test); !strings.Contains(out, want) || strings.Contains(out, "warning") {
			t.Errorf("got\n%s\nwant %q and no warning", out, want)
		}
	})
}

func TestBackupDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	var old build
	for _, b := range releases(t) {
		if b.commit == lastWithoutBackupRecord {
			old = b
		}
	}
	if old.commit == "" {
		t.Skip("0.13.0 is not among the chosen releases")
	}
	upgraded := workingTree()
	upgraded.version = old.version
	s := fill(t, old)
	member := s.join("n2", upgraded)
	dir := t.TempDir()
	backUp := func(n *node) string {
		t.Helper()
		out, err := upgraded.command("smppctl", "backup", dir, "--schedule", "--config", n.path("smppbridged.yaml")).CombinedOutput()
		if err != nil {
			t.Fatalf("smppctl backup: %v\n%s", err, out)
		}
		return string(out)
	}

	if out := backUp(s.node); !strings.Contains(out, "until it is upgraded") {
		t.Errorf("the backup of the old node does not say that it is not recorded:\n%s", out)
	}
	days, err := filepath.Glob(dir + "/journal/*.db")
	must(t, err)
	if len(days) == 0 {
		t.Error("the backup of the old node has no journal")
	}

	// The old leader commits the record, and continues to work.
	backUp(member)
	if status := member.admin("GET", "/v1/status", ""); !strings.Contains(status, `"scheduled": true`) {
		t.Errorf("the backup of the new node is not recorded: %s", status)
	}
	s.wantEachSentOnce()
}
