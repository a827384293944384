// Package series says which counters a node exports with the value 0 before their first event.
// Prometheus's rate and increase miss whatever a series has counted before its first scrape.
package series

import "smppbridge/configs"

// fewAccounts is the most accounts whose idle series are exported by default.
const fewAccounts = 100

// StartForAllAccounts reports whether each account's results and accepted submits start at 0.
func StartForAllAccounts(p *configs.Policy) bool {
	return p.IdleMetrics || len(p.Accounts) <= fewAccounts
}
