package store

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
)

// The helper "unnamed" opens a store without a cluster id.
func unnamed(t *testing.T) *harness {
	t.Helper()
	h := newHarness(t)
	h.Store.Close()
	os.Remove(h.path)
	s, err := Open(h.path, Options{NoSync: true, MmapSize: testMmap})
	if err != nil {
		t.Fatal(err)
	}
	h.Store = s
	return h
}

// The Genesis command sets the cluster id. The cluster id is the prefix of every OutId, the
// bridge's label for an API call. After Genesis, a store must ignore Options.ClusterID. The
// same holds for a store that gets the cluster id from a snapshot.
func TestGenesisNamesTheCluster(t *testing.T) {
	// Options.ClusterID is empty for the first store, and "test" for the second.
	plain, named := unnamed(t), newHarness(t)
	if got := plain.ClusterID() + named.ClusterID(); got != "" || plain.Lineage() != (Lineage{}) {
		t.Errorf("before Genesis: cluster id = %q, lineage = %s; want both empty", got, plain.Lineage())
	}
	lineage := Lineage{1, 15: 2}
	n := plain.accept(message("shop"))[0]
	if a := plain.begin(n); a.ID != 0 || a.OutID != "" || a.Members[0].Granted {
		t.Errorf("attempt before Genesis = %+v, want a refusal", a)
	}
	plain.want(n, StateAccepted, ActionSend)
	named.accept(message("shop"))
	for _, h := range []*harness{plain, named} {
		h.apply(&Genesis{ClusterID: "Not one", Lineage: Lineage{9}}) // invalid id, ignored without an error
		h.apply(&Genesis{ClusterID: "blue", Lineage: lineage})
		h.apply(&Genesis{ClusterID: "red", Lineage: Lineage{9}})
		if h.ClusterID() != "blue" || h.Lineage() != lineage || h.OutID(10) != "blue-1-a" {
			t.Errorf("cluster id = %q, lineage = %s, OutId = %s; want the values of the first valid Genesis", h.ClusterID(), h.Lineage(), h.OutID(10))
		}
		if a := h.begin(n); a.OutID != "blue-1-1" {
			t.Errorf("OutId = %q, want blue-1-1", a.OutID)
		}
		h.restart()
		if a, err := h.AttemptByOutID("blue-1-1"); err != nil || a.Members[0].Number != n || h.ClusterID() != "blue" || h.Lineage() != lineage {
			t.Errorf("attempt after a restart = %+v, %v; want the same attempt, cluster id and lineage", a, err)
		}
	}
	joins := newHarness(t)
	joins.index++ // this node has applied the first Raft configuration, but not Genesis
	if _, err := joins.Apply([]Entry{{Index: 1, Term: 1, Configuration: []byte("conf")}}); err != nil {
		t.Fatal(err)
	}
	if err := joins.Restore(bytes.NewReader(plain.snapshot())); err != nil || joins.ClusterID() != "blue" || joins.Lineage() != lineage {
		t.Errorf("after Restore: cluster id = %q, error = %v; want the snapshot's id and lineage", joins.ClusterID(), err)
	}
	other := newHarness(t)
	other.apply(&Genesis{ClusterID: "green"})
	if err := other.Restore(bytes.NewReader(plain.snapshot())); err == nil || other.ClusterID() != "green" {
		t.Errorf("Restore from another cluster = %v, want an error and no change", err)
	}
	namesake := newHarness(t) // a different cluster with the same id
	namesake.apply(&Genesis{ClusterID: "blue", Lineage: Lineage{9}})
	if err := namesake.Restore(bytes.NewReader(plain.snapshot())); err == nil || namesake.Lineage() != (Lineage{9}) {
		t.Errorf("Restore returned %v for another cluster with the same id, want an error and no change", err)
	}
}

