package configs

import "slices"

const (
	minBudget = 0.01
	maxBudget = 1_000_000_000
)

// A Budget limits the money that an account spends in the whole cluster. Amounts are in the
// same currency as [Class.Cost].
type Budget struct {
	Day         float64 `yaml:"day"`          // budget per day (UTC+8); 0 = unlimited
	Month       float64 `yaml:"month"`        // budget per calendar month (UTC+8); 0 = unlimited
	WarnPercent int     `yaml:"warn_percent"` // warn when this percentage of a budget is spent; 0 = 80
	Stop        string  `yaml:"stop"`         // which messages are stopped when a budget is exhausted: non_urgent (one-time codes are still sent), all or none; empty = non_urgent
}

// Values of the key "budget.stop".
const (
	StopNonUrgent = "non_urgent"
	StopAll       = "all"
	StopNone      = "none"
)

// Limited reports whether the account has a budget.
func (b *Budget) Limited() bool { return b.Day > 0 || b.Month > 0 }

// Stops reports whether a message is stopped after the budget has been spent. The argument is
// true if the message belongs to an urgent class, such as one-time codes.
func (b *Budget) Stops(urgent bool) bool {
	return b.Limited() && b.Stop != StopNone && (!urgent || b.Stop == StopAll)
}

// checkBudget checks a budget. The policy must have prices, because otherwise every message
// costs 0 and the budget is never reached.
func (c *policyCheck) checkBudget(key string, b *Budget) {
	c.money(key+".day", b.Day)
	c.money(key+".month", b.Month)
	c.between(key+".warn_percent", b.WarnPercent, 0, 100)
	if b.Stop != "" {
		c.oneOf(key+".stop", b.Stop, StopNonUrgent, StopAll, StopNone)
	}
	if b.Limited() && !c.hasPrices() {
		c.addf(key, "has no effect without prices; set the cost of the classes, or remove it")
	}
}

func (c *policyCheck) money(key string, v float64) {
	if v != 0 && !(v >= minBudget && v <= maxBudget) {
		c.addf(key, "%v is out of range; allowed: 0 (unlimited), or %v to %d", v, minBudget, maxBudget)
	}
}

func (c *policyCheck) price(key string, v float64) {
	if !(v >= 0 && v <= maxCost) {
		c.addf(key, "%v is out of range; allowed: 0 to %d", v, maxCost)
	}
}

func (p *Policy) hasPrices() bool {
	for _, class := range p.Classes {
		if class.Cost > 0 {
			return true
		}
	}
	return slices.ContainsFunc(p.Routes, func(r Route) bool { return r.Cost > 0 })
}
