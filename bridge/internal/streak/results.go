package streak

import (
	"cmp"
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
	messages, newMessages messageWindow
	lastFailed            Hash          // the phone of the last failure in newMessages, until it gets a message
	phones                []phoneResult // in the order of acceptance
	failed                distinct      // the phones of the failures that count for the share of five minutes
	row                   []phoneResult // the latest failures that were accepted after deliveredFrom
	deliveredFrom         int64         // the latest acceptance of a delivered message
}

type messageWindow struct {
	window
	expired      bool   // a message has expired since the last counted one
	failedPrefix string // of the last failed message, until a message with this prefix is delivered
}

type phoneResult struct {
	acceptedAt int64
	hash       Hash // of the phone number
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

// ObserveUnsent receives the final state of a message that ended before any call.
func (o observer) ObserveUnsent(x store.PhoneResult) {
	a := o.counts.lock(x.Account)
	defer a.mu.Unlock()
	a.addFailed(x, o.counts.Hash(x.Phone))
}

// ObserveReport receives each report that ends a message.
func (o observer) ObserveReport(route string) { o.counts.reported(route) }

func (c *Counts) observe(x store.PhoneResult) {
	a, phone := c.lock(x.Account), c.Hash(x.Phone)
	defer a.mu.Unlock()
	a.addFailed(x, phone)
	a.forgetRefusalsBefore(x.AcceptedAt) // Another node may have accepted the message.
	switch {
	case x.Ending == store.EndDelivered:
		a.addMessage(x, false, phone)
		a.addPhone(x, false, phone)
	case x.Ending == store.EndUnknown, x.Ending == store.EndDeleted:
	case isRecipientError(x.Err):
		a.addPhone(x, true, phone)
	case x.Ending == store.EndExpired: // The route has an alert.
		a.messages.expired, a.newMessages.expired = true, true
	case isTemplateError(x.Err): // So has the template.
	default:
		a.addMessage(x, true, phone)
	}
}

// addFailed selects the same failures as the share of the alert MessagesFail.
func (a *account) addFailed(x store.PhoneResult, phone Hash) {
	failed := x.Ending != store.EndDelivered && x.Ending != store.EndUnknown && x.Ending != store.EndDeleted
	if failed && !isRecipientError(x.Err) && !isTemplateError(x.Err) {
		a.failed.add(phone, x.At)
	}
}

func isTemplateError(err string) bool { return err == "031" || err == "032" }

// isRecipientError reports whether a receipt's err is about one phone. The alert MessagesFail has
// the same list.
func isRecipientError(err string) bool {
	switch err {
	case "033", "038", "039", "040", "043", "101", "102", "103", "104", "105", "106", "107":
		return true
	}
	return false
}

func (a *account) addMessage(x store.PhoneResult, failed bool, phone Hash) {
	a.addMessageTo(message, &a.messages, x, failed, 0)
	a.addToRow(x, failed, phone)
	// A phone that keeps failing alone must not hold off the success.
	if failed && phone == a.lastFailed {
		return
	}
	if failed {
		a.lastFailed = phone
	} else if phone == a.lastFailed {
		a.lastFailed = 0
	}
	a.addMessageTo(newMessage, &a.newMessages, x, failed, phone)
}

// addToRow goes by the order of acceptance, because failures are often reported later than deliveries.
func (a *account) addToRow(x store.PhoneResult, failed bool, phone Hash) {
	switch {
	case !failed:
		a.deliveredFrom = max(a.deliveredFrom, x.AcceptedAt)
		a.row = slices.DeleteFunc(a.row, func(p phoneResult) bool { return p.acceptedAt <= x.AcceptedAt })
	case x.AcceptedAt > a.deliveredFrom:
		a.row = append(a.row[max(len(a.row)+1-latestMessages, 0):], phoneResult{x.AcceptedAt, phone, true})
		a.lastFailure[messageRow] = x.At
	}
}

// addMessageTo takes only many deliveries as a success, and one must be at the carrier that has failed.
// A sorted list can have thousands of numbers of another carrier in a row.
func (a *account) addMessageTo(k Kind, w *messageWindow, x store.PhoneResult, failed bool, phone Hash) {
	prefix := x.Phone[:min(len(x.Phone), prefixDigits)]
	if failed {
		w.failedPrefix, a.lastFailure[k] = prefix, x.At
	} else if prefix == w.failedPrefix {
		w.failedPrefix = ""
	}
	clean := w.add(failed, phone, latestMessages)
	outageIsOver := w.expired && len(w.failed) == 0
	w.expired = false
	if outageIsOver || clean && w.failedPrefix == "" {
		w.failed, a.lastSuccess[k] = nil, x.At
	}
}

// addPhone keeps the phones whose messages were accepted last. The order of the results would
// mislead: the few failures of a large batch can arrive together, hours after its deliveries.
func (a *account) addPhone(x store.PhoneResult, failed bool, hash Hash) {
	p := phoneResult{x.AcceptedAt, hash, failed}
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
