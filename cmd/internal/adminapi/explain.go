package adminapi

import "smppbridge/bridge/policy"

// DefaultCandidates is the number of nearest templates that an explanation has unless the request names another.
const DefaultCandidates = 3

// ExplainRequest is the body of POST /v1/explain. The text is in the body because proxies log URLs.
type ExplainRequest struct {
	Text       string `json:"text"`
	Account    string `json:"account,omitempty"`   // a system_id; empty: all templates and signatures count
	SignName   string `json:"sign_name,omitempty"` // for a text without a signature; empty: the account's
	Candidates int    `json:"candidates"`          // how many of the nearest templates to list
}

// Explanation is the answer of POST /v1/explain. A refused text has the status 200 too.
type Explanation = policy.Explanation
