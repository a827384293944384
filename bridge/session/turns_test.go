package session

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
)

// lockAddress sends so many invalid binds that the node locks out the IP address for one
// second.
func (r *rig) lockAddress(addr string) {
	for range 20 {
		r.bindFrom(addr, "nobody", "x")
	}
}

// TestLockedAddressLearnsNoSystemIDs checks that a locked-out client cannot find out which
// accounts exist. The node must refuse each bind with the same status and after the same delay.
func TestLockedAddressLearnsNoSystemIDs(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		times := map[time.Duration]bool{}
		for i, account := range []string{"nobody", "any", "any", "tls", "near"} {
			addr := fmt.Sprint("198.51.100.", i)
			r.lockAddress(addr)
			began := time.Now()
			if got := r.bindFrom(addr, account, "wrong"); got != smpp.StatusBindFail {
				t.Errorf("%s: got %v, want ESME_RBINDFAIL", account, got)
			}
			times[time.Since(began)] = true
		}
		if len(times) != 1 {
			t.Errorf("the refusals took different times: %v", times)
		}
	})
}

// TestRightPasswordsUseUpNoTurns binds several accounts at the same time, as clients do after a
// node restart. The clients' IP address is locked out because of earlier failed binds. A
// lockout only slows down password guessing, so binds with the right password must all succeed.
func TestRightPasswordsUseUpNoTurns(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.lockAddress("192.0.2.7")
		clients := map[string]*esme{}
		for _, account := range []string{"any", "two", "window", "near", "receiver"} {
			clients[account] = r.from("192.0.2.7")
			clients[account].Send(&smpp.Bind{Type: smpp.Receiver, SystemID: account, Password: rigPassword})
		}
		for account, e := range clients {
			if h, _ := e.Expect(smpp.BindReceiverRespID); h.Status != smpp.StatusOK {
				t.Errorf("%s: got %v, want ESME_ROK", account, h.Status)
			}
		}
	})
}

// TestSustainedGuessing tries a wrong password every second, without waiting for the responses.
// The node must refuse most guesses without checking the password. A client with the right
// password must still be able to bind.
func TestSustainedGuessing(t *testing.T) {
	for strict, most := range map[bool]int{false: 16, true: 1} {
		inRig(t, func(t *testing.T, r *rig) {
			r.putPolicy(fmt.Sprintln(rigPolicy+"strict_lockout:", strict))
			pass(time.Second)
			r.bindFrom("192.0.2.7", "any", rigPassword)
			hashed, before := r.countHashes(), 0
			for i := range 120 {
				if i == 60 {
					before = hashed()
				}
				r.from("192.0.2.7").Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "any", Password: wrongPassword(i)})
				synctest.Wait()
				pass(time.Second)
			}
			if got := hashed() - before; got > most {
				t.Errorf("strict_lockout=%v: the node hashed %d passwords in the second minute, want at most %d", strict, got, most)
			}
			if got := r.bindFrom("192.0.2.7", "any", rigPassword); got != smpp.StatusOK {
				t.Errorf("strict_lockout=%v: a bind with the right password got %v, want ESME_ROK", strict, got)
			}
		})
	}
}
