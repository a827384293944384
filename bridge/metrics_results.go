package bridge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/observe/streak"
	"smppbridge/bridge/policy"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// resultMetrics counts messages by final state. A series that combines an error code with an account
// or a template is created on first use, because there are many combinations.
type resultMetrics struct {
	policy                *policy.Current
	streaks               *streak.Counts
	byAccount, byTemplate *prometheus.CounterVec
	unroutable, kept      *prometheus.CounterVec
	states, failures      *prometheus.CounterVec // start at 0, also on a follower
	ownErrs               []string
}

func newResultMetrics(current *policy.Current, streaks *streak.Counts, reg prometheus.Registerer) *resultMetrics {
	counter := func(name, by string) *prometheus.CounterVec {
		return promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: name, Help: "Messages that reached a final state while this node was the leader, by " + by + ", final state and the err of the receipt.",
		}, []string{by, "state", "error"})
	}
	m := &resultMetrics{
		policy:     current,
		streaks:    streaks,
		ownErrs:    errcode.All(),
		byAccount:  counter("smppbridge_bridge_results_total", "account"),
		byTemplate: counter("smppbridge_bridge_template_results_total", "template"),
		unroutable: streaks.UnroutableTotal,
		kept: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_kept_results_total",
			Help: "The failures in smppbridge_bridge_results_total that are unmatched texts of an account with keep_unmatched.",
		}, []string{"account"}),
		states: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_account_results_total",
			Help: "Messages that reached a final state while this node was the leader, by account and final state. " +
				"It starts at 0 with at most 100 accounts, or with idle_metrics.",
		}, []string{"account", "state"}),
		failures: promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_failures_total",
			Help: "Failed and unknown results while this node was the leader, by the err of the receipt. " +
				"An err that the manual does not list, or an upstream SMSC's own, counts as other. It starts at 0.",
		}, []string{"error"}),
	}
	for _, err := range m.ownErrs {
		m.failures.WithLabelValues(err)
	}
	m.failures.WithLabelValues("other")
	return m
}

func (m *resultMetrics) usePolicy(p *policy.Policy) {
	if !p.StartsAllSeries() {
		return
	}
	for account := range p.Accounts {
		m.startStates(account)
	}
}

// startStates creates the series that an account still lacks.
func (m *resultMetrics) startStates(account string) {
	for _, state := range []string{"delivered", "failed", "unknown", "cancelled"} {
		m.states.WithLabelValues(account, state)
	}
}

// count adds messages to the counters. Two labels come from outside: f.Template from an ESME,
// and f.Err from an upstream SMSC. Unexpected values are replaced with "other", to limit the
// number of series. The same goes for an SMSC's err that an alert would take for ours.
func (m *resultMetrics) count(f store.FinalCount) {
	isUnexpected := len(f.Err) > 3 || strings.Trim(f.Err, "0123456789") != ""
	looksLikeOurs := errcode.Cause(f.Err, f.Code) == errcode.Foreign && slices.Contains(m.ownErrs, f.Err)
	if isUnexpected || looksLikeOurs {
		f.Err = "other"
	}
	state := resultState(f.Ending)
	m.startStates(f.Account)
	m.states.WithLabelValues(f.Account, state).Add(float64(f.Count))
	if state == "failed" || state == "unknown" {
		m.failures.WithLabelValues(m.knownErr(f.Err)).Add(float64(f.Count))
	}
	m.byAccount.WithLabelValues(f.Account, state, f.Err).Add(float64(f.Count))
	if f.Joined && f.Ending == store.EndDelivered {
		m.streaks.DeliveredLongTexts(f.Account, f.Count)
	}
	p := m.policy.Load()
	// A template's err 031 raises an alert that blames the provider.
	if ownRefusal := f.Ending == store.EndRejected && !f.Answered; ownRefusal && f.Err == errcode.Template {
		accountRemoved := p != nil && p.Accounts[f.Account] == nil
		if !accountRemoved && !f.Joined && f.Template != "" {
			m.unroutable.WithLabelValues(f.Template).Add(float64(f.Count)) // The policy had it at the submit.
		}
		keeps := p != nil && !accountRemoved && p.Accounts[f.Account].KeepUnmatched
		if keeps && f.Template == "" {
			m.kept.WithLabelValues(f.Account).Add(float64(f.Count))
		}
		return
	}
	if p != nil {
		f.Template = p.Doc.CurrentTemplate(f.Template)
	}
	if p == nil || p.Templates[f.Template] == nil {
		f.Template = "other"
	}
	m.byTemplate.WithLabelValues(f.Template, state, f.Err).Add(float64(f.Count))
}

// knownErr returns a label whose series has started at 0.
func (m *resultMetrics) knownErr(err string) string {
	err = cmp.Or(err, errcode.None) // as in the receipt
	if !slices.Contains(m.ownErrs, err) {
		return "other"
	}
	return err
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
