package session

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/observe/refusal"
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
	restarted := func(r *rig) {
		if _, err := r.node.PutRecord(r.t.Context(), store.PutItem{Space: addressSpace, Key: "near", Value: []byte(usual + "/32")}); err != nil {
			r.t.Fatal(err)
		}
	}
	paused := func(r *rig) {
		loggedIn(r)
		if _, err := r.node.PutRecord(r.t.Context(), store.PutItem{Space: policy.SpacePause, Key: "account/near", Value: []byte("hold")}); err != nil {
			r.t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name            string
		before          func(*rig)
		from, password  string
		own, moved, all float64
	}{
		{"wrong password at the usual address", loggedIn, usual, "no", 10, 0, 10},
		{"stranger", loggedIn, allowed, "no", 0, 0, 10},
		{"barred stranger", loggedIn, barred, "no", 10, 10, 10},
		{"moved client", loggedIn, barred, rigPassword, 10, 10, 10},
		{"moved client after a restart", restarted, barred, rigPassword, 10, 10, 10},
		{"account without a login", never, barred, rigPassword, 0, 0, 10},
		{"strict lockout", strict, barred, rigPassword, 10, 10, 10},
		{"bound account", bound, usual, "no", 0, 0, 10},
		{"bound account and a barred address", bound, barred, rigPassword, 0, 0, 10},
		{"paused account", paused, barred, rigPassword, 0, 0, 0},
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
			if moved := r.recentFailures("new_address"); moved != c.moved {
				t.Errorf("%s: %v refusals count as a move, want %v", c.name, moved, c.moved)
			}
		})
	}
}

func TestBarredAddressBesideAWorkingClientIsNoOutage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		// The client works, and then an address is refused.
		expect := func(address string, tries int, counted float64) {
			t.Helper()
			pass(time.Second)
			r.bindFrom("192.0.2.1", "near", rigPassword)
			pass(time.Second)
			for range tries {
				pass(30 * time.Second)
				r.bindFrom(address, "near", rigPassword)
			}
			if own, moved := r.recentFailures("login"), r.recentFailures("new_address"); own != counted || moved != counted {
				t.Errorf("%d tries of %s count as %v logins and %v moves, want %v", tries, address, own, moved, counted)
			}
		}
		for range 3 {
			expect("198.51.100.1", 9, 9)
			expect("198.51.100.1", 13, 13) // The alert is still pending.
		}
		expect("198.51.100.1", 14, 14)
		expect("198.51.100.1", 30, 30)
		expect("198.51.100.1", 10, 0)
		expect("198.51.100.2", 10, 10)
		pass(time.Hour)
		expect("198.51.100.1", 10, 0)
	})
}

func TestThirdBarredBatchCountsOnlyFromTheClientsAddress(t *testing.T) {
	const usual, barred = "192.0.2.1", "198.51.100.1"
	login := func(r *rig) { r.bindFrom(usual, "near", rigPassword) }
	bindElsewhere := func(r *rig) {
		bind := store.Bind{Node: "n2", Incarnation: 1, Session: uint64(r.node.Now().Unix()), Account: "near"}
		for _, cmd := range []store.Command{
			&store.BindOpen{Bind: bind, Limit: 1},
			&store.BindClose{Node: bind.Node, Incarnation: bind.Incarnation, Session: bind.Session},
		} {
			if _, err := r.node.Commit(r.t.Context(), cmd); err != nil {
				r.t.Fatal(err)
			}
			r.recentFailures("login")
		}
	}
	for _, c := range []struct {
		name, from string
		works      func(*rig)
		third      float64
	}{
		{"the client's own outages", usual, login, 10},
		{"the client binds on another node", barred, bindElsewhere, 0},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			login(r)
			for i, want := range []float64{10, 10, c.third} {
				pass(time.Hour)
				for range 10 {
					r.RefusedUnchecked("near", netip.MustParseAddr(c.from))
				}
				if got := r.recentFailures("login"); got != want {
					t.Errorf("%s: batch %d counts as %v logins, want %v", c.name, i+1, got, want)
				}
				pass(2 * time.Minute)
				c.works(r)
			}
		})
	}
}

