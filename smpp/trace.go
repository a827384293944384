package smpp

// A Tracer receives PDUs in wire format, including passwords and texts.
type Tracer interface {
	// PDU is called before s handles a received PDU. It is also called when s queues one or
	// more PDUs for sending. The slice is valid only during the call.
	//
	// For outgoing PDUs, the caller holds the session's lock. So this method must be fast. The
	// only session methods that it may call are ID, SystemID, BindType and RemoteAddr.
	PDU(s *Session, sent bool, pdu []byte)
}

// SetTracer passes all further PDUs of all sessions to t. If t is nil, tracing stops.
func (s *Server) SetTracer(t Tracer) {
	if t == nil {
		s.tracer.Store(nil)
		return
	}
	s.tracer.Store(&t)
}

// traceSent passes queued PDUs to the tracer.
func (s *Session) traceSent(pdus []byte) {
	if t := s.srv.tracer.Load(); t != nil {
		(*t).PDU(s, true, pdus)
	}
}

// traceReceived passes a received PDU to the tracer.
func (s *Session) traceReceived(h *Header, body []byte) {
	if t := s.srv.tracer.Load(); t != nil {
		pdu := AppendHeader(make([]byte, 0, HeaderLen+len(body)), h.ID, h.Status, h.Sequence)
		(*t).PDU(s, false, setLength(append(pdu, body...), 0))
	}
}
