package store

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
)

// A step records one event in the history of a message. The store reports steps in batches, and
// a stepLog collects both the steps and the batches.
type stepLog struct {
	batches []StepBatch
	steps   []Step
}

// logSteps records the steps that the store reports. It encodes and decodes each batch, to test
// the encoding too.
func (h *harness) logSteps(texts bool) *stepLog {
	l := &stepLog{}
	ReportSteps(h.Store, texts, func(reported *StepBatch) error {
		b, err := DecodeStepBatch(append(reported.AppendHeader(nil), reported.Steps...))
		l.batches = append(l.batches, b)
		for s, err := range b.All() {
			if err != nil {
				return err
			}
			if s.Index < b.First || s.Index > b.Last {
				return fmt.Errorf("the batch of entries %d to %d has a step of entry %d", b.First, b.Last, s.Index)
			}
			l.steps = append(l.steps, *s)
		}
		return err
	})
	return l
}

// take returns the recorded steps and clears the list.
func (l *stepLog) take() (steps []Step) {
	steps, l.steps = l.steps, nil
	return steps
}

// nextWithSteps returns a random store command, like driver.next. Its choices include the
// commands and fields that need cluster version StepsVersion.
func (d *driver) nextWithSteps() Command {
	switch {
	case d.h.index == 0:
		return &Raise{Version: Version}
	case d.chance(1):
		d.h.now -= 10_000
		return &Rewind{To: d.h.now}
	}
	c := d.next()
	switch c := c.(type) {
	case *Accept:
		for i := range c.Messages {
			c.Messages[i].Message.PartsTimeout = int64(c.Messages[i].Message.Segment.Ref) * 60_000
		}
	case *Found:
		if list, _ := d.h.Unresolved(0, 1); len(list) > 0 {
			c.Items[0].Number, c.Items[0].Revision = list[0].Number, list[0].Status.Revision
		}
	case *Finish:
		c.brief = !d.chance(50)
	case *Delivered:
		c.brief = !d.chance(50)
	}
	return c
}

// allStatuses returns the status of each message. The owners result maps each undelivered
// receipt's Seq to a message number.
func (h *harness) allStatuses() (statuses map[Number]Status, owners map[uint64]Number) {
	statuses, owners = map[Number]Status{}, map[uint64]Number{}
	waiting := append(h.outbox("shop"), h.outbox("bank")...)
	for n := Number(1); n <= Number(h.machine.meta.nextNumber); n++ {
		if _, s, err := h.Lookup(n); err == nil {
			statuses[n] = s
			if slices.ContainsFunc(waiting, func(r Receipt) bool { return r.Seq == s.Receipt }) {
				owners[s.Receipt] = n
			}
		}
	}
	return statuses, owners
}

func TestEveryChangeHasAStep(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	reasons := map[Reason]bool{}
	for seed := range uint64(8) {
		h := newHarness(t)
		l, d := h.logSteps(false), &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 26)), inc: 1}
		before, waited := h.allStatuses()
		for range 400 {
			c := d.nextWithSteps()
			h.apply(c)
			after, waiting := h.allStatuses()
			byMessage := map[Number][]Step{}
			for _, s := range l.take() {
				byMessage[s.Number], reasons[s.Reason] = append(byMessage[s.Number], s), true
			}
			for n, status := range after {
				left := waited[status.Receipt] == n && waiting[status.Receipt] == 0
				if err := checkSteps(c, byMessage[n], before[n], status, left); err != nil {
					t.Fatalf("seed %d, entry %d (%T), message %s: %v\nsteps: %+v", seed, h.index, c, n, err, byMessage[n])
				}
			}
			before, waited = after, waiting
		}
	}
	for r := ReasonLimit; r <= ReasonClock; r++ {
		if !reasons[r] {
			t.Errorf("no command caused a step with the reason %s", r)
		}
	}
}