func TestFailedHandshakesCountAsRefusedLogins(t *testing.T) {
	const usual, other = "192.0.2.1", "192.0.2.2"
	nothing := func(*rig) {}
	login := func(from, account, password string) func(*rig) {
		return func(r *rig) { r.bindFrom(from, account, password) }
	}
	bound := func(r *rig) { r.bind(usual, "near", smpp.Transmitter).answering() }
	for _, c := range []struct {
		name, from    string
		before, after func(*rig)
		want          float64
	}{
		{"the client", usual, nothing, nothing, 30},
		{"a stranger", other, nothing, nothing, 0},
		{"another account's address", other, login(other, "any", rigPassword), nothing, 30},
		{"two accounts", usual, login(usual, "any", rigPassword), nothing, 60},
		{"a bound account", usual, bound, nothing, 0},
		{"the client logs in", usual, nothing, login(usual, "near", rigPassword), 0},
		{"its address logs in", usual, nothing, login(usual, "any", rigPassword), 0},
		{"another address logs in", usual, nothing, login(other, "any", rigPassword), 30},
		{"a wrong password stays", usual, login(usual, "near", "no"), login(usual, "any", rigPassword), 1},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			r.bindFrom(usual, "near", rigPassword)
			pass(time.Second)
			c.before(r)
			pass(time.Second)
			for range 30 {
				r.FailedHandshake(refusal.OpBind, netip.MustParseAddrPort(c.from+":1"))
			}
			c.after(r)
			pass(time.Second)
			if own, all := r.recentFailures("login"), r.recentFailures("any_login"); own != c.want || all != c.want {
				t.Errorf("%s: %v of %v refusals count as the client's, want %v", c.name, own, all, c.want)
			}
			if r.lockout.check(source{account: "near", network: netip.MustParsePrefix(c.from + "/32")}, false) != nil {
				t.Errorf("%s: the address is locked out", c.name)
			}
		})
	}
}

// visible returns the metrics and the log.
func (r *rig) visible() string {
	families, err := r.gatherer.Gather()
	if err != nil {
		r.t.Fatal(err)
	}
	lines := slices.Sorted(strings.Lines(r.logs.String())) // Sessions end in any order.
	for _, f := range families {
		for _, m := range f.GetMetric() {
			lines = append(lines, fmt.Sprintln(f.GetName(), m.GetLabel(), m.GetGauge().GetValue(), m.GetCounter().GetValue()))
		}
	}
	return strings.Join(lines, "")
}

func TestBarredPasswordChangesNothing(t *testing.T) {
	const usual, other = "192.0.2.1", "198.51.100.1"
	bind := func(r *rig, account, password string) any { return r.bindFrom(other, account, password) }
	request := func(r *rig, req Request) any {
		req.Peer = policy.NewHTTPPeer(netip.MustParseAddr(other), false)
		_, err := r.Authenticate(r.t.Context(), req)
		return err
	}
	withPassword := func(r *rig, account, password string) any {
		return request(r, Request{SystemID: account, Password: password})
	}
	lock := func(r *rig) {
		for i := range 50 {
			r.bindFrom(fmt.Sprint("203.0.113.", i), "any", wrongPassword(i))
		}
	}
	for _, c := range []struct {
		name, account string
		before        func(*rig)
		try           func(r *rig, account, password string) any
	}{
		{"bind outside bind.from", "near", func(*rig) {}, bind},
		{"request outside bind.from", "near", func(*rig) {}, withPassword},
		{"bind without TLS", "tls", func(*rig) {}, bind},
		{"bind of a locked account", "any", lock, bind},
		{"request of a locked account", "any", lock, withPassword},
	} {
		var seen []string
		for _, password := range []string{rigPassword, "another"} {
			inRig(t, func(t *testing.T, r *rig) {
				r.bindFrom(usual, c.account, rigPassword)
				pass(2 * time.Second)
				c.before(r)
				hashed, answers := r.countHashes(), ""
				for range 12 {
					answers += fmt.Sprintln(c.try(r, c.account, password), time.Now())
					pass(time.Second)
				}
				seen = append(seen, fmt.Sprint(answers, hashed(), r.visible()))
			})
		}
		if seen[0] != seen[1] {
			t.Errorf("%s: the right password gives\n%s\nand a wrong one\n%s", c.name, seen[0], seen[1])
		}
	}
}

func TestUnknownSystemIDCountsAtAnAddressThatHasLoggedIn(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		expect := func(address, account string, more float64) {
			t.Helper()
			before := testutil.ToFloat64(r.metrics.unknownLogins)
			r.bindFrom(address, account, rigPassword)
			peer := policy.NewHTTPPeer(netip.MustParseAddr(address), false)
			_, _ = r.Authenticate(t.Context(), Request{Peer: peer, SystemID: account, Signature: func() error { return policy.RefusedSignature }})
			if got := testutil.ToFloat64(r.metrics.unknownLogins) - before; got != more {
				t.Errorf("%s at %s: %v logins count, want %v", account, address, got, more)
			}
		}
		expect("192.0.2.1", "typo", 0)
		expect("192.0.2.1", "near", 0)
		expect("192.0.2.1", "typo", 2)
		expect("192.0.2.2", "typo", 0)

		// Another node stores an address, and then the account is renamed.
		pass(time.Minute)
		if _, err := r.node.PutRecord(t.Context(), store.PutItem{Space: addressSpace, Key: "near", Value: []byte("192.0.2.2/32")}); err != nil {
			t.Fatal(err)
		}
		pass(time.Minute)
		r.putPolicy(strings.Replace(rigPolicy, "near", "far", 1))
		pass(time.Minute)
		expect("192.0.2.2", "near", 2)
	})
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
