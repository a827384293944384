package smpp

import (
	"context"
	"log/slog"
)

// The method "received" records an incoming PDU in the metrics, and logs the PDU's header.
func (s *Session) received(h *Header) {
	s.metrics.in(h)
	s.logPDU("pdu received", h.ID, h.Status, h.Sequence)
}

// The method "sent" records an outgoing PDU in the metrics, and logs the PDU's header.
func (s *Session) sent(id CommandID, st Status, seq uint32) {
	s.metrics.out(id, st)
	s.logPDU("pdu sent", id, st, seq)
}

// logPDU logs only the header, because bodies contain texts, phone numbers and passwords.
func (s *Session) logPDU(msg string, id CommandID, st Status, seq uint32) {
	ctx := context.Background()
	if !s.log.Enabled(ctx, slog.LevelDebug) {
		return
	}
	s.log.LogAttrs(ctx, slog.LevelDebug, msg,
		slog.Uint64("session", s.id), slog.String("command", id.String()),
		slog.Uint64("seq", uint64(seq)), slog.String("status", st.String()))
}

// logEnd records the end of the session in the metrics and the log. Connections that never
// bound are logged at debug level, because most are health checks or port scans.
func (s *Session) logEnd(bound bool) {
	s.mu.Lock()
	why, err := s.end, s.endErr
	s.mu.Unlock()
	if p := proxyLayer(s.conn); p != nil && p.local && !bound && (why == endPeerClosed || why == endTLS) {
		why = endHealthCheck
	}
	s.metrics.ends[why].Inc()
	level := slog.LevelDebug
	if bound {
		level = slog.LevelInfo
	}
	attrs := append(s.identity(), slog.String("reason", why.String()))
	if err != nil {
		attrs = append(attrs, slog.String("err", err.Error()))
	}
	s.log.LogAttrs(context.Background(), level, "session ended", attrs...)
}

func (s *Session) logBound() {
	s.log.LogAttrs(context.Background(), slog.LevelInfo, "bind accepted", s.identity()...)
}

// logRefused logs a refused bind. It uses the debug level, so that an attacker cannot flood the
// log. The backend is responsible for reporting refusals to operators.
func (s *Session) logRefused(st Status, err error) {
	attrs := append(s.identity(), slog.String("status", st.String()), slog.String("err", err.Error()))
	s.log.LogAttrs(context.Background(), slog.LevelDebug, "bind refused", attrs...)
}

// identity returns the session's log attributes. It must run on the reader goroutine. It
// includes system_id only after a successful bind, because a misconfigured client may send its
// password in that field.
func (s *Session) identity() []slog.Attr {
	attrs := []slog.Attr{slog.Uint64("session", s.id), slog.String("remote", s.conn.RemoteAddr().String())}
	if s.bindType != 0 {
		attrs = append(attrs, slog.String("bind", s.bindType.String()))
	}
	s.mu.Lock()
	bound := s.bound
	s.mu.Unlock()
	if bound {
		attrs = append(attrs, slog.String("system_id", s.systemID))
	}
	return attrs
}
