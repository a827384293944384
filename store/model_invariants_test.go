package store

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// TestInvariants applies random commands to a store and to the model, a simple reference
// implementation. After each command, both must have the same result and state. Every change of
// a message's status must also pass checkProgress.
func TestInvariants(t *testing.T) {
	seeds, steps := 12, 400
	if testing.Short() {
		seeds = 3
	}
	met := map[modelEvent]bool{}
	for seed := range uint64(seeds) {
		h, m := newHarness(t), newModel()
		d := &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 5)), inc: 1, skips: &m.modelSkips}
		m.met = met
		before := map[Number]Status{}
		if raise := (&Raise{Version: []uint64{0, Version, Version - 1}[seed%3]}); raise.Version != 0 {
			h.apply(raise)
			m.apply(h.now, raise)
		}
		for step := range steps {
			var c Command
			if m.version >= AgainVersion && d.chance(25) {
				c = d.aboutCopies()
			} else {
				c = d.next()
			}
			got, want := h.apply(c), m.apply(h.now, c)
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, step %d: %T %+v\n got %+v\nwant %+v", seed, step, c, c, got, want)
			}
			if err := m.compare(h); err != nil {
				t.Fatalf("seed %d, step %d: after %T %+v: %v", seed, step, c, c, err)
			}
			for n, x := range m.messages {
				if was, ok := before[n]; ok {
					checkProgress(t, n, &was, &x.Status, c)
				}
				before[n] = x.Status
			}
			if t.Failed() {
				t.Fatalf("seed %d, step %d: after %T %+v", seed, step, c, c)
			}
			if d.chance(2) {
				h.restart()
			}
		}
		h.Store.Close()
	}
	for _, name := range []string{"a stopped copy", "a late delivery", "the duplicate of a copy"} {
		if !met[modelEvent{name, true}] {
			t.Errorf("no seed has met %s", name)
		}
	}
}

// compare checks that the store's read methods agree with the model.
func (m *model) compare(h *harness) error {
	for _, n := range m.givenNumbers() {
		msg, st, err := h.Lookup(n)
		x := m.messages[n]
		if x == nil {
			if !errors.Is(err, ErrNotFound) {
				return fmt.Errorf("message %s: got %v, want ErrNotFound", n, err)
			}
			continue
		}
		if err != nil {
			return err
		}
		if st != x.Status {
			return fmt.Errorf("message %s\n got %+v\nwant %+v", n, st, x.Status)
		}
		if !reflect.DeepEqual(msg, x.Message) {
			return fmt.Errorf("message %s\n got %+v\nwant %+v", n, msg, x.Message)
		}
	}
	for _, check := range []func(*harness) error{
		m.compareDue, m.compareOutbox, m.compareAttempts, m.compareFigures, m.compareGroups, m.compareWaiting, m.compareRecent,
		m.compareDueOf, m.compareUncertain, m.compareRegistry, m.compareHeard, m.compareDays, m.compareGaps,
	} {
		if err := check(h); err != nil {
			return err
		}
	}
	return nil
}

// compareDue checks Store.Due, which lists the messages that are waiting for a given Action.
// Each message must appear once, in order of due time. The actions that send a message are
// skipped here.
func (m *model) compareDue(h *harness) error {
	for a := ActionSend; a <= ActionPrefer; a++ {
		if a.Sends() {
			continue
		}
		items, err := h.Due(a, maxTime, 1<<30)
		if err != nil {
			return err
		}
		var want, got []Number
		for n, x := range m.messages {
			if x.Action == a {
				want = append(want, n)
			}
		}
		for i, it := range items {
			got = append(got, it.Number)
			if i > 0 && it.DueAt < items[i-1].DueAt || it.DueAt != it.Status.DueAt {
				return fmt.Errorf("action %d, item %d: due time %d is out of order or differs from Status.DueAt", a, i, it.DueAt)
			}
		}
		slices.Sort(want)
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Errorf("due messages for action %d = %v, want %v", a, got, want)
		}
	}
	return nil
}

