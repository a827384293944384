package adminapi

import "time"

// Audit is the response to GET /v1/audit. It is one page of the audit log, with the entries in
// the order in which they were stored.
type Audit struct {
	Entries []AuditEntry `json:"entries"`
	Next    uint64       `json:"next,omitempty"`    // pass as ?after to get the next page; absent on the last page
	Warning string       `json:"warning,omitempty"` // says why entries may be missing
}

// An AuditEntry records a change, a login, or an access to private data.
type AuditEntry struct {
	Seq     uint64    `json:"seq,omitempty"`
	At      time.Time `json:"at"`
	By      string    `json:"by"` // the caller's name; in brackets if the caller was not logged in
	Address string    `json:"address"`
	Node    string    `json:"node"`
	Action  string    `json:"action"` // "login", or an API endpoint such as "POST brakes"
	Target  string    `json:"target,omitempty"`
	Reason  string    `json:"reason,omitempty"`
	Failed  string    `json:"failed,omitempty"` // the HTTP status of a failed action, such as "409 Conflict"
}
