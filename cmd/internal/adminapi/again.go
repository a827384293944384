package adminapi

import (
	"smppbridge/bridge/again"
	"smppbridge/store/journal"
)

// AgainRequest is the body of POST /v1/messages/resend and /v1/messages/redeliver.
type AgainRequest struct {
	journal.Filter
	again.Options
}

// Again is the response to an AgainRequest.
type Again struct {
	again.Result
	Missing []journal.Gap `json:"missing"`
	// Behind is how many seconds the journal lags. The newest messages were then not selected.
	Behind float64 `json:"behind_seconds,omitempty"`
}
