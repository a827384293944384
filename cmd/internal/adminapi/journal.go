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
	Purged   bool            `json:"purged,omitempty"` // true if the message remains only in the journal

	Choices []quality.Choice `json:"choices,omitempty"` // with "quality: prefer": why each call used its route

	// These fields are set only with explain=true.
	WaitedFor    []string `json:"waited_for,omitempty"`    // the pauses and sending hours that delayed the message, named as in Waits
	ReceiptWaits bool     `json:"receipt_waits,omitempty"` // true if the client has not collected the receipt yet
}

// MessageNotFound is the response to GET /v1/messages/{id} with status 404.
type MessageNotFound struct {
	Error   string        `json:"error"`
	Missing []journal.Gap `json:"missing,omitempty"` // gaps in the journal; the message may have been accepted during one of them
}

// NoMessage returns a MessageNotFound. Its error text mentions the gaps, for tools that print only that text.
func NoMessage(err error, missing []journal.Gap) MessageNotFound {
	text := err.Error()
	if n := len(missing); n > 0 {
		text += "; this node's journal is incomplete between " + missing[0].From.Format(time.RFC3339) +
			" and " + missing[n-1].Rounded().Until.Format(time.RFC3339)
	}
	return MessageNotFound{Error: text, Missing: missing}
}