func (m *model) compareOutbox(h *harness) error {
	var accounts []string
	total := 0
	for _, account := range []string{NoOwner, "bank", "shop"} {
		var last uint64
		var oldestReceipt int64
		replies := 0
		for _, r := range h.outbox(account) {
			if in, ok := m.incoming[r.Seq]; ok {
				want := Receipt{
					Seq: r.Seq, Account: in.Account, Incoming: true, Text: in.Text, Source: in.Source, Dest: in.Dest, ReplyState: in.ReplyState,
					AcceptedAt: in.At, QueuedAt: in.queued, ByPhone: in.byPhone, RefusedBy: in.refusedBy,
				}
				if r != want || account != in.Account || r.Seq <= last {
					return fmt.Errorf("incoming message in the outbox of %s = %+v, want %+v", account, r, want)
				}
				last = r.Seq
				total++
				replies++
				continue
			}
			n, ok := m.outbox[r.Seq]
			x := m.messages[n]
			if !ok || m.head(n) != r.Number || r.Shape != x.Shape || r.Echo != x.Echo || r.Source != x.Source || r.Dest != x.Dest || x.Account != account || r.Ending != x.Ending || r.Err != x.Err || r.Code != x.Code || r.Incoming || r.DoneAt != x.DoneAt || r.Seq <= last {
				return fmt.Errorf("a receipt in the outbox of %s differs from the model: %+v", account, r)
			}
			last = r.Seq
			total++
			if oldestReceipt == 0 {
				oldestReceipt = r.QueuedAt
			}
		}
		if got := OutboxReplies(h.Store, account); got != replies {
			return fmt.Errorf("OutboxReplies(%q) = %d, want %d", account, got, replies)
		}
		if got, err := OldestReceipt(h.Store, account); err != nil || got != oldestReceipt {
			return fmt.Errorf("OldestReceipt(%q) = %d, %v; want %d", account, got, err, oldestReceipt)
		}
		if last != 0 {
			accounts = append(accounts, account)
		}
	}
	if total != len(m.outbox)+len(m.incoming) || !slices.Equal(h.OutboxAccounts(), append([]string{}, accounts...)) {
		return fmt.Errorf("got %d outbox entries for the accounts %v, want %d entries", total, h.OutboxAccounts(), len(m.outbox)+len(m.incoming))
	}
	return nil
}

// compareAttempts checks the stored send attempts. It also looks up attempts by BizID, the
// provider's ID for an attempt. That lookup must succeed as long as the attempt has unfinished
// messages.
func (m *model) compareAttempts(h *harness) error {
	open := 0
	for _, id := range unskipped[AttemptID](m.skippedAttempts, m.attemptIDs) {
		a, err := h.Attempt(id)
		x := m.attempts[id]
		if x == nil {
			if !errors.Is(err, ErrNotFound) {
				return fmt.Errorf("attempt %d: got %v, want ErrNotFound", id, err)
			}
			continue
		}
		if err != nil || a.BizID != x.bizID || len(a.Members) != len(x.members) {
			return fmt.Errorf("attempt %d differs from the model: %+v, %v", id, a, err)
		}
		current := false
		for i, n := range x.members {
			if a.Members[i].Number != n {
				return fmt.Errorf("the messages of attempt %d differ from the model: %+v", id, a)
			}
			msg := m.messages[n]
			current = current || msg != nil && msg.Attempt == id && msg.State != StateFinal
		}
		found, err := h.AttemptByBizID(a.BizID)
		if current && a.BizID != "" {
			open++
			if err != nil || found.ID != id {
				return fmt.Errorf("AttemptByBizID did not find attempt %d: got %+v, %v", id, found, err)
			}
		}
	}
	if f := h.Figures(); f.OpenAttempts < open {
		return fmt.Errorf("%d attempts in the index, want %d", f.OpenAttempts, open)
	}
	return nil
}

