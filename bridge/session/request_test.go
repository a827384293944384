package session

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
)

// wantRequest authenticates an HTTP request with the system_id "any" and the given password.
// The resulting error must match want.
func (r *rig) wantRequest(password string, want error) {
	r.t.Helper()
	peer := policy.NewHTTPPeer(netip.MustParseAddr("192.0.2.1"), false)
	if _, err := r.Authenticate(r.t.Context(), Request{Peer: peer, SystemID: "any", Password: password}); !errors.Is(err, want) {
		r.t.Fatalf("request with password %q: error = %v, want %v", password, err, want)
	}
}

func TestRequestsHashPasswordOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		hashes := r.countHashes()
		for range 10 {
			r.wantRequest(rigPassword, nil)
		}
		if got := hashes(); got != 1 {
			t.Errorf("the password was hashed %d times, want once", got)
		}
	})
}

func TestRequestsShareLockoutWithBinds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for i := range 4 {
			r.wantRequest(wrongPassword(i), policy.RefusedPassword)
		}
		if got := r.bindFrom("192.0.2.1", "any", wrongPassword(4)); got != smpp.StatusInvPaswd {
			t.Fatalf("bind status = %v, want ESME_RINVPASWD", got)
		}
		r.wantRequest(rigPassword, policy.RefusedPairLocked)
		pass(time.Second)
		r.wantRequest(rigPassword, nil)
		if got := strings.Count(r.logs.String(), "HTTP request refused"); got != 2 {
			t.Errorf("got %d log lines about refused requests, want 2 (wrong password and lockout)", got)
		}
	})
}

func TestRequestsFromLockedTrustedAddress(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.wantRequest(rigPassword, nil)
		for range 2 {
			// In the second iteration, the IP address is locked out. The correct password must
			// still work.
			r.wantRequest(rigPassword, nil)
			for range 5 {
				r.lockout.failed(source{"any", netip.MustParsePrefix("192.0.2.1/32")}, true)
			}
		}
		began := time.Now()
		r.wantRequest(wrongPassword(0), policy.RefusedPassword)
		if took := time.Since(began); took < refuseAfter {
			t.Errorf("a wrong password was refused after %v, want a delay of at least %v", took, refuseAfter)
		}
	})
}

func TestCorrectRequestsKeepWrongPasswordCount(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		began := time.Now()
		for i := range 6 {
			r.wantRequest(rigPassword, nil)
			if took := time.Since(began); took != 0 {
				t.Fatalf("after %d wrong passwords, the requests were delayed by %v, want no delay", i, took)
			}
			r.wantRequest(wrongPassword(i), policy.RefusedPassword)
		}
		if took := time.Since(began); took < refuseAfter {
			t.Errorf("the sixth wrong password was refused after %v, want a delay of at least %v", took, refuseAfter)
		}
	})
}
