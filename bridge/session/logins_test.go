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

func TestLoginLocks(t *testing.T) {
	const day = 24 * time.Hour
	for _, tt := range []struct {
		guesser, spared string // N stands for the number of the guess
		limit           int
		first, longest  time.Duration
		lastLogin       time.Duration // how long ago duty logged in from 10.0.0.1
	}{
		{"duty 10.0.0.1", "duty 10.0.0.2", 5, time.Second, 5 * time.Minute, 29 * day},
		{"userN 10.0.0.1", "li 10.0.0.1", 20, time.Second, 5 * time.Minute, 30 * day},
		{"duty 10.0.1.N", "duty 10.0.0.2", 50, time.Minute, 10 * time.Minute, 30 * day},
	} {
		start, at, tries := time.Unix(1e9, 0), time.Duration(0), 0
		l := NewLogins(func() time.Time { return start.Add(at) })
		l.passwords.compare = func(password, hash string) (bool, error) { return password == hash, nil }
		try := func(when time.Duration, source, password string, want error) {
			at, tries = when, tries+1
			name, addr, _ := strings.Cut(strings.Replace(source, "N", fmt.Sprint(tries), 1), " ")
			if err := l.Verify(t.Context(), name, netip.MustParseAddr(addr), "right", password); !errors.Is(err, want) {
				t.Fatalf("guesses by %s: login %d, as %s at %v = %v, want %v", tt.guesser, tries, source, at, err, want)
			}
		}
		try(-tt.lastLogin, "duty 10.0.0.1", "right", nil)
		try(-29*day, tt.spared, "right", nil)
		try(-121*time.Second, tt.guesser, "too early to count", policy.RefusedPassword)
		try(-time.Minute, tt.guesser, "wrong", policy.RefusedPassword)
		for range tt.limit - 1 {
			try(0, tt.guesser, "wrong", policy.RefusedPassword)
		}
		for doublings := range 11 {
			try(at+min(tt.first<<doublings, tt.longest)-1, "duty 10.0.0.1", "right", policy.RefusedPairLocked)
			try(at, tt.spared, "right", nil)
			try(at+1, tt.guesser, "wrong", policy.RefusedPassword)
		}
	}
}
