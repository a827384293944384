package main

import (
	"time"

	"smppbridge/smpp"
)

// write is the session's writer goroutine. It combines all ready submits and responses into a
// single Write call.
func (b *bind) write() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var out []byte
	for {
		var wait time.Duration
		out, wait = b.gather(out[:0])
		if len(out) > 0 {
			if _, err := b.out.Write(out); err != nil {
				b.mu.Lock()
				b.breakLocked(b.out, err)
				b.mu.Unlock()
			}
			continue
		}
		if wait < 0 {
			return
		}
		timer.Reset(wait)
		select {
		case <-b.wake:
		case <-timer.C:
		}
	}
}

// gather appends the PDUs that are ready to be sent. If no PDU is ready, the second result is
// the time to wait. That result is negative if the session has ended.
func (b *bind) gather(out []byte) ([]byte, time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.out, b.writerWaits = b.conn, false
	wait := forever
	switch {
	case b.phase == over:
		return nil, -1
	case b.reconnecting:
		b.writerWaits = true
		return out, wait
	}
	out = append(out, b.replies...)
	b.replies = b.replies[:0]
	if b.canSubmitLocked() {
		out, wait = b.submitLocked(out)
	}
	if len(out) == 0 {
		b.writerWaits = true
	}
	return out, wait
}

// canSubmitLocked reports whether the session can currently submit messages.
func (b *bind) canSubmitLocked() bool {
	return (b.phase == submitting || b.phase == finishing && len(b.resubmits) > 0) && !b.gotUnbind && !b.reconnecting
}

// submitLocked appends a submit_sm for each message whose send time has come. It stops when the
// window is full.
func (b *bind) submitLocked(out []byte) ([]byte, time.Duration) {
	now := b.run.clock()
	for len(out) < maxWrite {
		if len(b.resubmits) > 0 {
			if !b.hasRoomLocked(len(out) > 0) {
				return out, forever
			}
			out = b.resubmitLocked(out, now)
			continue
		}
		if b.phase > submitting {
			return out, forever
		}
		n := b.next
		at, ok := b.run.schedule.at(n, now)
		switch {
		case !ok:
			b.phase = finishing
			b.signalDoneLocked()
			return out, forever
		case at > now:
			return out, at - now
		case !b.hasRoomLocked(len(out) > 0):
			return out, forever
		}
		out = b.putLocked(out, now, request{at: at, key: newSubmitKey(n, b.part)})
		if b.part++; b.part == len(b.run.texts.forMessage(n).parts) {
			b.part, b.next = 0, b.run.schedule.next(n)
			b.messages++
		}
	}
	return out, 0
}

// resubmitLocked appends the next submit_sm that must be sent again after a reconnect.
func (b *bind) resubmitLocked(out []byte, now time.Duration) []byte {
	r := b.resubmits[0]
	b.resubmits = b.resubmits[1:]
	b.resubmitted++
	r.key = r.key.asResubmit()
	return b.putLocked(out, now, r)
}

// putLocked assigns a sequence_number to r and appends its PDU.
func (b *bind) putLocked(out []byte, now time.Duration, r request) []byte {
	r.seq, r.late = b.nextSeqLocked(), uint32((now-r.at)/time.Microsecond)
	*b.slotLocked(r.seq) = r
	b.unanswered++
	b.submitted++
	return b.run.texts.appendTo(out, r.seq, r.key)
}

// hasRoomLocked reports whether the window has room for another submit. The argument says
// whether the write buffer already holds a PDU. In a load test without a fixed rate, a new
// buffer starts only when 1/8 of the window is free. Each Write call then carries several
// submits.
func (b *bind) hasRoomLocked(begun bool) bool {
	room := b.run.window - b.unanswered
	if begun || b.run.schedule.timed() {
		return room > 0
	}
	return room >= max(1, b.run.window/8)
}

// replyLocked queues a response. The reader goroutine wakes the writer after handling all
// received PDUs.
func (b *bind) replyLocked(id smpp.CommandID, st smpp.Status, seq uint32) {
	if id == smpp.DeliverSMRespID {
		b.replies = smpp.Append(b.replies, st, seq, &emptyDeliverResp)
		return
	}
	b.replies = smpp.AppendHeader(b.replies, id, st, seq)
}

// emptyDeliverResp is the body of every deliver_sm_resp. It is empty because its only field,
// message_id, is unused (SMPP 3.4, 4.6.2).
var emptyDeliverResp smpp.DeliverSMResp
