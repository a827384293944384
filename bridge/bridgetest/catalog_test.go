package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// fakeCatalogs serves the templates and SMS signatures (sender names) of the two Alibaba Cloud
// accounts "a" and "b".
type fakeCatalogs struct {
	mu sync.Mutex
	// The keys have the form "account/name". A missing key means AuditPassed. Guarded by mu.
	states map[string]provider.AuditState
	fails  map[string]error // error for each route (guarded by mu)
	asked  []string         // queried routes (guarded by mu)
}

// Catalog implements CatalogSource.
func (s *fakeCatalogs) Catalog(_ context.Context, route string) (provider.Catalog, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.asked = append(s.asked, route)
	if err := s.fails[route]; err != nil {
		return provider.Catalog{}, err
	}
	account := route[:1]
	var c provider.Catalog
	for i, text := range []string{"码${code}", "知${content}", "批${content}", "众${content}", "推${content}"} {
		code := fmt.Sprintf("SMS_%d", i+1)
		if state := s.state(account, code); state != provider.AuditAbsent {
			c.Templates = append(c.Templates, provider.CatalogTemplate{Code: code, Text: text, State: state})
		}
	}
	for _, sign := range []string{"测试", "别的"} {
		if state := s.state(account, sign); state != provider.AuditAbsent {
			c.Signatures = append(c.Signatures, provider.CatalogSignature{Name: sign, State: state})
		}
	}
	return c, nil
}

func (s *fakeCatalogs) state(account, name string) provider.AuditState {
	if state := s.states[account+"/"+name]; state != "" {
		return state
	}
	return provider.AuditPassed
}

// set changes the approval state of a template or signature. It then waits until the bridge has
// fetched the change.
func (s *fakeCatalogs) set(r *rig, account, name string, state provider.AuditState) {
	s.mu.Lock()
	s.states[account+"/"+name] = state
	s.mu.Unlock()
	r.skim(11 * time.Minute)
}

func (s *fakeCatalogs) fail(route string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fails[route] = err
}

// The method "since" returns and clears the list of queried routes.
func (s *fakeCatalogs) since() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := s.asked
	s.asked = nil
	return list
}

const catalogPolicy = `
signatures: [测试, 别的]
classes:
  notice: {validity: 24h, batch: 1, phone_limits: []}
  strict: {validity: 24h, on_withdrawn: refuse}
templates:
  - {code: SMS_1, class: notice, text: "码${code}"}
  - {code: SMS_2, class: notice, text: "知${content}"}
  - {code: SMS_3, class: strict, text: "批${content}"}
routes:
  - {name: a1, endpoint: "127.0.0.1:1", account: a}
  - {name: a2, endpoint: "127.0.0.1:2", account: a, priority: 1}
  - {name: b1, endpoint: "127.0.0.1:3", account: b, priority: 2, only_named: true}
accounts:
  - {system_id: one, password_hash: "HASH", sign_name: 测试, routes: [a1, a2]}
  - {system_id: two, password_hash: "HASH", sign_name: 测试, routes: [a1, a2, b1]}
`

// inCatalog runs f with a bridge that syncs its catalogs every ten minutes. A catalog lists the
// templates and signatures of an Alibaba Cloud account.
func inCatalog(t *testing.T, policy string, f func(*testing.T, *rig, *fakeCatalogs)) {
	t.Helper()
	s := &fakeCatalogs{states: map[string]provider.AuditState{}, fails: map[string]error{}}
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(policy)
		s.since() // discard the queries made under the rig's initial policy
		pass(3 * time.Second)
		f(t, r, s)
	}, func(c *bridge.Config) { c.Catalog, c.Registerer = s, prometheus.NewPedanticRegistry() })
}

// lastRoute returns the route of the latest API call. The argument n is the number of calls
// that the test has already seen. If there is no newer call, lastRoute returns "".
func (r *rig) lastRoute(n int) string {
	if calls := r.api.called(); len(calls) > n {
		return calls[len(calls)-1].Route
	}
	return ""
}

