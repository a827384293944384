package backuptest

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestBackupKeepsSixSnapshotsAndAllOtherFiles(t *testing.T) {
	t.Parallel()
	n, dir := startNode(t, ""), t.TempDir()
	n.submit()
	wantFailure(t, n.command("backup", dir+"/missing"), "does not exist")
	wantFailure(t, n.command("backup", n.dir), "the node's own files")
	if n.status().BackedUp {
		t.Error("a refused backup counts")
	}
	wantParts(t, n.smppctl("backup", dir), "days copied: ", "own disk", "is complete")
	first, recorded := snapshots(t, dir)[0], *n.status().Backups
	if recorded.Last.IsZero() || recorded.Scheduled {
		t.Errorf("the cluster knows %+v, want a backup without a schedule", recorded)
	}

	// The clock was wrong during the first backup.
	future := first
	future.Date = "2999-01-01-000000"
	must(t, os.Rename(dir+"/"+first.Name(), dir+"/"+future.Name()))
	others := []string{"state-2001-01-01-000000", "state-2001-01-02-000000.part-1", "journal/2001-01-01.db"}
	for _, name := range others {
		daemontest.WriteFile(t, dir+"/"+name, "by hand")
	}
	for range 5 {
		wantParts(t, n.smppctl("backup", dir), "days past journal.retention: 1;")
	}
	six := snapshots(t, dir)
	n.smppctl("backup", dir)
	after := snapshots(t, dir)
	if len(after) != 6 || six[0] != future || !slices.Equal(after[:5], six[1:]) {
		t.Errorf("the seventh backup changed %v to %v, want it to delete only %v", six, after, future)
	}
	wantParts(t, files(t, dir), others...)
	if last := n.status().Backups.Last; !last.After(recorded.Last) {
		t.Errorf("the last backup is still of %v", last)
	}
}

func TestEmptiedNodeReplacesNoBackup(t *testing.T) {
	t.Parallel()
	for want, config := range map[string]string{
		"has backups of cluster": "",
		"with the same id":       "  cluster_id: sms\n",
		"which is behind":        "  cluster_id: sms\njournal: {enabled: false}\n",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			n, dir := startNode(t, config), t.TempDir()
			n.smppctl("backup", dir)
			// This stands for a node that has run for a long time.
			young := snapshots(t, dir)[0]
			old := young
			old.Index += 1_000_000
			must(t, os.Rename(dir+"/"+young.Name(), dir+"/"+old.Name()))
			before := files(t, dir)

			n.loseData()
			n.await("status", "--ready")
			wantFailure(t, n.command("backup", dir), want)
			if after := files(t, dir); after != before || n.status().BackedUp {
				t.Errorf("the refused backup counts, or changed\n%s\nto\n%s", before, after)
			}
		})
	}
}

func TestRestoredCopyWaitsForTheFolder(t *testing.T) {
	t.Parallel()
	original, dir := startNode(t, ""), t.TempDir()
	original.submit()
	original.smppctl("backup", dir)
	restored := newNode(t, "n1", "")
	wantExit(t, exec.Command(daemontest.Program(t, "smppbridged"), "recover", "--config", restored.config(), "--backup", dir, "--yes"), 0)
	restored.launch()
	restored.await("status", "--ready")
	wantParts(t, original.smppctl("backup", dir, "--schedule=run"), "is complete")
	copyWithAge := func(age time.Duration) string {
		aged := copyOf(t, dir)
		must(t, os.Chtimes(aged+"/"+snapshots(t, dir)[1].Name(), time.Time{}, time.Now().Add(-age)))
		return aged
	}

	for _, hours := range []time.Duration{17, -8} {
		aged := copyWithAge(hours * time.Hour)
		lock(t, aged) // The original's timer has fired too.
		before := files(t, aged)
		wantParts(t, restored.smppctl("backup", aged, "--schedule=run"), "is skipped")
		if known := restored.status().Backups; files(t, aged) != before || !known.Last.IsZero() || !known.Scheduled {
			t.Errorf("after %d hours, the skipped run changed the folder, or recorded more or less than its schedule: %+v", hours, known)
		}
	}
	for _, hours := range []time.Duration{19, -1000} {
		wantParts(t, restored.smppctl("backup", copyWithAge(hours*time.Hour), "--schedule=run"), "is complete")
	}
	foreign := t.TempDir()
	daemontest.WriteFile(t, foreign+"/state-2026-01-01-000000.other.1-1", "")
	wantFailure(t, restored.command("backup", foreign, "--schedule=run"), "has backups of cluster")

	restored.smppctl("backup", dir)
	if list := snapshots(t, dir); len(list) != 3 || list[2].Epoch != 2 {
		t.Errorf("after a manual run, got %v, want a third snapshot of epoch 2", list)
	}
	wantFailure(t, original.command("backup", dir, "--schedule=run"), "A restored copy")
}

