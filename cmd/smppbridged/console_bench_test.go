package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/store"
)

var (
	consoleMessages = flag.Int("console.messages", 1_000_000, "number of messages that BenchmarkConsole generates for the last 7 days")
	consoleAccounts = flag.Int("console.accounts", 5000, "number of accounts in BenchmarkConsole")
	consoleDir      = flag.String("console.dir", "", "keep the generated journal in this directory; a later run adds only the newer messages")
	consoleOpen     = flag.Duration("console.open", time.Minute, "how long BenchmarkConsole keeps the Overview page open")
)

const consoleBenchTemplates = 200

// BenchmarkConsole measures the response time of each console page with an empty query cache.
// It also measures the CPU usage while the Overview page stays open.
func BenchmarkConsole(b *testing.B) {
	records := benchRecords{days: 7, messages: *consoleMessages, accounts: *consoleAccounts}
	n := startConsoleBenchNode(b, records.accounts, generateJournal(b, cmp.Or(*consoleDir, b.TempDir()), records))
	counts, err := n.Journal.Count(b.Context(), journal.CountQuery{Filter: journal.Filter{Since: time.Now().AddDate(0, 0, -30)}})
	if err != nil || counts.Total.Accepted < int64(*consoleMessages) {
		b.Fatalf("messages in the journal = %d, error = %v; want at least %d", counts.Total.Accepted, err, *consoleMessages)
	}
	handler := n.AdminHandler()
	for _, page := range [][2]string{
		{"overview", "/"}, {"messages", "/messages"}, {"failed", "/messages?state=failed&err=111"},
		{"phone", "/messages?same_phone=0000001000"}, {"message", "/messages/0000001000"},
		{"receipts", "/messages?account=shop0&receipt=waiting"}, {"small_account", "/messages?account=shop77"},
		{"accounts", "/accounts"}, {"account", "/accounts/shop0"},
		{"templates", "/templates"}, {"template", "/templates/SMS_100000000"},
		{"routes", "/routes"}, {"nodes", "/nodes"}, {"policy", "/policy"}, {"audit", "/audit"},
	} {
		b.Run("page/"+page[0], func(b *testing.B) {
			var cpu time.Duration
			for b.Loop() {
				b.StopTimer()
				clearConsoleCache(b, handler)
				b.StartTimer()
				cpu += processorTime(b, func() { loadConsolePage(b, handler, page[1]) })
			}
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "ms/op")
			b.ReportMetric(cpu.Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
	b.Run("open", func(b *testing.B) { benchmarkOpenOverview(b, handler) })
}

// benchmarkOpenOverview reloads the Overview page every ten seconds, like a browser. The waits
// cannot be skipped, because cache entries expire in real time. The measured CPU time includes
// the background work of the idle node.
func benchmarkOpenOverview(b *testing.B, handler http.Handler) {
	clearConsoleCache(b, handler)
	debug.FreeOSMemory() // Collect old garbage before the measurement.
	var inRequests time.Duration
	for b.Loop() {
		began := time.Now()
		total := processorTime(b, func() {
			for inRequests = 0; time.Since(began) < *consoleOpen; time.Sleep(10 * time.Second) {
				inRequests += processorTime(b, func() { loadConsolePage(b, handler, "/") })
			}
		})
		b.ReportMetric(100*inRequests.Seconds()/time.Since(began).Seconds(), "%cpu-requests")
		b.ReportMetric(100*total.Seconds()/time.Since(began).Seconds(), "%cpu-node")
	}
}

func loadConsolePage(b *testing.B, handler http.Handler, path string) {
	serveLocally(b, handler, httptest.NewRequest(http.MethodGet, path, nil), http.StatusOK)
}

// clearConsoleCache empties the console's query cache. Every operator action clears that cache.
// This function uses a harmless action: it resumes an account that is not paused.
func clearConsoleCache(b *testing.B, handler http.Handler) {
	r := httptest.NewRequest(http.MethodPost, "/resume", strings.NewReader("kind=account&name=shop0"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	serveLocally(b, handler, r, http.StatusSeeOther)
}

func serveLocally(b *testing.B, handler http.Handler, r *http.Request, status int) {
	w := httptest.NewRecorder()
	r.Host, r.RemoteAddr = "127.0.0.1", "127.0.0.1:1"
	if handler.ServeHTTP(w, r); w.Code != status {
		b.Fatalf("status of %s = %d, want %d", r.URL, w.Code, status)
	}
}

// processorTime returns the CPU time that the whole process uses while f runs.
func processorTime(b *testing.B, f func()) time.Duration {
	used := func() time.Duration {
		var u syscall.Rusage
		benchMust(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	before := used()
	f()
	return used() - before
}

func benchMust(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// startConsoleBenchNode starts a node with so many accounts and a generated journal (the
// searchable message history).
func startConsoleBenchNode(b *testing.B, accounts int, dayFiles []string) *node.Node {
	const anyPort = "127.0.0.1:0"
	log := slog.New(slog.DiscardHandler)
	sim, err := startSimulator(b.Context(), anyPort, devFlags{}, log)
	benchMust(b, err)
	b.Cleanup(sim.stop)
	opts, err := devOptions(devFlags{smpp: anyPort, http: anyPort, callback: anyPort, cluster: anyPort, data: b.TempDir()}, sim.addr)
	benchMust(b, err)
	hash := regexp.MustCompile(`\$argon2id[^"]+`).Find(opts.Policy)
	opts.Log, opts.Policy = log, consoleBenchPolicy(sim.addr, hash, accounts)
	opts.Journal.Retention = configs.Duration(366 * 24 * time.Hour)
	dir := filepath.Join(opts.DataDir, node.JournalName)
	benchMust(b, os.Mkdir(dir, 0o700))
	for _, path := range dayFiles {
		day, err := os.ReadFile(path)
		benchMust(b, errors.Join(err, os.WriteFile(filepath.Join(dir, filepath.Base(path)), day, 0o600)))
	}
	n, err := node.Start(context.WithoutCancel(b.Context()), opts)
	benchMust(b, err)
	b.Cleanup(func() { benchMust(b, n.Wait(b.Context())) })
	return n
}

func consoleBenchPolicy(endpoint string, hash []byte, accounts int) []byte {
	var doc strings.Builder
	fmt.Fprintf(&doc, "signatures: [阿里云测试]\nsync: {every: 0s}\nroutes: [{name: main, kind: dysmsapi, endpoint: %q, plain: true}]\ntemplates:\n", endpoint)
	for i := range consoleBenchTemplates {
		fmt.Fprintf(&doc, "- {code: SMS_%d, class: otp, text: \"服务%d的验证码是${code}。\"}\n", 100_000_000+i, i)
	}
	doc.WriteString("accounts:\n")
	for i := range accounts {
		fmt.Fprintf(&doc, "- {system_id: shop%d, password_hash: %q}\n", i, hash)
	}
	return []byte(doc.String())
}

// A benchRecords is the size of a generated journal.
type benchRecords struct{ days, messages, accounts int }

// generateJournal fills a journal with messages. Their timestamps are evenly spaced and end at
// the current time. The result lists the journal's files, one for each day.
func generateJournal(b *testing.B, dir string, size benchRecords) (files []string) {
	const batchSize = 10_000
	span := time.Duration(size.days) * 24 * time.Hour
	j, err := journal.Open(journal.Config{Dir: dir, Retention: span + 48*time.Hour})
	benchMust(b, err)
	newest, err := j.Find(b.Context(), journal.Query{Limit: 1})
	benchMust(b, err)
	number, at := uint64(0), time.Now().Add(-span)
	if len(newest.Messages) > 0 {
		number, at = uint64(newest.Messages[0].Number), newest.Messages[0].AcceptedAt
	}
	random := rand.New(rand.NewPCG(1, number))
	for now := time.Now(); at.Before(now); {
		batch := store.StepBatch{Lineage: store.Lineage{1}, Previous: store.Lineage{1}, First: number + 1, From: at.UnixMilli()}
		for i := 0; i < batchSize && at.Before(now); i++ {
			number, at = number+1, at.Add(span/time.Duration(size.messages))
			addGeneratedMessage(&batch, random, size.accounts, number, at)
		}
		batch.Last, batch.Until = number, at.UnixMilli()
		benchMust(b, j.Append(&batch))
	}
	benchMust(b, j.Sync(b.Context()))
	for _, day := range j.Days() {
		files = append(files, j.Path(day))
	}
	benchMust(b, j.Close())
	return files
}

// addGeneratedMessage adds the journal entries of one message. The first account sends 20% of
// all messages, and the rest is spread evenly over all accounts. Four percent of the messages
// fail.
func addGeneratedMessage(batch *store.StepBatch, random *rand.Rand, accounts int, number uint64, at time.Time) {
	account := random.IntN(accounts)
	if number%5 == 0 {
		account = 0
	}
	s := store.Step{
		Index: number, Number: store.Number(number), AcceptedAt: at.UnixMilli(), Account: fmt.Sprint("shop", account),
		Phone: fmt.Sprint(13_800_000_000 + random.IntN(200_000)), TemplateCode: fmt.Sprint("SMS_", 100_000_000+account%consoleBenchTemplates),
		SignName: "阿里云测试", Class: "otp", Route: "main", Node: "dev", PolicyVersion: 1, Segments: 1, Sent: true,
		OutID: fmt.Sprintf("demo1-1-%x", number), RequestID: fmt.Sprintf("%036X", random.Uint64()), BizID: fmt.Sprintf("9%017d^0", number),
		Outcome: store.OutcomeAccepted, Ending: store.EndDelivered, Err: "000", DoneAt: at.UnixMilli() + 300, Result: store.ReceiptDelivered,
	}
	if k := random.IntN(100); k < 4 {
		s.Ending, s.Err = store.EndUndeliverable, []string{"101", "102", "106", "111"}[k]
	}
	states := []store.State{store.StateAccepted, store.StateSending, store.StateSent, store.StateFinal, store.StateFinal}
	for i, kind := range []store.StepKind{store.StepAccepted, store.StepCall, store.StepAnswer, store.StepEnded, store.StepReceipt} {
		s.Kind, s.State, s.At = kind, states[i], s.AcceptedAt+int64(i)*100
		batch.Add(&s)
	}
}