// checkSteps compares the steps of one message with the change that command c made.
func checkSteps(c Command, steps []Step, was, is Status, receiptLeft bool) error {
	count := map[StepKind]int{}
	for _, s := range steps {
		count[s.Kind]++
		if s.AcceptedAt != is.AcceptedAt || s.Reason == ReasonClock && s.OldAcceptedAt != was.AcceptedAt {
			return fmt.Errorf("a step has the wrong AcceptedAt or OldAcceptedAt; the status had %d and now has %d", was.AcceptedAt, is.AcceptedAt)
		}
	}
	for kind, want := range map[StepKind]bool{
		StepAccepted: was.Revision == 0, StepCall: is.Tries > was.Tries,
		StepEnded: was.State != StateFinal && is.State == StateFinal, StepReceipt: receiptLeft,
	} {
		if count[kind] > 1 || (count[kind] == 1) != want {
			return fmt.Errorf("got %d steps of kind %s; exactly one expected: %t", count[kind], kind, want)
		}
	}
	_, query := c.(*Found)
	switch changes := int(is.Revision - was.Revision); {
	case query && was.State == is.State: // The command only rescheduled the next status query, so no step is required.
	case len(steps) < changes || len(steps)-count[StepAnswer]-count[StepReceipt] > changes:
		return fmt.Errorf("steps = %d, want one for each of %d changes", len(steps), changes)
	case len(steps) > 0 && steps[len(steps)-1].State != is.State:
		return fmt.Errorf("the last step has the wrong State, want %s", is.State)
	}
	return nil
}

// The replica here commits in different batches, restarts and replays entries. It must still
// report the same steps as the original store. A third store reports no steps, and must reach
// the same state as the original.
func TestStepsAreTheSameOnAllNodes(t *testing.T) {
	for seed := range uint64(4) {
		h, replica, silent := newHarness(t), newHarness(t), newHarness(t)
		want, d := h.logSteps(true), &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 27)), inc: 1}
		var log []Entry
		for range 400 {
			c := d.nextWithSteps()
			h.apply(c)
			log = append(log, Entry{Index: h.index, Term: 1, Command: Encode(h.now, c)})
		}
		var got []Step
		for end := 0; end < len(log); replica.restart() {
			end = min(len(log), end+1+d.pick(80))
			l := replica.logSteps(true)
			if _, err := replica.Apply(log[:end]); err != nil {
				t.Fatal(err)
			}
			got = append(got, l.steps...)
		}
		if len(got) == 0 || !slices.Equal(got, want.steps) {
			t.Errorf("seed %d: the replica's %d steps differ from the %d original steps", seed, len(got), len(want.steps))
		}
		if _, err := silent.Apply(log); err != nil || silent.sum() != h.sum() {
			t.Errorf("seed %d: a store that reports no steps has a different state; error = %v", seed, err)
		}
	}
}

func TestStepsDiskFails(t *testing.T) {
	h := newNamed(t)
	var written []byte // The callback simulates a write that stores the data but returns an error.
	ReportSteps(h.Store, false, func(b *StepBatch) error {
		written = bytes.Clone(b.Steps)
		return syscall.ENOSPC
	})
	log := []Entry{{Index: 2, Term: 1, Command: Encode(t0, benchAccept(2))}}
	for _, entries := range [][]Entry{log, {{Index: 3, Term: 1}}} {
		if _, err := h.Apply(entries); !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("Apply of entry %d = %v, want ENOSPC", entries[0].Index, err)
		}
	}
	h.restart()
	if index, _ := h.Applied(); index != 1 {
		t.Fatalf("applied index = %d, want 1: an entry must not be committed if its steps were not written", index)
	}
	l := h.logSteps(false)
	if _, err := h.Apply(log); err != nil || len(l.steps) != 2 || !bytes.Equal(l.batches[0].Steps, written) {
		t.Errorf("replay: error = %v, steps = %+v; want the two steps of the failed commit", err, l.steps)
	}
}

