package smpp

// These constants bound the size of a response in bytes. Every response except
// submit_multi_resp fits in baseResponseSize. A submit_multi_resp needs up to
// failedDestinationSize more bytes for each failed destination.
const (
	baseResponseSize      = HeaderLen + 65 + 17 + 2 + tlvHeaderLen + 1
	failedDestinationSize = 2 + 21 + 4
)

// Respond answers r and frees its window slot. Use it to accept a submit_sm, data_sm or
// submit_multi, or to refuse any request. It never blocks, and it sends nothing if the session
// has ended.
//
// The mark argument lets the backend find out when the response was sent. The backend gives
// increasing marks to the session's accepted submits, or passes 0 for no mark. After the
// response has been written to the socket, Written() >= mark.
func (s *Session) Respond(r Request, st Status, messageID string, mark uint64) {
	id := r.Command | respBit
	s.sent(id, st, r.Sequence)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.freeSlotLocked() {
		return
	}
	start := len(s.out)
	if !hasMessageID(r.Command) || st != StatusOK && s.opts.ErrorBody == ErrorBodyNone {
		s.out = AppendHeader(s.out, id, st, r.Sequence)
	} else {
		s.out = appendMessageIDResp(s.out, id, st, r.Sequence, messageID)
	}
	s.answeredLocked(start, mark)
}

// RespondPDU is like Respond, but sends the response p. Use it for submit_multi, query_sm,
// cancel_sm and replace_sm.
func (s *Session) RespondPDU(r Request, st Status, p PDU, mark uint64) {
	if s.Speaks33() {
		p = withoutTLVs(p)
	}
	s.sent(p.CommandID(), st, r.Sequence)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.freeSlotLocked() {
		return
	}
	start := len(s.out)
	s.out = Append(s.out, st, r.Sequence, p)
	s.answeredLocked(start, mark)
}

// reserveResponse raises s.maxResponseSize if p is a submit_multi, whose response can be large.
func (s *Session) reserveResponse(p PDU) {
	if m, ok := p.(*SubmitMulti); ok {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.maxResponseSize = max(s.maxResponseSize, baseResponseSize+failedDestinationSize*len(m.Destinations))
	}
}

// freeSlotLocked frees a window slot, and reports whether the session can still send the
// response.
func (s *Session) freeSlotLocked() bool {
	s.inflight = max(s.inflight-1, 0)
	if s.inflight <= s.wakeAt {
		s.room.Signal()
	}
	return s.state < stateClosing
}

// answeredLocked finishes the response in s.out[start:] and wakes the writer. For SMPP 5.0
// clients, it adds congestion_state.
func (s *Session) answeredLocked(start int, mark uint64) {
	if s.speaks5() && len(s.out)-start > HeaderLen {
		s.out = appendTLV(s.out, TagCongestionState, string([]byte{s.congestionLocked()}))
		setLength(s.out, start)
	}
	s.traceSent(s.out[start:])
	s.outMark = max(s.outMark, mark)
	s.timers.unreadUntil = s.timers.clock + s.opts.ResponseTimeout
	s.queuedLocked()
	s.move.answeredLocked(s)
	s.unbindIfIdleLocked()
}

// congestionLocked returns congestion_state, from 0 (idle) to 100 (SMPP 5.0, 4.8.4.18). The
// result is the higher of two values: the percentage of the window in use, and
// Config.Congestion.
func (s *Session) congestionLocked() byte {
	load := s.inflight * 100 / s.opts.Window
	if centre := s.srv.cfg.Congestion; centre != nil {
		load = max(load, centre())
	}
	return byte(min(max(load, 0), 100))
}

// Speaks33 reports whether the ESME bound with an interface_version below 0x34. Such an ESME
// gets only one optional parameter: sc_interface_version in the bind response. Version 0 and
// the decimal number 34 count as 3.4. See [Session.EnforceVersion] for stricter rules.
func (s *Session) Speaks33() bool {
	means34 := s.version == 0 || s.version == 34
	return s.version < interfaceVersion && (!means34 || s.strict)
}

// EnforceVersion disables all optional parameters if the session's interface_version is below
// 0x34 (SMPP 5.0, 2.11.2). This includes 0 and 34. Call it only in Backend.Bind, before other
// goroutines can use s.
func (s *Session) EnforceVersion() { s.strict = true }

// AllowReceiptTLVs makes DeliverSM keep receipted_message_id and message_state, also if the
// ESME bound with an interface_version below 0x34. Any goroutine can call it.
func (s *Session) AllowReceiptTLVs() { s.receiptTLVs.Store(true) }

// speaks5 reports whether the ESME bound with SMPP 5.0 or later.
func (s *Session) speaks5() bool { return s.version >= 0x50 }

// withoutTLVs returns the response p without optional parameters.
func withoutTLVs(p PDU) PDU {
	switch m := p.(type) {
	case *SubmitMultiResp:
		return &SubmitMultiResp{MessageID: m.MessageID, Failed: m.Failed}
	case *QuerySMResp:
		short := *m
		short.TLVs = ""
		return &short
	}
	return p
}

// deliverable adapts m to the ESME's version and checks it. For SMPP 3.3, it drops the optional
// parameters (but see AllowReceiptTLVs) and moves message_payload to short_message. The error
// is a *StatusError.
func (s *Session) deliverable(m *DeliverSM) (*DeliverSM, error) {
	if s.Speaks33() && m.TLVs != "" {
		plain := *m
		plain.TLVs = ""
		for tag, value := range m.TLVs.All() {
			if (tag == TagReceiptedMessageID || tag == TagMessageState) && s.receiptTLVs.Load() {
				plain.TLVs = plain.TLVs.With(tag, value)
			}
		}
		if payload, ok := m.TLVs.Get(TagMessagePayload); ok && m.ShortMessage == "" {
			plain.ShortMessage = payload // m.Check below refuses an overlong payload.
		}
		m = &plain
	}
	return m, m.Check()
}