func TestNodeUpInOrder(t *testing.T) {
	h := newHarness(t)
	bind := func(incarnation uint64) bool {
		b := Bind{Node: "n1", Incarnation: incarnation, Session: 1, Account: "shop"}
		return h.apply(&BindOpen{Bind: b}).(*BindResult).OK
	}
	for _, step := range []struct {
		incarnation uint64
		want        NodeUpResult
	}{
		{5, NodeUpResult{true, 5}},
		{5, NodeUpResult{true, 5}},  // the node repeats the command after a lost response
		{4, NodeUpResult{false, 5}}, // a delayed command from an earlier run of the node
		{9, NodeUpResult{true, 9}},
		{5, NodeUpResult{false, 9}},
	} {
		before := len(h.AllBinds())
		got := h.apply(&NodeUp{Node: "n1", Incarnation: step.incarnation}).(*NodeUpResult)
		if *got != step.want || h.Incarnation("n1") != step.want.Incarnation {
			t.Errorf("NodeUp with incarnation %d returned %+v, want %+v", step.incarnation, *got, step.want)
		}
		if after := len(h.AllBinds()); got.OK && step.incarnation != 9 && after != before || !got.OK && after != before {
			t.Errorf("NodeUp %d changed the number of binds from %d to %d", step.incarnation, before, after)
		}
		if !bind(got.Incarnation) {
			t.Errorf("NodeUp %d: a bind of the current incarnation was refused", step.incarnation)
		}
		if !got.OK && bind(step.incarnation) {
			t.Errorf("NodeUp %d: a bind of an old incarnation was accepted", step.incarnation)
		}
	}
	if got := h.AllBinds(); len(got) != 1 || got[0].Incarnation != 9 {
		t.Errorf("binds = %+v, want one bind of incarnation 9", got)
	}
	if got := h.Nodes(); !reflect.DeepEqual(got, map[string]uint64{"n1": 9}) {
		t.Errorf("Nodes = %v, want only n1 with incarnation 9", got)
	}
}

// The NodeDown command removes the binds of an unreachable node. That node may still be
// running, so the store must let it register the binds again. If the node repeats an earlier
// command, the store must return the same result as before.
func TestNodeDownTakesBindsOnly(t *testing.T) {
	h := newHarness(t)
	h.apply(&Raise{Version: 2})
	for _, node := range []string{"n1", "n2", "n11"} {
		h.apply(&NodeUp{Node: node, Incarnation: 5})
	}
	open := func(node string, session uint64) *BindResult {
		b := Bind{Node: node, Incarnation: 5, Session: session, Account: []string{"shop", "bank"}[session%2], Receives: true}
		return h.apply(&BindOpen{Bind: b, Limit: 4}).(*BindResult)
	}
	for session := range uint64(4) {
		open("n1", session)
	}
	open("n2", 1)
	open("n11", 1)
	accept := &Accept{Token: Token{Node: "n1", Incarnation: 5, Seq: 1, Lowest: 1}, Messages: []Submission{{Message: message("shop"), Charges: -1}}}
	first := h.apply(accept)

	h.apply(&NodeDown{Node: "n1", Incarnation: 4}) // a delayed command from an earlier run of the node
	if got := len(h.NodeBinds("n1")); got != 4 {
		t.Fatalf("n1 has %d binds after a NodeDown for an earlier incarnation, want 4", got)
	}
	h.apply(&NodeDown{Node: "n1", Incarnation: 5})
	for restarted := range 2 {
		if a, b := len(h.NodeBinds("n1")), len(h.AllBinds()); a != 0 || b != 2 || h.Figures().Binds != 2 {
			t.Fatalf("after %d restarts: binds of n1 = %d, all binds = %d; want 0 and 2", restarted, a, b)
		}
		h.restart()
	}
	h.apply(&NodeDown{Node: "n1", Incarnation: 5})
	late := Bind{Node: "n1", Incarnation: 4, Session: 1, Account: "shop"}
	if r := h.apply(&BindOpen{Bind: late}).(*BindResult); r.OK {
		t.Errorf("after NodeDown: BindOpen with an old incarnation returned %+v, want a refusal", *r)
	}
	if h.Incarnation("n1") != 5 {
		t.Errorf("incarnation of n1 = %d, want 5", h.Incarnation("n1"))
	}
	if again := h.apply(accept); !reflect.DeepEqual(again, first) {
		t.Errorf("after NodeDown: the repeated Accept returned %+v, want the first result %+v", again, first)
	}
	open("n2", 3)
	if r := open("n1", 1); !r.OK || r.Binds != 4 { // the account's other three binds are on n11 and n2
		t.Errorf("BindOpen of a removed session = %+v, want OK and 4 binds", *r)
	}
	if r := open("n1", 3); r.OK {
		t.Errorf("fifth BindOpen = %+v, want a refusal at the limit of 4", *r)
	}
	h.apply(&BindClose{Node: "n1", Incarnation: 5, Session: 3}) // this bind does not exist
	if got := h.NodeBinds("n1"); len(got) != 1 || got[0].Session != 1 {
		t.Errorf("binds of n1 = %+v, want only session 1", got)
	}
	h.apply(&NodeUp{Node: "n1", Incarnation: 6})
	accept.Token.Seq = 2
	if r := h.apply(accept).(*AcceptResult); r.Items[0].Code != AcceptTokenGone {
		t.Errorf("Accept of an old incarnation = %+v, want AcceptTokenGone", r)
	}
	if r := open("n1", 1); r.OK || len(h.NodeBinds("n1")) != 0 {
		t.Errorf("BindOpen of an old incarnation = %+v, want a refusal", *r)
	}
}