func (m *model) compareFigures(h *harness) error {
	f := h.Figures()
	var want Figures
	for _, x := range m.messages {
		want.Messages[x.State]++
		if x.Action != 0 {
			want.Due[x.Action.counter()]++
		}
	}
	if f.Messages != want.Messages || f.Due != want.Due || f.Outbox != len(m.outbox) || f.Incoming+f.Unowned != len(m.incoming) || f.Binds != len(m.binds) || f.Policy != m.policy {
		return fmt.Errorf("figures %+v, want %+v", f, want)
	}
	orphans, err := h.Orphans("early")
	if err != nil || len(orphans) != len(m.orphans) {
		return fmt.Errorf("unmatched reports = %d, want %d; error = %v", len(orphans), len(m.orphans), err)
	}
	for account, n := range m.open {
		level := uint64(0)
		if x := h.machine.meters[OpenKey(account)]; x != nil && len(x.rules) > 0 {
			level = x.rules[0].level
		}
		if n < 0 || level != uint64(n) {
			return fmt.Errorf("account %s has %d unfinished messages, want %d", account, level, n)
		}
	}
	return nil
}

// checkProgress checks the invariants for one status change.
func checkProgress(t *testing.T, n Number, was, is *Status, c Command) {
	t.Helper()
	if was.LateReportAt != 0 && (is.LateReportAt != was.LateReportAt || !is.Resent) {
		t.Errorf("message %s has arrived, but can be resent: %+v", n, *is)
	}
	marked := *was // These fields change without a revision, also in a final message.
	marked.Resent, marked.LateReportAt = is.Resent, is.LateReportAt
	if was.State == StateFinal && was.Receipt == 0 {
		marked.Receipt = is.Receipt
	}
	if marked == *is {
		return
	}
	bad := func(what string) { t.Helper(); t.Errorf("message %s: %s\nwas %+v\n is %+v", n, what, *was, *is) }
	if is.Revision <= was.Revision {
		bad("the status changed, but the revision did not increase")
	}
	if was.State == StateFinal {
		bad("a final message changed")
	}
	if is.Attempt < was.Attempt || is.Tries < was.Tries {
		bad("Attempt or Tries decreased")
	}
	if _, begin := c.(*Begin); is.State == StateSending && was.State != StateSending && !begin {
		bad("entered StateSending without a Begin command")
	}
	if is.State == StateSending && was.State != StateAccepted && was.State != StateRetry {
		bad("an attempt began before the previous attempt was finished")
	}
	if was.State == StateUncertain && is.State == StateRetry {
		_, found := c.(*Found)
		_, finish := c.(*Finish)
		if !found && !finish {
			bad("a message was retried while the outcome of its last attempt was unknown")
		}
	}
	if is.State == StateFinal && (is.Ending == EndExpired || is.Ending == EndRejected || is.Ending == EndDeleted) && (was.State == StateSent || was.State == StateUncertain || was.State == StateSending) {
		if _, closed := c.(*Close); closed {
			bad("a Close command marked the message as unsent, although the message may have been sent")
		}
	}
	if is.Refused && (is.State != StateFinal || was.State == StateSent || is.Receipt != 0 || is.Ending == EndDelivered) {
		bad("Status.Refused is set, but the message is not final, was sent, or has a receipt")
	}
	if _, report := c.(*Report); is.Refused && report {
		bad("a delivery report set Status.Refused")
	}
	if _, replaced := c.(*Replace); replaced && (is.State != was.State || is.Attempt != was.Attempt) {
		bad("a Replace command changed the state or the attempt")
	}
	if holds := c.kind() == KindRecover || c.kind() == KindHold; is.Held != was.Held && is.Held != holds || is.Held && is.State != StateUncertain {
		bad("Status.Held was changed by the wrong command, or is set outside StateUncertain")
	}
	if was.Alone && !is.Alone || is.Alone && !was.Alone && is.State != StateRetry && is.State != StateUncertain {
		bad("Status.Alone was cleared, or was set without a failed API call")
	}
	if is.Counted && is.State == StateFinal {
		bad("Status.Counted is still set on a final message")
	}
}
