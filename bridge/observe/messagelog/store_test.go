package messagelog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

const t0 = 1_800_000_000_007

func newLog(t testing.TB) *Log {
	cfg := configs.DefaultNode().MessageLog
	cfg.File = filepath.Join(t.TempDir(), "messages.log")
	return New(Options{MessageLog: cfg, Log: slog.New(slog.DiscardHandler)})
}

// wantField flushes the message log and checks the given JSON field in every line.
func wantField(t *testing.T, l *Log, field string, want ...string) {
	t.Helper()
	l.flush()
	// The file does not exist until the first line is written, so a read error is ignored.
	b, _ := os.ReadFile(l.file.path)
	var got []string
	for line := range bytes.Lines(b) {
		var fields map[string]any
		if err := json.Unmarshal(line, &fields); err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		got = append(got, fmt.Sprint(fields[field]))
	}
	if !slices.Equal(got, want) {
		t.Errorf("field %s in the log lines = %q, want %q", field, got, want)
	}
}

// A rig holds the store and the message log of the Raft leader n1. The rig records the applied
// Raft entries, so tests can replay them on other nodes.
type rig struct {
	t       testing.TB
	store   *store.Store
	log     *Log
	entries []store.Entry
	now     int64
}

func newRig(t testing.TB) *rig {
	r := &rig{t: t, now: t0}
	r.store, r.log = r.replay("n1", t0)
	r.apply(&store.Raise{Version: store.Version})
	r.apply(&store.Lead{Node: "n1"})
	return r
}

// replay simulates a node that started at the given time. It creates a store and a message log,
// and then applies all recorded Raft entries.
func (r *rig) replay(node string, started int64) (*store.Store, *Log) {
	s, l := statetest.OpenStore(r.t), newLog(r.t)
	r.t.Cleanup(func() { s.Close() })
	store.ReportFinals(s, node, started, l)
	if _, err := s.Apply(r.entries); err != nil {
		r.t.Fatal(err)
	}
	return s, l
}

func (r *rig) apply(c store.Command) store.Result {
	r.entries = append(r.entries, store.Entry{Index: uint64(len(r.entries) + 1), Term: 1, Command: store.Encode(r.now, c)})
	results, err := r.store.Apply(r.entries[len(r.entries)-1:])
	if err != nil {
		r.t.Fatal(err)
	}
	r.now += 100
	return results[0]
}

func (r *rig) accept(messages ...store.Message) {
	c := &store.Accept{}
	for _, m := range messages {
		m.Account, m.Phone, m.SignName, m.TemplateCode, m.Text = "shop", "13812340000", "商店", "SMS_1", "private"
		c.Messages = append(c.Messages, store.Submission{Message: m, Charges: -1})
	}
	r.apply(c)
}

func (r *rig) waiting() []store.DueItem {
	items, _, err := r.store.DueOf(store.ActionSend, "shop", store.DueCursor{}, r.now, 100)
	if err != nil {
		r.t.Fatal(err)
	}
	return items
}

func (r *rig) cancel(items []store.DueItem) {
	for _, it := range items {
		r.apply(&store.Close{Items: []store.CloseItem{{Number: it.Number, Revision: it.Status.Revision, Ending: store.EndDeleted}}})
	}
}

// send records one message in the store as accepted and sent. It returns a command with the
// message's delivery report, for the caller to apply.
func (r *rig) send() *store.Report {
	r.accept(store.Message{})
	it := r.waiting()[0]
	members := []store.BeginMember{{Number: it.Number, Revision: it.Status.Revision, Phone: "13812340000", Segments: 2, Charges: -1}}
	begin := &store.Begin{Attempts: []store.BeginAttempt{{Route: "main", CallBy: r.now + 1000, Charges: -1, Members: members}}}
	id := r.apply(begin).(*store.BeginResult).Attempts[0].ID
	r.apply(&store.Finish{Outcomes: []store.Outcome{{Attempt: id, Kind: store.OutcomeAccepted, BizID: "9^0", DueAt: r.now + 1000}}})
	return &store.Report{Reports: []store.DeliveryReport{{Attempt: id, Number: it.Number, Ending: store.EndDelivered, Err: "000", Code: "DELIVERED"}}}
}

func TestLineOfADeliveredMessage(t *testing.T) {
	r := newRig(t)
	r.log.opts.TraceID = func(*store.FinalMessage) string { return "abc" }
	report := r.send()
	r.apply(report)
	r.apply(report)
	r.log.flush()
	want := `{"time":"2027-01-15T08:00:00.507Z","message_id":"0000000001","system_id":"shop","receiver":"138****0000",` +
		`"templateId":"SMS_1","signName":"商店","sms_size":2,"status":4,"stat":"DELIVRD","err":"000","code":"DELIVERED",` +
		`"route":"main","out_id":"sms-1-1","biz_id":"9^0","attempts":1,"accepted":"2027-01-15T08:00:00.207Z",` +
		`"sent":"2027-01-15T08:00:00.307Z","ended":"2027-01-15T08:00:00.507Z","trace_id":"abc"}` + "\n"
	if got, err := os.ReadFile(r.log.file.path); string(got) != want {
		t.Errorf("file = %s, %v\nwant   %s", got, err, want)
	}
}

func TestOneLinePerClusterAndNoneAtAReplay(t *testing.T) {
	r := newRig(t)
	r.apply(r.send())
	report := r.send()
	r.apply(&store.Lead{Node: "n2"})
	r.apply(report)
	wantField(t, r.log, "message_id", "0000000001")
	_, nextLeader := r.replay("n2", t0)
	wantField(t, nextLeader, "message_id", "0000000002")
	_, follower := r.replay("n3", t0)
	wantField(t, follower, "message_id")
	_, rebuilt := r.replay("n1", r.now)
	wantField(t, rebuilt, "message_id")
}

func TestLinesHaveTheClientsMessageID(t *testing.T) {
	r := newRig(t)
	part := func(ref uint16, total, seq uint8) store.Message {
		return store.Message{Segment: store.Segment{Ref: ref, Total: total, Seq: seq}, Expires: t0 + 60_000}
	}
	r.accept(part(1, 2, 1), part(1, 2, 2))                  // parts 1 and 2, joined into message 3
	r.accept(store.Message{}, store.Message{Grouped: true}) // messages 4 and 5 come from one submit_multi
	r.accept(part(2, 3, 1), part(2, 3, 2))                  // messages 6 and 7 are parts of an incomplete long message
	r.cancel(r.waiting())
	incomplete, err := r.store.Due(store.ActionParts, 2*t0, 100)
	if err != nil {
		t.Fatal(err)
	}
	r.cancel(incomplete)
	wantField(t, r.log, "message_id", "0000000001", "0000000004", "0000000004", "0000000006")
	wantField(t, r.log, "status", "5", "5", "5", "5")
}

func TestOutIDKeepsItsEpochAfterARecovery(t *testing.T) {
	r := newRig(t)
	report := r.send()
	r.apply(&store.Recover{Leap: 1, DueAt: r.now})
	r.apply(&store.Lead{Node: "n1"})
	r.apply(report)
	r.apply(r.send())
	wantField(t, r.log, "out_id", "sms-1-1", "sms-2-3")
}
