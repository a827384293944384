package adminapi

import "time"

// PolicyVersion describes a version of the policy.
type PolicyVersion struct {
	Version uint64    `json:"version"`
	By      string    `json:"by"` // the author's name; in brackets if the author was not logged in
	At      time.Time `json:"at"`
	Reason  string    `json:"reason"`
}

// PolicyDocument is the response to GET /v1/policy.
type PolicyDocument struct {
	PolicyVersion
	Document string `json:"document"`
}

// PolicyHistory is the response to GET /v1/policy/history.
type PolicyHistory struct {
	Versions []PolicyVersion `json:"versions"` // newest first
}

// PolicyRefusal is the response to a refused POST /v1/policy.
type PolicyRefusal struct {
	Error   string `json:"error"`
	Version uint64 `json:"version,omitempty"` // current policy version; set only if the request conflicts with another change
	By      string `json:"by,omitempty"`      // author of the current version; set together with Version
	Waiting int    `json:"waiting,omitempty"` // number of waiting messages that could no longer be sent after the change
}

// PolicyRequest is the body of POST /v1/policy.
type PolicyRequest struct {
	Document   string  `json:"document,omitempty"`
	Version    uint64  `json:"version,omitempty"` // the version to restore, in place of a document
	Reason     string  `json:"reason,omitempty"`
	EndWaiting bool    `json:"end_waiting,omitempty"` // apply the change even if some waiting messages can then no longer be sent
	DryRun     bool    `json:"dry_run,omitempty"`     // check and compare, but change nothing
	Base       *uint64 `json:"base,omitempty"`        // if set, the request is refused unless this is the current version

	First string `json:"first,omitempty"` // system_id of an account that gets the change first, as a trial
	For   string `json:"for,omitempty"`   // duration of the trial, such as "1h"; default 10m
}

// PolicyChange is the response to POST /v1/policy.
type PolicyChange struct {
	Version  uint64            `json:"version"` // policy version in force after the request
	Diff     string            `json:"diff"`    // changed lines, without password hashes; empty if nothing changes
	Warnings []string          `json:"warnings"`
	Nodes    map[string]string `json:"nodes,omitempty"` // whether each node uses the new policy; empty in a dry run
}

// These are the values in PolicyChange.Nodes.
const (
	PolicyInForce    = "in force"
	PolicyNotInForce = "not in force"
	PolicyNotReached = "not reached"
)
