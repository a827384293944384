package store

import "testing"

func TestOldPoliciesAreDeleted(t *testing.T) {
	for inUse, wantOldest := range map[uint64]uint64{0: 8, 3: 3} {
		h := newest(t)
		change := func() {
			h.apply(&ChangePolicy{PutPolicy{Base: h.Policy().Version, Doc: []byte("a")}, "why", []byte("trial")})
		}
		for range 105 {
			if change(); h.Policy().Version == inUse {
				h.accept(Message{Account: "shop", PolicyVersion: inUse})
			}
		}
		h.now += 7*24*3600*1000 - 1
		change()
		if _, err := h.PolicyVersion(1); err != nil {
			t.Errorf("cannot read a recently replaced policy version: %v", err)
		}
		h.now++
		change()
		h.restart()
		if _, err := h.PolicyVersion(wantOldest - 1); err == nil {
			t.Errorf("policy version %d was not deleted", wantOldest-1)
		}
		if p, err := h.PolicyVersion(wantOldest); err != nil || p.Reason != "why" || string(p.Trial) != "trial" {
			t.Errorf("PolicyVersion(%d) = %+v, %v; want the stored Reason and Trial", wantOldest, p, err)
		}
	}
}
