// Package keptlist tells what became of the texts that keep_unmatched has kept.
//
// A kept text waits until a copy or a repeat may have arrived, an admin discards it, or its time is
// over. The warning, the button, a message's page and "resend" all get that answer here.
//
// The state has no list of kept texts: they are failed messages that still have their texts. So each
// node reads the new messages of such accounts, and remembers those to the phones of kept texts.
//
//	list.go     reads the messages, and answers callers
//	message.go  what the list remembers of a message
//	state.go    the state of a text
//	discard.go  records discards, and deletes them with their messages
//	metrics.go  the figures of the alerts, and the log of lost texts
//	losses.go   the lost texts of the last day
package keptlist

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

const readSize = 4096 // messages in one transaction

// A List holds the kept texts of all accounts. It is a prometheus.Collector.
type List struct {
	node      *state.Node
	policy    *policy.Current
	retention time.Duration

	mu       sync.Mutex
	accounts map[string]*account // guarded by mu, with all that they hold
}

type account struct {
	rules    *policy.Account
	last     store.Number          // the last message that was read
	byPhone  map[string][]*message // in the order of acceptance, from the phone's first kept text on
	byNumber map[store.Number]*message

	lostUntried, lostTried losses
}

// New returns a List for a node that deletes final messages after the retention.
func New(node *state.Node, p *policy.Current, retention time.Duration) *List {
	return &List{node: node, policy: p, retention: retention, accounts: map[string]*account{}}
}

// Texts returns the account's kept texts, the oldest first. If numbers are given, it returns only the
// texts that have one of them as their Number or Last.
func (l *List) Texts(ctx context.Context, rules *policy.Account, only ...store.Number) (texts []Text, err error) {
	err = l.visit(ctx, rules, only, func(t *Text, named map[store.Number]bool) {
		if len(only) == 0 || named[t.Number] || named[t.Last] && !t.Duplicate {
			texts = append(texts, *t)
		}
	})
	slices.SortFunc(texts, func(a, b Text) int { return cmp.Compare(a.Number, b.Number) })
	return texts, err
}

// visit calls f, with the lock held, for each kept text to the phones of the given messages, or else
// to all phones. A text comes before its older duplicates.
func (l *List) visit(ctx context.Context, rules *policy.Account, only []store.Number, f func(t *Text, named map[store.Number]bool)) error {
	if err := l.catchUp(ctx, rules); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	a, named := l.of(rules), map[store.Number]bool{}
	phones := a.byPhone
	if len(only) > 0 {
		phones = map[string][]*message{}
	}
	for _, n := range only {
		if m := a.byNumber[n]; m != nil {
			named[n], phones[m.phone] = true, nil
		}
	}
	for phone := range phones {
		if err := l.judge(a, phone, func(t *Text) { f(t, named) }); err != nil {
			return fmt.Errorf("judge the kept texts: %w", err)
		}
	}
	return nil
}

// catchUp reads all new messages of an account. A scrape can run between two reads.
func (l *List) catchUp(ctx context.Context, rules *policy.Account) (err error) {
	for more := true; more; {
		l.mu.Lock()
		more, err = l.read(l.of(rules))
		l.mu.Unlock()
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return fmt.Errorf("find the kept texts: %w", err)
		}
	}
	return nil
}

func (l *List) of(rules *policy.Account) *account {
	a := l.accounts[rules.SystemID]
	if a == nil {
		a = &account{byPhone: map[string][]*message{}, byNumber: map[store.Number]*message{}}
		l.accounts[rules.SystemID] = a
	}
	a.rules = rules
	return a
}

// read reads the next messages of an account, and reports whether there may be more.
func (l *List) read(a *account) (more bool, err error) {
	items, last, err := store.ReadAccepted(l.node.Store, a.last, readSize, func(name []byte) bool { return string(name) == a.rules.SystemID })
	if err != nil {
		return false, err
	}
	for i := range items {
		it := &items[i]
		if !kept.MayBeKept(&it.Message, &it.Status) && a.byPhone[it.Message.Phone] == nil {
			continue
		}
		m := newMessage(it)
		l.describe(m, a.rules, &it.Message, &it.Status)
		m.settled = m.settled && it.Status.Partner == 0 // Only LookupResult knows the result of two SMS.
		m.discarded = m.unmatched && IsDiscarded(l.node.Store, m.number)
		if original := a.byNumber[it.Message.Resends]; original != nil {
			original.copy, m.submittedAt = m, original.submittedAt
		}
		a.byPhone[m.phone], a.byNumber[m.number] = append(a.byPhone[m.phone], m), m
	}
	more, a.last = last-a.last >= readSize, last
	return more, nil
}

// refresh reads a message again.
func (l *List) refresh(a *account, m *message) error {
	stored, status, err := store.LookupResult(l.node.Store, m.number)
	switch {
	case errors.Is(err, store.ErrNotFound):
		m.purged, m.ending = true, cmp.Or(m.ending, store.EndUnknown)
	case err != nil:
		return err
	case m.isStale(a.rules):
		l.describe(m, a.rules, &stored, &status)
	default:
		m.resent, m.changedAt = status.Resent, status.ChangedAt
	}
	return nil
}

// prune forgets the messages that come before the phone's first stored kept text.
func (a *account) prune(phone string) {
	list := a.byPhone[phone]
	for len(list) > 0 && (list[0].purged || !list[0].unmatched) {
		delete(a.byNumber, list[0].number)
		list = list[1:]
	}
	if a.byPhone[phone] = list; len(list) == 0 {
		delete(a.byPhone, phone)
	}
}
