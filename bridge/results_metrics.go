package bridge

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// errCodeRemoved is the "err" of a message whose account has left the policy. Other causes share it.
const errCodeRemoved = "031"

// resultMetrics counts messages by final state. There are many possible combinations of account
// and error code, so each series is created only on first use.
type resultMetrics struct {
	policy                *policy.Current
	byAccount, byTemplate *prometheus.CounterVec
}

func newResultMetrics(current *policy.Current, reg prometheus.Registerer) *resultMetrics {
	counter := func(name, by string) *prometheus.CounterVec {
		return promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: name, Help: "Messages that reached a final state while this node was the leader, by " + by + ", final state and the err of the receipt.",
		}, []string{by, "state", "error"})
	}
	return &resultMetrics{
		policy:     current,
		byAccount:  counter("smppbridge_bridge_results_total", "account"),
		byTemplate: counter("smppbridge_bridge_template_results_total", "template"),
	}
}

// count adds messages to both counters. Two labels come from outside: f.Template from an ESME,
// and f.Err from an upstream SMSC. Unexpected values are replaced with "other", to limit the
// number of series.
func (m *resultMetrics) count(f store.FinalCount) {
	p := m.policy.Load()
	if p == nil || p.Templates[f.Template] == nil {
		f.Template = "other"
	}
	if len(f.Err) > 3 || strings.Trim(f.Err, "0123456789") != "" {
		f.Err = "other"
	}
	state := resultState(f.Ending)
	m.byAccount.WithLabelValues(f.Account, state, f.Err).Add(float64(f.Count))
	// A template's err 031 raises an alert, but the removal of an account is no fault of the template.
	if removed := p != nil && p.Accounts[f.Account] == nil; removed && f.Err == errCodeRemoved {
		return
	}
	m.byTemplate.WithLabelValues(f.Template, state, f.Err).Add(float64(f.Count))
}

func resultState(e store.Ending) string {
	switch e {
	case store.EndDelivered:
		return "delivered"
	case store.EndUnknown:
		return "unknown"
	// Cancelled messages are counted separately, so that they do not trigger the failure alert.
	case store.EndDeleted:
		return "cancelled"
	}
	return "failed"
}
