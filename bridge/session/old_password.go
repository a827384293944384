package session

import (
	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
)

// notePassword takes a correct password and returns the matching hash, which is the account's
// current or old hash. It counts each use of the old password.
func (r *Registry) notePassword(acct *policy.Account, password string) (hash string) {
	if acct.OldPasswordHash == "" || r.passwords.known(acct.PasswordHash, password) {
		return acct.PasswordHash
	}
	r.metrics.oldPassword.WithLabelValues(acct.SystemID).Inc()
	return acct.OldPasswordHash
}

// oldPasswordSessions counts the open sessions that were bound with an old password. Counting
// only new binds would miss some of these clients, because a session can last for months.
type oldPasswordSessions struct{ registry *Registry }

func (oldPasswordSessions) desc() *prometheus.Desc {
	return prometheus.NewDesc("smppbridge_bridge_old_password_sessions",
		"Sessions on this node that were not bound with the current password, for each account with an old_password_hash.", []string{"account"}, nil)
}

// Describe implements prometheus.Collector.
func (o oldPasswordSessions) Describe(ch chan<- *prometheus.Desc) { ch <- o.desc() }

// Collect implements prometheus.Collector.
func (o oldPasswordSessions) Collect(ch chan<- prometheus.Metric) {
	pol := o.registry.policy.Load()
	if pol == nil {
		return
	}
	counts := make(map[string]float64)
	for _, v := range o.registry.sessions.Range {
		s := v.(*Session)
		if a := pol.Accounts[s.Account]; a != nil && a.PasswordHash != s.passwordHash {
			counts[s.Account]++
		}
	}
	for name, a := range pol.Accounts {
		if a.OldPasswordHash != "" {
			ch <- prometheus.MustNewConstMetric(o.desc(), prometheus.GaugeValue, counts[name], name)
		}
	}
}
