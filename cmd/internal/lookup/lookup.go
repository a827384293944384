// Package lookup finds messages in a node's store and in its journal. The store holds the
// current state of recent messages. The journal is a history of each message's events
// ("steps"). This history remains after the store has purged the message.
package lookup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/quality"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// leaderWait bounds how long a search waits for the leader.
const leaderWait = 2 * time.Second

// ErrNoJournal is returned by a search on a node without a journal.
var ErrNoJournal = errors.New("this node has no journal, because journal.enabled is false")

// Messages reads the messages of one node.
type Messages struct {
	Bridge  *bridge.Bridge
	Store   *store.Store
	Journal *journal.Journal            // nil if the journal is disabled
	Sync    func(context.Context) error // waits until this node has caught up with the leader
	Cache   *Cache                      // needed only by Explain
}

// Find is like Journal.Find, but includes the messages that other nodes have just accepted.
func (m Messages) Find(ctx context.Context, q journal.Query) (journal.Page, error) {
	if m.Journal == nil {
		return journal.Page{}, ErrNoJournal
	}
	var behind []journal.Gap
	if q.After == "" {
		behind = m.syncWithLeader(ctx)
	}
	page, err := m.Journal.Find(ctx, q)
	page.Missing = append(page.Missing, behind...)
	page.KeptFrom = m.keptFrom(page.Since)
	return page, err
}

// Count is like Journal.Count, but includes the messages that other nodes have just accepted.
func (m Messages) Count(ctx context.Context, q journal.CountQuery) (journal.Counts, error) {
	if m.Journal == nil {
		return journal.Counts{}, ErrNoJournal
	}
	behind := m.syncWithLeader(ctx)
	counts, err := m.Journal.Count(ctx, q)
	counts.Missing = append(counts.Missing, behind...)
	counts.KeptFrom = m.keptFrom(counts.Since)
	return counts, err
}

// keptFrom returns the start of the journal's oldest day, if the search begins before that day.
// Otherwise it returns the zero time.
func (m Messages) keptFrom(since time.Time) time.Time {
	if first := m.Journal.FirstDay().Start(); !since.IsZero() && since.Before(first) {
		return first
	}
	return time.Time{}
}

// syncWithLeader waits until this node has caught up with the leader. On failure, it returns
// the period in which this node may lack messages.
func (m Messages) syncWithLeader(ctx context.Context) []journal.Gap {
	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	if m.Sync(ctx) == nil {
		return nil
	}
	return []journal.Gap{m.sinceLastEntry()}
}

func (m Messages) sinceLastEntry() journal.Gap {
	return journal.Gap{From: store.FromMillis(m.Store.Clock()).UTC(), Until: time.Now().UTC()}
}

// Where combines a message's state from Bridge.Where with its steps from the journal. It also
// finds purged messages. The result lists the gaps in the journal, even if the message is not
// found. See journal.StepsQuery for the parameter "wait".
func (m Messages) Where(ctx context.Context, messageID string, wait bool) (adminapi.Message, error) {
	where, stateErr := m.Bridge.Where(ctx, messageID)
	switch {
	case errors.Is(stateErr, strconv.ErrSyntax), m.Journal == nil && stateErr != nil:
		return adminapi.Message{}, stateErr
	case m.Journal == nil:
		all := []journal.Gap{{From: where.AcceptedAt.UTC(), Until: time.Now().UTC()}}
		return adminapi.Message{Where: where, Progress: m.progress(where), Steps: []journal.Event{}, Missing: all}, nil
	}
	q := journal.StepsQuery{MessageID: messageID, AcceptedAt: where.AcceptedAt, Wait: wait}
	var phone string
	if q.Number, phone = m.identify(where); q.Number != 0 && m.Journal.Hides(phone, where.AcceptedAt) {
		return adminapi.Message{}, fmt.Errorf("message_id: %w", store.ErrNotFound)
	}
	t, err := m.Journal.Steps(ctx, q)
	answer := adminapi.Message{Where: where, Steps: append([]journal.Event{}, t.Steps...), Missing: t.Missing}
	switch {
	case stateErr == nil:
		answer.Progress = m.progress(where)
		// The store does not record the template of a long message, so take it from the
		// journal.
		answer.Template, answer.Class = cmp.Or(where.Template, t.Template), cmp.Or(where.Class, t.Class)
	case t.Number == 0, t.Ending == 0 && !errors.Is(stateErr, store.ErrNotFound):
		return answer, cmp.Or(err, stateErr)
	default:
		answer.Where, answer.Progress, answer.Purged = purgedWhere(messageID, t), t.State, true
		if t.Ending == 0 {
			answer.Progress = journal.StateUnknown
		}
		err = cmp.Or(err, m.addSecondWay(ctx, &answer))
	}
	if !where.AsOf.IsZero() {
		answer.Missing = append(answer.Missing, m.sinceLastEntry())
	}
	if err == nil {
		answer.Choices, err = quality.Explain(m.Store, t)
	}
	return answer, err
}