// Each command needs a minimum cluster version, and must fail below that version. The Raise
// command increases the cluster version. Raise must fail if this program does not support the
// new version.
func TestVersionGates(t *testing.T) {
	for _, c := range allCommands() {
		h := newHarness(t)
		want := h.sum()
		_, err := h.Apply([]Entry{{Index: 1, Term: 1, Command: Encode(t0, c)}})
		if gated := Since(c) > 1; gated != errors.Is(err, ErrVersion) {
			t.Errorf("%T at cluster version 1: error = %v; want ErrVersion if and only if the command needs a later version", c, err)
		} else if gated && h.sum() != want {
			t.Errorf("%T was refused at cluster version 1, but changed the file", c)
		}
		want2 := c.kind() >= KindNodeDown && c.kind() <= KindRecover && c.kind() != KindRaise
		want3 := c.kind() == KindPut || c.kind() == KindIncoming
		want4 := c.kind() > KindIncoming && c.kind() < KindAcceptWhole
		want5, want7 := c.kind() == KindAcceptWhole, c.kind() > KindAcceptWhole && c.kind() < KindEraseTexts
		want15, want17 := c.kind() >= KindEraseTexts && c.kind() < KindPassOn, c.kind() >= KindPassOn
		if want2 && Since(c) != 2 || want3 && Since(c) != 3 || want4 && Since(c) != 4 || want5 && Since(c) != 5 || want7 && Since(c) != 7 ||
			want15 && Since(c) != 15 || want17 && Since(c) != 17 {
			t.Errorf("Since(%T) = %d, want the version that introduced the command", c, Since(c))
		}
	}
	h := newHarness(t)
	for _, step := range [][2]uint64{{0, 1}, {2, 2}, {1, 2}, {2, 2}} {
		if h.apply(&Raise{Version: step[0]}); h.ClusterVersion() != step[1] {
			t.Errorf("after Raise to %d: cluster version = %d, want %d", step[0], h.ClusterVersion(), step[1])
		}
	}
	h.restart()
	if h.ClusterVersion() != 2 {
		t.Errorf("cluster version after a restart = %d, want 2", h.ClusterVersion())
	}
	h.apply(&Mark{})
	want := h.sum()
	_, err := h.Apply([]Entry{{Index: h.index + 1, Term: 1, Command: Encode(t0, &Raise{Version: Version + 1})}})
	if !errors.Is(err, ErrVersion) || h.sum() != want {
		t.Errorf("Raise to an unsupported version = %v, want ErrVersion and no change", err)
	}
}

