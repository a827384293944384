package adminapi

import (
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/operator"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// These are the states of a kept text, as in resend.KeptText. In the first three, it waits.
const (
	KeptNeedsTemplate = "needs_template"
	KeptCanBeSent     = "can_be_sent"
	KeptCannotBeSent  = "cannot_be_sent"
	KeptUnderWay      = "under_way"
	KeptDone          = "done"
	KeptDiscarded     = "discarded"
	KeptLost          = "lost"
)

// MaxKeptBody is the size of a request that names a month's limit of kept texts.
const MaxKeptBody = 4 << 20

// A KeptState tells what became of a kept text.
type KeptState struct {
	State string `json:"state"`
	// Reason is the matcher's for "needs_template", and otherwise that of a resend.
	Reason   string `json:"reason,omitempty"`
	Template string `json:"template,omitempty"` // takes the text, or refuses a value
	Variable string `json:"variable,omitempty"` // has the refused value
	Err      string `json:"err,omitempty"`      // of the last copy or repeat, which has failed
	// ForeignErr is true if Err is an upstream SMSC's own.
	ForeignErr bool `json:"foreign_err,omitempty"`
}

// Cause returns the errcode.Cause of the failure.
func (s KeptState) Cause() string {
	if s.ForeignErr {
		return errcode.Foreign
	}
	return s.Err
}

// Waits reports whether the text still needs a person.
func (s KeptState) Waits() bool {
	return s.State == KeptNeedsTemplate || s.State == KeptCanBeSent || s.State == KeptCannotBeSent
}

// A KeptMessage describes the kept text that a message is, or whose last copy or repeat it is.
type KeptMessage struct {
	KeptState
	Number store.Number `json:"number"`
	IsText bool         `json:"is_text"` // false for a copy or a repeat
	LostAt time.Time    `json:"lost_at,omitzero"`
	// SentAs is the copy or repeat in the states "under_way" and "done". Result is "delivered",
	// "dry_run" or "cancelled", if it has ended so.
	SentAs string `json:"sent_as,omitempty"`
	Result string `json:"result,omitempty"`
}

// KeptRequest is the body of POST /v1/accounts/{id}/kept.
type KeptRequest struct {
	Since   time.Time      `json:"since,omitzero"`    // leave out the texts that were accepted earlier
	DryRun  bool           `json:"dry_run,omitempty"` // count the texts, but send nothing
	EndedBy time.Time      `json:"ended_by,omitzero"` // leave out the texts that this dry run did not count
	Numbers []store.Number `json:"numbers,omitempty"` // leave out all other texts
}

// Kept is the response to a KeptRequest.
type Kept struct {
	operator.AgainResult
	// Unsent is the number of all kept texts that waited when the request began. DeletedAt is when the
	// first of them is lost.
	Unsent    int       `json:"unsent"`
	DeletedAt time.Time `json:"deleted_at,omitzero"`
}

// KeptQuery is the body of POST /v1/accounts/{id}/kept/list.
type KeptQuery struct {
	Numbers  []store.Number `json:"numbers,omitempty"`  // list these texts, in any state, instead of those that wait
	Unmasked bool           `json:"unmasked,omitempty"` // add the wordings
	Limit    int            `json:"limit,omitempty"`    // with Unmasked, add so many texts and phones of each wording
}

// KeptList is the response to a KeptQuery. Equal texts to one phone count once.
type KeptList struct {
	EndedBy  time.Time      `json:"ended_by"` // for a KeptRequest
	States   map[string]int `json:"states"`   // counts the stored texts
	Waiting  int            `json:"waiting"`
	LostAt   time.Time      `json:"lost_at,omitzero"` // of the first one that waits
	Ages     []KeptAge      `json:"ages"`
	Wordings []KeptWording  `json:"wordings"`
}

// A KeptAge counts the texts that can be sent, up to an age. It includes the ones before it.
type KeptAge struct {
	Hours int            `json:"hours"` // 0 = any age
	Since time.Time      `json:"since,omitzero"`
	Count int            `json:"count"`
	Cost  billing.Amount `json:"cost"`
}

// A KeptWording holds the texts with one wording and one state.
type KeptWording struct {
	KeptState
	Wording  string         `json:"wording,omitempty"`
	Mixed    bool           `json:"mixed,omitempty"`     // the texts have various older wordings
	SameText bool           `json:"same_text,omitempty"` // Wording is the whole text, which was kept for three or more phones
	Numbers  []store.Number `json:"numbers"`             // the oldest first
	Oldest   time.Time      `json:"oldest"`
	Cost     billing.Amount `json:"cost"`
	Texts    []KeptText     `json:"texts,omitempty"` // of the first numbers
}

// A KeptText is a text with its whole phone number.
type KeptText struct {
	Number     store.Number `json:"number"`
	AcceptedAt time.Time    `json:"accepted_at"`
	Phone      string       `json:"phone"`
	Text       string       `json:"text"`
}

// DiscardRequest is the body of POST /v1/accounts/{id}/kept/discard.
type DiscardRequest struct {
	Numbers []store.Number `json:"numbers"` // from a KeptList
	Reason  string         `json:"reason,omitempty"`
}

// Discarded is the response to a DiscardRequest.
type Discarded struct {
	Count int `json:"count"` // of the named texts that still waited
}
