package session

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alexedwards/argon2id"

	"smppbridge/smpp"
)

// An attacker can try only about one password every four seconds (turnEvery). A correct
// password from the attacker's IP address must still work, even for a first bind.
func TestGuessingIsSlowedDown(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		began := time.Now()
		for i := range 70 {
			r.bindFrom("192.0.2.7", "any", wrongPassword(i))
		}
		if took := time.Since(began); took < 50*turnEvery {
			t.Errorf("70 guesses took %v, want at least 50 * turnEvery", took)
		}
		for _, account := range []string{"two", "any"} {
			if got := r.bindFrom("192.0.2.7", account, rigPassword); got != smpp.StatusOK {
				t.Errorf("%s: got %v, want ESME_ROK", account, got)
			}
		}
	})
}

// TestParallelGuessesShareTheTurns checks that more connections do not allow more guesses. A
// client that has bound before can still bind during the attack.
func TestParallelGuessesShareTheTurns(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.bindFrom("192.0.2.7", "any", rigPassword)
		hashed := r.countHashes()
		for i := range 15 {
			r.from("192.0.2.7").Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "any", Password: wrongPassword(i)})
			synctest.Wait()
		}
		if got := r.bindFrom("192.0.2.7", "any", rigPassword); got != smpp.StatusOK {
			t.Errorf("the legitimate client got the bind status %v, want ESME_ROK", got)
		}
		pass(time.Minute)
		if got := hashed(); got > 8 {
			t.Errorf("hashed passwords = %d, want at most 8 (5 before the lockout and 3 during it)", got)
		}
	})
}

// A client retries an outdated password 600 times. The repeats must not count as new guesses,
// and the server must hash that password only once. The correct password must still work from
// the same IP address.
func TestRepeatedWrongPasswordCountsOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		hashed := r.countHashes()
		for range 600 {
			r.bindFrom("192.0.2.7", "any", "old")
			pass(500 * time.Millisecond)
		}
		r.bindFrom("192.0.2.7", "any", "old")
		if got := r.bindFrom("192.0.2.7", "any", rigPassword); got != smpp.StatusOK {
			t.Errorf("bind with the correct password = %v, want ESME_ROK", got)
		}
		if got := hashed(); got != 2 {
			t.Errorf("hashed passwords = %d, want 2", got)
		}
	})
}

// countHashes returns a function that reports how many passwords have been hashed.
func (r *rig) countHashes() func() int {
	var mu sync.Mutex
	n := 0
	r.passwords.compare = func(password, hash string) (bool, error) {
		mu.Lock()
		n++
		mu.Unlock()
		return argon2id.ComparePasswordAndHash(password, hash)
	}
	return func() int { mu.Lock(); defer mu.Unlock(); return n }
}

// Attackers at 200 IP addresses try different passwords for one account. After 50 wrong
// guesses, the server refuses binds from untrusted addresses without checking the password. The
// legitimate client has a trusted address, which is listed in the policy. This client must bind
// without delay, even the first time.
func TestAccountUnderAttack(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		passed, open := r.gate()
		var mu sync.Mutex
		var begun []string
		r.passwords.compare = func(password, hash string) (bool, error) {
			mu.Lock()
			begun = append(begun, password)
			mu.Unlock()
			if password != rigPassword {
				<-passed
			}
			return argon2id.ComparePasswordAndHash(password, hash)
		}
		attackers := make([]*esme, 200)
		for i := range attackers {
			attackers[i] = r.from(fmt.Sprintf("198.51.100.%d", i))
			attackers[i].Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "listed", Password: wrongPassword(i), InterfaceVersion: 0x34})
		}
		synctest.Wait()
		before := time.Now()
		if got := r.bindFrom("192.0.2.7", "listed", rigPassword); got != smpp.StatusOK {
			t.Errorf("the legitimate client got the bind status %v, want ESME_ROK", got)
		}
		mu.Lock()
		if took := time.Since(before); took > 0 || len(begun) > cap(r.passwords.common)+1 || begun[len(begun)-1] != rigPassword {
			t.Errorf("the legitimate bind took %v, and %d other passwords were hashed before it; want no delay", took, len(begun)-1)
		}
		mu.Unlock()
		open()
		statuses := map[smpp.Status]int{}
		for _, e := range attackers {
			h, _ := e.Expect(smpp.BindReceiverRespID)
			statuses[h.Status]++
		}
		if n := statuses[smpp.StatusInvPaswd]; n < 50 || n > 50+cap(r.passwords.common) || n+statuses[smpp.StatusBindFail] != 200 {
			t.Errorf("200 guesses got the statuses %v, want about 50 ESME_RINVPASWD and the rest ESME_RBINDFAIL", statuses)
		}
		if got := r.bindFrom("203.0.113.1", "listed", rigPassword); got != smpp.StatusBindFail {
			t.Errorf("correct password from a new address: got %v, want ESME_RBINDFAIL", got)
		}
		pass(time.Minute)
		if got := r.bindFrom("203.0.113.1", "listed", rigPassword); got != smpp.StatusOK {
			t.Errorf("bind status after the attack = %v, want ESME_ROK", got)
		}
	})
}

