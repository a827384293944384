package journal

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

const deliveredLines = `0 accepted a
1000 call main demo1-1-10003f 2
2000 answer accepted OK 0B6D4F11-7C1E-09A2-B3C4-5D6E7F8091A2 900619746936498440^0
3000 ended delivered 000 DELIVERED 2500
4000 receipt delivered a
`

func TestImportIsRepeated(t *testing.T) {
	var priceErr error
	r := newImportRig(t, func(c *Config) {
		c.Cost = func(uint64, string, string, int) (int64, error) {
			defer func() { priceErr = nil }()
			return 90, priceErr
		}
	})
	life := slices.Concat(deliveredSteps(1, importNoon)[:1], deliveredSteps(2, importNoon))
	r.must(r.Append(r.batch(life[:4]...)))
	path := r.steps.current.path
	raw, err := os.ReadFile(path)
	r.must(err)

	priceErr = errors.New("the import fails after its first row")
	r.steps.cut(true)
	r.feed(life[4]) // This step is in the next file, and must wait too.
	r.expect(importNoon, "SELECT count(*) FROM messages", "0")
	r.must(r.Sync(t.Context()))

	// The journal deletes a file of steps after importing it into SQLite. Simulate a crash just
	// before that deletion. After the restart, Raft replays some of the same steps, followed by
	// new ones.
	r.must(os.WriteFile(path, raw, 0o600))
	r.restart()
	r.last = store.StepBatch{}
	r.batch(life[:2]...)
	r.feed(life[2:]...)
	r.expect(importNoon, "SELECT state, segments, cost, handset_ms, steps FROM messages WHERE number = 2", "delivered 2 90 2500 "+deliveredLines)
	r.expectGaps()
	if r.Backlog() != 0 {
		t.Errorf("backlog = %d bytes, want 0", r.Backlog())
	}
}

// A named pipe takes writes, but its sync fails. So it shows whether a write is synced.
func TestFilesArePrivateAndSynced(t *testing.T) {
	r, day := newImportRig(t), dayAt(importNoon)
	r.must(r.Append(r.batch()))
	r.must(r.writeDay(day, func(conn *sqlite3.Conn) error {
		names, _ := os.ReadDir(r.cfg.Dir)
		for _, name := range names {
			if info, err := name.Info(); err != nil || info.Mode() != 0o600 && filepath.Ext(name.Name()) != ".db-shm" { // only locks and page numbers
				t.Errorf("file %v, error = %v; want mode 0600", info, err)
			}
		}
		return conn.Exec("CREATE TABLE seen AS SELECT * FROM pragma_synchronous")
	}))
	r.expect(importNoon, "SELECT * FROM seen", "2") // FULL
	path := r.progress.path + ".new"
	r.must(syscall.Mkfifo(path, 0o600))
	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	r.must(errors.Join(err, r.steps.file.Close()))
	r.steps.file = pipe
	errs := []error{r.progress.save(r.progress.get()), r.installDay(day, path), r.Append(r.batch())}
	r.steps.cut(true) // A new file does not end the failure.
	if errs = append(errs, r.Append(r.batch())); slices.Contains(errs, nil) {
		t.Errorf("errors of the progress, a new day, a batch and the next batch = %v, want four", errs)
	}
}

func TestTornStepsFile(t *testing.T) {
	for name, tear := range map[string]func(raw []byte, second int64) []byte{
		"in the header": func(raw []byte, second int64) []byte { return raw[:second+3] },
		"in the steps":  func(raw []byte, _ int64) []byte { return raw[:len(raw)-1] },
		"zeros":         func(raw []byte, second int64) []byte { clear(raw[second:]); return raw },
		"changed byte":  func(raw []byte, _ int64) []byte { raw[len(raw)-1]++; return raw },
	} {
		t.Run(name, func(t *testing.T) {
			r, life := newImportRig(t), deliveredSteps(1, importNoon)
			r.must(r.Append(r.batch(life[:2]...)))
			file, torn := r.steps.current, r.batch(life[2:]...)
			r.must(r.Append(torn))
			raw, err := os.ReadFile(file.path)
			r.must(errors.Join(err, os.WriteFile(file.path, tear(raw, file.size), 0o600)))
			r.restart()
			r.must(errors.Join(r.Append(torn), r.Sync(t.Context())))
			r.expect(importNoon, "SELECT steps FROM messages", deliveredLines)
			r.expectGaps()
		})
	}
}

