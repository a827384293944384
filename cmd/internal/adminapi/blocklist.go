package adminapi

import "time"

// MaxBlocklistChange is the maximum number of phone numbers in a BlocklistRequest.
const MaxBlocklistChange = 1000

// Blocklist is the response to GET /v1/blocklist. A blocked number gets no message from any account.
type Blocklist struct {
	Numbers []BlockedNumber `json:"numbers"`
	// Next is the value of ?after that fetches the next page. It is empty on the last page.
	Next string `json:"next,omitempty"`
}

// A BlockedNumber is an entry of the blocklist.
type BlockedNumber struct {
	Phone string    `json:"phone"` // masked by default, complete with ?full=true; an international number begins with "+"
	Since time.Time `json:"since"`
	// Cursor is present with ?cursors=true. It identifies the entry without revealing its number, in ?after or
	// in a BlocklistRequest. It is valid only on this node, until a restart.
	Cursor string `json:"cursor,omitempty"`
}

// A BlocklistRequest is the body of POST /v1/blocklist. It has either Add or Remove. A number outside
// mainland China begins with "+" and its country code.
type BlocklistRequest struct {
	Add    []string `json:"add,omitempty"`
	Remove []string `json:"remove,omitempty"`
	// SamePhone is the message_id of a message to the phone. Add or Remove then has only the masked
	// number, as in Blocks.Phone. The node verifies it, so that the audit log names the right number.
	SamePhone string `json:"same_phone,omitempty"`
	// Cursor is like SamePhone, but names a BlockedNumber.
	Cursor string `json:"cursor,omitempty"`
}

// BlocklistChanged is the response to POST /v1/blocklist.
type BlocklistChanged struct {
	Changed int `json:"changed"` // excludes the numbers that were already in the requested state
}
