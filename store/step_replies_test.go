package store

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// logReplies appends the steps of replies to a list. It fails the test if the batches have a gap.
func (h *harness) logReplies(t *testing.T, steps *[]ReplyStep) {
	h.logSteps(false)
	last := LastSeq(h.Store)
	ReportReplies(h.Store, func(b *ReplyBatch) {
		if b.From != last {
			t.Errorf("a batch begins at %d, want %d", b.From, last)
		}
		last = b.To
		*steps = append(*steps, b.Steps...)
	})
}

// The replica commits in other batches, and restarts between them.
func TestReplyStepsAreTheSameOnAllNodes(t *testing.T) {
	h, replica := newHarness(t), newHarness(t)
	var got, want []ReplyStep
	h.logReplies(t, &want)
	d := &driver{h: h, rnd: rand.New(rand.NewPCG(1, 29)), inc: 1}
	var log []Entry
	apply := func(c Command) {
		h.apply(c)
		log = append(log, Entry{Index: h.index, Term: 1, Command: Encode(h.now, c)})
	}
	handle := func() Command {
		account, seq := d.outboxEntry()
		return &Delivered{Account: account, Seqs: []uint64{seq}}
	}
	apply(&Raise{Version: Version})
	for range 200 {
		apply([]func() Command{d.incoming, d.incoming, d.refuse, d.passOn, handle}[d.pick(5)]())
	}
	for end := 0; end < len(log); replica.restart() {
		end = min(len(log), end+1+d.pick(40))
		replica.logReplies(t, &got)
		if _, err := replica.Apply(log[:end]); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the replica's %d steps differ from the %d original steps", len(got), len(want))
	}
	for _, end := range []string{"", ReplyPassedOn, ReplyHandled, ReplyExpired, ReplyRefused} {
		if !slices.ContainsFunc(want, func(s ReplyStep) bool { return s.End == end }) {
			t.Errorf("no step has the end %q", end)
		}
	}
}
