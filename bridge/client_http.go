package bridge

import (
	"context"
	"net/http"

	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// NewHTTPHandler returns the handler of b's HTTP API.
func NewHTTPHandler(b *Bridge, cfg httpapi.Config) http.Handler {
	messages := httpMessages{b.operations, b.waits, cfg.Journal, maxUnindexed}
	return httpapi.New(cfg, httpapi.Backend{
		Acceptor: b.acceptor, Policy: b.policy, Messages: messages, Refs: messages,
		Now: b.state.Now, Tally: &b.sessions.Tally, Refusals: b.httpRefusals,
	})
}

// httpMessages implements httpapi.Messages and httpapi.Refs. It shares its implementation with
// query_sm and cancel_sm.
type httpMessages struct {
	*operations
	waits   *waitExplainer
	journal httpapi.RefIndex // may be nil
	maxScan int              // see maxUnindexed
}

func (h httpMessages) Find(ctx context.Context, account, id string) (string, []httpapi.Message, error) {
	if err := h.state.CatchUp(ctx); err != nil {
		return "", nil, err
	}
	found, err := h.findOwn(account, id, "")
	if err != nil {
		return "", nil, err
	}
	list, err := h.describe(ctx, found.messages)
	return found.messageID, list, err
}

func (h httpMessages) describe(ctx context.Context, messages []storedMessage) (list []httpapi.Message, err error) {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	list = make([]httpapi.Message, len(messages))
	// If several of the messages are overdue, the cause is the same. Cache the cause, because
	// looking it up may need a request to the leader.
	var shared operator.Wait
	for i, m := range messages {
		if m.status.State == store.StateJoined {
			if m, err = h.lookupWhole(m.number); err != nil {
				return nil, err
			}
		}
		var wait operator.Wait
		switch sends := m.status.Action.Sends(); {
		case sends && m.status.DueAt > h.state.Clock().UnixMilli():
			wait = notDue(&m.Message, &m.status)
		case sends || m.status.State == store.StatePart:
			if shared.Reason == "" {
				shared = h.waits.explain(ctx, 0, &m.Message, &m.status)[0]
			}
			wait = shared
		}
		list[i] = httpapi.Message{Number: m.number, Code: m.Code, Status: m.status, WaitsFor: wait.Reason, Until: wait.Until}
		list[i].Phone = shownPhone(h.state.Store, &m.Message, &m.status, m.Dest.Addr)
	}
	return list, nil
}

func (h httpMessages) Cancel(ctx context.Context, numbers []store.Number) error {
	if deadline, ok := ctx.Deadline(); ok {
		// h.cancel can overrun its deadline by CatchUpTimeout while it waits for the leader's
		// latest changes. So it gets an earlier deadline than the HTTP request.
		var stop context.CancelFunc
		ctx, stop = context.WithDeadline(ctx, deadline.Add(-state.CatchUpTimeout))
		defer stop()
	}
	return h.cancel(ctx, numbers)
}
