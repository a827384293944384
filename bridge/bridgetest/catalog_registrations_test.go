package bridgetest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

// fakeCarriers simulates a provider's catalog of SMS signatures (sender names). It reports that
// the carrier "telecom" has refused every signature.
type fakeCarriers struct {
	fakeCatalogs
	queries int // guarded by mu
}

func (s *fakeCarriers) Registrations(_ context.Context, _, signature string) ([]provider.Registration, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queries++
	return []provider.Registration{{Signature: signature, Carrier: "telecom", State: provider.RegistrationRefused}}, s.fails["GetSmsSign"]
}

func TestCarrierRegistrations(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	s := &fakeCarriers{fakeCatalogs: fakeCatalogs{fails: map[string]error{}}}
	inRig(t, func(t *testing.T, r *rig) {
		check := func(step string, queries, refused int) {
			t.Helper()
			got := int(r.metric("catalog_registrations", "carrier=telecom", "state=refused"))
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.queries != queries || got != refused {
				t.Errorf("%s: queries = %d, refused signatures = %d; want %d and %d", step, s.queries, got, queries, refused)
			}
			s.queries = 0
		}
		r.skim(55 * time.Minute)
		// The node queries both signatures that the provider lists. Only one of them is in the
		// policy, so the metric is 1.
		check("first hour", 2, 1)
		if got := r.metric("catalog_registrations", "carrier=mobile", "state=unknown"); got != 1 {
			t.Errorf("the carrier \"mobile\" has %v signatures in an unknown state, want 1", got)
		}
		r.bind("any", smpp.Transmitter).accepted("知甲")
		s.fail("GetSmsSign", errors.New("timeout"))
		r.skim(10 * time.Minute)
		check("failures on all four routes", 8, 1)
		if len(r.api.called()) == 0 {
			t.Error("the message with the refused signature was not sent")
		}
		s.fail("GetSmsSign", provider.ErrCatalogDenied)
		r.skim(time.Hour)
		check("no permission", 1, 1)
		r.skim(23 * time.Hour)
		check("a day without permission", 23, 0)
		s.fail("GetSmsSign", nil)
		r.skim(time.Hour)
		check("permission granted", 2, 1)
		wantValue(t, "error of a refresh", r.RefreshCatalogs(t.Context()), nil)
		check("refresh", 2, 1)
		s.fail("GetSmsSign", provider.ErrCatalogDenied)
		wantValue(t, "error of a refresh without permission", r.RefreshCatalogs(t.Context()), nil)
		check("refresh without permission", 1, 1)
		r.putPolicy(strings.ReplaceAll(promisePolicy, "{validity:", "{numbers: international, validity:"))
		pass(time.Minute)
		check("only international templates", 0, 0)
	}, func(c *bridge.Config) { c.Catalog = s })
}
