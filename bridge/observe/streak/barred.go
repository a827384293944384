package streak

import (
	"maps"
	"net/netip"
	"slices"
	"time"
)

const (
	// The alert LoginsFail needs so many refusals, and then waits so long.
	alarmRefusals = 10
	alarmWait     = 2 * time.Minute

	maxAlarms = 2  // A client can move, go back, and move again.
	maxBarred = 64 // addresses of one account

	// A quiet address is forgotten after these periods.
	forgetBarredAfter = 8 * 24 * time.Hour // It may try a batch each week.
	forgetClientAfter = time.Hour          // It has logged in meanwhile, so its next refusals may be an outage.
)

// barredLogins holds the addresses whose logins to an account have lately failed whatever their
// password: its settings have barred them, or their TLS handshakes have failed.
type barredLogins map[netip.Prefix]*barredAddress

type barredAddress struct {
	inRow              int       // refusals since the account's last success
	first, tenth, last time.Time // of those refusals
	alarms             int       // earlier rows that the client ended too late to prevent an alarm
	loggedIn           bool
	handshakes         []int64 // the times of the failed ones since the address's last login, in Unix ms
}

// Bystander notes a barred login, and reports whether its address has already caused two alarms
// that the account's client has ended. Such an address would raise one in each pause of the client.
func (c *Counts) Bystander(name string, from netip.Prefix, at time.Time) bool {
	a := c.lock(name)
	defer a.mu.Unlock()
	x := a.noteBarred(from, at)
	switch x.inRow++; x.inRow {
	case 1:
		x.first = at
	case alarmRefusals:
		x.tenth = at
	}
	return x.alarms >= maxAlarms
}

// noteBarred returns the entry of an address that is refused at the given time.
func (a *account) noteBarred(from netip.Prefix, at time.Time) *barredAddress {
	if a.barred == nil {
		a.barred = barredLogins{}
	}
	b := a.barred
	maps.DeleteFunc(b, func(_ netip.Prefix, x *barredAddress) bool {
		quiet := at.Sub(x.last)
		return quiet > forgetBarredAfter || x.loggedIn && quiet > forgetClientAfter
	})
	if b[from] == nil {
		if len(b) >= maxBarred {
			byAge := func(p, q netip.Prefix) int { return b[p].last.Compare(b[q].last) }
			delete(b, slices.MinFunc(slices.Collect(maps.Keys(b)), byAge))
		}
		b[from] = new(barredAddress)
	}
	b[from].last = at
	return b[from]
}

// endRows notes a login or an accepted message of the account, at a time in Unix ms.
func (b barredLogins) endRows(success int64) {
	at := time.UnixMilli(success)
	for _, x := range b {
		if at.Before(x.first) {
			continue
		}
		if x.inRow >= alarmRefusals && at.Sub(x.tenth) >= alarmWait {
			x.alarms++
		}
		x.inRow = 0
	}
}

// MarkHandshake notes that the refused login at the given time was a failed TLS handshake. It may
// have been meant for another account of that address.
func (c *Counts) MarkHandshake(name string, from netip.Prefix, at time.Time) {
	a := c.lock(name)
	defer a.mu.Unlock()
	x := a.noteBarred(from, at)
	x.handshakes = append(x.handshakes, at.UnixMilli())
	x.handshakes = x.handshakes[max(len(x.handshakes)-maxRefusals, 0):]
}

// AddressWorks notes a login from an address, perhaps to another account. Its failed handshakes then
// count no longer. That proves no recovery of this account.
func (c *Counts) AddressWorks(name string, from netip.Prefix) {
	a := c.lock(name)
	defer a.mu.Unlock()
	x := a.barred[from]
	if x == nil {
		return
	}
	for _, k := range [...]Kind{Login, AnyLogin} {
		a.refusals[k] = slices.DeleteFunc(a.refusals[k], func(at int64) bool { return slices.Contains(x.handshakes, at) })
	}
	x.loggedIn, x.inRow, x.handshakes = true, 0, nil
}
