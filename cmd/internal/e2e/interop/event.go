package main

import (
	"context"
	"slices"
	"sync"
)

// These are the kinds of event. Each comment names the received PDU, followed by the event
// fields that are set.
const (
	eventBind        = "bind"         // a bind_resp: Status
	eventRefusedBind = "refused_bind" // the answer to a wrong password: Status
	eventResp        = "resp"         // a submit_sm_resp: Name of the message, Status, ID
	eventReceipt     = "receipt"      // a deliver_sm: ESMClass, Source, Dest, Text, TLVID, TLVState
	eventReply       = "reply"        // a deliver_sm from a phone: Source, Dest, Text
	eventOperation   = "operation"    // any other response: Name of the operation, Status, ID, State, Text
)

// An event describes a PDU that a client received, as reported by the client's library.
type event struct {
	Event    string `json:"event"`
	Name     string `json:"name"`
	Status   uint32 `json:"status"`
	ID       string `json:"id"`
	ESMClass int    `json:"esm_class"`
	Source   string `json:"source"`
	Dest     string `json:"dest"`
	Text     string `json:"text"`
	TLVID    string `json:"tlv_id"`    // receipted_message_id
	TLVState int    `json:"tlv_state"` // message_state, or -1 if the library does not expose it
	State    int    `json:"state"`     // message_state of query_sm_resp, or no_unsuccess of submit_multi_resp
}

// eventLog gathers the events of one client.
type eventLog struct {
	mu   sync.Mutex
	list []event // guarded by mu
}

func (l *eventLog) add(e event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, e)
}

func (l *eventLog) all() []event {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]event(nil), l.list...)
}

// ofKind returns the events of one kind.
func (l *eventLog) ofKind(kind string) []event {
	return slices.DeleteFunc(l.all(), func(e event) bool { return e.Event != kind })
}

// A tracker forwards events and records which message_ids have no receipt yet.
type tracker struct {
	emit    func(event)
	mu      sync.Mutex
	waiting map[string]bool // whether each message_id still lacks its receipt; guarded by mu
	resps   int             // number of submit_sm_resp events; guarded by mu
	changed chan struct{}   // signals a new event
}

func newTracker(emit func(event)) *tracker {
	return &tracker{emit: emit, waiting: map[string]bool{}, changed: make(chan struct{}, 1)}
}

func (t *tracker) add(e event) {
	t.emit(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	if e.Event == eventResp {
		t.resps++
	}
	switch {
	case e.Event == eventResp && e.Status == statusOK:
		if _, came := t.waiting[e.ID]; !came {
			t.waiting[e.ID] = true
		}
	case e.Event == eventReceipt:
		t.waiting[e.TLVID] = false
	}
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

// answers returns the number of submit_sm_resp events.
func (t *tracker) answers() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.resps
}

// open returns the number of missing receipts.
func (t *tracker) open() (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, waits := range t.waiting {
		if waits {
			n++
		}
	}
	return n
}

// receipts waits until every accepted message has its receipt, or until ctx ends. The error
// does not name the missing receipts, because checkMessage reports them later.
func (t *tracker) receipts(ctx context.Context) error {
	for t.open() > 0 {
		select {
		case <-t.changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
