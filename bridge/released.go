package bridge

import (
	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/catalog"
	"smppbridge/bridge/dispatch"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/session"
	"smppbridge/bridge/state"
	"smppbridge/configs"
)

// This file contains aliases for backward compatibility. Each name is documented in the package
// that defines it.

// These types are used to send SMS through a provider's API, and to query the results.
type (
	Sender    = provider.Sender
	Call      = provider.Call
	Recipient = provider.Recipient
	Original  = provider.Original
	Answer    = provider.Answer
	Found     = provider.Found
	SentSMS   = provider.SentSMS
)

// These types pass late API answers, delivery reports and incoming messages to a Bridge.
type (
	Settler         = provider.Settler
	Sink            = provider.Sink
	Reporter        = provider.Reporter
	IncomingReport  = provider.IncomingReport
	Inbox           = provider.Inbox
	IncomingMessage = provider.IncomingMessage
)

// These types describe the templates and SMS signatures (sender names) of the Alibaba Cloud
// accounts.
type (
	CatalogSource    = provider.CatalogSource
	Catalog          = provider.Catalog
	CatalogTemplate  = provider.CatalogTemplate
	CatalogSignature = provider.CatalogSignature
	AuditState       = provider.AuditState
	KnownCatalog     = catalog.KnownCatalog
	CatalogStatus    = catalog.Status
	Lacking          = catalog.Lacking
)

// These are the approval states of a template or signature.
const (
	AuditPassed    = provider.AuditPassed
	AuditPending   = provider.AuditPending
	AuditRejected  = provider.AuditRejected
	AuditWithdrawn = provider.AuditWithdrawn
	AuditAbsent    = provider.AuditAbsent
	AuditOther     = provider.AuditOther
)

// These types are used to compare Alibaba Cloud's daily message counts with the bridge's
// counts.
type (
	Totaller   = provider.Totaller
	DayTotal   = provider.DayTotal
	Reconciler = catalog.Reconciler
	Reconciled = catalog.Reconciled
	KindCount  = catalog.KindCount
	Counts     = catalog.Counts
)

// These are the template kinds in the daily message counts.
const (
	KindAll           = provider.KindAll
	KindCode          = provider.KindCode
	KindNotice        = provider.KindNotice
	KindPromotion     = provider.KindPromotion
	KindInternational = provider.KindInternational
)

// A Brake pauses sending for an account, a template or a route.
type Brake = policy.Pause

// These are the kinds and modes of a Brake.
const (
	BrakeAccount  = policy.PauseAccount
	BrakeTemplate = policy.PauseTemplate
	BrakeRoute    = policy.PauseRoute

	BrakeHold   = policy.PauseHold
	BrakeRefuse = policy.PauseRefuse
)

// These types describe the cluster and the status of a route.
type (
	Cluster     = state.Cluster
	RouteStatus = dispatch.RouteStatus
)

// These errors are defined in the subpackages.
var (
	ErrCannotAsk     = provider.ErrCannotAsk
	ErrCatalogDenied = provider.ErrCatalogDenied
	ErrSucceeded     = session.ErrSucceeded
	ErrTooOld        = state.ErrTooOld
)

// CheckPolicy returns an error if a Bridge cannot use the policy document. The document must
// already have passed the validation in package configs. CheckPolicy also compiles the
// templates, which can reveal more errors. Call CheckPolicy before committing a policy.
func CheckPolicy(doc *configs.Policy) error { return policy.Check(doc) }

// MaskNumber hides the middle digits of a phone number.
func MaskNumber(number string) string { return provider.MaskNumber(number) }

// NewReconciler returns a Reconciler for b's daily message counts. reg may be nil.
func NewReconciler(b *Bridge, totals Totaller, reg prometheus.Registerer) *Reconciler {
	return catalog.NewReconciler(b.state, b.policy, totals, reg)
}
