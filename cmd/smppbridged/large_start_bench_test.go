package main

import (
	"bufio"
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/store"
)

var (
	largeMessages = flag.Int("large.messages", 1_000_000, "number of unfinished messages in BenchmarkLargeStart")
	largeDir      = flag.String("large.dir", "", "keep the data of BenchmarkLargeStart in this directory for later runs")
	largeBin      = flag.String("large.bin", "../../bin", "directory with the programs smppbridged and smppload")
	largeWrap     = flag.String("large.wrap", "", "command that runs smppbridged, such as systemd-run --scope -p MemoryMax=512M")
)

// BenchmarkLargeStart restarts a node that holds many unfinished messages. As soon as the node
// is ready, the benchmark submits one more SMS. It measures the time from the process start to
// the receipt, and then kills the node.
//
// There are two sub-benchmarks:
//   - "waiting": the stored messages have not been sent yet.
//   - "sent": the stored messages wait for delivery reports. Each message was sent in a
//     separate API call, to a different phone number.
func BenchmarkLargeStart(b *testing.B) {
	dir := cmp.Or(*largeDir, b.TempDir())
	if _, err := os.Stat(filepath.Join(dir, node.StateName)); err != nil {
		startAndKill(b, dir)
	}
	run := func(name string, fill func(*stateFiller)) {
		b.Run(name, func(b *testing.B) {
			fillOnce(b, dir, name, fill)
			for b.Loop() {
				startAndKill(b, dir)
			}
		})
	}
	run("waiting", func(f *stateFiller) { f.accept(*largeMessages) })
	run("sent", func(f *stateFiller) { f.send(*largeMessages, 1) })
}

// BenchmarkLargeMemory sends 100,000 one-time codes through a node that holds the records of limits
// per phone of a day at 30 codes a second.
func BenchmarkLargeMemory(b *testing.B) {
	const records, perMessage = 2_700_000, 100
	for b.Loop() {
		dir := b.TempDir()
		startAndKill(b, dir)
		fillOnce(b, dir, "limits", func(f *stateFiller) { f.send(records/perMessage, perMessage) })
		d := startLargeDaemon(b, dir)
		d.sendCodes(100_000, "--binds", "9", "--window", "200", "--rate", "1000")
		d.reportMemory()
		d.kill()
	}
}

// startAndKill starts a node, submits one SMS, waits for the receipt, and kills the node.
func startAndKill(b *testing.B, dir string) {
	began := time.Now()
	d := startLargeDaemon(b, dir)
	d.sendCodes(1, "--binds", "1")
	b.ReportMetric(time.Since(began).Seconds(), "s-receipt")
	d.reportMemory()
	d.kill()
}

// A largeDaemon is a process of the program in -large.bin.
type largeDaemon struct {
	*exec.Cmd
	b    *testing.B
	addr string // of its SMPP listener
}

func startLargeDaemon(b *testing.B, dir string) largeDaemon {
	args := append(strings.Fields(*largeWrap), filepath.Join(*largeBin, "smppbridged"),
		"dev", "--data", dir, "--smpp", "127.0.0.1:0", "--http", "127.0.0.1:0", "--api", "", "--log-level", "error")
	d := largeDaemon{Cmd: exec.CommandContext(b.Context(), args[0], args[1:]...), b: b}
	d.Stderr = os.Stderr
	out, err := d.StdoutPipe()
	benchMust(b, err)
	began := time.Now()
	benchMust(b, d.Start())
	_, err = fmt.Fscanf(bufio.NewReader(out), "SMPP %s", &d.addr)
	benchMust(b, err)
	b.ReportMetric(time.Since(began).Seconds(), "s-ready")
	return d
}

// sendCodes returns when each code has its receipt.
func (d largeDaemon) sendCodes(count int, flags ...string) {
	flags = append(flags, "--addr", d.addr, "--system-id", "otp", "--password", "secret", "--registered", "--receipts-within", "10m",
		"--messages", fmt.Sprint(count), "--duration", "0", "--first", fmt.Sprint(d.Process.Pid*1000),
		"--text", "您的验证码是{code}，5分钟内有效，请勿泄露。")
	if report, err := exec.Command(filepath.Join(*largeBin, "smppload"), flags...).CombinedOutput(); err != nil {
		d.b.Fatalf("smppload: %v\n%s", err, report)
	}
}