// newerVersionStore returns a store whose file has a higher cluster version than this program
// supports.
func newerVersionStore(t *testing.T) *harness {
	t.Helper()
	h := newHarness(t)
	h.applyRandom(1, 50)
	h.machine.meta.clusterVersion = Version + 1
	h.apply(&PutPolicy{Base: 1 << 40})
	return h
}

func TestFileOfALaterVersionIsRefused(t *testing.T) {
	h := newerVersionStore(t)
	h.Store.Close()
	before, err := os.ReadFile(h.path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = Open(h.path, Options{NoSync: true, MmapSize: testMmap})
	if !errors.Is(err, ErrVersion) || !strings.Contains(fmt.Sprint(err), fmt.Sprintf("cluster version %d is in force, but this program only supports versions up to %d", Version+1, Version)) {
		t.Errorf("Open = %v, want an ErrVersion that names both versions", err)
	}
	if after, err := os.ReadFile(h.path); err != nil || !bytes.Equal(before, after) {
		t.Errorf("the failed Open changed the file (read error: %v)", err)
	}
	follower := newHarness(t)
	follower.applyRandom(2, 20)
	want := follower.sum()
	if err := follower.Restore(bytes.NewReader(before)); !errors.Is(err, ErrVersion) || follower.sum() != want {
		t.Errorf("Restore = %v, want ErrVersion and no change", err)
	}
	if err := follower.RestoreFile(h.path); !errors.Is(err, ErrVersion) || follower.sum() != want {
		t.Errorf("RestoreFile = %v, want ErrVersion and no change", err)
	}
	follower.applyRandom(3, 5)
}

// randomEntries returns realistic random log entries. The last entry is a Mark command, which
// records the hash of the state.
func randomEntries(t *testing.T, seed uint64, n int) []Entry {
	t.Helper()
	h := newHarness(t)
	d := &driver{h: h, rnd: rand.New(rand.NewPCG(seed, 21)), inc: 1}
	var entries []Entry
	add := func(c Command) {
		h.index++
		e := Entry{Index: h.index, Term: 1, Command: Encode(h.now, c)}
		if _, err := h.Apply([]Entry{e}); err != nil {
			t.Fatal(err)
		}
		entries = append(entries, e)
	}
	add(&Raise{Version: 2})
	for range n {
		add(d.next())
	}
	add(&Mark{})
	return entries
}

// The state hash depends only on the log entries. Batching, restarts and snapshots do not
// change it.
func TestHashDependsOnlyOnLogEntries(t *testing.T) {
	for seed := range uint64(5) {
		entries := randomEntries(t, seed, 200)
		hashes := map[string]uint64{}
		run := func(name string, h *harness, entries []Entry, group int, restart bool) *harness {
			for len(entries) > 0 {
				n := min(group, len(entries))
				if _, err := h.Apply(entries[:n]); err != nil {
					t.Fatal(err)
				}
				if entries = entries[n:]; restart {
					h.restart()
				}
			}
			index, hash := h.Marked()
			if applied, _ := h.Applied(); index != applied || hash == 0 {
				t.Fatalf("Mark index = %d, applied index = %d, hash = %x; want equal indexes and a nonzero hash", index, applied, hash)
			}
			hashes[name] = hash
			return h
		}
		run("one by one", newHarness(t), entries, 1, false)
		run("by 7", newHarness(t), entries, 7, false)
		run("by 64", newHarness(t), entries, 64, false)
		run("restarts", newHarness(t), entries, 7, true)
		half := newHarness(t)
		if _, err := half.Apply(entries[:100]); err != nil {
			t.Fatal(err)
		}
		joined := newHarness(t)
		if err := joined.Restore(bytes.NewReader(half.snapshot())); err != nil {
			t.Fatal(err)
		}
		run("snapshot", joined, entries[100:], 7, false)
		for name, hash := range hashes {
			if hash != hashes["by 7"] {
				t.Errorf("seed %d: %s: hash %x, want %x", seed, name, hash, hashes["by 7"])
			}
		}
	}
}

// Each injected fault makes one node's state differ from that of the other nodes. The Mark
// command records a hash of the state. The Verify command compares this hash with the
// majority's hash. On the faulty node, Verify must fail, even after a restart.
func TestDivergedNodeStops(t *testing.T) {
	faults := map[string]func(h *harness, n Number){
		"none":                  func(*harness, Number) {},
		"corrupt message":       func(h *harness, n Number) { h.corrupt(bktMessages, key8(uint64(n))) },
		"corrupt status":        func(h *harness, n Number) { h.corrupt(bktStates, key8(uint64(n))) },
		"wrong receipt counter": func(h *harness, _ Number) { h.machine.meta.nextReceipt++ },
		"wrong unused counter":  func(h *harness, _ Number) { h.machine.meta.nextOrphan++ },
		"wrong usage count":     func(h *harness, _ Number) { h.machine.meters[OpenKey("shop")].rules[0].level++ },
		"extra bind":            func(h *harness, _ Number) { h.machine.addBind(Bind{Node: "n1", Incarnation: 1, Account: "shop"}) },
		"wrong message counter": func(h *harness, _ Number) { h.machine.meta.nextNumber++ },
	}
	for name, fault := range faults {
		majority, node := newHarness(t), newHarness(t)
		var n Number
		level := []Charge{{Key: OpenKey("shop"), Amount: 1, Rules: []Rule{{Kind: RuleLevel, Limit: 9}}}}
		for _, h := range []*harness{majority, node} {
			h.apply(&Raise{Version: 2})
			r := h.apply(&Accept{Charges: [][]Charge{level}, Messages: []Submission{{Message: message("shop")}}})
			n = r.(*AcceptResult).Items[0].Number
			if h == node {
				fault(h, n)
			}
			h.apply(&BindOpen{Bind: Bind{Node: "n1", Incarnation: 1, Session: 2, Account: "shop"}})
			h.apply(&Accept{Charges: [][]Charge{level}, Messages: []Submission{{Message: message("shop")}}})
			h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1, Ending: EndDeleted}}})
			h.apply(&Mark{})
		}
		index, hash := majority.Marked()
		majority.apply(&Verify{Mark: index, Hash: hash})
		// The next Verify has a wrong hash. It refers to an older Mark, so the store ignores
		// it.
		majority.apply(&Verify{Mark: index - 1, Hash: hash + 1})
		want := node.sum()
		verify := []Entry{{Index: node.index + 1, Term: 1, Command: Encode(t0, &Verify{Mark: index, Hash: hash})}}
		for range 2 {
			_, err := node.Apply(verify)
			if diverged := errors.Is(err, ErrDiverged); diverged != (name != "none") || !diverged && err != nil {
				t.Errorf("fault %q: Verify = %v; want ErrDiverged after a fault, and nil otherwise", name, err)
			}
			if name != "none" && node.sum() != want {
				t.Errorf("%s: the failed Verify changed the file", name)
			}
			node.restart()
		}
	}
}

// corrupt changes one byte of a value directly in the file.
func (h *harness) corrupt(id bucketID, key []byte) {
	h.t.Helper()
	tx, err := h.file.db.Begin(true)
	if err != nil {
		h.t.Fatal(err)
	}
	v := bytes.Clone(id.find(tx).Get(key))
	if id == bktStates {
		v[8]++ // byte 8 is part of Status.Revision
	} else {
		v[len(v)-1] ^= 1
	}
	if err := errors.Join(id.find(tx).Put(key, v), tx.Commit()); err != nil {
		h.t.Fatal(err)
	}
}
