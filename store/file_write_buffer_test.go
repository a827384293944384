package store

import (
	"bytes"
	"math/rand/v2"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// withTxn runs f in a bbolt transaction on the store's file, and then commits.
func withTxn(h *harness, f func(*txn)) {
	h.t.Helper()
	defer h.buffers.detach()
	err := h.file.db.Update(func(tx *bolt.Tx) error {
		x := &txn{machine: h.machine, tx: tx, arena: &h.arena, buffers: &h.buffers}
		f(x)
		x.flush()
		return x.err
	})
	if err != nil {
		h.t.Fatal(err)
	}
}

// The test applies the same random changes to a bbolt bucket and to a map, and compares the
// two. The changes cover long ranges of keys. This fills the store's write buffer and empties
// whole bbolt pages.
func TestBufferedBucketBehavesLikeAMap(t *testing.T) {
	h, rnd, want := newHarness(t), rand.New(rand.NewPCG(1, 2)), map[string][]byte{}
	for range 20 {
		withTxn(h, func(x *txn) {
			for range 20 {
				changeRandomRange(t, x, rnd, want)
			}
			count, c := 0, x.bucket(bktDue).Cursor()
			for k, v := c.First(); k != nil; k, v = c.Next() {
				if count++; !bytes.Equal(v, want[string(k)]) {
					t.Fatalf("cursor at key %x: value = %x, want %x", k, v, want[string(k)])
				}
			}
			if count != len(want) {
				t.Fatalf("keys in the bucket = %d, want %d", count, len(want))
			}
			changeRandomRange(t, x, rnd, want)
		})
	}
}

// changeRandomRange compares the transaction x with the map "want" over a random range of keys.
// It may also overwrite or delete these keys on both sides.
func changeRandomRange(t *testing.T, x *txn, rnd *rand.Rand, want map[string][]byte) {
	const keys = 4 * maxBuffered
	n, step, action := rnd.IntN(keys), rnd.IntN(5)-1, rnd.IntN(3)
	for range 1 << rnd.IntN(12) {
		n = (n + step + keys) % keys
		key := key8(uint64(n))
		if got := x.get(bktDue, key); !bytes.Equal(got, want[string(key)]) {
			t.Fatalf("value of key %d = %x, want %x", n, got, want[string(key)])
		}
		switch action {
		case 0:
			want[string(key)] = key8(rnd.Uint64())
			x.put(bktDue, key, want[string(key)])
		case 1:
			delete(want, string(key))
			x.del(bktDue, key)
		}
	}
}

// Repeated changes of a key must stay in the write buffer and not reach bbolt. A bbolt Put
// always allocates, so zero allocations prove that there was no Put.
func TestRepeatedChangesOfAKeyDoNotAllocate(t *testing.T) {
	withTxn(newHarness(t), func(x *txn) {
		key := key8(1)
		allocations := testing.AllocsPerRun(100, func() {
			x.put(bktDue, key, nil)
			x.del(bktDue, key)
		})
		if allocations != 0 {
			t.Errorf("put and del made %v allocations, want 0", allocations)
		}
	})
}
