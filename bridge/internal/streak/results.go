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
	// A few deliveries prove nothing while one carrier of three fails. This many in a row do.
	deliveriesAsProof = 50
)

// The type "results" holds the latest final states of an account's messages.
type results struct {
	messages  int           // the number of counted messages
	failed    []int         // the positions of the failures among the latest of them
	delivered int           // the deliveries since the last of these failures
	phones    []phoneResult // in the order of acceptance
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
		a.addMessage(x.At, false)
		a.addPhone(x, false)
	case x.Ending == store.EndUnknown, x.Ending == store.EndDeleted:
	case isRecipientError(x.Err):
		a.addPhone(x, true)
	case x.Ending == store.EndExpired, x.Err == "031", x.Err == "032": // The route or the template has an alert.
	default:
		a.addMessage(x.At, true)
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

func (a *account) addMessage(at int64, failed bool) {
	a.messages++
	if len(a.failed) > 0 && a.failed[0] <= a.messages-latestMessages {
		a.failed = a.failed[1:]
	}
	if failed {
		a.failed = append(a.failed, a.messages)
		a.delivered, a.lastFailure[message] = 0, at
		return
	}
	a.delivered++
	if a.delivered >= deliveriesAsProof {
		a.failed, a.lastSuccess[message] = nil, at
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
