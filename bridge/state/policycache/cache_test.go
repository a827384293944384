package policycache

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

// In version N, the route's qps is N.
const document = `
signatures: [测试]
templates: [{code: SMS_1, class: notice, text: "知${content}"}]
routes: [{name: a, endpoint: "127.0.0.1:1", qps: %d}]
accounts: [{system_id: bank, password_hash: "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0", sign_name: 测试}]
`

// A rig has a Cache whose excerpt is the route's qps.
type rig struct {
	*Cache[int]
	t         *testing.T
	node      *state.Node
	extracted []uint64
}

func newRig(t *testing.T, limit, versions int) *rig {
	r := &rig{t: t, node: statetest.NewNode(t)}
	r.Cache = New(r.node.Store, limit, func(version uint64, doc *configs.Policy) int {
		r.extracted = append(r.extracted, version)
		return doc.Routes[0].QPS
	})
	for i := range versions {
		r.put(fmt.Sprintf(document, i+1))
	}
	return r
}

func (r *rig) put(doc string) {
	r.t.Helper()
	next := &store.PutPolicy{Base: r.node.Store.Policy().Version, Doc: []byte(doc)}
	if _, err := r.node.Commit(r.t.Context(), next); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) get(versions ...uint64) {
	r.t.Helper()
	for _, version := range versions {
		got, err := r.Get(version)
		if err != nil || got != int(version) {
			r.t.Errorf("Get(%d) = %d, %v; want %[1]d", version, got, err)
		}
	}
}

func (r *rig) wantExtracted(want ...uint64) {
	r.t.Helper()
	if !slices.Equal(r.extracted, want) {
		r.t.Errorf("extracted versions = %v, want %v", r.extracted, want)
	}
}

func TestEachVersionIsParsedOnce(t *testing.T) {
	r := newRig(t, 2, 2)
	var readers sync.WaitGroup
	for range 8 {
		readers.Go(func() { r.get(1, 2, 1, 2) })
	}
	readers.Wait()
	r.wantExtracted(1, 2)
}

func TestMissingVersionIsReadAgain(t *testing.T) {
	r := newRig(t, 2, 0)
	if _, err := r.Get(1); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("error before the version is applied = %v, want %v", err, store.ErrNotFound)
	}
	r.put(fmt.Sprintf(document, 1))
	r.get(1)
}

func TestInvalidVersionIsNotMissing(t *testing.T) {
	r := newRig(t, 2, 0)
	r.put("routes: 5")
	for range 2 {
		if _, err := r.Get(1); err == nil || errors.Is(err, store.ErrNotFound) {
			t.Errorf("error = %v, want the parser's", err)
		}
	}
	r.wantExtracted()
}

func TestLimitBoundsTheVersions(t *testing.T) {
	r := newRig(t, 2, 3)
	r.get(1, 2, 3, 3, 1)
	r.wantExtracted(1, 2, 3, 1)
}

func TestForgottenVersionIsReadAgain(t *testing.T) {
	r := newRig(t, NoLimit, 3)
	r.get(1, 2, 3)
	r.ForgetBefore(2)
	r.get(1, 2, 3)
	r.wantExtracted(1, 2, 3, 1)
}

func TestAddedVersionNeedsNoStore(t *testing.T) {
	r := newRig(t, 2, 0)
	r.Add(7, &configs.Policy{Routes: []configs.Route{{QPS: 7}}})
	r.get(7)
}
