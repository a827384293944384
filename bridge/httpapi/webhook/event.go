package webhook

import (
	"cmp"
	"fmt"
	"time"

	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/httpapi"
	"smppbridge/store"
)

// The values of Event.Type.
const (
	TypeResult   = "sms.result"
	TypeReceived = "sms.received"
)

// An Event is the JSON body that is posted to an account's webhook.
type Event[T Result | Received] struct {
	Type      string    `json:"type"`
	Timestamp time.Time `json:"timestamp"`
	Data      T         `json:"data"`
}

// A Result is the final state of a message for one phone number.
type Result struct {
	ID     string `json:"id"`
	Ref    string `json:"ref,omitempty"`
	Phone  string `json:"phone"` // phone number, exactly as the client submitted it
	State  string `json:"state"`
	Reason string `json:"reason,omitempty"`
}

// Received describes an incoming message from a phone.
type Received struct {
	Phone   string `json:"phone"`
	To      string `json:"to,omitempty"`
	Content string `json:"content,omitempty"`
}

// eventID returns the value of the webhook-id header for a queued event. The id must be unique,
// because webhook servers ignore repeated ids. The sequence number e.Seq can repeat, for
// example if one backup is restored twice. So the id also contains the time when the event was
// queued. Recovering the cluster does not change that time.
func eventID(clusterID string, e *store.Receipt) string {
	return fmt.Sprintf("%s-%x-%x", clusterID, e.Seq, e.QueuedAt)
}

// eventOf converts a stored receipt or incoming message to an Event.
func eventOf(e *store.Receipt) any {
	at := func(ms int64) time.Time { return store.FromMillis(cmp.Or(ms, e.QueuedAt)).UTC().Truncate(time.Second) }
	if e.Incoming {
		return Event[Received]{TypeReceived, at(e.AcceptedAt), Received{Phone: e.Source.Addr, To: e.Dest.Addr, Content: e.Text}}
	}
	r := Result{ID: e.Shape.Spell(e.Number), Ref: ref.FromEcho(e.Echo), Phone: e.Dest.Addr}
	r.State, r.Reason = httpapi.FinalState(e.Ending, e.Code, e.Err)
	return Event[Result]{TypeResult, at(e.DoneAt), r}
}
