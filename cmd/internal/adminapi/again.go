package adminapi

import (
	"smppbridge/bridge/journal"
	"smppbridge/bridge/operator"
)

// MaxAgainList is the maximum length of AgainRequest.Phones and AgainRequest.IDs.
const MaxAgainList = 10_000

// maxAgainBody has room for such a list.
const maxAgainBody = 1 << 20

// AgainRequest is the body of POST /v1/messages/resend and /v1/messages/redeliver.
type AgainRequest struct {
	journal.Filter
	// Phones or IDs select the messages that match one of their entries, and the other filters.
	Phones []string `json:"phones,omitempty"`
	IDs    []string `json:"ids,omitempty"`
	operator.AgainOptions
}

// Again is the response to an AgainRequest.
type Again struct {
	operator.AgainResult
	Missing []journal.Gap `json:"missing"`
	// Behind is how many seconds the journal lags. The newest messages were then not selected.
	Behind float64 `json:"behind_seconds,omitempty"`
}
