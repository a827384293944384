package delivery

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// subjectInFlight is the name of a request between nodes. An account's receipts and incoming
// messages wait in its outbox. Each entry has one owner, the node that delivers it. When an
// account first binds to a node as a receiver, that node takes over some entries from the other
// nodes. This is called a handover. The new owner uses this request to ask which entries the
// others are still delivering.
//
// The request holds a Raft log index (8 bytes, big endian) and the account. If the first byte
// of the answer is 0, the other node has not applied that index yet, and the request must be
// repeated. If the byte is 1, the sequence numbers of the entries follow, 8 bytes each.
const subjectInFlight = "inflight"

// These constants limit a handover.
const (
	handoverTimeout    = 2 * time.Second        // timeout of one request
	minHandoverBackoff = 20 * time.Millisecond  // initial backoff, doubled after each request
	maxHandoverBackoff = 500 * time.Millisecond // maximum backoff
	handoverMargin     = 2 * time.Second        // extra wait for an unreachable node, after the response timeout
	maxHandoverEntries = 1 << 16                // sanity limit for the number of entries in an answer
)

var errBadRequest = errors.New("cannot decode the request of another node")

// A pendingHandover tracks a previous owner of this node's receipts. That node may still be
// delivering some of them. The handover ends when that node reports that it has none in flight.
//
// A node that is unreachable but still has binds in the store may be running and delivering. In
// that case the handover waits for the deliver_sm_resp timeout plus handoverMargin. By then,
// every deliver_sm of that node is answered or has timed out.
type pendingHandover struct {
	node         string
	asking       bool
	answered     bool      // whether the other node has reported its entries in flight
	inFlight     []uint64  // sequence numbers of the entries, in ascending order
	askAt        time.Time // time of the next request
	pause        time.Duration
	failingSince time.Time // start of the current series of failed requests, or zero
}

// The blocks method reports whether the other node may still be delivering r. If so, this node
// must not deliver r yet. The parameter "since" is the time when this node became an owner.
func (h *pendingHandover) blocks(r *store.Receipt, since int64) bool {
	if !h.answered {
		return r.QueuedAt <= since
	}
	_, in := slices.BinarySearch(h.inFlight, r.Seq)
	return in
}

// A handoverResult is the result of a subjectInFlight request to one node. mailbox.catchUp also
// uses this type for its result, and leaves the field "node" empty.
type handoverResult struct {
	generation uint64 // ownership.generation at the time of the request
	node       string
	ready      bool // whether the other node has applied the requested log index
	seqs       []uint64
	err        error
}

// An inFlightQuery is a received subjectInFlight request. It waits for an answer from the
// mailbox, which is the account's delivery worker.
type inFlightQuery struct{ answer chan []uint64 }

// catchUp syncs this node's store with the leader before the node takes over receipts. Owners
// are derived from the account's binds, and a lagging store could show outdated binds.
func (m *mailbox) catchUp() {
	m.ownership.phase = catchingUp
	n := m.ownership.generation
	m.courier.node.Go(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
		defer cancel()
		err := m.courier.node.Cluster.Sync(ctx)
		if err != nil {
			state.Sleep(ctx, minHandoverBackoff) // The mailbox retries as soon as it gets the result.
		}
		m.addHandoverResult(handoverResult{generation: n, err: err})
	})
}

// addHandoverResult passes a result to the mailbox. The method is safe for concurrent use.
func (m *mailbox) addHandoverResult(h handoverResult) {
	m.mu.Lock()
	m.handoverResults = append(m.handoverResults, h)
	m.mu.Unlock()
	state.Signal(m.wake)
}

// takeHandoverResults handles the results that have arrived. A result from an earlier
// generation is ignored. This node gave up ownership after that request, so the other node may
// have started more deliveries.
func (m *mailbox) takeHandoverResults(list []handoverResult, now time.Time) {
	for _, n := range list {
		switch {
		case n.generation != m.ownership.generation:
		case n.node == "" && n.err != nil:
			m.ownership.leave() // updateOwnership will try again
		case n.node == "":
			m.startOwning()
		default:
			m.ownership.handovers = slices.DeleteFunc(m.ownership.handovers, func(h *pendingHandover) bool {
				return h.node == n.node && m.handoverDone(h, n, now)
			})
		}
	}
}

// startOwning starts delivering the receipts that this node owns. If another node may still be
// delivering a receipt, that receipt waits until the handover is done.
func (m *mailbox) startOwning() {
	o := &m.ownership
	o.update(m.courier.node.Store.Binds(m.account))
	if !has(o.nodes, o.self) {
		o.leave()
		return
	}
	o.phase = owning
	o.since = m.courier.node.Store.Clock()
	m.ownsFromIndex, _ = m.courier.node.Store.Applied()
	for _, c := range o.nodes {
		if c.node != o.self {
			o.handovers = append(o.handovers, &pendingHandover{node: c.node, pause: minHandoverBackoff})
		}
	}
	m.tookOver = m.tookOver || len(o.handovers) > 0
	m.rereadOutbox = true
}

