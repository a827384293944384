package configs

import (
	"time"

	"smppbridge/configs/i18n"
)

// ParseTimeOfDay parses a time such as "10:00" and returns the time since midnight. The empty
// string gives a negative value.
func ParseTimeOfDay(s string) (time.Duration, error) {
	if s == "" {
		return -1, nil
	}
	at, ok := clockTime(s)
	if !ok || at == day {
		return -1, i18n.Errorf("%s is not a time of day; allowed: 00:00 to 23:59", quote(s))
	}
	return at, nil
}

func (c *policyCheck) checkReconcile() {
	if _, err := ParseTimeOfDay(c.Reconcile); err != nil {
		c.addf("reconcile", "%v", err)
	}
}