func TestImportNamesGaps(t *testing.T) {
	r, old := newImportRig(t), deliveredSteps(2, importNoon)
	// The journal never gets this batch. This simulates steps from the time before the journal
	// existed.
	r.batch(old[:2]...)
	r.feed(append(old[2:], deliveredSteps(1, importNoon)[4])...)
	r.expect(importNoon, "SELECT number, system_id, phone, state, cost FROM messages", "2 shop 13800096542 delivered 90")

	open := deliveredSteps(3, importNoon+10_000)
	r.feed(slices.Concat(open[:3], deliveredSteps(4, importNoon+20_000))...)
	// The journal never gets this batch either. This simulates steps that a node misses when it
	// installs a Raft snapshot.
	r.batch(slices.Concat(open[3:], deliveredSteps(5, importNoon+30_000))...)
	r.feed(deliveredSteps(6, importNoon+40_000)...)
	r.restart()
	gaps := []int64{r.FirstDay().Start().UnixMilli(), importNoon + 1001, importNoon + 10_000, importNoon + 34_001}
	r.expectGaps(gaps...)

	// Reuse some Raft log indexes. This happens when a node starts from an old copy of its
	// state.
	r.last.Last -= 10
	r.feed(deliveredSteps(7, importNoon+50_000)...)
	r.expectGaps(append(gaps, importNoon+44_000, importNoon+54_001)...)
	// Such a node also uses a number again, which overwrites the earlier message.
	r.last.Last += 5
	r.feed(deliveredSteps(6, importNoon+60_000)...)
	r.expectGaps(append(gaps, importNoon+40_000, importNoon+40_001, importNoon+44_000, importNoon+54_001)...)
}

func TestDeletedDayFileIsAGap(t *testing.T) {
	r, day := newImportRig(t), dayAt(importNoon)
	r.feed(deliveredSteps(1, importNoon)...)
	r.must(os.Remove(r.Path(day)))
	r.restart()
	r.feed(deliveredSteps(2, importNoon+10_000)...)
	r.expectGaps(day.Start().UnixMilli(), importNoon+4001)
	r.must(os.Truncate(r.progress.path, 9)) // All earlier messages are now in doubt.
	r.restart()
	r.feed(deliveredSteps(3, importNoon+20_000)...)
	r.expectGaps((day - 154).Start().UnixMilli(), importNoon+14_001) // 155 days before the rig's clock
}

// Two journals import the same steps (message events) into SQLite. One imports all at once, and
// the other 50 at a time. Both must end up with the same message rows, and the summary tables
// must match the rows.
func TestImportedCountsEqualTheRows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var steps []store.Step
	for n := range 100 {
		steps = append(steps, deliveredSteps(n+1, importNoon)[n%4])
	}
	for range 600 {
		s := deliveredSteps(1+random.IntN(100), importNoon)[1+random.IntN(4)]
		s.TemplateCode, s.Route, s.Err = "ABC"[random.IntN(4):], "xy"[random.IntN(2):], "012"[random.IntN(3):]
		s.Ending, s.Sent = store.Ending(2+random.IntN(7)), random.IntN(2) == 0
		if random.IntN(20) == 0 {
			s.Kind, s.Reason, s.State, s.Whole = store.StepChange, store.ReasonJoined, store.StateJoined, 999
		}
		steps = append(steps, s)
	}
	once, often := newImportRig(t), newImportRig(t)
	once.feed(steps...)
	for some := range slices.Chunk(steps, 50) {
		often.feed(some...)
	}
	often.expect(importNoon, "SELECT * FROM messages", once.query(importNoon, "SELECT * FROM messages"))
}

func TestImportOfASecondEnd(t *testing.T) {
	r := newImportRig(t)
	for n, ends := range [][2]store.Ending{
		{store.EndDelivered, store.EndExpired}, {store.EndUndeliverable, store.EndUnknown}, {store.EndUnknown, store.EndDelivered},
	} {
		end := deliveredSteps(n+1, importNoon)[3]
		end.DoneAt += int64(n-1) * 9000 // The provider's clock is behind, right or ahead.
		for _, end.Ending = range ends {
			r.feed(end)
		}
	}
	r.expect(importNoon, "SELECT state, cost, handset_ms FROM messages", "delivered 90 0 failed 90 0 delivered 90 3000")
}

func TestImportFollowsARewind(t *testing.T) {
	const future = importNoon + 400*dayMillis
	r, life := newImportRig(t), deliveredSteps(1, future)
	clock := life[3]
	clock.Kind, clock.Reason, clock.OldAcceptedAt, clock.AcceptedAt, clock.At = store.StepChange, store.ReasonClock, future, importNoon, importNoon
	r.feed(life[:2]...)
	r.feed(append(life[2:], clock)...)
	r.expect(future, "SELECT count(*) FROM messages", "0")
	r.expect(importNoon, "SELECT state, ended - accepted, steps FROM messages", "delivered 0 "+deliveredLines+"0 change final clock\n")
}

