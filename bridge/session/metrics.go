package session

import (
	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
)

// metrics counts refused binds, replaced sessions and corrected bind records.
type metrics struct {
	refused  *prometheus.CounterVec
	replaced prometheus.Counter
	rebinds  *prometheus.CounterVec

	oldPassword   *prometheus.CounterVec
	unknownLogins prometheus.Counter
}

// The cluster keeps a record of each bind. If these records differ from this node's sessions,
// the node corrects the difference. These values of the "result" label in rebinds_total name
// the kind of correction.
const (
	rebindKept   = "kept"   // a session's missing record was restored
	rebindClosed = "closed" // a session over the account's bind limit was unbound
	rebindSwept  = "swept"  // a bind record without a session was removed
)

func newMetrics(reg prometheus.Registerer, l *lockout) *metrics {
	m := &metrics{
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_binds_refused_total", Help: "Refused bind requests, by reason."}, []string{"reason"}),
		replaced: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "smppbridge_bridge_sessions_replaced_total",
			Help: "Unresponsive sessions that were closed to make room for a new bind of the same account."}),
		rebinds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_rebinds_total",
			Help: "Corrected differences between this node's sessions and the cluster's bind records, by result."},
			[]string{"result"}),
		oldPassword: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_old_password_uses_total",
			Help: "Binds and HTTP requests whose password matched the account's old_password_hash."}, []string{"account"}),
		unknownLogins: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "smppbridge_bridge_unknown_logins_total",
			Help: "Binds and HTTP requests with an unknown system_id, from an address that has logged in before."}),
	}
	for _, reason := range policy.RefusalReasons {
		m.refused.WithLabelValues(reason)
	}
	for _, result := range []string{rebindKept, rebindClosed, rebindSwept} {
		m.rebinds.WithLabelValues(result)
	}
	if reg != nil {
		reg.MustRegister(m.refused, m.replaced, m.rebinds, m.oldPassword, m.unknownLogins)
		for by, count := range l.counts() {
			reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name: "smppbridge_bridge_lockouts", ConstLabels: prometheus.Labels{"by": by},
				Help: "Active lockouts caused by wrong passwords on this node."}, count))
		}
	}
	return m
}
