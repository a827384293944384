package tracing

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"log/slog"
	"net/url"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/configs"
	"smppbridge/store"
)

// Options configures a Tracer.
type Options struct {
	Endpoint   string        // URL of the OTLP/HTTP receiver
	Node       func() string // returns the node id, once the cluster has started
	Leads      func() bool   // reports, without blocking, whether this node is the leader
	Log        *slog.Logger
	Registerer prometheus.Registerer // nil disables the metrics
}

// A Tracer creates and exports spans. It implements [store.StepSampler].
type Tracer struct {
	*exporter
	rules   atomic.Pointer[rules]
	clients clientLimit
	call    callCounter // used only by the store's goroutine

	mu           sync.Mutex
	newer, older map[store.Number]*message // records of traced messages, guarded by mu (see Tracer.remember)

	// The field "known" is a bit filter for the two maps. Message number n uses bit n modulo the
	// filter size. A clear bit means that neither map has the message, so readers can skip the
	// lock. Writers must hold mu.
	known [1 << 15]atomic.Uint64
}

// rules holds the settings from the policy.
type rules struct {
	cluster    string
	threshold  uint64 // messages with a 32-bit hash below this value are sampled
	clientRate int
	hosts      map[string]string // endpoint host of each route
}

// New returns a Tracer. It samples nothing until UsePolicy is called.
func New(o Options) *Tracer {
	t := &Tracer{exporter: newExporter(o), newer: map[store.Number]*message{}}
	t.rules.Store(&rules{})
	return t
}

// UsePolicy applies the settings of a policy.
func (t *Tracer) UsePolicy(clusterID string, p *configs.Policy) {
	r := &rules{cluster: clusterID, threshold: uint64(p.Traces.Percent / 100 * (1 << 32)), clientRate: p.Traces.ClientRate, hosts: map[string]string{}}
	for i := range p.Routes {
		r.hosts[p.Routes[i].Name] = (&url.URL{Host: p.Routes[i].Endpoint}).Hostname()
	}
	t.rules.Store(r)
}

// sampled reports whether message n is in the sample. It uses Fibonacci hashing, which spreads
// consecutive numbers evenly.
func (t *Tracer) sampled(n store.Number) bool {
	return uint64(n)*0x9e3779b97f4a7c15>>32 < t.rules.Load().threshold
}

// TraceID returns the hexadecimal trace id of a recently finished message. It returns "" if the
// message is not traced or t is nil.
func (t *Tracer) TraceID(n store.Number) string {
	if t == nil || !t.mayKnow(n) {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if m := t.find(n); m != nil && m.root != 0 {
		return t.spanID(m.parent, m.root, "submit", 0).TraceID
	}
	return ""
}

// spanID derives the trace id and span id for one span of message n. The spans of a message
// differ in their role, such as "submit" or "call", or in their serial number.
func (t *Tracer) spanID(p Parent, n store.Number, role string, serial uint64) ids {
	b := binary.BigEndian.AppendUint64(append(make([]byte, 0, 96), t.rules.Load().cluster...), uint64(n))
	trace := sha256.Sum256(b)
	copy(trace[:], p) // use the client's trace id when there is one
	span := sha256.Sum256(binary.BigEndian.AppendUint64(append(b, role...), serial))
	return ids{hex.EncodeToString(trace[:traceIDSize]), hex.EncodeToString(span[:8])}
}

// generation is the maximum number of entries in Tracer.newer, and also in Tracer.older.
const generation = 1 << 15

// remember returns the record of a message, and creates the record if necessary. To limit
// memory, the records are kept in two generations. When t.newer is full, t.older is discarded
// and t.newer takes its place. The caller must hold t.mu.
func (t *Tracer) remember(n store.Number) *message {
	if m := t.find(n); m != nil {
		return m
	}
	if len(t.newer) >= generation {
		t.older, t.newer = t.newer, map[store.Number]*message{}
		words := make([]uint64, len(t.known))
		for kept := range t.older {
			words[t.word(kept)] |= 1 << (kept % 64)
		}
		for i, w := range words {
			t.known[i].Store(w)
		}
	}
	m := &message{root: n}
	t.newer[n] = m
	t.known[t.word(n)].Or(1 << (n % 64))
	return m
}

// find returns the record of a message, or nil. The caller must hold t.mu.
func (t *Tracer) find(n store.Number) *message {
	if m := t.newer[n]; m != nil {
		return m
	}
	return t.older[n]
}

func (t *Tracer) word(n store.Number) uint64 { return uint64(n) / 64 % uint64(len(t.known)) }

func (t *Tracer) mayKnow(n store.Number) bool { return t.known[t.word(n)].Load()>>(n%64)&1 != 0 }
