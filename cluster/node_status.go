package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/mesh"
	"smppbridge/store"
)

// subjectStatus is the request type that queries another node's status report.
const subjectStatus = "pulse"

// A nodeStatus describes a node's identity, progress and health. The members poll each other
// for it.
type nodeStatus struct {
	node    string
	cluster string // empty until the node belongs to a cluster
	epoch   uint64
	lineage store.Lineage
	version uint64 // highest cluster version that the node supports
	applied uint64 // index of the last Raft entry that the node has applied
	clock   int64  // the node's wall clock in Unix nanoseconds
	mark    uint64 // log index at which the state hash below was computed
	hash    uint64

	founded bool // the node has a Raft configuration
	leads   bool // the node is the leader and has applied all earlier commands
	// askerUnknown means that the requesting node is not a member. The flag is reliable only in
	// an answer from the leader.
	askerUnknown bool
	full         bool // the node's disk is nearly full
	alone        bool // the node is the only voter in its configuration
}

func (p *nodeStatus) identity() mesh.Identity {
	return mesh.Identity{Node: p.node, Cluster: p.cluster, Epoch: p.epoch, Lineage: p.lineage}
}

// statusFormat is the first byte of a status report. If a later version needs more fields, it
// must use a new request type. Otherwise old nodes could not decode the status reports during
// an upgrade.
const statusFormat = 1

// These flags are stored in the second byte of a status report.
const (
	flagFounded = 1 << iota
	flagLeads
	flagAskerUnknown
	flagFull
	flagAlone
	flagsKnown = flagFounded | flagLeads | flagAskerUnknown | flagFull | flagAlone
)

func (p *nodeStatus) encode() []byte {
	flags := byte(0)
	for bit, set := range map[byte]bool{
		flagFounded: p.founded, flagLeads: p.leads, flagAskerUnknown: p.askerUnknown, flagFull: p.full, flagAlone: p.alone,
	} {
		if set {
			flags |= bit
		}
	}
	b := []byte{statusFormat, flags}
	b = appendField(b, p.node)
	b = appendField(b, p.cluster)
	for _, v := range []uint64{p.epoch, p.version, p.applied, uint64(p.clock), p.mark, p.hash} {
		b = binary.AppendUvarint(b, v)
	}
	return append(b, p.lineage[:]...)
}

func decodeStatus(b []byte) (p nodeStatus, err error) {
	f := fields{b: b}
	format, flags := f.nextByte(), f.nextByte()
	p.founded, p.leads, p.askerUnknown = flags&flagFounded != 0, flags&flagLeads != 0, flags&flagAskerUnknown != 0
	p.full, p.alone = flags&flagFull != 0, flags&flagAlone != 0
	p.node, p.cluster = f.text(), f.text()
	p.epoch, p.version, p.applied = f.number(), f.number(), f.number()
	p.clock = int64(f.number())
	p.mark, p.hash = f.number(), f.number()
	f.fill(p.lineage[:])
	if format != statusFormat || flags&^flagsKnown != 0 || !f.end() {
		return nodeStatus{}, fmt.Errorf("node status of %d bytes: %w", len(b), errFields)
	}
	return p, nil
}

// errFields means that a message from another node cannot be decoded.
var errFields = errors.New("cannot decode the message; the sender may run another version of the program")

// maxField is the maximum length of a string field in a message between nodes.
const maxField = 1024

func appendField(b []byte, s string) []byte {
	s = s[:min(len(s), maxField)]
	b = binary.AppendUvarint(b, uint64(len(s)))
	return append(b, s...)
}

// The fields type decodes a message field by field. After the first error, its methods return
// zero values and fields.end returns false.
type fields struct {
	b   []byte
	bad bool
}

func (f *fields) nextByte() byte {
	if f.bad || len(f.b) == 0 {
		f.bad = true
		return 0
	}
	v := f.b[0]
	f.b = f.b[1:]
	return v
}

func (f *fields) number() uint64 {
	v, n := binary.Uvarint(f.b)
	if f.bad || n <= 0 {
		f.bad = true
		return 0
	}
	f.b = f.b[n:]
	return v
}

