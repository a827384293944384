package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

func (r *rig) recentFailures(kind string) (count float64) {
	families, err := r.gatherer.Gather()
	if err != nil {
		r.t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "smppbridge_bridge_recent_failures" && m.GetLabel()[1].GetValue() == kind {
				count += m.GetGauge().GetValue()
			}
		}
	}
	return count
}

func TestOwnClientIsToldFromStrangers(t *testing.T) {
	const usual, allowed, barred = "192.0.2.1", "192.0.2.2", "198.51.100.1"
	never := func(*rig) {}
	loggedIn := func(r *rig) { r.bindFrom(usual, "near", rigPassword) }
	bound := func(r *rig) { r.bind(usual, "near", smpp.Transmitter).answering() }
	strict := func(r *rig) {
		r.putPolicy("strict_lockout: true\n" + rigPolicy)
		loggedIn(r)
	}
	guessing := func(r *rig) {
		loggedIn(r)
		pass(time.Second) // The bind ends.
		for i := range 10 {
			r.bindFrom(barred, "near", fmt.Sprint(i))
		}
	}
	paused := func(r *rig) {
		if _, err := r.node.PutRecord(r.t.Context(), store.PutItem{Space: policy.SpacePause, Key: "account/near", Value: []byte("hold")}); err != nil {
			r.t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name           string
		before         func(*rig)
		from, password string
		own, all       float64
	}{
		{"wrong password at the usual address", loggedIn, usual, "no", 10, 10},
		{"stranger", loggedIn, allowed, "no", 0, 10},
		{"barred stranger", loggedIn, barred, "no", 0, 10},
		{"moved client", loggedIn, barred, rigPassword, 10, 10},
		{"moved client after a restart", never, barred, rigPassword, 10, 10},
		{"a guesser must wait for the verdict", guessing, barred, rigPassword, 0, 20},
		{"strict lockout", strict, barred, rigPassword, 0, 10},
		{"bound account", bound, usual, "no", 0, 10},
		{"paused account", paused, barred, rigPassword, 0, 0},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			c.before(r)
			for range 10 {
				pass(time.Second)
				r.bindFrom(c.from, "near", c.password)
			}
			pass(time.Second)
			if own, all := r.recentFailures("login"), r.recentFailures("any_login"); own != c.own || all != c.all {
				t.Errorf("%s: %v of %v refusals count as the client's, want %v of %v", c.name, own, all, c.own, c.all)
			}
		})
	}
}

func TestAddressesLeaveWithTheirAccount(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.bindFrom("192.0.2.1", "near", rigPassword)
		pass(5 * time.Second)
		if got := r.addresses.stored("near"); len(got) != 1 {
			t.Errorf("addresses = %v, want one", got)
		}
		r.putPolicy(strings.Replace(rigPolicy, "near", "far", 1))
		pass(5 * time.Second)
		if got := r.addresses.stored("near"); len(got) != 0 {
			t.Errorf("addresses after the removal = %v, want none", got)
		}
	})
}

func TestPoolOfAddressesIsStoredOnceAnHour(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		stores := func(host int) bool {
			address := fmt.Sprint("192.0.2.", host)
			r.bindFrom(address, "near", rigPassword)
			pass(3 * time.Second)
			return slices.Contains(r.addresses.stored("near"), address+"/32")
		}
		for host := 1; host <= maxTrusted+1; host++ {
			if got := stores(host); got != (host <= maxTrusted) {
				t.Fatalf("address %d is stored = %v", host, got)
			}
		}
		pass(time.Hour)
		if !stores(200) || len(r.addresses.stored("near")) != maxTrusted {
			t.Errorf("addresses = %v, want the new one in place of the oldest", r.addresses.stored("near"))
		}
	})
}
