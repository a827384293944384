package smpp

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
)

// A Backend authenticates binds and handles the requests of sessions. *bridge.Bridge implements
// it.
type Backend interface {
	// Bind accepts or refuses a bind request. It runs on the session's reader goroutine and may
	// block. The session's SystemID, BindType and RemoteAddr are already set. The context is
	// cancelled when the session or the server ends.
	//
	// If the error is or wraps a *StatusError, the ESME gets that status. For any other error,
	// the ESME gets ESME_RBINDFAIL.
	Bind(ctx context.Context, s *Session, req *Bind) (Options, error)

	// SubmitSM handles a submit_sm, or a data_sm converted to a submit_sm. It should not block,
	// except to apply back-pressure. The backend must call s.Respond with r exactly once, at
	// any time and from any goroutine. The struct *m is valid only during the call, but the
	// backend may keep its strings.
	SubmitSM(s *Session, r Request, m *SubmitSM)

	// Handle handles a *SubmitMulti, *QuerySM, *CancelSM or *ReplaceSM. Like SubmitSM, it
	// should not block. The backend may keep p after the call. It must call either s.Respond or
	// s.RespondPDU with r exactly once.
	Handle(s *Session, r Request, p PDU)

	// Closed is called exactly once for each session whose Bind succeeded. By then, the session
	// has written its last PDU and has called all DeliverSM callbacks.
	Closed(s *Session)
}

// A Request identifies an unanswered submit_sm, data_sm, submit_multi, query_sm, cancel_sm or
// replace_sm. It holds a slot of the session's window until it is answered.
type Request struct {
	Command  CommandID
	Sequence uint32
}

// ErrServerClosed is returned by Serve when the server is already draining.
var ErrServerClosed = errors.New("smpp server is draining")

// A Server runs SMPP sessions on one or more listeners.
type Server struct {
	cfg     Config
	backend Backend
	log     *slog.Logger
	metrics *metrics
	lastID  atomic.Uint64
	tracer  atomic.Pointer[Tracer]
	moving  atomic.Bool // true while clients are being moved to other servers

	unlisted unlistedProxies

	share    atomic.Int64 // maximum bytes that one session may buffer for writing
	buffered atomic.Int64 // total buffered bytes of all sessions, updated periodically

	mu        sync.Mutex
	sessions  map[*Session]netip.Addr // open sessions and their keys in unboundBy (guarded by mu)
	unbound   int                     // number of connections that have not bound yet (guarded by mu)
	unboundBy map[netip.Addr]int      // number of unbound connections per address (guarded by mu)
	draining  bool                    // guarded by mu
	drain     chan struct{}           // closed when draining becomes true
	empty     chan struct{}           // closed when the last session of a draining server has ended
}

// NewServer returns a Server with the backend b, and registers its metrics.
func NewServer(cfg Config, b Backend) *Server {
	cfg = cfg.withDefaults()
	s := &Server{
		cfg:       cfg,
		backend:   b,
		log:       cfg.Log,
		metrics:   newMetrics(cfg.Registerer),
		sessions:  make(map[*Session]netip.Addr),
		unboundBy: make(map[netip.Addr]int),
		drain:     make(chan struct{}),
		empty:     make(chan struct{}),
	}
	s.shareLocked()
	return s
}

// Drain ends all sessions gracefully and stops accepting connections. During the drain, a bind
// request gets ESME_RSYSERR and a submit_sm gets ESME_RTHROTTLED. These statuses make clients
// retry. When all submits and deliver_sm of a session are answered, the server sends unbind. It
// closes the session when unbind_resp arrives, or after one second.
//
// Drain returns nil when all sessions have ended. If ctx ends first, Drain closes the remaining
// sessions, waits for them and returns ctx's error.
func (s *Server) Drain(ctx context.Context) error {
	s.mu.Lock()
	if !s.draining {
		s.draining = true
		close(s.drain)
		s.closeEmptyLocked()
	}
	sessions := s.snapshotLocked()
	s.mu.Unlock()

	for _, sess := range sessions {
		sess.startDrain()
	}
	select {
	case <-s.empty:
		return nil
	case <-ctx.Done():
	}
	for _, sess := range sessions {
		sess.abort(endServer, ctx.Err())
	}
	<-s.empty
	return ctx.Err()
}

