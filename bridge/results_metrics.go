package bridge

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/internal/streak"
	"smppbridge/bridge/internal/unroutable"
	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// errCodeTemplate is the "err" of a template that the provider refuses. The bridge also uses it if
// the policy lacks a message's account, template or route.
const errCodeTemplate = "031"

// resultMetrics counts messages by final state. There are many possible combinations of account
// and error code, so each series is created only on first use.
type resultMetrics struct {
	policy                *policy.Current
	streaks               *streak.Counts
	byAccount, byTemplate *prometheus.CounterVec
	unroutable, kept      *prometheus.CounterVec
}

func newResultMetrics(current *policy.Current, streaks *streak.Counts, reg prometheus.Registerer) *resultMetrics {
	counter := func(name, by string) *prometheus.CounterVec {
		return promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: name, Help: "Messages that reached a final state while this node was the leader, by " + by + ", final state and the err of the receipt.",
		}, []string{by, "state", "error"})
	}
	return &resultMetrics{
		policy:     current,
		streaks:    streaks,
		byAccount:  counter("smppbridge_bridge_results_total", "account"),
		byTemplate: counter("smppbridge_bridge_template_results_total", "template"),
		unroutable: unroutable.Counter(reg),
		kept: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_kept_results_total",
			Help: "The failures in smppbridge_bridge_results_total that are unmatched texts of an account with keep_unmatched.",
		}, []string{"account"}),
	}
}

// count adds messages to the counters. Two labels come from outside: f.Template from an ESME,
// and f.Err from an upstream SMSC. Unexpected values are replaced with "other", to limit the
// number of series.
func (m *resultMetrics) count(f store.FinalCount) {
	if len(f.Err) > 3 || strings.Trim(f.Err, "0123456789") != "" {
		f.Err = "other"
	}
	state := resultState(f.Ending)
	m.byAccount.WithLabelValues(f.Account, state, f.Err).Add(float64(f.Count))
	if f.Joined && f.Ending == store.EndDelivered {
		m.streaks.DeliveredLongTexts(f.Account, f.Count)
	}
	p := m.policy.Load()
	// A template's err 031 raises an alert that blames the provider.
	if ownRefusal := f.Ending == store.EndRejected && !f.Answered; ownRefusal && f.Err == errCodeTemplate {
		accountRemoved := p != nil && p.Accounts[f.Account] == nil
		if !accountRemoved && !f.Joined && f.Template != "" {
			m.unroutable.WithLabelValues(f.Template).Add(float64(f.Count)) // The policy had it at the submit.
		}
		keeps := p != nil && !accountRemoved && p.Accounts[f.Account].KeepUnmatched
		if keeps && f.Template == "" { // The console's figure of kept texts has the same rule.
			m.kept.WithLabelValues(f.Account).Add(float64(f.Count))
		}
		return
	}
	if p == nil || p.Templates[f.Template] == nil {
		f.Template = "other"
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
