package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"smppbridge/cluster/mesh"
)

// subjectReach is the request type for a "dial-back": the receiver tests whether it can connect
// to the sender. The request contains the sender's advertised address.
const subjectReach = "reach"

// reachVersion is the lowest Config.Version of a node that answers subjectReach and subjectLeave.
const reachVersion = 4

// unreachedRetention is how long a failed dial-back is remembered. The record must last until
// the next check, even if every dial runs into its timeout.
const unreachedRetention = 5 * probeTimeout

// A dialBack is the answer to a dial-back request. The answering node tests two addresses of
// the sender: the one it already knows, and the advertised one. An empty error text means that
// the address works.
type dialBack struct {
	addr          string // the sender's address as known to the answering node
	addrErr       string
	advertisedErr string // error from dialling the advertised address

	links   uint64 // number of voters that can reach the answering node and be reached by it
	blocked string // an error text if some voter cannot reach the answering node; otherwise ""
}

func (d dialBack) encode() []byte {
	b := binary.AppendUvarint(nil, d.links)
	for _, s := range []string{d.addr, d.addrErr, d.advertisedErr, d.blocked} {
		b = appendField(b, s)
	}
	return b
}

func decodeDialBack(b []byte) (dialBack, error) {
	f := fields{b: b}
	d := dialBack{links: f.number(), addr: f.text(), addrErr: f.text(), advertisedErr: f.text(), blocked: f.text()}
	if !f.end() {
		return dialBack{}, fmt.Errorf("answer about reachability: %w", errFields)
	}
	return d, nil
}

// A link describes the connectivity between this node and another voter, in both directions.
type link struct {
	node     string
	err      error // error of the request; if set, dialBack is empty
	dialBack       // the voter's answer

	since  time.Time // time at which the connectivity last changed
	steady bool      // true if the connectivity has been unchanged for longer than a quick restart takes
}

func (l link) failures() [3]bool {
	return [3]bool{l.err != nil, l.addrErr != "", l.advertisedErr != ""}
}

// The reachability type checks whether the other voters can connect to this node. Raft does not
// check this, because a leader only needs outgoing connections. Without the check, a node could
// stay leader although no follower can forward commands to it.
type reachability struct {
	node   *Node
	logged map[string]time.Time // when each current problem was last logged; only run uses it

	mu        sync.Mutex
	last      []link               // guarded by mu; the slice is never modified in place
	unreached map[string]time.Time // guarded by mu; time of the last failed dial-back to each member
}

// run checks the links every Config.PulseInterval until ctx ends.
func (r *reachability) run(ctx context.Context) {
	for pause(ctx, r.node.cfg.PulseInterval) {
		others, _ := r.node.otherVoters()
		links := make([]link, len(others))
		var wg sync.WaitGroup
		for i, s := range others {
			wg.Go(func() { links[i] = r.check(ctx, string(s.ID)) })
		}
		wg.Wait()
		if ctx.Err() != nil {
			return
		}
		r.mu.Lock()
		r.last = links
		maps.DeleteFunc(r.unreached, func(_ string, at time.Time) bool { return time.Since(at) > unreachedRetention })
		r.mu.Unlock()
		r.logFaults()
	}
}

func (r *reachability) check(ctx context.Context, id string) link {
	l := link{node: id, since: time.Now()}
	l.dialBack, l.err = r.ask(ctx, id)
	if old, ok := r.link(id); ok && old.failures() == l.failures() {
		l.since, l.steady = old.since, time.Since(old.since) >= r.node.statusMaxAge()
	}
	return l
}

// ask sends a dial-back request to a voter. If the voter's version is too old for this request,
// this node dials its own advertised address instead. It skips that dial if Raft's
// configuration already has this address.
func (r *reachability) ask(ctx context.Context, id string) (dialBack, error) {
	n := r.node
	ctx, cancel := context.WithTimeout(ctx, 3*probeTimeout)
	defer cancel()
	if p := n.peers.get(id); p.heardWithin(n.statusMaxAge()) && p.status.version < reachVersion {
		var d dialBack
		if _, moved := r.moved(); moved {
			d.advertisedErr = r.dial(ctx, n.cfg.NodeID, n.Addr())
		}
		return d, nil
	}
	answer, err := n.Ask(ctx, id, subjectReach, []byte(n.Addr()))
	if err != nil {
		return dialBack{}, err
	}
	return decodeDialBack(answer)
}

// answer handles a dial-back request. If the sender has recently answered a status poll from
// this node, its known address works and is not dialled again.
func (r *reachability) answer(ctx context.Context, from string, request []byte) ([]byte, error) {
	n := r.node
	if _, member := n.server(from); !member {
		return nil, errAbsent
	}
	if len(request) > maxField {
		return nil, errFields
	}
	d := dialBack{addr: n.mesh.AddrOf(from), links: r.workingLinks()}
	if l, ok := r.blockedLink(); ok {
		d.blocked = fmt.Sprintf("%s cannot reach %s at %s", l.node, n.cfg.NodeID, l.addr)
	}
	if !n.peers.get(from).heardWithin(2 * n.cfg.PulseInterval) {
		d.addrErr = r.dial(ctx, from, d.addr)
	}
	if d.addrErr != "" {
		r.mu.Lock()
		r.unreached[from] = time.Now()
		r.mu.Unlock()
	}
	d.advertisedErr = d.addrErr
	if advertised := string(request); advertised != d.addr {
		d.advertisedErr = r.dial(ctx, from, advertised)
	}
	return d.encode(), nil
}

// dial tests whether the given node answers at addr. It returns the error text, or "" on
// success.
func (r *reachability) dial(ctx context.Context, id, addr string) string {
	if err := checkAddr(addr, r.node.cfg.anyHost()); err != nil {
		return err.Error()
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if _, err := r.node.mesh.AskAt(ctx, id, addr, subjectStatus, nil); err != nil {
		return dialFailure(err)
	}
	return ""
}

func (r *reachability) links() []link {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last
}

func (r *reachability) find(match func(link) bool) (link, bool) {
	for _, l := range r.links() {
		if match(l) {
			return l, true
		}
	}
	return link{}, false
}

func (r *reachability) link(id string) (link, bool) {
	return r.find(func(l link) bool { return l.node == id })
}

// blockedLink returns a link to a voter that answers, but cannot reach this node.
func (r *reachability) blockedLink() (link, bool) {
	return r.find(func(l link) bool { return l.steady && l.addrErr != "" })
}

// unreachedLink returns a link to a voter that can reach this node, although this node cannot
// reach the voter.
func (r *reachability) unreachedLink() (link, bool) {
	return r.find(func(l link) bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return l.steady && l.err != nil && r.unreached[l.node].After(l.since)
	})
}

// undialled reports whether this node cannot connect to the voter.
func (l link) undialled() bool { return errors.Is(l.err, mesh.ErrNotSent) }

// workingLinks counts the voters that this node is connected with in both directions.
func (r *reachability) workingLinks() (count uint64) {
	for _, l := range r.links() {
		if l.err == nil && l.addrErr == "" {
			count++
		}
	}
	return count
}

// moved returns this node's address in Raft's configuration. It also reports whether the
// advertised address is different.
func (r *reachability) moved() (recorded string, moved bool) {
	s, member := r.node.server(r.node.cfg.NodeID)
	return string(s.Address), member && string(s.Address) != r.node.Addr()
}
