package bridgetest

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// A stallScene is a rig whose commits of submits can be held up, with a client of a limited account.
type stallScene struct {
	*rig
	client *esme
	until  atomic.Int64 // the end of the stall, in Unix ns

	sent, accepted int
}

func inStallScene(t *testing.T, limits string, f func(*testing.T, *stallScene)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, session: {window: 1000}, "+limits+",", 1))
		pass(time.Second)
		s := &stallScene{rig: r, client: r.bind("any", smpp.Transmitter)}
		r.node.Decide(func(c store.Command) fate {
			if _, isAccept := c.(*store.Accept); isAccept {
				time.Sleep(time.Until(time.Unix(0, s.until.Load())))
			}
			return applied
		})
		f(t, s)
	})
}

func (s *stallScene) stall(d time.Duration) { s.until.Store(time.Now().Add(d).UnixNano()) }

// submitFor submits a clump of messages in each interval, and then reads the responses.
func (s *stallScene) submitFor(d, interval time.Duration, clump int) {
	before := s.sent
	for range d / interval {
		for range clump {
			s.client.submit(fmt.Sprint("hello ", s.sent))
			s.sent++
		}
		pass(interval)
	}
	for range s.sent - before {
		switch h, _ := s.client.Expect(smpp.SubmitSMRespID); h.Status {
		case smpp.StatusOK:
			s.accepted++
		case smpp.StatusThrottled:
		default:
			s.t.Fatalf("status = %v, want ESME_ROK or ESME_RTHROTTLED", h.Status)
		}
	}
}

func TestStallThrottlesNoClientThatKeepsItsRate(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		limits   string
		interval time.Duration
		clump    int
	}{
		{"rate: 20", 66 * ms, 1},
		{"rate: 20", 50 * ms, 1},
		{"rate: 20, burst: 3", 66 * ms, 1},
		{"rate: 1.5", 700 * ms, 1},
		{"rate: 5", 1000 * ms, 5},
		{"rate: 1", 1000 * ms, 1}, // The second message arrives behind the stalled one.
	} {
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			inStallScene(t, tt.limits, func(t *testing.T, s *stallScene) {
				for _, stall := range []time.Duration{2500 * ms, 700 * ms, 6000 * ms, 2500 * ms} {
					s.stall(stall)
					s.submitFor(stall+2*time.Second, tt.interval, tt.clump)
				}
				wantValue(t, "accepted", s.accepted, s.sent)
			})
		})
	}
}

// inShortElection replaces the leader during the test's first second. Like a dead leader's replacement,
// that takes less time than a slow commit needs to count as a stall.
func inShortElection(t *testing.T, test func(*testing.T, *stallScene)) {
	t.Helper()
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, session: {window: 1000}, rate: 50, burst: 5,", 1))
		pass(time.Second)
		s := &stallScene{rig: f.at(2).rig, client: f.at(2).bind("any", smpp.Transmitter)}
		time.AfterFunc(510*time.Millisecond, func() { f.lead(nil) })
		time.AfterFunc(810*time.Millisecond, func() { f.lead(f.at(3)) })
		test(t, s)
	})
}

func TestShortElectionThrottlesNoClientThatKeepsItsRate(t *testing.T) {
	inShortElection(t, func(t *testing.T, s *stallScene) {
		s.submitFor(3*time.Second, 25*time.Millisecond, 1)
		wantValue(t, "accepted", s.accepted, s.sent)
	})
}

// The count depends on how many of a clump's five submits share the commit that stalls. If all do, they
// use the whole burst that the usual bucket has saved up during the election.
func TestShortElectionAdmitsLittleMoreOfAFlood(t *testing.T) {
	inShortElection(t, func(t *testing.T, s *stallScene) {
		const rate, burst, interval = 50, 5, 25 * time.Millisecond
		s.submitFor(3*time.Second, interval, 5)
		withoutElection := burst + int(rate*(3*time.Second-interval)/time.Second)
		// The second bucket begins with one burst. The usual one fills up during the election, and again while it is not used.
		if most := withoutElection + 3*burst; s.accepted > most {
			t.Errorf("%d accepted in 3 s, want at most %d", s.accepted, most)
		}
	})
}

// The client's window was full, so its backlog arrives only after the stall.
func TestStallCreditEnds(t *testing.T) {
	for after, want := range map[time.Duration]int{900 * time.Millisecond: 1 + 10 + 30, 1100 * time.Millisecond: 1 + 10} {
		inStallScene(t, "rate: 10", func(t *testing.T, s *stallScene) {
			s.stall(3 * time.Second)
			s.submitFor(3*time.Second+after, 3*time.Second+after, 1)
			s.submitFor(time.Second, time.Second, 100)
			wantValue(t, fmt.Sprint("accepted after ", after), s.accepted, want)
		})
	}
}

func TestShorterStallKeepsTheCredit(t *testing.T) {
	inStallScene(t, "rate: 10", func(t *testing.T, s *stallScene) {
		for _, stall := range []time.Duration{3 * time.Second, 600 * time.Millisecond} {
			s.stall(stall)
			s.submitFor(stall, stall, 1)
		}
		s.submitFor(time.Second, time.Second, 35)
		wantValue(t, "accepted", s.accepted, s.sent)
	})
}

func TestStallsAdmitLittleMoreOfAFlood(t *testing.T) {
	const rate, rounds = 5, 4
	for _, tt := range []struct {
		stall, calm time.Duration
		extraBursts int
	}{
		{400 * time.Millisecond, 1600 * time.Millisecond, 0},
		{time.Second, 0, 3},
		{3 * time.Second, 2 * time.Second, 3 * rounds},
	} {
		inStallScene(t, fmt.Sprint("rate: ", rate), func(t *testing.T, s *stallScene) {
			for range rounds {
				s.stall(tt.stall)
				s.submitFor(tt.stall+tt.calm, 100*time.Millisecond, 4)
			}
			seconds := int((rounds * (tt.stall + tt.calm)).Seconds())
			if got, most := s.accepted, rate*(seconds+1+tt.extraBursts); got > most {
				t.Errorf("%+v: %d accepted in %d s, want at most %d", tt, got, seconds, most)
			}
		})
	}
}

func TestStallLeavesTheQuotaExact(t *testing.T) {
	inStallScene(t, "rate: 20, daily_quota: 30", func(t *testing.T, s *stallScene) {
		s.stall(3 * time.Second)
		s.submitFor(5*time.Second, 66*time.Millisecond, 1)
		wantValue(t, "accepted", s.accepted, 30)
	})
}
