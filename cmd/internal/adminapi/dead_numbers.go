package adminapi

import "smppbridge/bridge/deadnumbers"

// DeadNumbers is the response to GET /v1/dead-numbers. A dead number is a phone number that
// delivery reports show not to exist.
type DeadNumbers struct {
	Numbers []deadnumbers.DeadNumber `json:"numbers"`        // masked unless the request has full=true
	Next    string                   `json:"next,omitempty"` // pass as ?after to get the next page; empty on the last page
}

// DeadNumbersRequest is the body of POST /v1/dead-numbers.
type DeadNumbersRequest struct {
	Account string   `json:"account"`
	Remove  []string `json:"remove"`
}

// DeadNumbersRemoved is the response to POST /v1/dead-numbers.
type DeadNumbersRemoved struct {
	Removed int `json:"removed"` // how many of the requested phone numbers had recorded failures to remove
}