func TestScheduleWithCron(t *testing.T) {
	t.Parallel()
	n := startNode(t, "journal: {enabled: false}\n")
	dir := filepath.Join(t.TempDir(), `备份 100% 'a' $HOME`)
	must(t, os.Mkdir(dir, 0o700))
	out := n.smppctl("backup", dir, "--schedule")
	wantParts(t, out, "no journal", "now has cluster.bootstrap: false", " --test")
	wantExit(t, testCommand(t, dir), 0, "journal.enabled is false")
	if !n.status().Backups.Scheduled {
		t.Error("the cluster does not know of the schedule")
	}
	archived, err := exec.Command("tar", "-xOf", dir+"/config.tar", "smppbridged.yaml", "access_key", "callback_secret", "policy.yaml").Output()
	must(t, err)
	wantParts(t, string(archived), "# The operator's comment.", "bootstrap: false", daemontest.SimSecret, daemontest.CallbackSecret)

	wantFailure(t, n.command("backup", "--schedule", "off"), "write --schedule=off")
	n.smppctl("backup", "--schedule=off")
	if n.status().Backups.Scheduled {
		t.Error("the cluster still expects backups")
	}

	// cron ends the command at a plain %, and turns \% into %.
	line := regexp.MustCompile(`(?m)^17 03,15 \* \* \* ((?:\\%|[^%\n])*)`).FindStringSubmatch(out)
	if line == nil {
		t.Fatalf("no line for cron in:\n%s", out)
	}
	runLine := func() error { return exec.Command("sh", "-c", strings.ReplaceAll(line[1], `\%`, "%")).Run() }
	must(t, runLine())
	if len(snapshots(t, dir)) != 2 || !n.status().Backups.Scheduled {
		t.Errorf("%s did not back up, or did not report the schedule", line[1])
	}

	must(t, os.Rename(dir, dir+".unmounted"))
	must(t, os.Mkdir(dir, 0o700))
	if runLine() == nil || files(t, dir) != "" {
		t.Error("the line wrote into an empty mount point")
	}

	n.loseData()
	n.await("cluster", "status")
	wantFailure(t, n.command("backup", dir), "no data to back up")
}

// startProxy passes requests to the node, and lets change replace the body of a snapshot.
func startProxy(n *node, change func(snapshot []byte) io.Reader) string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.http})
	proxy.FlushInterval = -1
	proxy.ModifyResponse = func(resp *http.Response) error {
		if resp.Request.URL.Path != "/v1/cluster/snapshot" {
			return nil
		}
		defer resp.Body.Close()
		snapshot, err := io.ReadAll(resp.Body)
		resp.Body = io.NopCloser(change(snapshot))
		return err
	}
	server := httptest.NewServer(proxy)
	n.t.Cleanup(server.Close)
	return server.URL
}

func TestFailedBackupHarmsNothing(t *testing.T) {
	t.Parallel()
	n, dir := startNode(t, ""), t.TempDir()
	for range 6 {
		n.smppctl("backup", dir)
	}
	before, last := files(t, dir), n.status().Backups.Last
	wantUnchanged := func(fault string) {
		t.Helper()
		if after := files(t, dir); after != before {
			t.Errorf("%s changed\n%s\nto\n%s", fault, before, after)
		}
	}

	wantFailure(t, withFullDisk(n.command("backup", dir)), "file too large")
	wantUnchanged("a full target")

	damaging := startProxy(n, func(snapshot []byte) io.Reader {
		snapshot[len(snapshot)/2] ^= 1
		return bytes.NewReader(snapshot)
	})
	wantFailure(t, n.command("backup", dir, "--http", damaging), "is damaged")
	wantUnchanged("a damaged snapshot")

	rest, endless := io.Pipe()
	defer endless.Close()
	stalling := startProxy(n, func(snapshot []byte) io.Reader {
		return io.MultiReader(bytes.NewReader(snapshot[:len(snapshot)/2]), rest)
	})
	killed := n.command("backup", dir, "--http", stalling)
	must(t, killed.Start())
	defer killed.Process.Kill()
	eventually(t, "the snapshot is being written", func() bool { return strings.Contains(files(t, dir), ".part-") })
	wantFailure(t, n.command("backup", dir), "another backup is writing")
	must(t, killed.Process.Kill())
	_ = killed.Wait() // The signal is its error.
	wantParts(t, files(t, dir), strings.Split(before, "\n")...)
	if now := n.status().Backups.Last; !now.Equal(last) {
		t.Errorf("a failed backup was recorded at %v", now)
	}

	n.smppctl("backup", dir)
	if after := files(t, dir); strings.Contains(after, ".part-") || len(snapshots(t, dir)) != 6 {
		t.Errorf("after the next backup, the folder has\n%s", after)
	}

	last = n.status().Backups.Last
	daemontest.WriteFile(t, dir+"/journal/inventory.json", "cut sh")
	wantFailure(t, n.command("backup", dir, "--schedule"), "inventory.json")
	if known := n.status().Backups; !known.Last.Equal(last) || known.Scheduled {
		t.Errorf("a backup without the journal was recorded: %+v", known)
	}
}

func TestBackupOfThreeNodes(t *testing.T) {
	t.Parallel()
	nodes := []*node{startNode(t, "")}
	for _, id := range []string{"n2", "n3"} {
		n := newNode(t, id, "  bootstrap: false\n")
		n.launch()
		nodes[0].await("cluster", "join", id, n.cluster)
		n.await("status", "--ready")
		nodes = append(nodes, n)
	}
	nodes[0].submit()
	dir := t.TempDir()
	for _, n := range nodes {
		n.await("backup", dir, "--config", n.config())
	}
	for i, n := range nodes {
		eventually(t, fmt.Sprint("node ", i+1, " knows of a backup"), func() bool { return !n.status().Backups.Last.IsZero() })
	}

	// Without a quorum, a backup is worth more than ever, but it may lack the last commits.
	nodes[0].kill()
	nodes[1].kill()
	last := t.TempDir()
	wantParts(t, nodes[2].smppctl("backup", last), "lost contact with the majority", "is complete")
	config, err := exec.Command("tar", "-xOf", last+"/config.tar", "smppbridged.yaml").Output()
	must(t, err)
	wantParts(t, string(config), "node_id: n3")
}
