package keptlist

import (
	"maps"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/policy"
)

// readsPerScrape bounds a scrape. After a start, the next one continues where it has stopped.
const readsPerScrape = 25

var (
	countDesc = prometheus.NewDesc("smppbridge_bridge_kept_texts",
		"Kept texts that wait to be sent or discarded, for each account with keep_unmatched.", []string{"account"}, nil)
	lostAtDesc = prometheus.NewDesc("smppbridge_bridge_kept_texts_deletion_timestamp_seconds",
		"Time at which the first of them is lost, by the retention or by its validity, or 0 if none waits.", []string{"account"}, nil)
)

// Describe implements prometheus.Collector.
func (l *List) Describe(ch chan<- *prometheus.Desc) {
	ch <- countDesc
	ch <- lostAtDesc
}

// Collect implements prometheus.Collector. The node's own problems call it each minute, so it also logs
// the lost texts, and forgets the deleted ones.
func (l *List) Collect(ch chan<- prometheus.Metric) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, rules := range l.keepingAccounts() {
		count, lostAt := l.review(l.of(rules))
		ch <- prometheus.MustNewConstMetric(countDesc, prometheus.GaugeValue, float64(count), rules.SystemID)
		ch <- prometheus.MustNewConstMetric(lostAtDesc, prometheus.GaugeValue, float64(max(0, lostAt.Unix())), rules.SystemID)
	}
	maps.DeleteFunc(l.accounts, func(name string, _ *account) bool { return l.policy.Load().Accounts[name] == nil })
}

func (l *List) keepingAccounts() (list []*policy.Account) {
	if p := l.policy.Load(); p != nil {
		for _, rules := range p.Accounts {
			if rules.KeepUnmatched {
				list = append(list, rules)
			}
		}
	}
	return list
}

// review counts the texts that wait, and tells when the first is lost. It ignores errors of the store,
// which Store.Figures logs in the same scrape.
func (l *List) review(a *account) (count int, lostAt time.Time) {
	behind := true
	for reads := 0; behind && reads < readsPerScrape; reads++ {
		behind, _ = l.read(a)
	}
	lost := map[string]int{}
	for phone := range a.byPhone {
		_ = l.judge(a, phone, func(t *Text) {
			switch {
			case t.Duplicate:
			case t.State == Waits:
				if count++; count == 1 || t.LostAt.Before(lostAt) {
					lostAt = t.LostAt
				}
			case t.State == Lost && !t.message.logged && !behind:
				t.message.logged = true
				lost[t.Reason]++
			}
		})
		if !behind {
			a.prune(phone)
		}
	}
	for reason, count := range lost {
		l.node.Log.Warn("kept texts are lost without being sent", "system_id", a.rules.SystemID, "count", count, "reason", reason)
	}
	return count, lostAt
}
