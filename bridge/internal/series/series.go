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

// Errs are the receipts' error codes that the manual explains. A test compares the two lists.
var Errs = []string{
	"000", "021", "022", "024", "026", "027", "029", "030", "031", "032", "033", "034", "035", "036", "037", "038",
	"039", "040", "042", "043", "044", "045", "048", "049", "050", "051", "053", "055", "057", "058", "059", "060",
	"061", "062", "090", "093", "094", "095", "096", "097", "098", "099", "101", "102", "103", "104", "105", "106",
	"107", "108", "109", "110", "111", "112", "113", "115", "116", "117", "118", "119", "120", "199",
}