// identify returns a message's store.Number and its unmasked phone number. The store.Number is
// 0 if the message is not in the store.
func (m Messages) identify(w bridge.Where) (newest store.Number, phone string) {
	for shape := range store.ShapeDec10 + 1 {
		n, err := shape.Parse(w.MessageID, m.Store.LastNumber())
		if err != nil || n < newest {
			continue
		}
		if message, _, err := m.Store.Lookup(n); err == nil && message.Shape == shape {
			newest, phone = n, message.Phone
		}
	}
	return newest, phone
}

// progress returns a message's state in the journal's terms, such as "waiting" or "delivered".
// It derives the state from the store, because the journal may lack the latest steps.
func (m Messages) progress(w bridge.Where) string {
	state, ending := w.State, store.Ending(w.Ending)
	if whole, err := store.ParseNumber(w.PartOf); err == nil {
		if _, status, err := store.LookupResult(m.Store, whole); err == nil {
			state, ending = status.State.String(), status.Ending
		}
	}
	switch {
	case ending == store.EndDelivered:
		return journal.StateDelivered
	case ending == store.EndUnknown:
		return journal.StateUnknown
	case ending != 0:
		return journal.StateFailed
	case state == store.StateSending.String(), state == store.StateSent.String(), state == store.StateUncertain.String():
		return journal.StateSent
	}
	return journal.StateWaiting
}

// purgedWhere describes a message that remains only in the journal. Such a message always has a
// final state. The message's last steps can be missing, for example after a restore from a
// backup. The outcome is then reported as unknown.
func purgedWhere(messageID string, t journal.Timeline) bridge.Where {
	w := bridge.Where{
		MessageID: strings.ToLower(messageID), SystemID: t.Account, Phone: t.Phone, Class: t.Class, Template: t.Template,
		State: store.StateFinal.String(), Ending: uint8(cmp.Or(t.Ending, store.EndUnknown)), Err: t.Err, Code: t.Code,
		Route: t.Route, AcceptedAt: t.AcceptedAt, ChangedAt: cmp.Or(t.EndedAt, t.AcceptedAt), DoneAt: t.EndedAt,
	}
	if t.IsPart {
		w.PartOf = t.Number.String()
	}
	for _, e := range t.Steps {
		if e.Step == store.StepCall.String() {
			w.Tries, w.OutID, w.BizID = w.Tries+1, e.OutID, ""
		}
		w.BizID, w.DoneAt = cmp.Or(e.BizID, w.BizID), cmp.Or(e.DoneAt, w.DoneAt)
	}
	return w
}

// addSecondWay completes the description of a purged message. With the setting second_way, a
// copy of a message can be sent through another provider. addSecondWay adds the id of the copy
// or of the original. If the client was told the copy's outcome, the description shows that
// outcome too.
func (m Messages) addSecondWay(ctx context.Context, a *adminapi.Message) error {
	delivered := false
	for _, e := range a.Steps {
		switch e.Why {
		case store.ReasonSecondWay.String():
			a.SecondSMS = e.OtherSMS
		case store.ReasonSecondOf.String():
			a.SecondOf = e.OtherSMS
		case store.ReasonSecondDelivered.String():
			a.SecondSMS, delivered = e.OtherSMS, true
		}
	}
	if a.SecondSMS == "" {
		return nil
	}
	t, err := m.Journal.Steps(ctx, journal.StepsQuery{MessageID: a.SecondSMS})
	if delivered && t.State == journal.StateDelivered || a.Progress == journal.StateFailed && t.State == journal.StateUnknown {
		w := purgedWhere(a.SecondSMS, t)
		a.Progress, a.Ending, a.ChangedAt, a.DoneAt = t.State, w.Ending, w.ChangedAt, w.DoneAt
		a.Err, a.Code, a.Route, a.OutID, a.BizID = w.Err, w.Code, w.Route, w.OutID, w.BizID
	}
	return err
}
