package delivery

import (
	"cmp"
	"slices"
)

// A kind tells receipts from incoming messages, because some clients respond to only one of them.
type kind uint8

const (
	noKind kind = iota
	receiptKind
	incomingKind
)

func (p *pending) kind() kind {
	if p.Incoming {
		return incomingKind
	}
	return receiptKind
}

// An order is the order in which a mailbox delivers its entries. Normally, that is the order of the
// outbox. An unresponsive bind gets one deliver_sm at a time, so the kind that it has left
// unanswered goes last. Otherwise the retries of that kind would hold up the other.
//
// The number of attempts cannot serve instead: a new bind starts with none for any entry.
type order struct {
	postponed kind
	// hung is true if both kinds have timed out. The timeouts then say nothing about either kind.
	hung     bool
	unsorted bool // mailbox.held is not in this order
}

// compare returns a negative number if a goes before b.
func (o *order) compare(a, b *pending) int {
	switch {
	case o.postponed == noKind || a.kind() == b.kind():
		return cmp.Compare(a.Seq, b.Seq)
	case a.kind() == o.postponed:
		return 1
	}
	return -1
}

// sort sorts held, if that is necessary.
func (o *order) sort(held []*pending) {
	if o.unsorted {
		slices.SortFunc(held, o.compare)
		o.unsorted = false
	}
}

// postpone puts kind k last, after a timeout on an unresponsive bind.
func (o *order) postpone(k kind) {
	if o.postponed != k {
		*o = order{postponed: k, hung: o.postponed != noKind, unsorted: true}
	}
}

// noteResponse restores the order of the outbox when the client responds to the postponed kind.
// After a hang, any response does so. Otherwise a reply would wait for the whole backlog of receipts.
func (o *order) noteResponse(k kind) {
	if o.postponed == k || o.hung {
		*o = order{unsorted: true}
	}
}
