package delivery

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// subjectWritten is the name of a request between nodes. The request asks whether the
// submit_sm_resp of a message has been written to the ESME. A receipt must not arrive before
// that response, and only the node that received the submit knows when the response is written.
//
// The request has three big-endian uint64 values for each message:
//
//   - The incarnation, which changes each time the node restarts.
//   - The session id.
//   - The mark, which is the position of the submit_sm within its session.
//
// The answer has 9 bytes for each message. The first byte is 0 if the response is still
// pending, and 1 if it is written or will never be written. The other 8 bytes hold a mark. The
// session has written all responses up to that mark.
const subjectWritten = "written"

// These constants limit subjectWritten requests.
const (
	writtenTimeout = 2 * time.Second // timeout of one request
	maxQueries     = 4096            // maximum number of messages per request
	queryBytes     = 24              // request bytes per message
	answerBytes    = 9               // answer bytes per message
	writtenRetry   = 500 * time.Millisecond
	forgetAfter    = 1024 // minimum number of new sessions between two runs of forgetClosed
)

// A sessionRef names a session of a node.
type sessionRef struct{ incarnation, session uint64 }

// remoteNodes caches the answers of other nodes to subjectWritten requests.
type remoteNodes struct {
	courier *Courier
	mu      sync.Mutex

	nodes map[string]*remoteNode // guarded by mu
}

// A remoteNode holds the cached answers and pending queries for one other node. remoteNodes.mu
// guards it.
type remoteNode struct {
	node         string
	sessions     map[sessionRef]*answeredMarks
	keptSessions int // number of sessions that remained after the last forgetClosed
	// wanted holds the messages to ask about. Each value is the mailbox that is waiting to
	// deliver the message's receipt.
	wanted  map[store.Origin]*mailbox
	asking  bool
	failing bool // whether the last request failed
}

// answeredMarks records which submits of one remote session have been answered.
type answeredMarks struct {
	upTo   uint64              // all responses up to this mark are written
	single map[uint64]struct{} // marks of written responses after upTo
}

// responseWritten decides whether receipt r must wait for its message's submit_sm_resp. It
// returns deliverNow if that response is written or will never be written. Otherwise it returns
// the reason to wait.
func (c *Courier) responseWritten(m *mailbox, r *store.Receipt) decision {
	if r.Origin.Node != c.node.ID {
		return c.remoteNodes.responseWritten(m, r)
	}
	if c.sessions.Written(r.Origin) {
		return deliverNow
	}
	return awaitResponse
}

// responseWritten implements Courier.responseWritten for a session on another node, by querying
// that node. A node that has restarted will never write the response, so the receipt need not
// wait.
//
// An unreachable node could still be running and write the response later. The receipt then
// waits until that node's deadline for the response has passed (see answeredWithin).
//
// The bind records in the store are not used for this decision. The leader removes the records
// of an unreachable node, although the node's sessions may still be open.
func (rn *remoteNodes) responseWritten(m *mailbox, r *store.Receipt) decision {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	n := rn.nodes[r.Origin.Node]
	switch {
	case n == nil:
		n = &remoteNode{node: r.Origin.Node, sessions: make(map[sessionRef]*answeredMarks), wanted: make(map[store.Origin]*mailbox)}
		rn.nodes[r.Origin.Node] = n
	case n.hasWritten(&r.Origin):
		return deliverNow
	}
	switch {
	// The store updates its in-memory state shortly after each commit. If that state is older
	// than the receipt, the next case could read an outdated incarnation.
	case rn.courier.node.Store.Clock() < r.QueuedAt:
		return awaitResponse
	case rn.courier.node.Store.Incarnation(r.Origin.Node) != r.Origin.Incarnation:
		return deliverNow
	}
	n.wanted[r.Origin] = m
	if !n.asking {
		n.asking = true
		rn.courier.node.Go(func(ctx context.Context) { rn.ask(ctx, n) })
	}
	if n.failing && rn.courier.node.Now().Sub(store.FromMillis(r.AcceptedAt)) > rn.courier.answeredWithin(r.Account) {
		return deliverNow
	}
	return awaitNode
}

// answeredWithin returns an account's maximum time between accepting a message and responding
// with ESME_ROK. Package accept enforces this limit.
func (c *Courier) answeredWithin(system string) time.Duration {
	most := state.AcceptTimeout + state.AnswerMargin
	if a := c.policy.Load().Accounts[system]; a != nil && a.Ack == policy.AckSubmitted {
		most += a.AckWithin.Std() + state.AcceptTimeout
	}
	return most
}

// hasWritten reports whether node n has confirmed writing the response to the given submit. It
// also removes o.Mark from answeredMarks.single, because only one receipt needs that mark.
func (n *remoteNode) hasWritten(o *store.Origin) bool {
	marks := n.sessions[sessionRef{o.Incarnation, o.Session}]
	switch {
	case marks == nil:
		return false
	case o.Mark <= marks.upTo:
		return true
	}
	_, single := marks.single[o.Mark]
	delete(marks.single, o.Mark)
	return single
}

