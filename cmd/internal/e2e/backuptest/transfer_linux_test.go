package backuptest

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster/raftlog"
	"smppbridge/store"
)

var (
	preparedDir = flag.String("prepared", "", "a folder that keeps the data of BenchmarkTransfer for later runs")
	slowRate    = flag.Float64("slow", 12.5, "megabytes per second that the slow readers of BenchmarkTransfer read")
)

const withoutJournal = "journal: {enabled: false}\n"

// BenchmarkTransfer measures a node while it sends its state, as a backup or to a new member. Each
// transfer begins with the same data, because an earlier one leaves free pages.
func BenchmarkTransfer(b *testing.B) {
	b.Setenv("GOGC", "") // The node sets its own default.
	data := prepare(b)
	for _, kind := range []struct {
		name  string
		begin func(b *testing.B, n *node, rate float64) (transfer func() error)
	}{{"backup", download}, {"snapshot", newMember}} {
		for _, reader := range []struct {
			name string
			rate float64
		}{{"fast", unlimited}, {"slow", *slowRate * 1e6}} {
			b.Run(kind.name+"/"+reader.name, func(b *testing.B) {
				n := newNode(b, "n1", withoutJournal)
				copyData(b, n.dir+"/data", data)
				n.launch()
				n.await("status", "--ready")
				measure(b, n, kind.begin(b, n, reader.rate))
			})
		}
	}
}

// prepare returns the data directory of a stopped node with a large state.
func prepare(b *testing.B) string {
	dir := *preparedDir
	if dir == "" {
		dir = b.TempDir()
	}
	data := filepath.Join(dir, fmt.Sprint(*largeState, "MB"))
	if _, err := os.Stat(data); err == nil {
		updateClock(b, data)
		return data
	}
	n := startNode(b, withoutJournal)
	n.smppctl("pause", "route", "main")
	n.fill(*largeState * 1e6)
	n.kill()
	must(b, os.Remove(n.dir+"/data/admin.sock"))
	copyData(b, data, n.dir+"/data")
	return data
}

// updateClock runs a node on old data once. Otherwise each node would distrust its clock for a minute.
func updateClock(b *testing.B, data string) {
	n := newNode(b, "n1", withoutJournal)
	target, err := filepath.Abs(data)
	must(b, err)
	must(b, os.Symlink(target, n.dir+"/data"))
	n.launch()
	n.await("status", "--ready")
	n.smppctl("pause", "route", "main") // stores the time
	n.kill()
	must(b, os.Remove(data+"/admin.sock"))
}

// copyData keeps the modes, and leaves the disk no writes for later.
func copyData(b *testing.B, to, from string) {
	const script = `mkdir -p "$(dirname "$1")" && cp -a "$2" "$1" && sync -f "$1"`
	if out, err := exec.Command("sh", "-c", script, "sh", to, from).CombinedOutput(); err != nil {
		b.Fatalf("copy %s: %v\n%s", from, err, out)
	}
}

const unlimited = 1e12 // bytes per second

// copyAt copies at most rate bytes per second.
func copyAt(rate float64, to io.Writer, from io.Reader) error {
	buffer := make([]byte, 256<<10)
	var due time.Time
	for {
		size, readErr := from.Read(buffer)
		if _, err := to.Write(buffer[:size]); err != nil {
			return err
		}
		if readErr == io.EOF {
			return nil
		}
		if readErr != nil {
			return readErr
		}
		if time.Since(due) > 100*time.Millisecond { // An idle link saves no bandwidth.
			due = time.Now()
		}
		due = due.Add(time.Duration(float64(size) / rate * float64(time.Second)))
		time.Sleep(time.Until(due))
	}
}

// download reads a backup, and discards it.
func download(_ *testing.B, n *node, rate float64) func() error {
	return func() error {
		body, err := n.openBackup()
		if err != nil {
			return err
		}
		defer body.Close()
		return copyAt(rate, io.Discard, body)
	}
}

