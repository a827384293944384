package streak

import (
	"cmp"
	"hash/crc32"
	"slices"

	"smppbridge/store"
)

const (
	latestMessages = 100
	latestPhones   = 12
	prefixDigits   = 3 // These digits usually tell the carrier of a mainland number.
)

// The type "results" holds the latest final states of an account's messages.
type results struct {
	messages     window
	expired      bool          // a message has expired since the last counted one
	failedPrefix string        // of the last failed message, until a message with this prefix is delivered
	phones       []phoneResult // in the order of acceptance
}

type phoneResult struct {
	acceptedAt int64
	hash       uint32 // of the phone number
	failed     bool
}

// An observer feeds the Counts and one more observer, because a store has room for only one.
type observer struct {
	counts *Counts
	other  store.PhoneObserver
}

// ObserveBeside makes the node's store pass its results to both c and other.
func (c *Counts) ObserveBeside(other store.PhoneObserver) {
	store.ObservePhones(c.node.Store, observer{c, other})
}

// Wants implements store.PhoneObserver.
func (observer) Wants([]byte) bool { return true }

// Observe implements store.PhoneObserver.
func (o observer) Observe(x store.PhoneResult) {
	o.counts.observe(x)
	if o.other.Wants([]byte(x.Account)) {
		o.other.Observe(x)
	}
}

func (c *Counts) observe(x store.PhoneResult) {
	a := c.lock(x.Account)
	defer a.mu.Unlock()
	a.forgetRefusalsBefore(x.AcceptedAt) // Another node may have accepted the message.
	switch {
	case x.Ending == store.EndDelivered:
		a.addMessage(x, false)
		a.addPhone(x, false)
	case x.Ending == store.EndUnknown, x.Ending == store.EndDeleted:
	case isRecipientError(x.Err):
		a.addPhone(x, true)
	case x.Ending == store.EndExpired: // The route has an alert.
		a.expired = true
	case x.Err == "031", x.Err == "032": // So has the template.
	default:
		a.addMessage(x, true)
	}
}

// isRecipientError reports whether a receipt's err is about one phone. The alert MessagesFail has
// the same list.
func isRecipientError(err string) bool {
	switch err {
	case "033", "038", "039", "040", "043", "101", "102", "103", "104", "105", "106", "107":
		return true
	}
	return false
}

// addMessage takes only many deliveries as a success, and one must be at the carrier that has failed.
// A sorted list can have thousands of numbers of another carrier in a row.
func (a *account) addMessage(x store.PhoneResult, failed bool) {
	prefix := x.Phone[:min(len(x.Phone), prefixDigits)]
	if failed {
		a.failedPrefix, a.lastFailure[message] = prefix, x.At
	} else if prefix == a.failedPrefix {
		a.failedPrefix = ""
	}
	clean := a.messages.add(failed, latestMessages)
	outageIsOver := a.expired && len(a.messages.failed) == 0
	a.expired = false
	if outageIsOver || clean && a.failedPrefix == "" {
		a.messages.failed, a.lastSuccess[message] = nil, x.At
	}
}

// addPhone keeps the phones whose messages were accepted last. The order of the results would
// mislead: the few failures of a large batch can arrive together, hours after its deliveries.
func (a *account) addPhone(x store.PhoneResult, failed bool) {
	p := phoneResult{x.AcceptedAt, crc32.ChecksumIEEE([]byte(x.Phone)), failed}
	if i := slices.IndexFunc(a.phones, func(q phoneResult) bool { return q.hash == p.hash }); i >= 0 {
		if a.phones[i].acceptedAt > p.acceptedAt {
			return
		}
		a.phones = slices.Delete(a.phones, i, i+1)
	}
	place, _ := slices.BinarySearchFunc(a.phones, p, func(p, q phoneResult) int {
		return cmp.Or(cmp.Compare(p.acceptedAt, q.acceptedAt), cmp.Compare(p.hash, q.hash))
	})
	a.phones = slices.Insert(a.phones, place, p)
	if len(a.phones) > latestPhones {
		a.phones = slices.Delete(a.phones, 0, 1)
	}
	if failed {
		a.lastFailure[phone] = x.At
	} else if delivered := len(a.phones) - a.failedPhones(); delivered >= latestPhones/2 {
		a.lastSuccess[phone] = x.At
	}
}

func (r *results) failedPhones() (n int) {
	for _, p := range r.phones {
		if p.failed {
			n++
		}
	}
	return n
}