func TestBadDayDoesNotStopTheImport(t *testing.T) {
	r, life, day := newImportRig(t), deliveredSteps(1, importNoon), dayAt(importNoon)
	r.feed(life[0])
	good := r.Path(day) + ".copy"
	r.must(errors.Join(os.Rename(r.Path(day), good), os.WriteFile(r.Path(day), bytes.Repeat([]byte("bad"), 4096), 0o600)))
	for i, s := range life[1:] {
		r.feed(append(deliveredSteps(2+i, importNoon+dayMillis), s)...)
	}
	r.expect(importNoon+dayMillis, "SELECT count(*) FROM messages", "4")
	r.expectGaps(day.Start().UnixMilli(), day.End().UnixMilli())
	if err := r.Faults()[day]; !errors.Is(err, sqlite3.NOTADB) {
		t.Errorf("Faults reports %v for the damaged day, want NOTADB", err)
	}
	r.expectGauges(map[string]float64{"unwritable_files": 1, "backlog_bytes": float64(r.Backlog()), "missing_seconds": 86400})
	r.restart()
	hold, err := r.Hold(t.Context())
	r.must(errors.Join(err, r.installDay(day, good)))
	hold.Release()
	r.must(r.Sync(t.Context()))
	r.expect(importNoon, "SELECT steps FROM messages", deliveredLines)
	r.expect(importNoon+dayMillis, "SELECT count(*), steps FROM messages GROUP BY steps", "4 "+deliveredLines)
	r.expectGaps()
	// The file of a later release is not damaged, but must not be written.
	r.must(r.writeDay(day, func(conn *sqlite3.Conn) error { return conn.Exec("PRAGMA user_version = 3") }))
	r.feed(deliveredSteps(9, importNoon)...)
	r.expectGaps(day.Start().UnixMilli(), day.End().UnixMilli())
}

func TestStepLinesKeepEveryField(t *testing.T) {
	later := time.UnixMilli(9).UTC()
	for _, odd := range []string{"", "-", "a -", "100%", "a\n0 ended", "关机\u3000\xff", "\x1b[2J+"} {
		s := store.Step{
			Node: "a", Route: "main", OutID: "out", Segments: 2, Code: odd, RequestID: "req", BizID: "biz", Err: "101", DueAt: 9, DoneAt: 9,
			State: store.StateRetry, Outcome: store.OutcomeRejected, Reason: store.ReasonLimit, Ending: store.EndUnknown,
			Result: store.ReceiptRefused, CommandStatus: 0x58,
		}
		for i, want := range []Event{
			{Step: "accepted", Node: "a"},
			{Step: "call", Route: "main", OutID: "out", Segments: 2},
			{Step: "answer", Outcome: "rejected", Code: odd, RequestID: "req", BizID: "biz", NextAt: later},
			{Step: "change", State: "retry", Why: "limit", NextAt: later},
			{Step: "ended", State: "unknown", Err: "101", Code: odd, DoneAt: later, BizID: "biz"},
			{Step: "receipt", Outcome: "refused", Node: "a", Status: "0x00000058"},
		} {
			s.Kind, s.At, want.At = store.StepKind(i+1), 9, later
			if got := ParseSteps(0, string(appendStepLine(nil, &s))); len(got) != 1 || got[0] != want {
				t.Errorf("ParseSteps = %+v, want %+v", got, want)
			}
		}
	}
}

func TestRowNamesTheTemplateThatWasSent(t *testing.T) {
	accepted := store.Step{Kind: store.StepAccepted, TemplateCode: "old"}
	call := store.Step{Kind: store.StepCall, TemplateCode: "new", Route: "main"}
	ended := store.Step{Kind: store.StepEnded, TemplateCode: "new", Route: "main", Ending: store.EndExpired}
	endedWithoutCall := store.Step{Kind: store.StepEnded, TemplateCode: "old", Ending: store.EndExpired}
	corrected := store.Step{Kind: store.StepChange, Reason: store.ReasonClock, TemplateCode: "old", OldAcceptedAt: importNoon}
	replaced := store.Step{Kind: store.StepChange, Reason: store.ReasonReplaced, TemplateCode: "other"}
	r := newImportRig(t)
	for i, tt := range []struct {
		name  string
		steps []store.Step
		want  string
	}{
		{"no call", []store.Step{accepted, endedWithoutCall}, "old"},
		{"a call", []store.Step{accepted, call, ended}, "new"},
		{"the journal missed the call", []store.Step{accepted, ended}, "new"},
		{"the state forgot the call", []store.Step{accepted, call, endedWithoutCall}, "new"},
		{"a corrected clock", []store.Step{accepted, call, ended, corrected}, "new"},
		{"replace_sm after a call", []store.Step{accepted, call, replaced, ended}, "other"},
		{"a second call", []store.Step{accepted, replaced, {Kind: store.StepCall, TemplateCode: "other", Route: "main"}, call}, "new"},
	} {
		for _, s := range tt.steps {
			s.Number, s.At, s.AcceptedAt = store.Number(i+1), importNoon, importNoon
			r.feed(s)
		}
		r.expect(importNoon, fmt.Sprintf("SELECT template_code FROM messages WHERE number = %d -- %s", i+1, tt.name), tt.want)
	}
}
