package tracing

import (
	"encoding/hex"
	"math/rand/v2"
	"time"

	"smppbridge/store"
)

// A Submit describes a client's request.
type Submit struct {
	Name, Account           string    // Name is the span's name
	Arrived, Proposed, Done time.Time // Proposed is the start of the Raft commit
}

// Traces reports whether the new message n is traced. A message is traced if sampling selects
// it, or if the client sent a trace context. That context is stored in echo, the message's Echo
// field.
func (t *Tracer) Traces(n store.Number, echo string) bool {
	return t.sampled(n) || echo != "" && fromEcho(echo) != ""
}

// Accepted exports two spans for a traced message: one for the submit and one for the Raft
// commit.
func (t *Tracer) Accepted(s Submit, n store.Number, echo, messageID string) {
	p := fromEcho(echo)
	root := s.span(t.spanID(p, n, "submit", 0), p)
	root.set("messaging.message.id", messageID)
	commit := newSpan(t.spanID(p, n, "commit", 0), root.SpanID, s.Proposed.UnixNano(), s.Done.UnixNano())
	commit.Name, commit.Kind = "commit", kindInternal
	commit.set("smppbridge.node", t.opts.Node())
	t.add(root)
	t.add(commit)
}

// Refused exports the span of a refused submit, as a child of the client's span p.
func (t *Tracer) Refused(s Submit, p Parent, reason string) {
	root := s.span(t.spanID(p, 0, "refused", rand.Uint64()), p)
	root.fail(reason)
	t.add(root)
}

func (s Submit) span(id ids, p Parent) *span {
	root := newSpan(id, hex.EncodeToString([]byte(p[min(len(p), traceIDSize):])), s.Arrived.UnixNano(), s.Done.UnixNano())
	root.Name, root.Kind = s.Name, kindServer
	root.set("smppbridge.system_id", s.Account)
	return root
}