// TestWithdrawnTemplate withdraws the approval of a template in one Alibaba Cloud account.
// Messages with that template must use another cloud account, or wait for a new approval. Other
// templates are not affected.
func TestWithdrawnTemplate(t *testing.T) {
	for _, state := range []provider.AuditState{provider.AuditWithdrawn, provider.AuditRejected, provider.AuditPending, provider.AuditAbsent} {
		t.Run(string(state), func(t *testing.T) {
			inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
				r.bind("one", smpp.Transmitter).accepted("知甲")
				pass(time.Second)
				if got := r.lastRoute(0); got != "a1" {
					t.Fatalf("first message: route %q, want a1", got)
				}
				s.set(r, "a", "SMS_2", state)
				one, two := r.bind("one", smpp.Transmitter), r.bind("two", smpp.Transmitter)
				two.accepted("知乙")
				pass(time.Second)
				if got := r.lastRoute(1); got != "b1" {
					t.Errorf("got route %q after account \"a\" lost the template, want b1", got)
				}
				waits := one.accepted("知丙")
				pass(time.Second)
				if got := r.lastRoute(2); got != "" || r.status(waits).State != store.StateAccepted {
					t.Errorf("message that cannot use another account: route = %q, state = %v; want no route and accepted", got, r.status(waits).State)
				}
				one.accepted("码1234")
				pass(time.Second)
				if got := r.lastRoute(2); got != "a1" {
					t.Errorf("a message with another template used route %q, want a1", got)
				}
				rounds := r.metric("dispatch_rounds_total")
				pass(time.Minute)
				if got := r.metric("dispatch_rounds_total") - rounds; got > 75 {
					t.Errorf("got %d dispatch rounds in an idle minute, want at most 75", int(got))
				}
				s.set(r, "a", "SMS_2", provider.AuditPassed)
				if got := r.status(waits).State; got != store.StateSent || r.lastRoute(3) != "a1" {
					t.Errorf("after the template was approved again: state = %v, route = %q; want sent and a1", got, r.lastRoute(3))
				}
			})
		})
	}
}

// In TestWithdrawnSignature, the provider has rejected an SMS signature. A message with that
// signature must stay queued and finally expire. Other signatures are not affected.
func TestWithdrawnSignature(t *testing.T) {
	inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
		s.set(r, "a", "测试", provider.AuditRejected)
		e := r.bind("one", smpp.Transmitter)
		waits := e.accepted("知甲")
		e.accepted("【别的】知乙")
		pass(time.Second)
		if calls := r.api.called(); len(calls) != 1 || calls[0].Recipients[0].SignName != "别的" {
			t.Errorf("API calls = %d, want 1, with the approved signature", len(calls))
		}
		r.jump(24, time.Hour)
		if got := r.status(waits); got.State != store.StateFinal || got.Ending != store.EndExpired {
			t.Errorf("after the validity period: State = %v, Ending = %v; want expired", got.State, got.Ending)
		}
	})
}

// TestWithdrawnIsRefused checks the setting "on_withdrawn: refuse". The bridge must refuse a
// submit if none of the client's routes can send the template.
func TestWithdrawnIsRefused(t *testing.T) {
	inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
		s.set(r, "a", "SMS_3", provider.AuditWithdrawn)
		one, two := r.bind("one", smpp.Transmitter), r.bind("two", smpp.Transmitter)
		wantValue(t, "response status", one.statusOf("批甲"), smpp.StatusInvDftMsgID)
		two.accepted("批甲")
		one.accepted("知甲")
		s.set(r, "b", "SMS_3", provider.AuditAbsent)
		two = r.bind("two", smpp.Transmitter)
		wantValue(t, "status for a template that no cloud account can send", two.statusOf("批乙"), smpp.StatusInvDftMsgID)
		if templates, signatures := r.policy.Load().CountUnsendable(); templates != 1 || signatures != 0 {
			t.Errorf("%d templates and %d signatures are unsendable, want 1 and 0", templates, signatures)
		}
		s.set(r, "a", "SMS_3", provider.AuditPassed)
		r.bind("one", smpp.Transmitter).accepted("批丙")
	})
}