// TestOwnerBehindTheAttackersAddress puts an attacker and a legitimate client at the same
// address. The attacker tries several accounts. The legitimate client has bound from that
// address before and must not be locked out.
func TestOwnerBehindTheAttackersAddress(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const nat = "192.0.2.7"
		r.bindFrom(nat, "any", rigPassword)
		for i := range 40 {
			r.bindFrom(nat, "any", wrongPassword(i))
			r.bindFrom(nat, "two", wrongPassword(i))
			r.bindFrom(nat, "quirks", wrongPassword(i))
			pass(time.Second)
		}
		for i := range 20 {
			r.from(nat).Send(&smpp.Bind{Type: smpp.Receiver, SystemID: fmt.Sprint("nobody", i)})
			synctest.Wait()
		}
		if r.lockout.counts()["address"]() == 0 {
			t.Fatal("test setup failed: the address was never locked")
		}
		if got := r.bindFrom(nat, "two", rigPassword); got != smpp.StatusOK {
			t.Errorf("first bind as \"two\" from the attacker's address: got %v, want ESME_ROK", got)
		}
		if got := r.bindFrom(nat, "any", rigPassword); got != smpp.StatusOK {
			t.Errorf("the legitimate client got the bind status %v, want ESME_ROK", got)
		}
	})
}

// The server locks an IP address after 20 failed binds, even if their system_ids differ.
// Further bad binds from that address get ESME_RBINDFAIL, but correct credentials still work.
// An IPv6 /64 counts as one address.
func TestAddressIsLockedOut(t *testing.T) {
	for name, addrs := range map[string]struct{ from, other string }{
		"IPv4": {"192.0.2.7", "192.0.2.8"}, "IPv6": {"2001:db8:1:2::%d", "2001:db8:1:3::1"},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				at := func(i int) string { return strings.Replace(addrs.from, "%d", fmt.Sprint(i+1), 1) }
				for i := range 20 {
					if got := r.bindFrom(at(i), fmt.Sprintf("nobody%d", i), "x"); got != smpp.StatusInvSysID {
						t.Fatalf("status of bind %d = %v, want ESME_RINVSYSID", i, got)
					}
				}
				for account, want := range map[string]smpp.Status{"any": smpp.StatusOK, "nobody": smpp.StatusBindFail} {
					if got := r.bindFrom(at(20), account, rigPassword); got != want {
						t.Errorf("bind as %s from the locked address = %v, want %v", account, got, want)
					}
				}
				if got := r.bindFrom(addrs.other, "any", rigPassword); got != smpp.StatusOK {
					t.Errorf("bind from another address = %v, want ESME_ROK", got)
				}
				pass(time.Second)
				if got := r.bindFrom(at(20), "any", rigPassword); got != smpp.StatusOK {
					t.Errorf("bind status one second later = %v, want ESME_ROK", got)
				}
			})
		})
	}
}