// Sessions returns the number of open connections, including unbound ones.
func (s *Server) Sessions() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.sessions)
}

// A refusal is the reason for closing a new connection. Its name is a metric label.
type refusal uint8

const (
	admitted refusal = iota
	refusedDraining
	refusedSessions
	refusedUnbound
	refusedAddress

	refusals // number of values
)

var refusalNames = [refusals]string{
	"", "draining", "max_sessions", "max_unbound", "max_unbound_per_address",
}

func (r refusal) String() string { return refusalNames[r] }

// add registers a new session, or returns the reason for refusing it.
func (s *Server) add(sess *Session) refusal {
	var from netip.Addr
	// Behind a load balancer, the client's address is not known yet. admitProxied checks such a
	// session later.
	if proxyLayer(sess.conn) == nil {
		from = addressKey(sess.conn.RemoteAddr())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.draining:
		return refusedDraining
	case len(s.sessions) >= s.cfg.MaxSessions:
		return refusedSessions
	case s.unbound >= s.cfg.MaxUnbound:
		return refusedUnbound
	case s.unboundBy[from] >= s.cfg.MaxUnboundPerAddress && from.IsValid():
		return refusedAddress
	}
	s.sessions[sess] = from
	s.unbound++
	s.countLocked(from, 1)
	s.shareLocked()
	s.metrics.connections.Inc()
	return admitted
}

// admitProxied applies MaxUnboundPerAddress to a session from a load balancer. Call it after
// the PROXY header has provided the client's address.
func (s *Server) admitProxied(sess *Session) error {
	from := addressKey(sess.conn.RemoteAddr())
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unboundBy[from] >= s.cfg.MaxUnboundPerAddress && from.IsValid() {
		s.metrics.refused[refusedAddress].Inc()
		return fmt.Errorf("the client's address has reached the limit smpp.%s", refusedAddress)
	}
	s.sessions[sess] = from
	s.countLocked(from, 1)
	return nil
}

// bound updates the counters after a successful bind. Call it only once per session.
func (s *Server) bound(sess *Session) {
	s.metrics.sessions[sess.bindType].Inc()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unbound--
	s.countLocked(s.sessions[sess], -1)
}

// remove unregisters a session that has ended. wasBound must be true if Server.bound was called
// for the session.
func (s *Server) remove(sess *Session, wasBound bool) {
	s.metrics.connections.Dec()
	if wasBound {
		s.metrics.sessions[sess.bindType].Dec()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !wasBound {
		s.unbound--
		s.countLocked(s.sessions[sess], -1)
	}
	delete(s.sessions, sess)
	s.shareLocked()
	s.closeEmptyLocked()
}

// countLocked adds n to the number of unbound connections from an address. It ignores the zero
// Addr.
func (s *Server) countLocked(from netip.Addr, n int) {
	if !from.IsValid() {
		return
	}
	if s.unboundBy[from] += n; s.unboundBy[from] == 0 {
		delete(s.unboundBy, from)
	}
}

// addressKey returns the key for the per-address limit. For IPv6 the key is the /64 network,
// because one client usually controls a whole /64.
func addressKey(addr net.Addr) netip.Addr {
	ip := ipOf(addr)
	if ip.Is6() {
		if network, err := ip.Prefix(64); err == nil {
			return network.Addr()
		}
	}
	return ip
}

// closeEmptyLocked wakes Drain if no session is left. It may be called more than once.
func (s *Server) closeEmptyLocked() {
	if s.draining && len(s.sessions) == 0 {
		select {
		case <-s.empty:
		default:
			close(s.empty)
		}
	}
}

func (s *Server) snapshotLocked() []*Session {
	all := make([]*Session, 0, len(s.sessions))
	for sess := range s.sessions {
		all = append(all, sess)
	}
	return all
}
