package adminapi

import (
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/quality"
	"smppbridge/store/journal"
)

// FindRequest is the body of POST /v1/messages/find. The response is a [journal.Page].
type FindRequest = journal.Query

// CountRequest is the body of POST /v1/messages/count. The response is a [journal.Counts].
type CountRequest = journal.CountQuery

// Message is the response to GET /v1/messages/{id}.
type Message struct {
	bridge.Where
	Progress string          `json:"progress"` // waiting, sent, delivered, failed or unknown
	Steps    []journal.Event `json:"steps"`
	Missing  []journal.Gap   `json:"missing"`          // periods for which the journal may lack steps
	Purged   bool            `json:"purged,omitempty"` // true if the message was deleted from the replicated store and remains only in the journal

	Choices []quality.Choice `json:"choices,omitempty"` // why each API call used its route; set if the policy has "quality: prefer"

	// These fields are set only if the request has the parameter explain=true.
	WaitedFor    []string `json:"waited_for,omitempty"`    // the pauses and sending hours that delayed the message, as values of bridge.Wait.Reason
	ReceiptWaits bool     `json:"receipt_waits,omitempty"` // true if the client has not collected the receipt yet
}

// MessageNotFound is the response to GET /v1/messages/{id} with status 404.
type MessageNotFound struct {
	Error   string        `json:"error"`
	Missing []journal.Gap `json:"missing,omitempty"` // gaps in the journal; the message may have been accepted during one of them
}

// NoMessage returns a MessageNotFound. It repeats the journal's gaps in the Error field,
// because some tools print only that field.
func NoMessage(err error, missing []journal.Gap) MessageNotFound {
	text := err.Error()
	if n := len(missing); n > 0 {
		text += "; this node's journal is incomplete between " + missing[0].From.Format(time.RFC3339) +
			" and " + missing[n-1].Rounded().Until.Format(time.RFC3339)
	}
	return MessageNotFound{Error: text, Missing: missing}
}
