package store

import (
	"slices"
	"strings"

	"smppbridge/store/internal/multimap"
)

// A view is the in-memory state that readers see. It is updated atomically after each commit,
// so it only shows durable changes. The results of Store.Apply never depend on the view.
type view struct {
	cluster       string // the cluster id
	meta          meta
	configuration []byte
	policy        Policy            // the current policy
	nodes         map[string]uint64 // each node's incarnation, an id that changes when the node restarts
	binds         map[string][]Bind // each account's binds, sorted by sessionKey
	bindCount     int
	outbox        map[string]int // size of each account's queue of receipts and incoming messages
	incoming      map[string]int // the incoming messages among them
	// biz indexes the API calls that have unfinished messages. The key is the BizID, the
	// provider's id for the call.
	biz         *multimap.Map[bizEntry]
	orphans     map[string][]uint64 // sorted ids of unmatched delivery reports, by BizID
	orphanCount int
	due         dueCounts
	registry    registry
	phones      phoneIndex
}

// A bizEntry is one API call in the BizID index.
type bizEntry struct {
	attempt AttemptID
	// The field "open" counts the call's unfinished messages. The entry is removed when the
	// count reaches 0.
	open int
}

// The changes struct lists the updates that a transaction makes to the view, in order.
type changes struct {
	meta          meta
	cluster       string // empty if unchanged
	configuration []byte // nil if unchanged
	policy        *Policy
	nodes         []nodeChange
	accounts      []string // accounts whose binds changed
	outbox        []outboxChange
	biz           []bizChange
	orphans       []orphanChange
	due           dueCounts // amounts to add to view.due
	records       []Record  // changed registry records (an empty value means removal)
	phones        []phoneEntry
	oldestAttempt AttemptID // lowest remaining attempt id after a Purge command, or 0
	topics        uint16    // bit mask of the topics whose watchers must be notified
}

type nodeChange struct {
	node        string
	incarnation uint64
	gone        bool
}

type outboxChange struct {
	account  string
	by       int
	incoming int // change in the number of incoming messages, included in "by"
}

// A bizChange updates the BizID index. The field "open" selects the operation:
//
//   - A positive value adds an entry with that many unfinished messages.
//   - bizFinal subtracts one unfinished message.
//   - bizDeleted removes the entry.
type bizChange struct {
	bizID   string
	attempt AttemptID
	open    int
}

const (
	bizFinal   = -1
	bizDeleted = -2
)

type orphanChange struct {
	bizID string
	id    uint64
	gone  bool
}

func (c *changes) touch(t Topic) { c.topics |= 1 << t }

func (c *changes) node(node string, incarnation uint64) {
	c.nodes = append(c.nodes, nodeChange{node: node, incarnation: incarnation})
}

func (c *changes) nodeGone(node string) {
	c.nodes = append(c.nodes, nodeChange{node: node, gone: true})
}

// bindsChanged records that an account's binds have changed.
func (c *changes) bindsChanged(account string) {
	c.accounts = append(c.accounts, strings.Clone(account))
}

// boundAccounts returns the accounts whose binds have changed, without duplicates.
func (c *changes) boundAccounts() []string {
	slices.Sort(c.accounts)
	return slices.Compact(c.accounts)
}

// The method "queued" records a change in the size of an account's outbox. The argument "by" is
// the total change, and "incoming" is the change in the number of incoming messages.
func (c *changes) queued(account string, by, incoming int) {
	if by > 0 {
		c.touch(WatchOutbox)
	}
	if n := len(c.outbox); n > 0 && c.outbox[n-1].account == account {
		c.outbox[n-1].by += by
		c.outbox[n-1].incoming += incoming
		return
	}
	c.outbox = append(c.outbox, outboxChange{strings.Clone(account), by, incoming})
}

func (c *changes) bizOpened(bizID string, id AttemptID, open int) {
	if open > 0 {
		c.biz = append(c.biz, bizChange{strings.Clone(bizID), id, open})
	}
}

func (c *changes) bizDone(bizID string, id AttemptID) {
	c.biz = append(c.biz, bizChange{bizID, id, bizFinal})
}

func (c *changes) bizGone(bizID string, id AttemptID) {
	c.biz = append(c.biz, bizChange{bizID, id, bizDeleted})
}

func (c *changes) orphaned(bizID string, id uint64) {
	c.orphans = append(c.orphans, orphanChange{bizID: strings.Clone(bizID), id: id})
}

func (c *changes) orphanGone(bizID string, id uint64) {
	c.orphans = append(c.orphans, orphanChange{bizID: strings.Clone(bizID), id: id, gone: true})
}

func (c *changes) newPolicy(p *Policy) {
	c.policy = p
	c.touch(WatchPolicy)
}

// publish applies committed changes to the view and wakes the watchers.
func (s *Store) publish(c *changes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := &s.view
	v.meta = c.meta
	if c.cluster != "" {
		v.cluster = c.cluster
	}
	if c.configuration != nil {
		v.configuration = c.configuration
	}
	if c.policy != nil {
		v.policy = *c.policy
	}
	for _, n := range c.nodes {
		if v.nodes[n.node] = n.incarnation; n.gone {
			delete(v.nodes, n.node)
		}
	}
	for _, account := range c.boundAccounts() {
		v.setBinds(account, s.machine.binds[account])
	}
	for _, o := range c.outbox {
		if v.outbox[o.account] += o.by; v.outbox[o.account] <= 0 {
			delete(v.outbox, o.account)
		}
		v.incoming[o.account] += o.incoming
		if v.incoming[o.account] <= 0 {
			delete(v.incoming, o.account)
		}
	}
	for _, b := range c.biz {
		v.changeBiz(b)
	}
	for _, o := range c.orphans {
		v.changeOrphan(o)
	}
	v.due.merge(&c.due)
	v.phones.change(c)
	for i := range c.records {
		v.registry.change(&c.records[i])
		s.registryVersion++
	}
	s.wake(c.topics)
}

// setBinds stores a copy of an account's binds. The copy is needed because the next Apply can
// modify the original slice.
func (v *view) setBinds(account string, binds []Bind) {
	v.bindCount += len(binds) - len(v.binds[account])
	if len(binds) == 0 {
		delete(v.binds, account)
		return
	}
	v.binds[account] = slices.Clone(binds)
}

func (v *view) changeBiz(b bizChange) {
	if b.open > 0 {
		v.biz.Set(b.bizID, bizEntry{attempt: b.attempt, open: b.open})
		return
	}
	e := v.biz.Newest(b.bizID)
	if e == nil || e.attempt != b.attempt {
		return
	}
	if e.open--; e.open <= 0 || b.open == bizDeleted {
		v.biz.Delete(b.bizID)
	}
}

func (v *view) changeOrphan(o orphanChange) {
	if !o.gone {
		v.orphans[o.bizID] = append(v.orphans[o.bizID], o.id)
		v.orphanCount++
		return
	}
	ids := slices.DeleteFunc(v.orphans[o.bizID], func(id uint64) bool { return id == o.id })
	v.orphanCount -= len(v.orphans[o.bizID]) - len(ids)
	if len(ids) == 0 {
		delete(v.orphans, o.bizID)
		return
	}
	v.orphans[o.bizID] = ids
}
