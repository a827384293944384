// Package adminapi is the admin API of smppbridged, which it serves under /v1/: the JSON of requests and answers, and
// the client of the tools. Where package bridge has a type for a part of an answer, it is used here.
//
// /v1/status and /v1/messages have no types here: the tools print these answers as they are.
package adminapi

import (
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/dispatch"
	"smppbridge/smpp/smpptrace"
)

// Error is the answer to a request that failed.
type Error struct {
	Error             string `json:"error"`
	*smpptrace.Status        // of the trace that runs, when another one was asked for
}

// Brakes is the answer of GET /v1/brakes.
type Brakes struct {
	Paused bool           `json:"paused"` // this node sends nothing at all, see /v1/pause
	Brakes []bridge.Brake `json:"brakes"`
}

// BrakeRequest is the body of POST /v1/brakes.
type BrakeRequest struct {
	By     string `json:"by"`
	Kind   string `json:"kind"`
	Mode   string `json:"mode"` // none: hold
	Name   string `json:"name"`
	Reason string `json:"reason"`
}

// CancelRequest is the body of POST /v1/cancel. The answer is a [bridge.Cancelled].
type CancelRequest struct {
	bridge.Selection
	DryRun bool `json:"dry_run"` // only count
}

// Uncertain is the answer of GET /v1/uncertain.
type Uncertain struct {
	Total    int                `json:"total"`
	Messages []bridge.Uncertain `json:"messages"`
}

// Catalogs is the answer of GET /v1/catalog.
type Catalogs struct {
	Accounts []bridge.CatalogStatus `json:"accounts"`
}

// Outcomes is the answer of GET /v1/outcomes: what the codes of the SMS API mean.
type Outcomes struct {
	Outcomes []Outcome `json:"outcomes"`
}

// Outcome is what one code means.
type Outcome struct {
	Code   string `json:"code"`
	Class  string `json:"class"`
	Status string `json:"command_status"`
	Stat   string `json:"stat,omitempty"`
	Err    string `json:"err"`
	Policy bool   `json:"policy"` // not built in
}

// Routes is the answer of GET /v1/routes.
type Routes struct {
	Leader string                 `json:"leader"` // the node that sends, and knows
	Routes []dispatch.RouteStatus `json:"routes"`
}

// Days is the answer of GET /v1/days.
type Days struct {
	Days []Day `json:"days"`
}

// Day counts the messages of one day, route and template.
type Day struct {
	Day       string `json:"day"`
	Route     string `json:"route"`
	Template  string `json:"template"`
	Sent      uint64 `json:"sent"`
	Segments  uint64 `json:"segments"`
	Delivered uint64 `json:"delivered"`
	Failed    uint64 `json:"failed"`
	Unknown   uint64 `json:"unknown"`
	Uncertain uint64 `json:"uncertain"` // perhaps sent; not in sent
}

// Reconciled is the answer of POST /v1/reconcile.
type Reconciled struct {
	Accounts []bridge.Reconciled `json:"accounts"`
}

// OptOuts is the answer of GET /v1/optouts.
type OptOuts struct {
	Account string   `json:"account"`
	OptOuts []OptOut `json:"optouts"`
	Next    string   `json:"next,omitempty"` // the after of the next request; none: these were the last

	CountryCode string `json:"country_code,omitempty"` // the account's, for numbers without one
}

// OptOut is a number that opted out.
type OptOut struct {
	Phone string    `json:"phone"` // masked, unless whole numbers were asked for
	Since time.Time `json:"since"`
	By    string    `json:"by"` // message or operator
}

// OptOutRequest is the body of POST /v1/optouts: numbers to add, or to remove.
type OptOutRequest struct {
	Account string   `json:"account"`
	Add     []string `json:"add,omitempty"`
	Remove  []string `json:"remove,omitempty"`
}

// OptOutsChanged is its answer.
type OptOutsChanged struct {
	Changed int `json:"changed"`
}

// TraceRequest is the body of POST /v1/trace. The answer is a [smpptrace.Status].
type TraceRequest struct {
	Number   string `json:"number"`
	Seconds  int    `json:"seconds"` // 0: the default
	SystemID string `json:"system_id"`
	Unmasked bool   `json:"unmasked"`

	AnySystemID bool `json:"any_system_id,omitempty"` // SystemID need not be in the policy
}
