package backuptest

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

var largeState = flag.Int64("megabytes", 1000, "the size of the state in BenchmarkTransfer, and of the larger one in BenchmarkBackup")

// BenchmarkBackup measures a client's submits and the node's memory during a backup. The smaller
// state shows whether the memory grows with the size.
//
// MB-peak is the node's own memory. MB-resident adds the page cache of state.db, which the check of
// its structure maps for a moment, and which the kernel can reclaim.
func BenchmarkBackup(b *testing.B) {
	b.Setenv("GOGC", "") // The node sets its own default.
	n := startNode(b, "")
	n.smppctl("pause", "route", "main")
	for _, megabytes := range []int64{*largeState / 4, *largeState} {
		n.fill(megabytes * 1e6)
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) {
			measure(b, n, func() error { return n.command("backup", b.TempDir()).Run() })
		})
		b.Run(fmt.Sprint(megabytes, "MB-test"), func(b *testing.B) { measureTest(b, n) })
	}
}

// fill submits long messages until the state has the size.
func (n *node) fill(size int64) {
	for n.status().Store.FileSize < size {
		n.submitMany(10_000, strings.Repeat("长", 900))
	}
}

// measure submits up to 200 messages per second during the transfer. MB-growth is what the state file
// has gained, including those messages, and MB-copy is the temporary copy for a slow reader.
func measure(b *testing.B, n *node, transfer func() error) {
	esme := smpptest.Dial(b, n.smpp)
	esme.MustBind(smpp.Transmitter, "shop", daemontest.Password)
	size := n.status().Store.FileSize
	proc := n.proc()
	must(b, os.WriteFile(proc+"/clear_refs", []byte("5"), 0)) // This resets VmHWM.
	before := memory(proc, "RssAnon:")
	peak := before
	var waits []time.Duration
	var copied int64
	for b.Loop() {
		done := make(chan error, 1)
		go func() { done <- transfer() }()
		for pace := time.Tick(5 * time.Millisecond); len(done) == 0; <-pace {
			began := time.Now()
			esme.Send(&smpp.SubmitSM{DestinationAddr: fmt.Sprintf("139%08d", len(waits)), ShortMessage: "hello"})
			if header, _ := esme.Next(); header.Status != smpp.StatusOK {
				b.Fatalf("status of a submit during the transfer = %v", header.Status)
			}
			waits = append(waits, time.Since(began))
			peak = max(peak, memory(proc, "RssAnon:"))
			if len(waits)%20 == 0 {
				copied = max(copied, n.temporaryCopy())
			}
		}
		must(b, <-done)
	}
	slices.Sort(waits)
	b.ReportMetric(float64(size)/1e6, "MB-state")
	b.ReportMetric(float64(n.status().Store.FileSize-size)/1e6, "MB-growth")
	b.ReportMetric(float64(copied)/1e6, "MB-copy")
	b.ReportMetric(peak, "MB-peak")
	b.ReportMetric(peak-before, "MB-more")
	b.ReportMetric(memory(proc, "VmHWM:"), "MB-resident")
	b.ReportMetric(float64(len(waits)), "submits")
	b.ReportMetric(waits[len(waits)*99/100].Seconds()*1000, "ms-p99")
	b.ReportMetric(waits[len(waits)-1].Seconds()*1000, "ms-slowest")
}

// measureTest reports the own memory of "recover --test". Every message of the state is waiting.
func measureTest(b *testing.B, n *node) {
	dir := b.TempDir()
	n.smppctl("backup", dir)
	var peak float64
	for b.Loop() {
		test := testCommand(b, dir)
		test.Stderr = os.Stderr
		must(b, test.Start())
		proc := fmt.Sprint("/proc/", test.Process.Pid)
		done := make(chan error, 1)
		go func() { done <- test.Wait() }()
		for pace := time.Tick(5 * time.Millisecond); len(done) == 0; <-pace {
			peak = max(peak, memory(proc, "RssAnon:"))
		}
		must(b, <-done)
	}
	b.ReportMetric(float64(n.status().Store.FileSize)/1e6, "MB-state")
	b.ReportMetric(peak, "MB-peak")
}

// memory returns a field of a process's status, in megabytes, or 0 if the process has ended.
func memory(proc, field string) float64 {
	status, _ := os.ReadFile(proc + "/status")
	_, value, _ := strings.Cut(string(status), field)
	var kib float64
	_, _ = fmt.Sscan(value, &kib)
	return kib * 1024 / 1e6
}
