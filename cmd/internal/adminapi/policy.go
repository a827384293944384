package adminapi

import "time"

// PolicyVersion describes a version of the policy.
type PolicyVersion struct {
	Version uint64 `json:"version"`
	// By is the author's name. The name is in brackets if the author was not logged in.
	By     string    `json:"by"`
	At     time.Time `json:"at"`
	Reason string    `json:"reason"`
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
	Error string `json:"error"`
	// Version and By are set only if the request conflicts with another change. They give the
	// current policy version and its author.
	Version uint64 `json:"version,omitempty"`
	By      string `json:"by,omitempty"`
	Waiting int    `json:"waiting,omitempty"` // number of queued messages that the change would make unsendable
}

// PolicyRequest is the body of POST /v1/policy.
type PolicyRequest struct {
	Document   string `json:"document,omitempty"`
	Version    uint64 `json:"version,omitempty"` // the version to restore, in place of a document
	Reason     string `json:"reason,omitempty"`
	EndWaiting bool   `json:"end_waiting,omitempty"` // allows a change that makes queued messages unsendable
	DryRun     bool   `json:"dry_run,omitempty"`     // check and compare, but change nothing
	// Base is optional. If it differs from the current policy version, the request is refused.
	Base *uint64 `json:"base,omitempty"`

	First string `json:"first,omitempty"` // system_id of an account for a trial of the change
	For   string `json:"for,omitempty"`   // duration of the trial, such as "1h" (default: 10m)
}

// PolicyChange is the response to POST /v1/policy.
type PolicyChange struct {
	Version  uint64            `json:"version"` // policy version in force after the request
	Diff     string            `json:"diff"`    // changed lines, without password hashes
	Warnings []string          `json:"warnings"`
	Nodes    map[string]string `json:"nodes,omitempty"` // whether each node uses the new policy (empty in a dry run)
	// Follows has the policy file of each node with policy.follow.
	Follows map[string]string `json:"follows,omitempty"`
	// ClosedPorts has the lines of the node's configuration that accounts now need, by protocol.
	ClosedPorts map[string]string `json:"closed_ports,omitempty"`
	// Unpriced has the classes that have templates but no price, if other classes have one.
	Unpriced []string `json:"unpriced,omitempty"`
}

// These are the values in PolicyChange.Nodes.
const (
	PolicyInForce    = "in force"
	PolicyNotInForce = "not in force"
	PolicyNotReached = "not reached"
)
