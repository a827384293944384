package store

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
)

func (k sessionKey) compare(o sessionKey) int {
	return cmp.Or(
		strings.Compare(k.node, o.node), cmp.Compare(k.incarnation, o.incarnation), cmp.Compare(k.session, o.session),
	)
}

func (v *Bind) key() sessionKey {
	return sessionKey{node: v.Node, incarnation: v.Incarnation, session: v.Session}
}

// nodeUp registers a new incarnation of a node, that is, a new run of its process. It removes
// the binds and the proposal tokens of earlier runs. A proposal token lets the store detect a
// command that was proposed twice.
func (t *txn) nodeUp(c *NodeUp) *NodeUpResult {
	if current, up := t.nodes[c.Node]; up && c.Incarnation <= current {
		return &NodeUpResult{OK: c.Incarnation == current, Incarnation: current}
	}
	node := strings.Clone(c.Node)
	t.nodes[node] = c.Incarnation
	t.put(bktNodes, namePrefix(node, 0), key8(c.Incarnation))
	t.view.node(node, c.Incarnation)

	prefix := namePrefix(node, 0)
	own := tokenKey(node, c.Incarnation, 0)
	t.delRange(bktTokens, prefix, own)
	t.delRange(bktTokens, after(own[:len(own)-8]), after(prefix))

	t.dropBinds(node, func(incarnation uint64) bool { return incarnation != c.Incarnation })
	return &NodeUpResult{OK: true, Incarnation: c.Incarnation}
}

// dropBinds removes a node's binds for which drop(incarnation) is true. A node can have
// thousands of binds, so each account's list is updated only once.
func (t *txn) dropBinds(node string, drop func(incarnation uint64) bool) {
	var gone []sessionKey
	prefix := namePrefix(node, 0)
	cur := t.bucket(bktBinds).Cursor()
	for k, raw := cur.Seek(prefix); k != nil && bytes.HasPrefix(k, prefix); k, raw = cur.Next() {
		v, err := decodeBind(raw)
		t.fail(err)
		if drop(v.Incarnation) {
			gone = append(gone, v.key())
		}
	}
	done := map[string]bool{}
	for _, k := range gone {
		account := t.sessions[k]
		delete(t.sessions, k)
		t.del(bktBinds, bindKey(k))
		if !done[account] {
			done[account] = true
			t.setBinds(account, slices.DeleteFunc(t.binds[account], func(b Bind) bool {
				return b.Node == node && drop(b.Incarnation)
			}))
		}
	}
}

// setBinds replaces the binds of an account.
func (t *txn) setBinds(account string, binds []Bind) {
	if len(binds) == 0 {
		delete(t.binds, account)
	} else {
		t.binds[account] = binds
	}
	t.view.bindsChanged(account)
}

// after returns the smallest key that is greater than all keys with the prefix. The prefix must
// contain a byte other than 0xff. All callers meet this condition, because their prefixes start
// with an encoded name.
func after(prefix []byte) []byte {
	k := slices.Clone(prefix)
	for k[len(k)-1] == 0xff {
		k = k[:len(k)-1]
	}
	k[len(k)-1]++
	return k
}

// SubmitterVersion is the minimum cluster version for two behaviours:
//
//   - A receipt is assigned to the node that accepted its message.
//   - A BindOpen can change Bind.Receives of an existing bind.
const SubmitterVersion = 4

// bindOpen registers a bind. If the bind is already registered, it is not counted twice.
func (t *txn) bindOpen(c *BindOpen) *BindResult {
	key := c.Bind.key()
	if account, ok := t.sessions[key]; ok {
		if account == c.Bind.Account && t.meta.clusterVersion >= SubmitterVersion {
			t.setReceives(account, key, c.Bind.Receives)
		}
		return &BindResult{OK: account == c.Bind.Account, Binds: len(t.binds[c.Bind.Account])}
	}
	binds := t.binds[c.Bind.Account]
	current, up := t.nodes[key.node]
	if up && current != key.incarnation || c.Limit > 0 && uint64(len(binds)) >= uint64(c.Limit) {
		return &BindResult{Binds: len(binds)}
	}
	t.put(bktBinds, bindKey(key), appendBind(nil, &c.Bind))
	t.machine.addBind(c.Bind)
	t.view.bindsChanged(c.Bind.Account)
	return &BindResult{OK: true, Binds: len(binds) + 1}
}

// setReceives updates the field Receives of an existing bind.
func (t *txn) setReceives(account string, key sessionKey, receives bool) {
	i, _ := findBind(t.binds[account], key)
	if v := &t.binds[account][i]; v.Receives != receives {
		v.Receives = receives
		t.put(bktBinds, bindKey(key), appendBind(nil, v))
		t.view.bindsChanged(account)
	}
}

// addBind inserts a bind into the sorted list in memory. It copies the strings, because they
// point into a log entry or a bbolt page.
func (m *machine) addBind(v Bind) {
	v.Node, v.Account = strings.Clone(v.Node), strings.Clone(v.Account)
	binds := m.binds[v.Account]
	i, _ := findBind(binds, v.key())
	m.binds[v.Account] = slices.Insert(binds, i, v)
	m.sessions[v.key()] = v.Account
}

// findBind returns the position of a bind in an account's sorted binds.
func findBind(binds []Bind, key sessionKey) (place int, there bool) {
	return slices.BinarySearchFunc(binds, key, func(b Bind, k sessionKey) int { return b.key().compare(k) })
}

func (t *txn) bindClose(c *BindClose) None {
	key := sessionKey{node: c.Node, incarnation: c.Incarnation, session: c.Session}
	account, ok := t.sessions[key]
	if !ok {
		return None{}
	}
	delete(t.sessions, key)
	t.del(bktBinds, bindKey(key))
	if i, ok := findBind(t.binds[account], key); ok {
		t.setBinds(account, slices.Delete(t.binds[account], i, i+1))
	}
	return None{}
}
