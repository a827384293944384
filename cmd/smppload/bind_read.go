package main

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"smppbridge/smpp"
)

// These errors report that a session ended with an unbind.
var (
	errUnbound    = errors.New("the server sent unbind")
	errUnbindResp = errors.New("the server answered unbind")
)

// An input is the io.Reader from which a session reads its PDUs. Each Read first records the
// results of the PDUs that were already handled. Read then releases b.mu while it waits for
// data.
type input struct{ b *bind }

func (in input) Read(p []byte) (int, error) {
	b := in.b
	b.endBatchLocked()
	conn := b.conn
	b.mu.Unlock()
	n, err := conn.Read(p)
	b.batch.now = b.run.clock()
	b.mu.Lock()
	return n, err
}

// endBatchLocked adds the received PDUs to the results of the load test. It wakes the writer
// goroutine if there is something to write.
func (b *bind) endBatchLocked() {
	b.run.ledger.record(&b.batch)
	b.batch.reset()
	b.signalDoneLocked()
	if b.writerWaits && (len(b.replies) > 0 || b.canSubmitLocked() && b.hasRoomLocked(false)) {
		b.writerWaits = false
		b.wakeLocked()
	}
}

// read is the session's reader goroutine. It inherits the lock b.mu from newBind. It releases
// the lock only in input.Read and during a reconnect.
func (b *bind) read(ctx context.Context) {
	defer b.mu.Unlock()
	for {
		err := b.serveLocked()
		b.endBatchLocked()
		b.breakLocked(b.conn, err)
		if b.phase == over || !b.reconnectLocked(ctx) {
			return
		}
	}
}

// serveLocked handles PDUs until the connection ends.
func (b *bind) serveLocked() error {
	for {
		h, body, err := b.frames.Next()
		if err == nil {
			err = b.handleLocked(&h, body)
		}
		if err != nil {
			return err
		}
	}
}

func (b *bind) handleLocked(h *smpp.Header, body []byte) error {
	switch h.ID {
	case smpp.SubmitSMRespID, smpp.GenericNackID:
		b.answeredLocked(h, body)
	case smpp.DeliverSMID:
		b.deliveredLocked(h, body)
	case smpp.EnquireLinkID:
		b.replyLocked(smpp.EnquireLinkRespID, smpp.StatusOK, h.Sequence)
	case smpp.UnbindRespID:
		return errUnbindResp
	case smpp.UnbindID:
		b.unboundLocked(h)
	default:
		b.batch.stray++
		if id, ok := h.ID.Response(); ok {
			b.replyLocked(id, smpp.StatusInvCmdID, h.Sequence)
		}
	}
	return nil
}

// unboundLocked answers the server's unbind and stops submitting. The server then answers the
// pending submits and closes the connection.
func (b *bind) unboundLocked(h *smpp.Header) {
	b.replyLocked(smpp.UnbindRespID, smpp.StatusOK, h.Sequence)
	if b.phase >= unbinding {
		return
	}
	if b.err == nil {
		b.err = errUnbound
	}
	if b.gotUnbind = true; !b.run.reconnect {
		b.phase = finishing
	}
}

// answeredLocked records the response to a submit_sm and frees a slot in the window. A
// generic_nack counts as an error response to the request with the same sequence_number.
func (b *bind) answeredLocked(h *smpp.Header, body []byte) {
	if len(b.ring) == 0 {
		b.batch.stray++
		return
	}
	slot := b.slotLocked(h.Sequence)
	if h.Sequence == 0 || slot.seq != h.Sequence {
		b.batch.stray++
		return
	}
	a := answer{status: h.Status, key: slot.key, at: slot.at, late: time.Duration(slot.late) * time.Microsecond}
	switch {
	case h.ID == smpp.GenericNackID:
		if a.status == smpp.StatusOK {
			a.status = smpp.StatusUnknownErr
		}
	case a.status == smpp.StatusOK:
		if i := bytes.IndexByte(body, 0); i >= 0 {
			body = body[:i]
		}
		a.id = parseMessageID(body)
	}
	b.batch.answers = append(b.batch.answers, a)
	slot.seq = 0
	b.unanswered--
}

// deliveredLocked records a deliver_sm. It acknowledges only the receipts of this load test. All
// others belong to another client of the account, so they get a temporary error.
func (b *bind) deliveredLocked(h *smpp.Header, body []byte) {
	if b.kind == smpp.Transmitter {
		b.batch.stray++
		b.replyLocked(smpp.DeliverSMRespID, smpp.StatusInvBndSts, h.Sequence)
		return
	}
	if err := b.deliv.Decode(body); err != nil {
		b.batch.stray++
		b.replyLocked(smpp.DeliverSMRespID, smpp.StatusOf(err, smpp.StatusSysErr), h.Sequence)
		return
	}
	status := smpp.StatusXTAppn
	if b.recordDeliveredLocked() {
		status = smpp.StatusOK
	}
	b.replyLocked(smpp.DeliverSMRespID, status, h.Sequence)
}

// recordDeliveredLocked adds b.deliv to the batch, and reports whether it belongs to this load test.
func (b *bind) recordDeliveredLocked() (own bool) {
	if b.deliv.ESMClass&smpp.ESMClassReceipt == 0 {
		b.batch.incoming++
		return false
	}
	r, ok := readReceipt(&b.deliv)
	if !ok {
		b.batch.stray++
		return false
	}
	r.conn, r.after = b.batch.conn, len(b.batch.answers)
	r.phone, r.validAddrs = b.run.texts.phoneIn(&b.deliv)
	r.putOff = !b.mayOwnLocked(&r)
	b.batch.receipts = append(b.batch.receipts, r)
	return !r.putOff
}

func (b *bind) mayOwnLocked(r *receipt) bool {
	if r.validAddrs && b.run.texts.hasUsed(r.phone) { // The response may be lost, or on its way.
		return true
	}
	return slices.ContainsFunc(b.batch.answers, func(a answer) bool { return a.id == r.id }) || b.run.ledger.hasAccepted(r.id)
}

// readReceipt returns the message_id and the state of a receipt. It prefers the TLVs, because
// they are faster to read. It also notes whether the receipt's text disagrees with the TLVs. If
// the TLVs are missing, it parses the text instead.
func readReceipt(m *smpp.DeliverSM) (receipt, bool) {
	id, hasID := m.TLVs.Get(smpp.TagReceiptedMessageID)
	state, hasState := m.TLVs.Get(smpp.TagMessageState)
	if !hasID || len(state) != 1 || !hasState {
		r, err := smpp.ParseReceipt(m.ShortMessage, time.UTC)
		return receipt{id: parseMessageID(r.MessageID), state: r.State}, err == nil
	}
	id = strings.TrimSuffix(id, "\x00")
	r := receipt{id: parseMessageID(id), state: smpp.MessageState(state[0])}
	text, hasText := strings.CutPrefix(m.ShortMessage, "id:")
	if !hasText {
		return r, true
	}
	r.idMismatch = !(strings.HasPrefix(text, id) && strings.HasPrefix(text[len(id):], " "))
	_, word, _ := strings.Cut(text, " stat:")
	r.stateMismatch = !strings.HasPrefix(word, r.state.String())
	return r, true
}
