package store

import "strings"

// A Charge adds an amount to a meter, which is a usage counter for a rate limit or quota. The
// caller names the meter in Key. A message can have several charges. If one charge would exceed
// its limit, none of the charges is applied.
type Charge struct {
	Key    string
	Amount uint32
	// Rules are the meter's limits. All charges with the same Key must use the same kinds of
	// rules.
	Rules []Rule
}

// isRate reports whether the charge counts against a token bucket.
func (c *Charge) isRate() bool { return len(c.Rules) > 0 && c.Rules[0].Kind == RuleBucket }

// A RuleKind says how a meter counts.
type RuleKind uint8

// The kinds of rules. The values are stored and encoded in commands, so never reuse one.
const (
	// RuleBucket is a token bucket. It gains Limit tokens every Period ms and holds at most
	// Burst tokens.
	RuleBucket RuleKind = 1
	// RuleWindow counts in fixed windows of Period ms, such as calendar days in UTC+8. Within
	// Guard ms of a window boundary, a charge counts in both windows.
	RuleWindow RuleKind = 2
	// RuleRolling counts the charges of the last Period + Guard ms. Meters for a single phone
	// number are exact. Other meters can count a charge for up to 1/1024 of the period too
	// long.
	RuleRolling RuleKind = 3
	// RuleLevel counts unfinished messages. The meter's key must come from OpenKey. Each charge
	// must have the amount 1, because the store subtracts 1 when a message becomes final.
	RuleLevel RuleKind = 4

	// storedDebt replaces RuleBucket in the record of a meter whose bucket has a debt.
	storedDebt RuleKind = 5
)

// A Rule limits a meter. Each Raft command carries its own rules, so that Apply does not need
// to read the policy. A Period below 1 ms counts as 1 ms. Period, Offset and Guard can be up to
// 49 days.
type Rule struct {
	Kind   RuleKind
	Limit  uint32
	Burst  uint32 // capacity of a RuleBucket
	Period int64  // in milliseconds
	Offset int64  // for RuleWindow: the time zone's offset from UTC, in ms
	Guard  int64  // in milliseconds
}

// OpenKey returns the key of the RuleLevel meter that counts an account's unfinished messages.
// Apply decrements this meter when a message of the account becomes final.
func OpenKey(account string) string { return openKeyPrefix + account }

const openKeyPrefix = "open/"

// openAccount is the inverse of OpenKey.
func openAccount(key string) (account string, ok bool) { return strings.CutPrefix(key, openKeyPrefix) }

// PhoneKeyPrefix is the key prefix of the meters for single phone numbers. There are many such
// meters, and each is used only briefly, so they are not stored. Instead, the state file keeps
// the individual charges for 25 hours. The meters are computed from these charges in memory.
const PhoneKeyPrefix = "phone/"
