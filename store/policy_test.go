package store

import (
	"encoding/hex"
	"testing"
)

func TestOldPoliciesAreDeleted(t *testing.T) {
	for inUse, wantOldest := range map[uint64]uint64{0: 8, 3: 3} {
		h := newest(t)
		change := func() {
			h.apply(&ChangePolicy{PutPolicy: PutPolicy{Base: h.Policy().Version, Doc: []byte("a")}, Reason: "why", Trial: []byte("trial")})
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

// The record of a version ends after the last part that it has, so earlier records stay as they are.
func TestPolicyRecordKeepsItsCommand(t *testing.T) {
	for want, c := range map[string]ChangePolicy{
		"":           {},
		"017200":     {Reason: "r"},
		"00000163":   {Command: []byte("c")},
		"0172000163": {Reason: "r", Command: []byte("c")},
	} {
		h := newest(t)
		c.Base = h.Policy().Version
		h.apply(&c)
		h.restart()
		p := h.Policy()
		if p.Reason != c.Reason || string(p.Command) != string(c.Command) {
			t.Errorf("stored version = %+v, want the reason and the command of %+v", p, c)
		}
		start := len(appendPolicy(nil, &Policy{At: p.At}))
		if got := hex.EncodeToString(appendPolicy(nil, &p)[start:]); got != want {
			t.Errorf("end of the record of %+v = %s, want %s", c, got, want)
		}
	}
}
