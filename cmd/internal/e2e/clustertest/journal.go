//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
)

// A listing is the content of one node's message journal.
type listing struct {
	byID map[string]journal.Record // by message_id (a long message has one per part)
	gaps []journal.Gap
}

// checkJournals waits until each node's journal agrees with what the ESMEs and the simulated
// API have recorded. Waiting is necessary because the nodes fill their journals in the
// background.
func (p *player) checkJournals(ctx context.Context) error {
	sent := byKey(p.lab.api.entries(p.mark))
	return each(p.cluster.nodes, func(ctx context.Context, n *node) error {
		var verdict error
		err := eventually(ctx, func() error {
			l, err := n.listJournal(ctx)
			if err != nil {
				return err
			}
			if verdict = p.book.judgeJournal(l, sent); verdict != nil {
				return errors.Join(errors.New("the journal differs from the messages that the API has sent"), pause(ctx, time.Second))
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("the journal of %s: %w", n.id, errors.Join(verdict, err))
		}
		return nil
	})(ctx)
}

// listJournal reads all pages of the node's journal.
func (n *node) listJournal(ctx context.Context) (listing, error) {
	l := listing{byID: map[string]journal.Record{}}
	q := journal.Query{Limit: journal.MaxLimit / 2, Unmasked: true}
	for {
		page, err := adminapi.FindMessages.Call(ctx, n.admin, q, nil)
		if err != nil {
			return l, err
		}
		if page.Behind > 0 {
			continue // each search imports more; ctx ends the wait
		}
		for _, r := range page.Messages {
			for _, id := range append(r.Parts, r.MessageID) {
				l.byID[id] = r
			}
		}
		l.gaps = append(l.gaps, page.Missing...)
		if q.After = page.Next; q.After == "" {
			return l, nil
		}
	}
}

// allowLosses relaxes the journal check: messages submitted until now may be missing. But each
// missing message must lie in a time range that the journal reports as a gap.
func (b *book) allowLosses() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gapsUntil, b.lossesUntil = time.Now(), time.Now()
}

// allowGaps lets a journal report a gap in the past, but still requires every message to be
// present. This is needed after a recovery. A recovered node always reports a gap, because it
// cannot know whether the lost nodes had newer entries.
func (b *book) allowGaps() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gapsUntil = time.Now()
}

// judgeJournal checks that a journal contains each accepted message with its final state. See
// allowLosses for the only exception.
func (b *book) judgeJournal(l listing, sent map[string][]aliyunsim.Entry) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, g := range l.gaps {
		if b.gapsUntil.IsZero() || g.From.After(b.gapsUntil) {
			return fmt.Errorf("unexpected gap from %s until %s", clock(g.From), clock(g.Until))
		}
	}
	var t tally
	for _, m := range b.messages {
		for _, p := range m.parts {
			named := slices.ContainsFunc(l.gaps, func(g journal.Gap) bool {
				return p.sent.Before(g.Until.Add(time.Millisecond)) && !p.answered.Before(g.From)
			})
			if p.answer != accepted || named && p.sent.Before(b.lossesUntil) {
				continue
			}
			if fault := l.faultOf(p, sent[m.key()]); fault != "" {
				t.wrong++
				t.example(fault, p)
			}
		}
	}
	if t.wrong > 0 {
		return fmt.Errorf("%d messages are absent or wrong: %q", t.wrong, t.examples)
	}
	return nil
}

// faultOf describes the error in the journal record of an accepted submit_sm. It returns "" if
// the record is correct.
func (l listing) faultOf(p *part, sent []aliyunsim.Entry) string {
	r, found := l.byID[p.id]
	told := func(got receipt) bool { return journalState(got.state) == r.State }
	delivered := func(e aliyunsim.Entry) bool { return e.ErrCode == "DELIVERED" }
	switch {
	case !found:
		return "absent"
	case r.Account != p.of.account || r.Phone != p.of.phone && r.Phone != "86"+p.of.phone:
		return "wrong account or phone number"
	case len(p.receipts) > 0 && !slices.ContainsFunc(p.receipts, told):
		return fmt.Sprintf("state in the journal = %s, state in the receipt = %v", r.State, p.receipts[0].state)
	case r.State == journal.StateDelivered && !slices.ContainsFunc(sent, delivered):
		return "delivered according to the journal, but not according to the API"
	}
	return ""
}

// journalState returns the journal's name for the state in a receipt.
func journalState(s smpp.MessageState) string {
	switch s {
	case smpp.StateDelivered:
		return journal.StateDelivered
	case smpp.StateUnknown:
		return journal.StateUnknown
	}
	return journal.StateFailed
}
