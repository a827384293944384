package delivery

import (
	"slices"
	"time"

	"smppbridge/store"
)

// The leader removes the binds of a node that it cannot reach. For maxContactGap after its last
// contact with the leader, a node can assume that its binds still exist. This is safe, because
// the leader waits several times longer (see Cluster.InTouch).
const maxContactGap = time.Second

// A candidate is a node on which an account has a receiver, that is, a bind that accepts
// deliver_sm. Each receipt of the account is assigned to one candidate, its owner. Only the
// owner delivers the receipt.
type candidate struct {
	node string
	hash uint64 // hashNode(node)
}

// candidates returns the distinct nodes that have a receiver among the given binds. The input
// and the result are sorted by node id.
func candidates(binds []store.Bind) []candidate {
	var list []candidate
	for i := range binds {
		v := &binds[i]
		if v.Receives && (len(list) == 0 || list[len(list)-1].node != v.Node) {
			list = append(list, candidate{v.Node, hashNode(v.Node)})
		}
	}
	return list
}

// owner returns the node with the highest weight for message n (rendezvous hashing). When a
// node is added or removed, only that node's share of the receipts moves. Without candidates
// the result is empty.
func owner(list []candidate, n store.Number) string {
	var best string
	var most uint64
	for i := range list {
		if w := weigh(list[i].hash, n); best == "" || w > most {
			best, most = list[i].node, w
		}
	}
	return best
}

// hashNode returns the 64-bit FNV-1a hash of a node's id. hashNode and weigh must never change,
// because nodes that run different releases must compute the same owner.
func hashNode(node string) uint64 {
	h := uint64(0xcbf29ce484222325)
	for i := range len(node) {
		h = (h ^ uint64(node[i])) * 0x100000001b3
	}
	return h
}

// weigh returns a node's weight for message n. It mixes the node's hash and the message number
// with splitmix64.
func weigh(node uint64, n store.Number) uint64 {
	x := node + uint64(n)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// sameBinds reports whether two results of store.Binds are the same slice. The store creates a
// new slice for each change, so the same slice means unchanged binds.
func sameBinds(a, b []store.Bind) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}

// A phase says whether this node owns receipts of an account.
type phase uint8

const (
	absent     phase = iota // the node has no receiver of the account, or has lost contact with the leader
	catchingUp              // the node is catching up with the leader
	owning                  // the node delivers the receipts that it owns
)

// ownership tracks which of an account's receipts this node delivers. Only the mailbox's
// goroutine uses it.
type ownership struct {
	self        string
	binds       []store.Bind // the account's binds, as last read from the store
	nodes       []candidate  // nodes that have a receiver of the account
	byOrigin    bool         // whether a receipt is preferably assigned to the node that accepted its message
	phase       phase
	generation  uint64             // increases when ownership ends, so that late replies from other nodes are ignored
	since       int64              // store time when this node became an owner; newer receipts had no previous owner
	lastContact time.Time          // time of the last contact with the leader
	handovers   []*pendingHandover // previous owners that may still be delivering receipts that this node now owns
	epoch       uint64             // increases whenever another node may have delivered a receipt that this node owns
}

// ownerOf returns the node that delivers r. Receipts move to a node in only two cases: that
// node gets its first receiver, or another node loses its last receiver. The code that hands
// receipts over between nodes handles only these two cases.
func (o *ownership) ownerOf(r *store.Receipt) string {
	if o.byOrigin && has(o.nodes, r.Origin.Node) {
		return r.Origin.Node
	}
	return owner(o.nodes, ownerKey(r))
}

// owns reports whether this node delivers r.
func (o *ownership) owns(r *store.Receipt) bool {
	return o.phase == owning && (len(o.nodes) == 1 || o.ownerOf(r) == o.self)
}

// leave gives up the ownership of all receipts. Before this node delivers again, it must ask
// the other nodes which receipts they have in flight.
func (o *ownership) leave() {
	o.phase, o.handovers = absent, nil
	o.generation++
	o.epoch++
}

// blocked reports whether another node may still be delivering r, which this node owns.
func (o *ownership) blocked(r *store.Receipt) bool {
	for _, h := range o.handovers {
		if h.blocks(r, o.since) {
			return true
		}
	}
	return false
}

// update stores an account's current binds. It returns true if a node has lost its last
// receiver since the previous call. In that case, some receipts of that node can move to this
// node.
func (o *ownership) update(binds []store.Bind) (gone bool) {
	if sameBinds(o.binds, binds) {
		return false
	}
	was := o.nodes
	o.binds, o.nodes = binds, candidates(binds)
	o.epoch++
	for i := range was {
		gone = gone || !has(o.nodes, was[i].node)
	}
	o.handovers = slices.DeleteFunc(o.handovers, func(h *pendingHandover) bool { return !has(o.nodes, h.node) })
	return gone
}

// updateRule chooses how the account's receipts are assigned to nodes: by hash, or to the node
// that accepted the message. All nodes must use the same rule. Older releases support only the
// hash, so the second rule requires that all nodes are upgraded. When the rule changes,
// receipts get new owners, so this node gives up its receipts and starts over.
func (m *mailbox) updateRule() {
	a := m.courier.policy.Load().Accounts[m.account]
	m.toSubmitter = a == nil || !a.Receipt.AnyBind
	byOrigin := m.toSubmitter && m.courier.node.Store.ClusterVersion() >= store.SubmitterVersion
	if o := &m.ownership; o.byOrigin != byOrigin {
		o.byOrigin = byOrigin
		o.leave()
		m.dropHeld()
	}
}

func has(list []candidate, node string) bool {
	return slices.ContainsFunc(list, func(c candidate) bool { return c.node == node })
}
