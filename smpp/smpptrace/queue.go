package smpptrace

import (
	"net"
	"net/netip"
	"sync"
	"time"
)

// A record describes one queued PDU. It has no pointers, so the garbage collector need not scan
// the queue.
type record struct {
	at      int64 // Unix nanoseconds
	session uint64
	addr    [16]byte // the ESME's address in IPv6 form (TCP connections only)
	port    uint16
	sent    bool
	octets  uint32 // length of the PDU
}

// newRecord returns the record of a session's PDU.
func newRecord(session uint64, remote net.Addr, sent bool) record {
	r := record{session: session, sent: sent}
	if tcp, ok := remote.(*net.TCPAddr); ok {
		ap := tcp.AddrPort()
		if ap.IsValid() {
			r.addr, r.port = ap.Addr().As16(), ap.Port()
		}
	}
	return r
}

// remote returns the ESME's address and port. It returns a placeholder if the connection is not
// TCP.
func (r *record) remote() netip.AddrPort {
	if r.addr == ([16]byte{}) {
		return netip.AddrPortFrom(unknownClient4, uint16(1024+r.session%60000))
	}
	return netip.AddrPortFrom(netip.AddrFrom16(r.addr).Unmap(), r.port)
}

func (r *record) time() time.Time { return time.Unix(0, r.at) }

// A batch holds records and their concatenated PDUs.
type batch struct {
	records []record
	octets  []byte
}

// A queue holds PDUs until they are written to the trace. If it is full, new PDUs are dropped,
// so a session never waits.
type queue struct {
	limit int           // capacity in bytes
	wake  chan struct{} // signals new PDUs; capacity 1

	mu      sync.Mutex
	in      batch  // guarded by mu
	dropped uint64 // guarded by mu; number of dropped PDUs
	closed  bool   // guarded by mu
}

// recordBytes is the approximate size of a record. Each queued PDU uses this much capacity,
// plus its own size.
const recordBytes = 48

func newQueue(octets int) *queue {
	return &queue{limit: octets, wake: make(chan struct{}, 1)}
}

// put copies a PDU into the queue. If the queue is full, it counts the PDU as dropped. It sets
// the timestamp under the lock, so that the timestamps are in order.
func (q *queue) put(r record, pdu []byte) {
	q.mu.Lock()
	switch {
	case q.closed:
		q.mu.Unlock()
		return
	case len(q.in.octets)+len(pdu)+(len(q.in.records)+1)*recordBytes > q.limit:
		q.dropped++
		q.mu.Unlock()
		return
	}
	r.at, r.octets = time.Now().UnixNano(), uint32(len(pdu))
	q.in.records = append(q.in.records, r)
	q.in.octets = append(q.in.octets, pdu...)
	q.mu.Unlock()
	select {
	case q.wake <- struct{}{}:
	default: // A signal is already pending.
	}
}

// lose counts n PDUs as dropped.
func (q *queue) lose(n uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.dropped += n
	}
}

// take returns the queued PDUs and the total number of dropped PDUs. The queue reuses the
// memory of the batch that the caller passes in.
func (q *queue) take(empty batch) (full batch, dropped uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	full = q.in
	q.in = batch{empty.records[:0], empty.octets[:0]}
	return full, q.dropped
}

// close makes the queue ignore further PDUs.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}