func (f *fields) text() string {
	n := f.number()
	if f.bad || n > maxField || n > uint64(len(f.b)) {
		f.bad = true
		return ""
	}
	s := string(f.b[:n])
	f.b = f.b[n:]
	return s
}

// fill reads len(b) bytes into b.
func (f *fields) fill(b []byte) {
	if f.bad || len(f.b) < len(b) {
		f.bad = true
		return
	}
	copy(b, f.b)
	f.b = f.b[len(b):]
}

// The method end reports whether the message was valid and has been read completely.
func (f *fields) end() bool { return !f.bad && len(f.b) == 0 }

// answerStatus is the Handler of subjectStatus.
func (n *Node) answerStatus(_ context.Context, from string, request []byte) ([]byte, error) {
	if len(request) != 0 {
		return nil, fmt.Errorf("status request of %d bytes: %w", len(request), errFields)
	}
	p := n.ownStatus()
	_, member := n.server(from)
	p.askerUnknown = !member
	if member {
		n.peers.polledBy(from)
	}
	return p.encode(), nil
}

func (n *Node) ownStatus() nodeStatus {
	id, started := n.identity(), n.running.Load() != nil
	p := nodeStatus{
		node: id.Node, cluster: id.Cluster, epoch: id.Epoch, lineage: id.Lineage, version: n.supportedVersion(),
		clock: n.cfg.Now().UnixNano(), founded: len(n.servers()) > 0,
	}
	if started && !p.founded { // An empty node may join any cluster that its program can serve.
		p.version = store.Version
	}
	p.applied, _ = n.store.Applied()
	p.mark, p.hash = n.store.Marked()
	p.leads = n.readyTerm() != nil
	p.full = n.diskLow()
	others, _ := n.otherVoters()
	own, member := n.server(n.cfg.NodeID)
	p.alone = member && own.Suffrage == raft.Voter && len(others) == 0
	return p
}

// readyTerm returns the current term if this node leads and can accept commands. Otherwise it
// returns nil.
func (n *Node) readyTerm() *leaderTerm {
	r := n.lead.current()
	if r == nil {
		return nil
	}
	select {
	case <-r.ready:
		return r
	default:
		return nil
	}
}

// A peerState holds another node's last status report and its arrival time.
type peerState struct {
	status nodeStatus
	heard  time.Time     // arrival time of the last answer, or zero
	trip   time.Duration // round-trip time
	tried  time.Time     // time at which the last request succeeded or failed, or zero
}

// clockAt estimates the peer's clock reading at the given local time. It assumes equal network
// delay in both directions.
func (p peerState) clockAt(now time.Time) time.Time {
	return time.Unix(0, p.status.clock).Add(p.trip/2 + now.Sub(p.heard))
}

// heardWithin reports whether the peer has answered within the last d.
func (p peerState) heardWithin(d time.Duration) bool {
	return !p.heard.IsZero() && time.Since(p.heard) <= d
}

// peerStates holds the states of the other members.
type peerStates struct {
	mu     sync.Mutex
	known  map[string]peerState // keyed by node id (guarded by mu)
	asking map[string]bool      // nodes with a request in progress (guarded by mu)
	polled map[string]time.Time // when each node last requested this node's status (guarded by mu)
	wake   chan struct{}        // makes pollLoop poll immediately (capacity 1)
}

func newPeerStates() *peerStates {
	return &peerStates{
		known: make(map[string]peerState), asking: make(map[string]bool), polled: make(map[string]time.Time),
		wake: make(chan struct{}, 1),
	}
}

// get returns the state of a node, or the zero value if it has never answered.
func (ps *peerStates) get(id string) peerState {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.known[id]
}

// polledBy records a request for this node's status. It proves that the sender can connect to this node.
func (ps *peerStates) polledBy(id string) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.polled[id] = time.Now()
}

// pollsWithin reports whether a node has requested this node's status within the last d.
func (ps *peerStates) pollsWithin(id string, d time.Duration) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return time.Since(ps.polled[id]) <= d
}

