package adminapi

import "time"

// TrialStatus is the response to GET /v1/policy/trial.
type TrialStatus struct {
	Trial *Trial `json:"trial,omitempty"` // absent if no trial is running
}

// A Trial tests a policy change on one account before the change applies to all accounts.
type Trial struct {
	Version uint64       `json:"version"` // the policy version that began the trial
	Account string       `json:"account"`
	Since   time.Time    `json:"since"`
	Until   time.Time    `json:"until"`
	Current TrialResults `json:"current"`
	Usual   TrialResults `json:"usual"` // results of the 24 hours before the trial

	// Unanswered lists the nodes that did not respond. Submits that these nodes refused are not
	// counted.
	Unanswered []string `json:"unanswered,omitempty"`
	Incomplete string   `json:"incomplete,omitempty"` // why the message totals may be too low
}

// TrialResults counts the delivered messages, failed messages and refused submits of an account.
// It omits the refusals that are intended. Those that ask for a retry count only if the trial lowers their limit.
type TrialResults struct {
	Results  int64 `json:"results"`
	Failures int64 `json:"failures"` // failed messages and refused submits
}

// Percent returns the share of failures, or 0 if there are no results.
func (r TrialResults) Percent() float64 {
	return 100 * float64(r.Failures) / float64(max(r.Results, 1))
}
