package provider

import (
	"context"
	"time"
)

// Carriers returns the names of the three carriers of mainland China.
func Carriers() []string { return []string{"mobile", "unicom", "telecom"} }

// A Registration says whether an SMS signature (sender name) is registered at one carrier.
// Chinese carriers require this real-name registration (实名报备).
type Registration struct {
	Signature string            `json:"signature"`
	Carrier   string            `json:"carrier"` // see Carriers
	State     RegistrationState `json:"state"`
	Reason    string            `json:"reason,omitempty"` // Alibaba Cloud's explanation of a failed registration
	Seen      time.Time         `json:"seen"`             // when this state was fetched from the provider
}

// A RegistrationState says whether a carrier delivers messages that have a certain SMS
// signature.
type RegistrationState string

// These are the registration states.
const (
	RegistrationUnknown      RegistrationState = "unknown"
	RegistrationDone         RegistrationState = "registered"
	RegistrationUnverified   RegistrationState = "unverified" // registered, but not yet confirmed by a delivered SMS
	RegistrationPending      RegistrationState = "pending"
	RegistrationNotSubmitted RegistrationState = "not_submitted"
	RegistrationRefused      RegistrationState = "refused"
	RegistrationLapsed       RegistrationState = "lapsed" // for example, after six months without messages
)

// Failed reports whether the carrier blocks the SMS signature. Only a new registration lifts
// the block.
func (s RegistrationState) Failed() bool {
	return s == RegistrationNotSubmitted || s == RegistrationRefused || s == RegistrationLapsed
}

// A RegistrationSource is an optional extension of a CatalogSource. *aliyun.Client implements it.
type RegistrationSource interface {
	// Registrations returns the known registrations of a signature. It does not set
	// Registration.Seen. If the route's credentials lack the permission, the error matches
	// ErrCatalogDenied.
	Registrations(ctx context.Context, route, signature string) ([]Registration, error)
}
