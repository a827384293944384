package bridge

import (
	"net/netip"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/httpapi/access"
	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/accounts"
	"smppbridge/bridge/provider"
	"smppbridge/cluster/gather"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// NewAccountReporter returns a Reporter that describes the accounts and binds in b's cluster.
func NewAccountReporter(b *Bridge, nodes gather.Nodes, j *journal.Journal) *accounts.Reporter {
	return accounts.NewReporter(accounts.Options{Node: b.state, Policy: b.policy, Sessions: b.sessions, Nodes: nodes, Journal: j})
}

// NewHTTPGuard returns a Guard that authenticates HTTP requests. HTTP requests and SMPP binds
// use the same accounts. A lockout after wrong passwords applies to both.
func NewHTTPGuard(b *Bridge, cfg configs.API) *access.Guard {
	return access.NewGuard(b.state, b.sessions, b.httpRefusals, cfg, b.cfg.Registerer)
}

// SessionRefusals returns the callback for [smpp.Config.Refused]. The callback records the
// submits that the SMPP server itself refuses.
func SessionRefusals(b *Bridge) func(*smpp.Session, smpp.Destination, error) {
	return b.acceptor.SessionRefused
}

// FailedHandshakes returns the callback for a TLS handshake that fails after its ClientHello. The
// callback records a refused login, with the operation refusal.OpBind or refusal.OpHTTP.
func FailedHandshakes(b *Bridge) func(operation string, from netip.AddrPort) {
	return b.sessions.FailedHandshake
}

// NewReconciler returns a Reconciler for b's daily message counts. reg may be nil.
func NewReconciler(b *Bridge, totals provider.Totaller, reg prometheus.Registerer) *catalog.Reconciler {
	return catalog.NewReconciler(b.state, b.policy, totals, reg)
}
