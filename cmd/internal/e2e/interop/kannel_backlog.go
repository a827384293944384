package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// backlogGroup is an smsc group with Kannel's default timers. Its throughput causes the backlog.
// Its log has every PDU.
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
log-file = %q
log-level = 0
`

const (
	interruptedTexts = 4
	interruptedParts = 7   // Kannel needs over three seconds for them.
	backlogTexts     = 130 // Kannel needs over a minute for them.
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
	pduLog := filepath.Join(s.Dir, "pdus.log")
	k := kannel{tools: s.tools, dir: s.Dir, group: fmt.Sprintf(backlogGroup, s.SMPP, account, password, pduLog)}
	err := k.run(ctx, s.job(), func(event) {}, func(r *kannelRun, ctx context.Context) error {
		b.kannel = r
		return b.work(ctx)
	})
	// The ledger is final only after the node has stopped.
	return errors.Join(err, s.stopNode(ctx), s.checkSentOnce(ctx, b.texts), checkPartsApart(pduLog))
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
		sent, _ := b.site.executed(ctx)
		return len(sent) >= len(b.texts)
	})
}

// loggedSubmit matches the time and the phone of a submit_sm in Kannel's log.
var loggedSubmit = regexp.MustCompile(`(?m)^(\S+ \S+) .* destination_addr: "(1390088\d+)"`)

// checkPartsApart checks that Kannel paused for over a minute between two parts of some text.
// Otherwise the scene proves nothing about a backlog.
func checkPartsApart(pduLog string) error {
	log, err := os.ReadFile(pduLog)
	if err != nil {
		return err
	}
	var longest time.Duration
	lastSubmit := map[string]time.Time{} // by phone
	for _, match := range loggedSubmit.FindAllStringSubmatch(string(log), -1) {
		at, err := time.ParseInLocation(time.DateTime, match[1], time.Local)
		if err != nil {
			return fmt.Errorf("read Kannel's log: %w", err)
		}
		phone := match[2]
		if last, ok := lastSubmit[phone]; ok {
			longest = max(longest, at.Sub(last))
		}
		lastSubmit[phone] = at
	}
	if longest <= time.Minute {
		return fmt.Errorf("the parts of a text were at most %v apart, want over a minute", longest)
	}
	return nil
}
