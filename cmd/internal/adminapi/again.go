package adminapi

import (
	"time"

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

// KeptRequest is the body of POST /v1/accounts/{id}/kept.
type KeptRequest struct {
	Since   time.Time `json:"since,omitzero"`    // leave out the texts that were accepted earlier
	DryRun  bool      `json:"dry_run,omitempty"` // count the texts, but send nothing
	EndedBy time.Time `json:"ended_by,omitzero"` // leave out the texts that this dry run did not count
}

// Kept is the response to a KeptRequest.
type Kept struct {
	again.Result
	// Unsent is the number of all kept texts that were not yet sent when the request began. DeletedAt
	// is when the oldest of them is deleted.
	Unsent    int       `json:"unsent"`
	DeletedAt time.Time `json:"deleted_at,omitzero"`
}