func TestBatchesShowLineagesAndGaps(t *testing.T) {
	var log []Entry
	for i, c := range []Command{
		&Genesis{ClusterID: "test", Lineage: Lineage{1}}, &Raise{Version: Version}, benchAccept(1),
		&Recover{Lineage: Lineage{2}}, &Mark{}, &Mark{},
	} { // The indexes have gaps, as in production, where Raft's internal entries never reach the store.
		log = append(log, Entry{Index: uint64(2*i + 2), Term: 1, Command: Encode(int64(100+i), c)})
	}
	h, other := newHarness(t), newHarness(t)
	l := h.logSteps(false)
	_, err1 := h.Apply(log[:4])
	_, err2 := other.Apply(log[:5])
	err3 := errors.Join(other.Store.Close(), h.RestoreFile(other.path))
	if _, err := h.Apply(log); errors.Join(err1, err2, err3, err) != nil {
		t.Fatal(err1, err2, err3, err)
	}
	var got []string
	for _, b := range l.batches {
		got = append(got, fmt.Sprintf("lineage %d>%d index %d-%d time %d-%d", b.Previous[0], b.Lineage[0], b.First, b.Last, b.From, b.Until))
	}
	want := []string{"lineage 0>1 index 1-6 time 0-102", "lineage 1>2 index 7-8 time 102-103", "lineage 2>2 index 11-12 time 104-105"}
	if !slices.Equal(got, want) || len(l.steps) != 2 {
		t.Errorf("batches = %q with %d steps, want %q with 2", got, len(l.steps), want)
	}
}

// A StepEnded must contain all details of the message, even if step reporting began after the
// message was sent.
func TestEndedStepIsComplete(t *testing.T) {
	h, m := newNamed(t), message("shop")
	m.SignName, m.Shape, m.Grouped = "sign", ShapeDec10, true
	n := h.accept(m, m)[1]
	h.now += 10
	h.apply(&Begin{Attempts: []BeginAttempt{{Route: "main", Charges: -1, Members: []BeginMember{{Number: n, Revision: 1, Segments: 2, Charges: -1}}}}})
	h.finish(Outcome{Attempt: 1, Kind: OutcomeAccepted, BizID: "b^0"})
	l := h.logSteps(true)
	h.now += 20
	h.report(DeliveryReport{Number: n, Attempt: 1, Ending: EndUndeliverable, Err: "119", Code: "MK:0012", DoneAt: t0 + 20})
	want := Step{
		Kind: StepEnded, Index: 5, At: t0 + 30, Number: n, AcceptedAt: t0, State: StateFinal, Account: "shop", Phone: m.Phone,
		Class: "otp", SignName: "sign", TemplateCode: "SMS_1", Shape: ShapeDec10, Head: 1, Attempt: 1, Route: "main", Segments: 2, Tries: 1,
		CalledAt: t0 + 10, Sent: true, BizID: "b^0", Err: "119", Code: "MK:0012", Ending: EndUndeliverable, DoneAt: t0 + 20, Queued: true,
	}
	if !slices.Equal(l.steps, []Step{want}) {
		t.Errorf("steps = %+v\nwant %+v", l.steps, want)
	}
}

func TestEndedStepHasTheTemplateOfTheCall(t *testing.T) {
	h := newNamed(t)
	n := h.accept(message("shop"))[0]
	h.apply(&Begin{Attempts: []BeginAttempt{{Route: "main", Template: "SMS_2", Charges: -1, Members: []BeginMember{{Number: n, Revision: 1, Charges: -1}}}}})
	h.finish(Outcome{Attempt: 1, Kind: OutcomeAccepted, BizID: "b^0"})
	l := h.logSteps(false)
	h.report(DeliveryReport{Number: n, Attempt: 1, Ending: EndDelivered})
	if len(l.steps) != 1 || l.steps[0].TemplateCode != "SMS_2" {
		t.Errorf("steps = %+v, want one with the template SMS_2", l.steps)
	}
}

func TestAcceptedStepHasTextsOnlyOnRequest(t *testing.T) {
	for _, texts := range []bool{false, true} {
		h, m := newNamed(t), message("shop")
		h.apply(&PutPolicy{Doc: []byte("a")})
		l := h.logSteps(texts)
		m.Grouped, m.PolicyVersion, m.Digest = true, 1, [16]byte{7}
		h.accept(message("shop"), m)
		want := Step{
			Kind: StepAccepted, Index: 3, At: t0, Number: 2, AcceptedAt: t0, State: StateAccepted, Account: "shop", Phone: m.Phone,
			Class: "otp", TemplateCode: "SMS_1", PolicyVersion: 1, Head: 1, Node: "n1", Digest: m.Digest, DataCoding: 8, DueAt: t0,
		}
		if texts {
			want.Text, want.Params = m.Text, m.Params
		}
		if l.steps[1] != want {
			t.Errorf("texts = %t: step = %+v\nwant %+v", texts, l.steps[1], want)
		}
	}
}

