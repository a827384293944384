package store

import (
	"encoding/hex"
	"testing"
)

func TestOldPoliciesAreDeleted(t *testing.T) {
	for inUse, wantOldest := range map[uint64]uint64{0: 8, 3: 3} {
		h := newNamed(t)
		h.apply(&Raise{Version: acceptingPolicyVersion - 1})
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

func TestReplaceOfTheOldestMessageFreesNoPolicyInUse(t *testing.T) {
	const inUse = 3
	for version, wantKept := range map[uint64]bool{acceptingPolicyVersion - 1: false, acceptingPolicyVersion: true} {
		h := newNamed(t)
		h.apply(&Raise{Version: version})
		change := func(times int) {
			for range times {
				h.apply(&ChangePolicy{PutPolicy: PutPolicy{Base: h.Policy().Version, Doc: []byte("a")}})
			}
		}
		change(inUse)
		h.now += policyGrace
		m := message("shop")
		m.PolicyVersion = inUse
		oldest := h.accept(m, m)[0]
		change(KeptPolicies)
		m.PolicyVersion = h.Policy().Version
		if r := h.apply(&Replace{Number: oldest, Revision: 1, Message: m}); r.(*ReplaceResult).Code != ReplaceOK {
			t.Fatalf("result of Replace = %+v", r)
		}
		h.now += policyGrace
		change(1)

		if _, err := h.PolicyVersion(inUse); (err == nil) != wantKept {
			t.Errorf("cluster version %d: error for the second message's policy = %v, want it kept: %t", version, err, wantKept)
		}
		if _, err := h.PolicyVersion(inUse - 1); err == nil {
			t.Errorf("cluster version %d: a policy that no message uses was not deleted", version)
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
