package store

import "strings"

// A Charge adds an amount to a meter, which is a usage counter for a rate limit or quota. Key
// is a name for the meter, chosen by the caller. A message can have several charges. If any of
// them would exceed a limit in its Rules, none is applied.
type Charge struct {
	Key    string
	Amount uint32
	Rules  []Rule // limits of the meter; all charges with this Key must use the same kinds of rules
}

// A RuleKind says how a meter counts.
type RuleKind uint8

// The kinds of rules. The values are stored and encoded in commands, so never reuse one.
const (
	// RuleBucket is a token bucket. It gains Limit tokens every Period ms and holds at most
	// Burst tokens.
	RuleBucket RuleKind = 1
	// RuleWindow counts in fixed windows of Period ms, such as the minutes, hours or days of
	// UTC+8. A charge that is less than Guard ms from the boundary between two windows counts
	// in both.
	RuleWindow RuleKind = 2
	// RuleRolling counts the charges of the last Period + Guard ms. The count is exact for
	// meters that count per phone number. Other meters can keep a charge slightly longer, by at
	// most 1/1024 of the period.
	RuleRolling RuleKind = 3
	// RuleLevel counts unfinished messages. The store lowers the count by 1 when a message
	// becomes final, so each charge must have the amount 1. This works only for a meter whose
	// key comes from OpenKey.
	RuleLevel RuleKind = 4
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

// PhoneKeyPrefix is the key prefix of meters that count per phone number. There are many such
// meters, and each is used only briefly. So the state file has no record for each meter. It
// keeps the individual charges for 25 hours, and the counts are computed from them in memory.
const PhoneKeyPrefix = "phone/"
