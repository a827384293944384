package adminapi

import "smppbridge/bridge/feature/deadnumbers"

// DeadNumbers is the response to GET /v1/dead-numbers. A phone number is dead if delivery
// reports say that it does not exist.
type DeadNumbers struct {
	Numbers []deadnumbers.DeadNumber `json:"numbers"` // masked by default, complete with ?full=true
	// Next is the value of ?after that fetches the next page. It is empty on the last page.
	Next string `json:"next,omitempty"`
}

// DeadNumbersRequest is the body of POST /v1/dead-numbers.
type DeadNumbersRequest struct {
	Account string   `json:"account"`
	Remove  []string `json:"remove"`
}

// DeadNumbersRemoved is the response to POST /v1/dead-numbers.
type DeadNumbersRemoved struct {
	Removed int `json:"removed"` // count of phone numbers whose failure records were deleted
}
