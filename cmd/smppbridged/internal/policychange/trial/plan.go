package trial

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"smppbridge/configs/i18n"
)

const (
	defaultDuration = 10 * time.Minute
	// A trial needs the records of refused submits, which are kept for only seven days.
	maxDuration = 72 * time.Hour
)

// A Plan describes a trial. A trial tests a new policy on one ESME account before the policy
// applies to all accounts. The plan is stored in store.Policy.Trial as one line of JSON,
// followed by Document.
type Plan struct {
	Account  string        `json:"account"`
	For      time.Duration `json:"for"`
	Document []byte        `json:"-"` // the complete policy to apply after a successful trial
}

// NewPlan validates its arguments and returns a Plan. An empty duration means 10 minutes.
// Errors use the admin API's field names: "first" for the account and "for" for the duration.
func NewPlan(account, duration string, document []byte) (p Plan, err error) {
	p = Plan{account, defaultDuration, document}
	if account == "" {
		return p, i18n.Errorf(`"for" needs "first"`)
	}
	if duration != "" {
		if p.For, err = time.ParseDuration(duration); err != nil || p.For < time.Second || p.For > maxDuration {
			return p, i18n.Errorf(`"for" must be a duration from 1s to %.0fh, such as 30m`, maxDuration.Hours())
		}
	}
	return p, nil
}

// Encode returns the stored form of the plan.
func (p Plan) Encode() []byte {
	head, _ := json.Marshal(p) // encoding a string and a number cannot fail
	return slices.Concat(head, []byte("\n"), p.Document)
}

func decodePlan(b []byte) (p Plan, err error) {
	b, p.Document, _ = bytes.Cut(b, []byte("\n"))
	if err := json.Unmarshal(b, &p); err != nil {
		return p, i18n.Errorf("read the trial: %w", err)
	}
	return p, nil
}
