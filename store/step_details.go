package store

import "slices"

// StepsVersion is the first cluster version that allows the detailed kinds of Begin, Finish and
// Delivered. Their additional fields are for the journal, which records the history of each message.
const StepsVersion = 4

func (m *Begin) kind() Kind {
	switch {
	case m.Detailed && m.Expiring && m.Printed:
		return KindBeginPrinted
	case m.Detailed && m.Expiring:
		return KindBeginExpiring
	case m.Detailed:
		return KindBeginDetailed
	}
	return KindBegin
}

func (m *Finish) kind() Kind {
	if m.brief {
		return KindFinish
	}
	return KindFinishDetailed
}

func (m *Delivered) kind() Kind {
	if m.brief {
		return KindDelivered
	}
	return KindDeliveredDetailed
}

func (m *Delivered) walkDetails(c *codec) {
	c.string(&m.Node, maxString)
	c.bool(&m.Expired)
	for i := range length(c, &m.Statuses, 1) {
		c.uint32(&m.Statuses[i])
	}
}

// result returns why the command removes the entry Seqs[i] from the outbox (the queue of
// receipts for clients). If the client refused the entry, commandStatus is the status of the
// client's response.
func (m *Delivered) result(i int) (result ReceiptResult, commandStatus uint32) {
	switch {
	case m.brief:
		return 0, 0
	case m.Expired:
		return ReceiptExpired, 0
	case i < len(m.Statuses) && m.Statuses[i] != 0:
		return ReceiptRefused, m.Statuses[i]
	}
	return ReceiptDelivered, 0
}

// walkDetails encodes or decodes the optional fields at the end of an attemptRecord. They are
// present only if the attempt's Begin command had Detailed set.
func (a *attemptRecord) walkDetails(c *codec) {
	if c.in.left() == 0 && !slices.ContainsFunc(a.members, func(m memberRecord) bool { return m.class != "" || m.signName != "" }) {
		return
	}
	for i := range a.members {
		c.string(&a.members[i].class, maxString)
		c.string(&a.members[i].signName, maxString)
	}
}