// handoverDone records the other node's answer or error in h, and reports whether the handover
// is complete.
func (m *mailbox) handoverDone(h *pendingHandover, n handoverResult, now time.Time) bool {
	h.asking = false
	h.askAt, h.pause = now.Add(h.pause), min(2*h.pause, maxHandoverBackoff)
	switch {
	case n.err != nil && h.failingSince.IsZero():
		h.failingSince = now
	case n.err != nil:
		return now.Sub(h.failingSince) > m.courier.responseTimeoutOf(m.account)+handoverMargin
	default:
		h.failingSince = time.Time{}
		if n.ready {
			h.answered, h.inFlight = true, n.seqs
			m.ownership.epoch++
			return len(n.seqs) == 0
		}
	}
	return false
}

// askForHandovers queries the nodes whose backoff is over. It returns the time until the next
// check.
func (m *mailbox) askForHandovers(now time.Time) time.Duration {
	wait := courierIdle
	for _, h := range m.ownership.handovers {
		switch left := h.askAt.Sub(now); {
		case h.asking:
		case left > 0:
			wait = min(wait, left)
		default:
			h.asking = true
			node, n := h.node, m.ownership.generation
			request := append(binary.BigEndian.AppendUint64(nil, m.ownsFromIndex), m.account...)
			m.courier.node.Go(func(ctx context.Context) {
				m.addHandoverResult(m.courier.askInFlight(ctx, handoverResult{generation: n, node: node}, request))
			})
		}
	}
	return wait
}

// askInFlight queries another node, and only then catches up with the leader. This order
// prevents duplicate deliveries. The answer omits the entries that the other node has already
// removed from the outbox. Catching up afterwards removes those entries from this node's copy
// too.
func (c *Courier) askInFlight(ctx context.Context, h handoverResult, request []byte) handoverResult {
	ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
	defer cancel()
	answer, err := c.node.Cluster.Ask(ctx, h.node, subjectInFlight, request)
	c.metrics.countQuery(subjectInFlight, err)
	if err == nil {
		h.ready, h.seqs, err = decodeInFlight(answer)
	}
	if err == nil && h.ready {
		err = c.node.Cluster.Sync(ctx)
	}
	h.err = err
	return h
}

// decodeInFlight decodes the answer to subjectInFlight.
func decodeInFlight(answer []byte) (ready bool, seqs []uint64, err error) {
	switch {
	case len(answer) == 1 && answer[0] == 0:
		return false, nil, nil
	case len(answer) == 0 || answer[0] != 1 || len(answer)%8 != 1 || len(answer) > 1+8*maxHandoverEntries:
		return false, nil, fmt.Errorf("answer about receipts in flight: %w", errBadRequest)
	}
	for rest := answer[1:]; len(rest) > 0; rest = rest[8:] {
		seqs = append(seqs, binary.BigEndian.Uint64(rest))
	}
	slices.Sort(seqs)
	return true, seqs, nil
}

// answerInFlight handles a subjectInFlight request from another node.
func (c *Courier) answerInFlight(ctx context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) < 8 {
		return nil, fmt.Errorf("query about receipts in flight: %w", errBadRequest)
	}
	if applied, _ := c.node.Store.Applied(); applied < binary.BigEndian.Uint64(request) {
		return []byte{0}, nil
	}
	c.mu.Lock()
	box := c.mailboxes[string(request[8:])]
	c.mu.Unlock()
	answer := []byte{1}
	if box == nil {
		return answer, nil
	}
	ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
	defer cancel()
	q := inFlightQuery{answer: make(chan []uint64, 1)}
	box.mu.Lock()
	box.inFlightQueries = append(box.inFlightQueries, q)
	box.mu.Unlock()
	state.Signal(box.wake)
	select {
	case seqs := <-q.answer:
		for _, seq := range seqs {
			answer = binary.BigEndian.AppendUint64(answer, seq)
		}
		return answer, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("receipts in flight: %w", ctx.Err())
	}
}

// inFlightOfOthers returns the entries that this mailbox is still delivering although other
// nodes now own them. A delivery lasts until the entry is removed from the outbox, even if the
// ESME has already responded.
func (m *mailbox) inFlightOfOthers() []uint64 {
	var seqs []uint64
	for seq, p := range m.known {
		if p.stage != waiting && m.ownership.ownerOf(&p.Receipt) != m.ownership.self {
			seqs = append(seqs, seq)
		}
	}
	return seqs
}

// responseTimeoutOf returns an account's timeout for deliver_sm_resp.
func (c *Courier) responseTimeoutOf(account string) time.Duration {
	if a := c.policy.Load().Accounts[account]; a != nil && a.Session.ResponseTimeout != 0 {
		return a.Session.ResponseTimeout.Std()
	}
	return c.responseTimeout
}
