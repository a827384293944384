package bridgetest

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The provider approves a template or signature between two regular syncs. The operator then
// adds it to the policy. Its messages must not wait for the next regular sync.
func TestNewPolicySyncsTheCatalogEarly(t *testing.T) {
	before := strings.NewReplacer("SMS_2", "SMS_4", ", 别的", "").Replace(catalogPolicy)
	for _, tt := range []struct {
		name, item string
		stored     provider.AuditState
		firstError error
		within     time.Duration
	}{
		{"absent template", "SMS_2", provider.AuditAbsent, nil, time.Second},
		{"pending template", "SMS_2", provider.AuditPending, nil, time.Second},
		{"rejected signature", "别的", provider.AuditRejected, nil, time.Second},
		{"first sync fails", "SMS_2", provider.AuditAbsent, errors.New("down"), 12 * time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inCatalog(t, before, func(t *testing.T, r *rig, s *fakeCatalogs) {
				s.set(r, "a", tt.item, tt.stored)
				s.mu.Lock()
				clear(s.states)
				s.mu.Unlock()
				s.fail("a1", tt.firstError)
				s.fail("a2", tt.firstError)
				r.putPolicy(catalogPolicy)
				synctest.Wait() // for the bridge to load it
				n := r.bind("one", smpp.Transmitter).accepted("【别的】知甲")
				pass(2 * time.Second)
				s.fail("a1", nil)
				pass(tt.within)
				if got := r.status(n).State; got != store.StateSent {
					t.Errorf("message state = %v, want sent", got)
				}
			})
		})
	}
}

func TestEarlyCatalogSyncsAreLimited(t *testing.T) {
	inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
		s.set(r, "a", "SMS_2", provider.AuditRejected)
		s.since()
		for i := range 30 {
			r.putPolicy(catalogPolicy + strings.Repeat("#\n", i+1))
			pass(time.Second)
		}
		if got := s.since(); len(got) < 3 || len(got) > 4 || slices.Contains(got, "b1") {
			t.Errorf("routes queried during 30 policy changes = %v, want a1 three or four times", got)
		}
		r.skim(20 * time.Minute)
		if got := len(s.since()); got > 10 {
			t.Errorf("queries in the next 20 minutes = %d, want at most 10", got)
		}
		r.skim(time.Hour)
		if got := len(s.since()); got != 12 {
			t.Errorf("queries in the next hour = %d, want the 12 regular ones", got)
		}
	})
}

func rejectingWith(err string) func(provider.Call) provider.Answer {
	return func(provider.Call) provider.Answer {
		return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: err}
	}
}

func TestRejectionSyncsItsAccountEarly(t *testing.T) {
	for _, tt := range []struct{ err, setting, want string }{
		{"031", "", "a1"},
		{"032", "", "a1"},
		{"033", "", ""},
		{"032", "sync: {every: 0s}\n", ""},
	} {
		inCatalog(t, catalogPolicy+tt.setting, func(t *testing.T, r *rig, s *fakeCatalogs) {
			r.api.send = rejectingWith(tt.err)
			s.since()
			r.bind("one", smpp.Transmitter).accepted("知甲")
			pass(2 * time.Second)
			wantValue(t, "routes queried after err "+tt.err+" "+tt.setting, strings.Join(s.since(), " "), tt.want)
			pass(70 * time.Second)
			wantValue(t, "later queries", len(s.since()), 0)
		})
	}
}

// Approved templates and signatures are rejected too, so the early syncs must slow down.
func TestSyncsAfterRejectionsSlowDown(t *testing.T) {
	for _, tt := range []struct {
		name    string
		rejects func(minute int) bool
		want    []int // the minutes of all syncs, including the regular ones
	}{
		{"constant rejections", func(int) bool { return true }, []int{0, 1, 3, 7, 15, 25, 35}},
		{"a rejection between syncs", func(m int) bool { return m <= 2 }, []int{0, 1, 3, 13, 23, 33}},
		{"sparse rejections", func(m int) bool { return m == 0 || m == 9 || m == 12 }, []int{0, 9, 12, 22, 32}},
		{"a second incident", func(m int) bool { return m < 8 || m == 20 || m == 21 }, []int{0, 1, 3, 7, 17, 20, 21, 31}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inCatalog(t, catalogPolicy, func(t *testing.T, r *rig, s *fakeCatalogs) {
				r.api.send = rejectingWith("032")
				s.since()
				var got []int
				for minute := range 40 {
					if tt.rejects(minute) {
						esme := r.bind("one", smpp.Transmitter)
						esme.accepted("知甲")
						esme.Close()
					}
					pass(2 * time.Second)
					r.jump(1, 56*time.Second) // which takes two seconds more
					for _, route := range s.since() {
						if route == "a1" {
							got = append(got, minute)
						}
					}
				}
				if !slices.Equal(got, tt.want) {
					t.Errorf("minutes of the syncs = %v, want %v", got, tt.want)
				}
			})
		})
	}
}