// ask queries node n in batches until n.wanted is empty.
func (rn *remoteNodes) ask(ctx context.Context, n *remoteNode) {
	for {
		origins, boxes := rn.nextQueries(n)
		if len(origins) == 0 {
			return
		}
		var request []byte
		for i := range origins {
			o := &origins[i]
			request = binary.BigEndian.AppendUint64(request, o.Incarnation)
			request = binary.BigEndian.AppendUint64(request, o.Session)
			request = binary.BigEndian.AppendUint64(request, o.Mark)
		}
		asking, cancel := context.WithTimeout(ctx, writtenTimeout)
		answer, err := rn.courier.node.Cluster.Ask(asking, n.node, subjectWritten, request)
		cancel()
		if err == nil && len(answer) != answerBytes*len(origins) {
			err = fmt.Errorf("the answer about %d submit_sm_resp has %d bytes: %w", len(origins), len(answer), errBadRequest)
		}
		rn.courier.metrics.countQuery(subjectWritten, err)
		rest := courierTick
		if err != nil {
			rest = writtenRetry
		}
		rn.noteAnswers(n, origins, answer, err)
		for _, m := range boxes {
			state.Signal(m.wake)
		}
		state.Sleep(ctx, rest)
	}
}

// nextQueries takes the next group of messages from n.wanted, with the mailboxes that wait for the answers.
func (rn *remoteNodes) nextQueries(n *remoteNode) (origins []store.Origin, boxes []*mailbox) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	for o, m := range n.wanted {
		if len(origins) == maxQueries {
			break
		}
		delete(n.wanted, o)
		origins = append(origins, o)
		if !slices.Contains(boxes, m) {
			boxes = append(boxes, m)
		}
	}
	n.asking = len(origins) > 0
	return origins, boxes
}

// noteAnswers stores the answer from n.
func (rn *remoteNodes) noteAnswers(n *remoteNode, origins []store.Origin, answer []byte, err error) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if n.failing = err != nil; n.failing {
		return
	}
	for i := range origins {
		o, said := &origins[i], answer[i*answerBytes:]
		key := sessionRef{o.Incarnation, o.Session}
		marks := n.sessions[key]
		if marks == nil {
			marks = &answeredMarks{single: make(map[uint64]struct{})}
			n.sessions[key] = marks
		}
		if upTo := binary.BigEndian.Uint64(said[1:]); upTo > marks.upTo {
			marks.upTo = upTo
			// Remove the marks that upTo now covers. Normally hasWritten removes a mark, but
			// that does not happen when another node delivers the receipt.
			maps.DeleteFunc(marks.single, func(mark uint64, _ struct{}) bool { return mark <= upTo })
		}
		if said[0] == 1 && o.Mark > marks.upTo {
			marks.single[o.Mark] = struct{}{}
		}
	}
	if len(n.sessions) > 2*n.keptSessions+forgetAfter {
		rn.forgetClosed(n)
	}
}

// forgetClosed removes the cached sessions of n that no longer have a bind in the store.
func (rn *remoteNodes) forgetClosed(n *remoteNode) {
	there := make(map[sessionRef]bool)
	for _, v := range rn.courier.node.Store.AllBinds() {
		if v.Node == n.node {
			there[sessionRef{v.Incarnation, v.Session}] = true
		}
	}
	for key := range n.sessions {
		if !there[key] {
			delete(n.sessions, key)
		}
	}
	n.keptSessions = len(n.sessions)
}

// answerWritten handles a subjectWritten request from another node.
func (c *Courier) answerWritten(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request)%queryBytes != 0 || len(request) > queryBytes*maxQueries {
		return nil, fmt.Errorf("query about written submit_sm_resp: %w", errBadRequest)
	}
	answer := make([]byte, 0, len(request)/queryBytes*answerBytes)
	for ; len(request) > 0; request = request[queryBytes:] {
		b := sessionRef{binary.BigEndian.Uint64(request), binary.BigEndian.Uint64(request[8:])}
		said, upTo := c.writtenBySession(b, binary.BigEndian.Uint64(request[16:]))
		answer = binary.BigEndian.AppendUint64(append(answer, said), upTo)
	}
	return answer, nil
}

// writtenBySession returns 1 if the response with this mark is written. It also returns the
// mark up to which all responses are written. All responses of an ended session count as
// written, because the session writes nothing more. The responses of a test bind never count as
// written, so that only this node delivers its receipts.
func (c *Courier) writtenBySession(b sessionRef, mark uint64) (said byte, upTo uint64) {
	if b.incarnation == c.node.Incarnation.Load() && c.tests.holdsOtherNodes(b.session) {
		return 0, 0
	}
	s, ok := c.sessions.Find(b.session)
	if !ok || b.incarnation != c.node.Incarnation.Load() {
		return 1, 1<<64 - 1
	}
	if s.Wrote(mark) {
		said = 1
	}
	return said, s.WroteUpTo()
}
