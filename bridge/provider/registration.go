package provider

import (
	"context"
	"time"
)

// Carriers returns the names of the three carriers of mainland China.
func Carriers() []string { return []string{"mobile", "unicom", "telecom"} }

// A Registration is the state of a signature's real-name registration (实名报备) at one carrier.
type Registration struct {
	Signature string            `json:"signature"`
	Carrier   string            `json:"carrier"` // see Carriers
	State     RegistrationState `json:"state"`
	Reason    string            `json:"reason,omitempty"` // Alibaba Cloud's explanation of a failed registration
	Seen      time.Time         `json:"seen"`             // time of the query
}

// A RegistrationState says whether a carrier delivers messages with a signature.
type RegistrationState string

// These are the registration states.
const (
	RegistrationUnknown      RegistrationState = "unknown"
	RegistrationDone         RegistrationState = "registered"
	RegistrationUnverified   RegistrationState = "unverified" // registered, but no delivery has confirmed it
	RegistrationPending      RegistrationState = "pending"
	RegistrationNotSubmitted RegistrationState = "not_submitted"
	RegistrationRefused      RegistrationState = "refused"
	RegistrationLapsed       RegistrationState = "lapsed" // for example, after six months without messages
)

// Failed reports whether the carrier blocks the signature until an operator acts.
func (s RegistrationState) Failed() bool {
	return s == RegistrationNotSubmitted || s == RegistrationRefused || s == RegistrationLapsed
}

// A RegistrationSource is an optional extension of a CatalogSource. *aliyun.Client implements it.
type RegistrationSource interface {
	// Registrations returns the known registrations of a signature. It does not set
	// Registration.Seen. If a permission is missing, the error matches ErrCatalogDenied.
	Registrations(ctx context.Context, route, signature string) ([]Registration, error)
}