// reportMemory reports the resident memory without the pages of files. It needs the /proc of Linux.
func (d largeDaemon) reportMemory() {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", d.Process.Pid))
	if _, rest, ok := strings.Cut(string(status), "RssAnon:"); ok {
		var kib float64
		_, err := fmt.Sscan(rest, &kib)
		benchMust(d.b, err)
		d.b.ReportMetric(kib/1024, "MiB")
	}
}

func (d largeDaemon) kill() {
	benchMust(d.b, d.Process.Kill())
	_ = d.Wait() // Wait always returns an error for a killed process.
	d.b.ReportMetric((d.ProcessState.UserTime() + d.ProcessState.SystemTime()).Seconds(), "cpu-s")
}

// A stateFiller applies commands to the state file of a stopped node.
type stateFiller struct {
	b     *testing.B
	store *store.Store
}

const fillerBatch = 2000 // messages per command

// fillOnce calls fill and then creates a marker file with the given name. If the marker already
// exists, fillOnce does nothing.
func fillOnce(b *testing.B, dir, name string, fill func(*stateFiller)) {
	marker, path := filepath.Join(dir, name), filepath.Join(dir, node.StateName)
	if _, err := os.Stat(marker); err == nil {
		return
	}
	st, err := store.Open(path, store.Options{})
	benchMust(b, err)
	fill(&stateFiller{b, st})
	benchMust(b, st.Close())
	benchMust(b, os.WriteFile(marker, nil, 0o600))
}

func (f *stateFiller) apply(c store.Command) store.Result {
	index, term := f.store.Applied()
	results, err := f.store.Apply([]store.Entry{{Index: index + 1, Term: term, Command: store.Encode(time.Now().UnixMilli(), c)}})
	benchMust(f.b, err)
	return results[0]
}

// accept fills the store with unsent messages.
func (f *stateFiller) accept(messages int) {
	for n := int(f.store.Figures().Messages[store.StateAccepted]); n < messages; {
		index, _ := f.store.Applied()
		c := &store.Accept{Token: store.Token{Node: "filler", Incarnation: 1, Seq: index, Lowest: index}, Charges: [][]store.Charge{nil}}
		expires := time.Now().Add(24 * time.Hour).UnixMilli()
		for c.Messages = make([]store.Submission, 0, fillerBatch); len(c.Messages) < fillerBatch && n < messages; n++ {
			phone := fmt.Sprint(13_900_000_000 + int64(n))
			c.Messages = append(c.Messages, store.Submission{Message: store.Message{
				Account: "test", Source: store.Address{Addr: "1069"}, Dest: store.Address{Addr: phone}, Phone: phone,
				Class: "notice", SignName: "阿里云测试", TemplateCode: "SMS_100000003", Params: `{"content":"您的订单已发货。"}`,
				Text: "您的订单已发货。", Expires: expires, PolicyVersion: f.store.Policy().Version,
			}})
		}
		f.apply(c)
	}
}

// send fills the store with messages that the API has accepted. Each leaves the given number of
// records of limits per phone.
func (f *stateFiller) send(messages, records int) {
	f.accept(messages)
	later := time.Now().Add(24 * time.Hour).UnixMilli()
	rules := []store.Rule{{Kind: store.RuleRolling, Limit: 10, Period: (24 * time.Hour).Milliseconds()}}
	for {
		items, _, err := f.store.DueOf(store.ActionSend, "test", store.DueCursor{}, time.Now().UnixMilli(), fillerBatch)
		if benchMust(f.b, err); len(items) == 0 {
			return
		}
		begin, finish := &store.Begin{}, &store.Finish{}
		for i := range items {
			m := &items[i].Message
			charges := make([]store.Charge, records)
			for j := range charges {
				charges[j] = store.Charge{Key: fmt.Sprint(store.PhoneKeyPrefix, m.Phone, "/", m.SignName, j), Amount: 1, Rules: rules}
			}
			begin.Charges = append(begin.Charges, charges)
			begin.Attempts = append(begin.Attempts, store.BeginAttempt{
				Route: "simulator", Template: m.TemplateCode, CallBy: later, Charges: -1,
				Members: []store.BeginMember{{Number: items[i].Number, Revision: items[i].Status.Revision, Phone: m.Phone, Segments: 1, Charges: i}},
			})
		}
		for _, a := range f.apply(begin).(*store.BeginResult).Attempts {
			if a.ID == 0 {
				f.b.Fatalf("the Begin command refused an API call: %+v", a)
			}
			finish.Outcomes = append(finish.Outcomes, store.Outcome{Attempt: a.ID, Kind: store.OutcomeAccepted, BizID: fmt.Sprintf("%018d^0", a.ID), DueAt: later})
		}
		f.apply(finish)
	}
}
