package upstream

import (
	"errors"
	"time"

	"smppbridge/smpp"
)

// request holds the options for sending a PDU.
type request struct {
	before time.Time      // optional deadline for starting the write
	within time.Duration  // response timeout
	late   func(response) // optional handler for a response that arrives after the timeout
	lost   func()         // optional; called instead of late if the connection ends first
}

// exchange sends a request and waits for the response. If no response arrives, it returns an
// error code. With codeTooLate or codeNotBound, the message centre did not receive the request.
// With codeLost or codeTimeout, the centre may have received the request.
func (l *link) exchange(p smpp.PDU, q request) (resp response, code string) {
	wait := &pending{unbind: p.CommandID() == smpp.UnbindID, answered: make(chan response, 1)}
	seq := l.expect(wait)
	pdusAtWrite := l.pdusReceived()
	switch err := l.write(q.before, smpp.Append(nil, smpp.StatusOK, seq, p)); {
	case err == nil:
	case errors.Is(err, errTooLate):
		l.forget(seq)
		return response{}, codeTooLate
	case errors.As(err, new(errUnwritten)):
		l.forget(seq)
		return response{}, codeNotBound
	} // After other write errors, a response may still arrive.
	timer := time.NewTimer(q.within)
	defer timer.Stop()
	select {
	case resp := <-wait.answered:
		return resp, ""
	case <-l.ended:
		code = codeLost
	case <-timer.C:
		code = codeTimeout
		l.probeIfSilent(pdusAtWrite)
	}
	return l.giveUp(seq, wait, q, code)
}

// expect registers a request, and returns its sequence_number.
func (l *link) expect(wait *pending) uint32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	seq := l.nextLocked()
	l.pending[seq] = wait
	return seq
}

// next returns a sequence_number without registering a request.
func (l *link) next() uint32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.nextLocked()
}

// nextLocked returns an unused sequence_number from 1 to 0x7FFFFFFF (SMPP 3.4, 3.2). The caller
// holds l.mu.
func (l *link) nextLocked() uint32 {
	for {
		if l.seq++; l.seq > lastSequence {
			l.seq = 1
		}
		if l.pending[l.seq] == nil {
			return l.seq
		}
	}
}

// giveUp ends the wait for a response. If the response has just arrived, giveUp returns it.
// Otherwise it registers the request's optional callbacks for a delayed response.
func (l *link) giveUp(seq uint32, wait *pending, q request, code string) (response, string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case resp := <-wait.answered:
		return resp, ""
	default:
	}
	if q.late == nil || l.late >= maxLateResponses {
		delete(l.pending, seq)
	} else {
		wait.late = q.late
		wait.lost = q.lost
		l.late++
	}
	return response{}, code
}

// reportLost tells the timed-out requests that they will get no response. It runs in the reader
// goroutine, after the last PDU.
func (l *link) reportLost() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, wait := range l.pending {
		if wait.lost != nil {
			wait.lost()
		}
	}
}

// forget removes a request that was not sent.
func (l *link) forget(seq uint32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.pending, seq)
}

// read handles incoming PDUs until the connection ends.
func (l *link) read() error {
	for {
		h, body, err := l.frames.Next()
		if err != nil {
			return err
		}
		l.notePDU(h.Status)
		if h.ID.IsResponse() {
			l.handleResponse(h, body)
			continue
		}
		if err := l.handleRequest(h, body); err != nil {
			return err
		}
	}
}

// handleResponse passes a submit_sm_resp, unbind_resp or generic_nack to the request with the
// same sequence_number. It ignores all other responses. It also ignores a response whose type
// does not fit the request.
func (l *link) handleResponse(h smpp.Header, body []byte) {
	resp := response{status: h.Status}
	switch h.ID {
	case smpp.SubmitSMRespID:
		if p, err := smpp.Decode(h, body); err == nil {
			resp.id = p.(*smpp.SubmitSMResp).MessageID
		}
	case smpp.GenericNackID, smpp.UnbindRespID:
		if h.ID == smpp.GenericNackID && h.Status == smpp.StatusOK {
			resp.status = smpp.StatusUnknownErr
		}
	default: // An enquire_link_resp only proves that the link is alive, and l.read has recorded that.
		return
	}
	l.mu.Lock()
	wait := l.pending[h.Sequence]
	if wait == nil || h.ID != smpp.GenericNackID && wait.unbind != (h.ID == smpp.UnbindRespID) {
		l.mu.Unlock()
		return
	}
	delete(l.pending, h.Sequence)
	late := wait.late
	if late != nil {
		l.late--
	} else {
		// This is the only send on a channel with capacity 1, so it cannot block.
		wait.answered <- resp
	}
	l.mu.Unlock()
	if late != nil {
		late(resp)
	}
}

// handleRequest answers a request from the message centre. If it returns an error, the
// connection is closed.
func (l *link) handleRequest(h smpp.Header, body []byte) error {
	if h.ID == smpp.DeliverSMID || h.ID == smpp.DataSMID {
		return l.queueDelivery(h, body)
	}
	p, err := smpp.Decode(h, body)
	if err != nil {
		return l.refuse(h, smpp.StatusOf(err, smpp.StatusSysErr))
	}
	switch p.(type) {
	case *smpp.EnquireLink:
		return l.respond(h, smpp.StatusOK, new(smpp.EnquireLinkResp))
	case *smpp.Unbind:
		l.drain()
		return l.respond(h, smpp.StatusOK, new(smpp.UnbindResp))
	case *smpp.AlertNotification, *smpp.Outbind: // these PDUs have no response
		return nil
	}
	return l.refuse(h, smpp.StatusInvCmdID)
}

func (l *link) respond(h smpp.Header, st smpp.Status, p smpp.PDU) error {
	return l.write(time.Time{}, smpp.Append(nil, st, h.Sequence, p))
}

// refuse answers a malformed or unknown request. It uses the request's response type if
// possible, otherwise generic_nack.
func (l *link) refuse(h smpp.Header, st smpp.Status) error {
	id, ok := h.ID.Response()
	if !ok || smpp.NewPDU(id) == nil || st == smpp.StatusInvCmdID {
		return l.respond(h, st, new(smpp.GenericNack))
	}
	return l.respond(h, st, smpp.NewPDU(id))
}