// TestUnreliableCatalogDoesNotBlockSending checks that an unreliable catalog does not block
// sending. The cases are a denied query, an unreachable API, a day-old catalog, empty lists,
// and a disabled sync.
func TestUnreliableCatalogDoesNotBlockSending(t *testing.T) {
	sends := func(t *testing.T, r *rig) bool {
		t.Helper()
		before := len(r.api.called())
		r.bind("one", smpp.Transmitter).accepted("知甲")
		pass(time.Second)
		return len(r.api.called()) > before
	}
	t.Run("denied", func(t *testing.T) {
		inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
			s.fail("a1", fmt.Errorf("%w: NoPermission", provider.ErrCatalogDenied))
			s.since()
			pass(10*time.Minute + 5*time.Second)
			// Route a2 is not queried, because it uses the same account as a1.
			if got := s.since(); len(got) != 2 || got[0] != "a1" || got[1] != "b1" {
				t.Errorf("unexpected queries through routes %v", got)
			}
			wantValue(t, "denied syncs", r.metric("catalog_syncs_total", "account=a", "result=denied"), 1)
			if !sends(t, r) {
				t.Error("a denied catalog query blocked sending")
			}
		})
	})
	t.Run("down", func(t *testing.T) {
		inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
			s.set(r, "a", "SMS_2", provider.AuditWithdrawn)
			if sends(t, r) {
				t.Fatal("a message with a withdrawn template was sent")
			}
			s.fail("a1", errors.New("down"))
			// Route a1 is down, so the bridge must fetch this change through a2.
			s.set(r, "a", "SMS_2", provider.AuditPassed)
			if !sends(t, r) {
				t.Error("the sync did not use the account's other route")
			}
			s.fail("a2", errors.New("down"))
			s.set(r, "a", "SMS_2", provider.AuditWithdrawn)
			if !sends(t, r) {
				t.Error("the bridge stopped using the last known catalog after a failed sync")
			}
			if got := r.metric("catalog_syncs_total", "account=a", "result=failed"); got < 1 {
				t.Errorf("failed syncs = %v, want at least 1", got)
			}
		})
	})
	t.Run("a day old", func(t *testing.T) {
		inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
			s.set(r, "a", "SMS_2", provider.AuditWithdrawn)
			s.fail("a1", errors.New("down"))
			s.fail("a2", errors.New("down"))
			r.jump(23, time.Hour)
			if sends(t, r) {
				t.Error("a catalog was ignored although it is less than a day old")
			}
			r.jump(2, time.Hour)
			if !sends(t, r) {
				t.Error("a catalog that is more than a day old blocked sending")
			}
		})
	})
	t.Run("empty", func(t *testing.T) {
		inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
			for i := range 5 {
				s.mu.Lock()
				s.states[fmt.Sprintf("a/SMS_%d", i+1)] = provider.AuditAbsent
				s.mu.Unlock()
			}
			r.skim(11 * time.Minute)
			if !sends(t, r) {
				t.Error("an empty template list blocked sending")
			}
		})
	})
	t.Run("off", func(t *testing.T) {
		inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
			s.set(r, "a", "SMS_2", provider.AuditWithdrawn)
			r.putPolicy(catalogPolicy + "sync: {every: 0s}\n")
			pass(time.Second)
			s.since()
			if !sends(t, r) {
				t.Error("the catalog is used although sync is disabled")
			}
			r.skim(time.Hour)
			if got := s.since(); len(got) != 0 {
				t.Errorf("unexpected queries through routes %v", got)
			}
			r.putPolicy(catalogPolicy)
			pass(time.Minute)
			if sends(t, r) {
				t.Error("the catalog is ignored although sync is enabled again")
			}
		})
	})
}

// TestCatalogSyncs checks that the bridge queries each cloud account once per interval,
// regardless of the number of routes. An unchanged catalog must not cause a policy reload.
func TestCatalogSyncs(t *testing.T) {
	inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
		if got := s.since(); len(got) != 2 || got[0] != "a1" || got[1] != "b1" {
			t.Errorf("the first sync used routes %v, want a1 and b1", got)
		}
		pol := r.policy.Load()
		r.skim(time.Hour)
		if got := s.since(); len(got) != 12 {
			t.Errorf("%d queries in an hour, want 12", len(got))
		}
		if r.policy.Load() != pol {
			t.Error("an unchanged catalog reloaded the policy")
		}
		list := r.Catalogs()
		if len(list) != 2 || list[0].Account != "a" || !list[0].Heeds || len(list[0].Templates) != 5 ||
			r.state.Clock().Sub(list[0].Seen) > 11*time.Minute {
			t.Errorf("unexpected catalogs: %+v", list)
		}
		r.putPolicy(strings.Replace(catalogPolicy, "知${content}", "知${content}。", 1))
		pass(time.Second)
		if got := r.Catalogs()[0].Differs; len(got) != 1 || got[0] != "SMS_2" {
			t.Errorf("Differs = %v, want [SMS_2]", got)
		}
		s.set(r, "a", "SMS_2", provider.AuditRejected)
		got, err := testutil.GatherAndCount(r.cfg.Registerer.(prometheus.Gatherer), "smppbridge_bridge_catalog_lacking")
		if err != nil || got != 16 {
			t.Errorf("%d series of catalog_lacking, want 16 (%v)", got, err)
		}
		if !maps.Equal(r.Catalogs()[0].Lacking.Templates, map[string]provider.AuditState{"SMS_2": provider.AuditRejected}) {
			t.Errorf("Lacking = %+v, want only SMS_2 (rejected)", r.Catalogs()[0].Lacking)
		}
	})
}