// An older program cannot read a step with a ref, so refs wait for the cluster version.
func TestAcceptedStepHasRef(t *testing.T) {
	h, m := newNamed(t), message("shop")
	l := h.logSteps(false)
	m.Digest, m.Echo = [16]byte{7}, "\x02\x04\x00\x02\x14\x05"+"\x14\x05\x00\x0fhashhashorder-1"
	h.accept(m)
	h.apply(&Raise{Version: RefVersion})
	m.Digest[1]++
	h.accept(m)
	if len(l.steps) != 2 || l.steps[0].Ref != "" || l.steps[1].Ref != "order-1" || l.steps[1].Digest != m.Digest {
		t.Errorf("steps = %+v, want only the second with the ref", l.steps)
	}
}

// A delivery report may arrive before the API's response is recorded. The test then records the
// response twice, and expects exactly one step.
func TestLateAnswerHasOneStep(t *testing.T) {
	h := newNamed(t)
	n := h.accept(message("shop"))[0]
	id := h.begin(n).ID
	h.report(DeliveryReport{Number: n, Attempt: id, Ending: EndDelivered})
	l := h.logSteps(false)
	for range 2 {
		h.finish(Outcome{Attempt: id, Kind: OutcomeAccepted, BizID: "b^0"})
	}
	if len(l.steps) != 1 || l.steps[0].BizID != "b^0" || l.steps[0].State != StateFinal {
		t.Errorf("steps = %+v, want one StepAnswer with the BizID and StateFinal", l.steps)
	}
}

func TestStepsLeadFromPartsToTheirWhole(t *testing.T) {
	h, first, second := newNamed(t), message("shop"), message("shop")
	first.Segment, second.Segment = Segment{Total: 2, Seq: 1}, Segment{Total: 2, Seq: 2}
	l := h.logSteps(false)
	h.accept(second, first)
	var got []string
	for _, s := range l.steps {
		got = append(got, fmt.Sprintf("%d %s %d/%d in %d", s.Number, s.Kind, s.Part, s.Parts, s.Whole))
	}
	want := []string{"1 accepted 2/2 in 0", "2 accepted 1/2 in 0", "3 accepted 0/2 in 0", "2 change 0/0 in 3", "1 change 0/0 in 3"}
	if !slices.Equal(got, want) {
		t.Errorf("steps = %q, want %q", got, want)
	}
}

func TestHoldHasAStep(t *testing.T) {
	h := newNamed(t)
	h.apply(&Raise{Version: Version})
	h.accept(message("shop"))
	l := h.logSteps(false)
	h.apply(&Skip{})
	h.apply(&Hold{Attempt: 1})
	if len(l.steps) != 1 || l.steps[0].Reason != ReasonHeld {
		t.Errorf("steps = %+v, want one step with ReasonHeld", l.steps)
	}
}

// BenchmarkAcceptedStep measures how long it takes to record a StepAccepted. Compare the result
// with BenchmarkApplyAccept.
func BenchmarkAcceptedStep(b *testing.B) {
	m := benchMessage(1)
	raw := appendMessage(nil, &m)
	r := newStepRecorder(&stepsReporter{}, &txn{machine: &machine{}, at: t0})
	v := (&decoder{b: raw}).view()
	r.beginEntry(1 << 24)
	start := cpuTime(b)
	for b.Loop() {
		r.batch.Steps = r.batch.Steps[:0]
		r.accepted(1<<24, raw, &v, &Status{State: StateAccepted, Action: ActionSend, AcceptedAt: t0, DueAt: t0})
	}
	b.ReportMetric(float64(cpuTime(b)-start)/float64(b.N), "cpu-ns/message")
	b.ReportMetric(float64(len(r.batch.Steps)), "bytes/message")
}
