package store

import (
	"cmp"

	"smppbridge/store/errcode"
)

// AgainVersion is the minimum cluster version for Redeliver and Message.Resends.
const AgainVersion = 4

// CopyQueueVersion is the cluster version from which copies wait in a queue of their own (ActionCopy),
// so that the client's later messages need not wait behind them.
const CopyQueueVersion = 15

// sendAction returns the action that sends a message.
func (t *txn) sendAction(v *messageView) Action {
	if v.flags&hasResends != 0 && t.meta.clusterVersion >= CopyQueueVersion {
		return ActionCopy
	}
	return v.send()
}

// Redeliver is the command that queues delivery receipts again, for messages in a final state.
// Its result is None.
type Redeliver struct{ Items []RedeliverItem }

// A RedeliverItem names a message and its last receipt. The store ignores the item if that
// receipt is still queued for the ESME. It also ignores the item if the message has a newer
// receipt. So the command is safe to repeat.
type RedeliverItem struct {
	Number  Number
	Receipt uint64 // expected value of Status.Receipt
}

func (*Redeliver) kind() Kind { return KindRedeliver }

func (m *Redeliver) walk(c *codec) {
	for i := range length(c, &m.Items, 2) {
		c.number(&m.Items[i].Number)
		c.uint64(&m.Items[i].Receipt)
	}
}

// applyRedeliver applies a Redeliver. It leaves Status.Revision and Status.ChangedAt unchanged,
// so a redelivery does not delay the purge of the message.
func applyRedeliver(t *txn, c *Redeliver) None {
	for _, it := range c.Items {
		s, ok := t.status(it.Number)
		if !ok || s.Receipt == 0 || s.Receipt != it.Receipt || t.receiptWaits(it.Number, &s) {
			continue
		}
		raw, _ := t.message(it.Number)
		result, code := finalResult(t, it.Number, s)
		s.Receipt = t.queueReceipt(it.Number, raw, &result, code)
		t.writeStatus(it.Number, &s)
		t.steps.change(it.Number, ReasonRedeliver, &s, &s)
	}
	return None{}
}

// acceptCopy accepts the copy of a message that "smppctl resend" submits. It sets
// Status.Resent on the original message, so that a second copy is refused. If the original has
// been deleted, Status.Resent cannot be checked, so every copy is refused.
func acceptCopy(t *txn, raw []byte, v messageView, set *chargeSet, counted bool) AcceptItem {
	original := v.resends
	s, ok := t.status(original)
	if !ok || s.Resent || s.State != StateFinal {
		return AcceptItem{Code: AcceptDuplicate, Number: original}
	}
	v.resends = 0
	item := t.acceptMessage(raw, &v, set, counted)
	// The ESME may have submitted the same text again by itself. That also counts as a resend.
	if item.Code == AcceptOK || item.Code == AcceptDuplicate {
		s.Resent = true
		t.writeStatus(original, &s)
	}
	return item
}

// FreedOriginalsVersion is the cluster version of freeOriginal, noteLateDelivery and adoptCopy.
const FreedOriginalsVersion = 16

// WasStopped reports whether a cancel has met the message, and it has certainly not arrived.
func (s *Status) WasStopped() bool {
	isCancelled := s.Ending == EndDeleted && s.Err == errcode.None
	failedAfterCancel := s.NoSecond && s.Ending.HasFailed()
	mayHaveArrived := s.Earlier != 0 || s.LateReportAt != 0
	return (isCancelled || failedAfterCancel) && !mayHaveArrived
}

// IsOperatorsCopy reports whether m is a copy that no client has adopted by a duplicate submit.
func (m *Message) IsOperatorsCopy() bool {
	return m.Resends != 0 && !m.Origin.isAdopted()
}

// freeOriginal allows a further copy of a message, if its copy n was stopped.
func (t *txn) freeOriginal(original, n Number, ofCopy *Status) {
	if original == 0 || !ofCopy.WasStopped() || t.meta.clusterVersion < FreedOriginalsVersion {
		return
	}
	copied, err := decodeMessage(t.get(bktMessages, key8(uint64(n))))
	t.fail(err)
	if s, ok := t.status(original); ok && s.LateReportAt == 0 && copied.IsOperatorsCopy() {
		s.Resent = false
		t.writeStatus(original, &s)
	}
}

// noteLateDelivery forbids a copy of a failed message that has arrived after all. Its final state
// stays, because the client may have the receipt.
func (t *txn) noteLateDelivery(d *DeliveryReport, a *attemptRecord, s *Status) {
	isNews := d.Ending == EndDelivered && s.Ending.HasFailed() && s.LateReportAt == 0
	if !isNews || a.member(d.Number) == nil || t.meta.clusterVersion < FreedOriginalsVersion {
		return
	}
	s.Resent = true
	s.LateReportAt = t.at
	t.writeStatus(d.Number, s)
}

// adoptCopy makes message n the client's own, if it is a copy. The client has submitted a duplicate of it,
// and now knows its message_id.
func (t *txn) adoptCopy(n Number, duplicate []byte) {
	s, ok := t.status(n)
	if !ok || t.meta.clusterVersion < FreedOriginalsVersion {
		return
	}
	raw, v := t.message(n)
	if v.resends == 0 {
		return
	}
	m, err := decodeMessage(raw)
	own, ownErr := decodeMessage(duplicate)
	t.fail(cmp.Or(err, ownErr))
	if !m.IsOperatorsCopy() || own.Resends != 0 {
		return
	}
	m.Wants |= own.Wants
	m.Origin = own.Origin.adopted()
	m.Echo = own.Echo
	t.put(bktMessages, key8(uint64(n)), appendMessage(nil, &m))
	raw, v = t.message(n)
	if s.State == StateFinal && s.Receipt == 0 && fits(v.flags, s.Ending) {
		s.Receipt = t.queueReceipt(n, raw, &s, m.Code)
		t.writeStatus(n, &s)
	}
}