func (n *node) openBackup() (io.ReadCloser, error) {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + n.http + "/v1/cluster/snapshot")
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		resp.Body.Close()
		return nil, fmt.Errorf("backup: %s", resp.Status)
	}
	return resp.Body, nil
}

// newMember joins an empty node behind a link with the given rate. The transfer ends when that node has
// installed the snapshot.
func newMember(b *testing.B, n *node, rate float64) func() error {
	link, err := net.Listen("tcp", "127.0.0.1:0")
	must(b, err)
	var relays sync.WaitGroup
	b.Cleanup(func() { // It runs after the member has been killed.
		link.Close()
		relays.Wait()
	})
	member := newNode(b, "n2", fmt.Sprintf("  bootstrap: false\n  advertise: %q\n", link.Addr())+withoutJournal)
	relays.Go(func() {
		for conn, err := link.Accept(); err == nil; conn, err = link.Accept() {
			relays.Go(func() { relay(conn, member.cluster, rate) })
		}
	})
	member.launch()
	eventually(b, "the member has started", func() bool { return strings.Contains(member.log.String(), "must be joined") })
	return func() error {
		join := n.command("cluster", "join", "n2", link.Addr().String())
		if err := join.Start(); err != nil {
			return err
		}
		defer join.Wait()         // The signal is its error.
		defer join.Process.Kill() // It waits until the member votes.
		var peak float64
		for deadline := time.Now().Add(time.Hour); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
			peak = max(peak, memory(member.proc(), "RssAnon:"))
			if strings.Contains(member.log.String(), "state restored from a snapshot") {
				b.ReportMetric(peak, "MB-peak-receiver")
				return nil
			}
		}
		return fmt.Errorf("no snapshot was installed:\n%s", member.log.Tail())
	}
}

// relay connects conn with addr, until either end closes. Only the direction to addr is limited.
func relay(conn net.Conn, addr string, rate float64) {
	defer conn.Close()
	inner, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		_, _ = io.Copy(conn, inner) // Any error ends the connection.
		conn.Close()
	})
	_ = copyAt(rate, inner, conn) // as above
	inner.Close()
	wg.Wait()
}

func (n *node) proc() string { return fmt.Sprint("/proc/", n.process.Process.Pid) }

// temporaryCopy returns the size of the node's unlinked copy of a snapshot, or 0.
func (n *node) temporaryCopy() int64 {
	files, _ := filepath.Glob(n.proc() + "/fd/*")
	for _, file := range files {
		target, _ := os.Readlink(file)
		if !strings.HasPrefix(target, n.dir+"/data/snapshot-") {
			continue
		}
		if info, err := os.Stat(file); err == nil {
			return info.Size()
		}
	}
	return 0
}

// The state grows during a stalled download, so the node continues from a copy.
func TestSlowBackupIsReadFromACopy(t *testing.T) {
	t.Parallel()
	n := startNode(t, "")
	if free, err := raftlog.FreeBytes(n.dir); err != nil || free < 1<<30 {
		t.Skip("the disk has no room for a temporary copy")
	}
	n.smppctl("pause", "route", "main")
	text := strings.Repeat("长", 900)
	n.submitMany(4000, text) // more than the connection buffers
	body, err := n.openBackup()
	must(t, err)
	defer body.Close()
	backup := new(bytes.Buffer)
	eventually(t, "the node makes a copy", func() bool {
		_, err := io.CopyN(backup, body, 64<<10) // The node ends a download that stalls completely.
		must(t, err)
		n.submitMany(1000, text)
		return n.temporaryCopy() > 0
	})
	_, err = io.Copy(backup, body)
	must(t, err)
	must(t, store.CheckBackup(bytes.NewReader(backup.Bytes()), int64(backup.Len())))
	eventually(t, "the copy is deleted", func() bool { return n.temporaryCopy() == 0 })
}