// lastContact returns when a node last answered or sent a request for a status, or zero.
func (ps *peerStates) lastContact(id string) time.Time {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if heard := ps.known[id].heard; heard.After(ps.polled[id]) {
		return heard
	}
	return ps.polled[id]
}

// forget drops the status and the last contact of a node, because another process has taken its id.
func (ps *peerStates) forget(id string) {
	ps.done(id, &peerState{})
	ps.mu.Lock()
	defer ps.mu.Unlock()
	delete(ps.polled, id)
}

// trigger makes pollLoop poll all members immediately.
func (ps *peerStates) trigger() {
	select {
	case ps.wake <- struct{}{}:
	default:
	}
}

// begin records the start of a request to a node. It returns false if a request is already in
// progress.
func (ps *peerStates) begin(id string) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.asking[id] {
		return false
	}
	ps.asking[id] = true
	return true
}

// done records the end of a request. Pass a nil p if there was no answer.
func (ps *peerStates) done(id string, p *peerState) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	delete(ps.asking, id)
	if p == nil {
		old := ps.known[id]
		p = &old
	}
	p.tried = time.Now()
	ps.known[id] = *p
}

// keep deletes the states of nodes that are no longer members.
func (ps *peerStates) keep(member func(id string) bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for id := range ps.known {
		if !member(id) {
			delete(ps.known, id)
			delete(ps.polled, id)
		}
	}
}

// pollLoop polls all other members every Config.PulseInterval until stop is closed. The
// requests run in parallel, so an unreachable member delays no other request.
func (n *Node) pollLoop(stop <-chan struct{}) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	tick := time.NewTicker(n.cfg.PulseInterval)
	defer tick.Stop()
	for {
		n.peers.keep(func(id string) bool { _, ok := n.server(id); return ok })
		for _, s := range n.servers() {
			id := string(s.ID)
			if id == n.cfg.NodeID || !n.peers.begin(id) {
				continue
			}
			wg.Go(func() {
				if p, err := n.queryStatus(ctx, id); err == nil {
					n.peers.done(id, &p)
				} else {
					n.peers.done(id, nil)
				}
			})
		}
		n.mesh.Recheck()
		n.watchClock()
		select {
		case <-tick.C:
		case <-n.peers.wake:
		case <-stop:
			return
		}
	}
}

// queryStatus requests one node's status. The timeout is Config.ReapAfter, because a node counts
// as running if it answers within that time.
func (n *Node) queryStatus(ctx context.Context, id string) (peerState, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.ReapAfter)
	defer cancel()
	begin := time.Now()
	answer, err := n.Ask(ctx, id, subjectStatus, nil)
	if err != nil {
		return peerState{}, err
	}
	p, err := decodeStatus(answer)
	if err != nil {
		return peerState{}, err
	}
	if p.node != id {
		return peerState{}, fmt.Errorf("node %q answered a request that was meant for node %q", p.node, id)
	}
	if err := n.mesh.RecheckNode(p.identity()); err != nil {
		return peerState{}, err
	}
	if p.leads {
		n.removed.Store(p.askerUnknown)
	}
	now := time.Now()
	return peerState{status: p, heard: now, trip: now.Sub(begin), tried: now}, nil
}

// servers returns the members in Raft's latest configuration, or nil while Raft starts.
func (n *Node) servers() []raft.Server {
	if r := n.running.Load(); r != nil {
		return r.GetConfiguration().Configuration().Servers
	}
	return nil
}

// server returns the member with the given id.
func (n *Node) server(id string) (raft.Server, bool) {
	for _, s := range n.servers() {
		if string(s.ID) == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

// otherVoters returns all voters except this node, and how many voters form a majority.
func (n *Node) otherVoters() (others []raft.Server, quorum int) {
	voters := 0
	for _, s := range n.servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if string(s.ID) != n.cfg.NodeID {
			others = append(others, s)
		}
	}
	return others, voters/2 + 1
}

// statusMaxAge returns how long a member's status report stays valid.
func (n *Node) statusMaxAge() time.Duration { return max(3*n.cfg.PulseInterval, n.cfg.ReapAfter) }
