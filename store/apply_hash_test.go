package store

import "testing"

// The store keeps a running hash of all database writes, Raft log entries and command results.
// Any difference in these inputs must change the hash.
func TestHashSeesWhatIsChanged(t *testing.T) {
	change := func(how int, id bucketID, key, value string) func(*txn) {
		return func(x *txn) { x.hashChange(how, id, []byte(key), []byte(value)) }
	}
	entry := func(index uint64, at int64, k Kind) func(*txn) {
		return func(x *txn) { x.at = at; x.hashEntry(index, k) }
	}
	result := func(r Result) func(*txn) { return func(x *txn) { x.hashResult(r) } }
	changes := map[string]func(*txn){
		"nothing":             func(*txn) {},
		"a record":            change(hashPut, bktStates, "key", "value"),
		"in another bucket":   change(hashPut, bktMessages, "key", "value"),
		"with another key":    change(hashPut, bktStates, "kez", "value"),
		"with another value":  change(hashPut, bktStates, "key", "valve"),
		"with a longer key":   change(hashPut, bktStates, "keyv", "alue"),
		"without a value":     change(hashPut, bktStates, "key", ""),
		"deleted":             change(hashDel, bktStates, "key", ""),
		"another key deleted": change(hashDel, bktStates, "kez", ""),
		"deleted elsewhere":   change(hashDel, bktMessages, "key", ""),
		"two changes":         func(x *txn) { change(hashDel, bktStates, "a", "")(x); change(hashDel, bktStates, "b", "")(x) },
		"in the other order":  func(x *txn) { change(hashDel, bktStates, "b", "")(x); change(hashDel, bktStates, "a", "")(x) },
		"an entry":            entry(7, 1000, KindClose),
		"the next entry":      entry(8, 1000, KindClose),
		"a moment later":      entry(7, 1001, KindClose),
		"of another kind":     entry(7, 1000, KindPurge),
		"a result":            result(&FinishResult{Applied: 1}),
		"another result":      result(&FinishResult{Applied: 2}),
		"another result type": result(&PolicyResult{Version: 1}),
	}
	seen := map[uint64]string{}
	for name, f := range changes {
		x := &txn{machine: &machine{}}
		f(x)
		if other, ok := seen[x.meta.hash]; ok {
			t.Errorf("%q and %q have the same hash", name, other)
		}
		seen[x.meta.hash] = name
	}
}
