package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// backlogGroup is an smsc group with Kannel's default timers. Its throughput causes the backlog.
const backlogGroup = `
group = smsc
smsc = smpp
smsc-id = bridge
host = 127.0.0.1
port = %d
transceiver-mode = true
smsc-username = %s
smsc-password = %s
system-type = ""
throughput = 2
`

const (
	interruptedTexts = 4
	interruptedParts = 7   // Kannel needs over three seconds for them.
	backlogTexts     = 120 // Kannel needs a minute for them.
)

// A backlogRun sends texts through Kannel, each to a different phone.
type backlogRun struct {
	site   *site
	kannel *kannelRun
	texts  []message // all that Kannel has got
}

// playKannelBacklog separates the parts of long texts by over a minute. Kannel submits the messages
// of the newest second first, so the rest of an interrupted text waits for the whole backlog, and
// then arrives on a new bind. If the restart throttles a submit, Kannel repeats it within 90 s.
//
// The backlog has only short texts. Kannel can shuffle its queue when it reconnects, and a text
// expires if its part 1 comes over 10 s after another part.
func playKannelBacklog(ctx context.Context, s *site) error {
	b := &backlogRun{site: s}
	k := kannel{tools: s.tools, dir: s.Dir, group: fmt.Sprintf(backlogGroup, s.SMPP, account, password)}
	err := k.run(ctx, s.job(), func(event) {}, func(r *kannelRun, ctx context.Context) error {
		b.kannel = r
		return b.work(ctx)
	})
	// The ledger is final only after the node has stopped.
	return errors.Join(err, s.stopNode(ctx), b.checkLedger(ctx))
}

func (b *backlogRun) work(ctx context.Context) error {
	if err := b.kannel.online(ctx); err != nil {
		return fmt.Errorf("bind: %w", err)
	}
	// The node waits longer for a part only after four texts have shown that the references vary.
	if err := b.send(ctx, 4, 2); err != nil {
		return err
	}
	if err := b.waitUntilSent(ctx); err != nil {
		return fmt.Errorf("before the backlog: %w", err)
	}
	for range interruptedTexts {
		if err := b.send(ctx, 1, interruptedParts); err != nil {
			return err
		}
		// Kannel begins this text with its next second. Whatever follows is newer, and interrupts it.
		time.Sleep(1500 * time.Millisecond)
	}
	if err := b.send(ctx, backlogTexts, 1); err != nil {
		return err
	}
	if err := b.site.stopNode(ctx); err != nil {
		return err
	}
	if err := b.site.startNode(ctx); err != nil {
		return err
	}
	if err := b.waitUntilSent(ctx); err != nil {
		return fmt.Errorf("after the restart: %w", err)
	}
	return nil
}

// send gives Kannel a number of texts with this many parts each. No two parts are equal.
func (b *backlogRun) send(ctx context.Context, texts, parts int) error {
	const partLength = 67 // characters of UCS-2 beside a concatenation header
	for range texts {
		n := len(b.texts)
		m := message{Name: fmt.Sprint(n), To: fmt.Sprintf("1390088%04d", n), Coding: "ucs2"}
		for part := range parts {
			label := fmt.Sprintf("%03d-%d", n, part+1)
			m.Text += label + strings.Repeat("文", partLength-len(label))
		}
		if err := b.kannel.send(ctx, m, "bridge"); err != nil {
			return fmt.Errorf("text %d: %w", n, err)
		}
		b.texts = append(b.texts, m)
	}
	return nil
}

// waitUntilSent waits until every phone has got an SMS, and Kannel has nothing left to resubmit.
func (b *backlogRun) waitUntilSent(ctx context.Context) error {
	return poll(ctx, func() bool {
		// After a failed request the page or the map is empty, so poll tries again.
		page, _ := b.kannel.status(ctx)
		queuesEmpty := strings.Contains(page, "(0 queued), store size") && strings.Contains(page, "queued 0 msgs")
		if !queuesEmpty {
			return false
		}
		sent, _ := b.executed(ctx)
		return len(sent) >= len(b.texts)
	})
}

func (b *backlogRun) executed(ctx context.Context) (map[string][]string, error) {
	return readLedger(ctx, "http://"+b.site.Simulator+"/sim/ledger")
}

// checkLedger checks that each phone got its own text exactly once.
func (b *backlogRun) checkLedger(ctx context.Context) error {
	sent, err := b.executed(ctx)
	if err != nil {
		return err
	}
	var lost, wrong []string
	for _, m := range b.texts {
		switch got := sent[m.To]; {
		case len(got) == 0:
			lost = append(lost, m.Name)
		case !slices.Equal(got, []string{m.Text}):
			wrong = append(wrong, m.Name)
		}
	}
	if len(lost)+len(wrong) > 0 {
		return fmt.Errorf("of %d texts, %v are lost, and %v are duplicated or changed", len(b.texts), lost, wrong)
	}
	return nil
}
