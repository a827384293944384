package session

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
)

// A loginTester tries logins in fake time. Each user's hash equals the correct password.
type loginTester struct {
	t      *testing.T
	logins *Logins
	hash   string
	at     time.Duration // time of the latest login
	tries  int
}

func newLoginTester(t *testing.T) *loginTester {
	lt := &loginTester{t: t, hash: "right"}
	lt.logins = NewLogins(func() time.Time { return time.Unix(1e9, 0).Add(lt.at) })
	lt.logins.passwords.compare = func(password, hash string) (bool, error) { return password == hash, nil }
	return lt
}

// try logs in from a source such as "duty 10.0.0.1". An N in it stands for the number of the login.
func (lt *loginTester) try(when time.Duration, source, password string, want error) {
	lt.t.Helper()
	lt.at = when
	lt.tries++
	name, addr, _ := strings.Cut(strings.Replace(source, "N", fmt.Sprint(lt.tries), 1), " ")
	if err := lt.logins.Verify(lt.t.Context(), name, netip.MustParseAddr(addr), lt.hash, password); !errors.Is(err, want) {
		lt.t.Fatalf("login %d, as %s at %v = %v, want %v", lt.tries, source, when, err, want)
	}
}

// fail sends wrong passwords that the node must check, all at the same time.
func (lt *loginTester) fail(when time.Duration, source string, count int) {
	lt.t.Helper()
	for range count {
		lt.try(when, source, "wrong", policy.RefusedPassword)
	}
}

func TestLoginLocks(t *testing.T) {
	const duty = "duty 10.0.0.1"
	for name, test := range map[string]func(*loginTester){
		"five in three minutes lock for ten minutes": func(lt *loginTester) {
			lt.try(-time.Hour, duty, "right", nil) // A trusted address is locked too.
			lt.fail(-3*time.Minute, duty, 1)
			lt.fail(0, duty, 4)
			lt.try(0, duty, "right", policy.RefusedPairLocked)
			lt.try(9*time.Minute, duty, "wrong", policy.RefusedPairLocked)
			lt.try(10*time.Minute-1, duty, "right", policy.RefusedPairLocked)
			lt.try(10*time.Minute, duty, "right", nil)
		},
		"an older failure does not count": func(lt *loginTester) {
			lt.fail(-3*time.Minute-1, duty, 1)
			lt.fail(-time.Minute, duty, 3)
			lt.fail(0, duty, 1)
			lt.try(0, duty, "right", nil)
		},
		"the three minutes may begin at any failure": func(lt *loginTester) {
			lt.fail(0, duty, 1)
			lt.fail(170*time.Second, duty, 3)
			lt.fail(190*time.Second, duty, 2)
			lt.try(190*time.Second, duty, "right", policy.RefusedPairLocked)
		},
		"other names and addresses are spared": func(lt *loginTester) {
			lt.fail(0, duty, 5)
			lt.try(0, "duty 10.0.0.2", "right", nil)
			lt.try(0, "li 10.0.0.1", "right", nil)
			lt.try(0, duty, "right", policy.RefusedPairLocked)
		},
		"the count restarts after a lock": func(lt *loginTester) {
			lt.fail(0, duty, 5)
			lt.fail(10*time.Minute, duty, 5)
			lt.try(20*time.Minute-1, duty, "right", policy.RefusedPairLocked)
		},
		"the count restarts after a login": func(lt *loginTester) {
			lt.fail(0, duty, 4)
			lt.try(0, duty, "right", nil)
			lt.fail(0, duty, 4)
			lt.try(0, duty, "right", nil)
		},
		"a job that retries every minute causes no lock": func(lt *loginTester) {
			for minute := range time.Duration(60) {
				lt.fail(minute*time.Minute, duty, 1)
			}
			lt.try(lt.at, duty, "right", nil)
		},
		"a new password ends the lock": func(lt *loginTester) {
			lt.fail(0, duty, 5)
			lt.hash = "reset"
			lt.try(0, duty, "reset", nil)
		},
		"expired counters are removed": func(lt *loginTester) {
			lt.fail(0, duty, 5)
			lt.fail(0, "userN 10.0.0.2", 3)
			lt.fail(10*time.Minute, "li 10.0.0.1", 1)
			if n := len(lt.logins.failures); n != 1 {
				lt.t.Errorf("counters = %d, want 1", n)
			}
		},
	} {
		t.Run(name, func(t *testing.T) { test(newLoginTester(t)) })
	}
}

func TestLoginLocksOfAnAddressAndOfAName(t *testing.T) {
	const day = 24 * time.Hour
	for _, tt := range []struct {
		guesser, spared string
		limit           int
		first, longest  time.Duration
	}{
		{"userN 10.0.0.1", "li 10.0.0.1", 20, time.Second, 5 * time.Minute},
		{"duty 10.0.1.N", "duty 10.0.0.2", 50, time.Minute, 10 * time.Minute},
	} {
		t.Run(tt.guesser, func(t *testing.T) {
			lt := newLoginTester(t)
			lt.try(-30*day, "duty 10.0.0.1", "right", nil) // This address is no longer trusted.
			lt.try(-29*day, tt.spared, "right", nil)
			lt.fail(-121*time.Second, tt.guesser, 1) // too early to count
			lt.fail(-time.Minute, tt.guesser, 1)
			lt.fail(0, tt.guesser, tt.limit-1)
			for doublings := range 11 {
				lt.try(lt.at+min(tt.first<<doublings, tt.longest)-1, "duty 10.0.0.1", "right", policy.RefusedPairLocked)
				lt.try(lt.at, tt.spared, "right", nil)
				lt.fail(lt.at+1, tt.guesser, 1)
			}
		})
	}
}
