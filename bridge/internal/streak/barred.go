package streak

import (
	"maps"
	"net/netip"
	"time"
)

const (
	// The alert LoginsFail needs so many refusals, and then waits so long.
	alarmRefusals = 10
	alarmWait     = 2 * time.Minute

	maxAlarms         = 2 // A client can move, go back, and move again.
	forgetBarredAfter = time.Hour
	maxBarred         = 64 // addresses of one account
)

// barredLogins holds the addresses that an account's settings have lately barred.
type barredLogins struct {
	addresses map[netip.Prefix]barredAddress
	success   int64 // the account's latest login or accepted message
}

type barredAddress struct {
	last   time.Time
	tenth  time.Time // when inRow reached alarmRefusals
	inRow  int       // refusals since the account's last success
	alarms int       // earlier runs of refusals that were long enough for an alarm
}

// Bystander notes a barred login, and reports whether its address has already caused two alarms
// that the account's client has ended. Such an address would raise one in each pause of the client.
func (c *Counts) Bystander(name string, from netip.Prefix, at time.Time) bool {
	a := c.lock(name)
	defer a.mu.Unlock()
	b := &a.barred
	maps.DeleteFunc(b.addresses, func(_ netip.Prefix, x barredAddress) bool { return at.Sub(x.last) > forgetBarredAfter })
	x, known := b.addresses[from]
	if !known && len(b.addresses) >= maxBarred {
		return false
	}
	if b.success > x.last.UnixMilli() {
		if x.inRow >= alarmRefusals && x.last.Sub(x.tenth) >= alarmWait {
			x.alarms++
		}
		x.inRow = 0
	}
	x.last = at
	if x.inRow++; x.inRow == alarmRefusals {
		x.tenth = at
	}
	if b.addresses == nil {
		b.addresses = map[netip.Prefix]barredAddress{}
	}
	b.addresses[from] = x
	return x.alarms >= maxAlarms
}
