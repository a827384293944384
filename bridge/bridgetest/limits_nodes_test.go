package bridgetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// sharedPolicy has one ESME account for each cluster-wide limit.
var sharedPolicy = strings.NewReplacer(
	"validity: 5m,", "validity: 10m, phone_limits: [{per: minute, limit: 1}, {per: hour, limit: 5}],",
	"  - {system_id: any,", `  - {system_id: rate, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], rate: 5, burst: 5}
  - {system_id: open, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], window: 6}
  - {system_id: quota, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], daily_quota: 40}
  - {system_id: any,`).Replace(promisePolicy)

// inStorm runs a test on a cluster of three nodes with sharedPolicy. The test can inject faults
// by calling storm.trouble.
func inStorm(t *testing.T, test func(*testing.T, *storm)) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(sharedPolicy)
		pass(time.Second)
		test(t, &storm{fleet: f})
	}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
}

// A storm is a test cluster with fault injection and one ESME on each node.
type storm struct {
	*fleet
	esmes []*esme
	turn  int
}

func (s *storm) bindAll(account string) {
	s.t.Helper()
	for _, m := range s.members {
		s.esmes = append(s.esmes, m.bind(account, smpp.Transmitter))
	}
}

// submitAll submits a text from each ESME. It runs the callback meanwhile before reading the
// responses. It returns a message number for each accepted submit, and a status for each
// refused submit.
func (s *storm) submitAll(text string, meanwhile func(), change ...func(*smpp.SubmitSM)) (accepted []store.Number, others []smpp.Status) {
	s.t.Helper()
	for _, e := range s.esmes {
		e.submit(text, change...)
	}
	meanwhile()
	for _, e := range s.esmes {
		h, p := e.Expect(smpp.SubmitSMRespID)
		if h.Status != smpp.StatusOK {
			others = append(others, h.Status)
			continue
		}
		n, err := store.ParseNumber(p.(*smpp.SubmitSMResp).MessageID)
		if err != nil {
			s.t.Fatal(err)
		}
		accepted = append(accepted, n)
	}
	return accepted, others
}

// trouble sometimes injects a fault: three times in every eight invocations. It drops Raft
// proposals, hides the results of committed proposals, or changes the leader.
func (s *storm) trouble() {
	s.turn++
	switch s.turn % 8 {
	case 3, 5:
		what, left := hidden, 2
		if s.turn%8 == 5 {
			what = lost
		}
		s.decide(func(_ *member, c store.Command) fate {
			if _, ok := c.(*store.Accept); !ok {
				return applied
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			if left--; left < 0 {
				return applied
			}
			return what
		})
	case 7:
		s.lead(nil)
		pass(50 * time.Millisecond) // A longer election would be credited to the rate; see stall_test.go.
		s.lead(s.members[(s.turn/8)%3])
	}
}

// TestAccountRateOverNodes checks that ESMEs on three nodes share one account's rate limit.
// Together, the ESMEs must never exceed the limit, as measured by the store's timestamps. Over
// the whole test, the ESMEs must reach the permitted rate.
func TestAccountRateOverNodes(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		// The burst lets the ESMEs catch up after a change of leader.
		const rate, burst = 5, 5
		s.bindAll("rate")
		var times []int64
		var last int64
		for range 300 {
			numbers, others := s.submitAll("hello", s.trouble)
			for _, n := range numbers {
				_, st, err := s.book.Lookup(n)
				if err != nil {
					t.Fatal(err)
				}
				times = append(times, st.AcceptedAt)
			}
			for _, st := range others {
				if st != smpp.StatusThrottled {
					t.Fatalf("response status = %v, want ESME_RTHROTTLED", st)
				}
			}
			last = s.book.Clock()
			pass(50 * time.Millisecond)
		}
		slices.Sort(times)
		for i := range times {
			for j := i; j < len(times); j++ {
				if most := burst + float64(times[j]-times[i])*rate/1000; float64(j-i+1) > most {
					t.Fatalf("rate limit exceeded: %d messages accepted in %d ms", j-i+1, times[j]-times[i])
				}
			}
		}
		if got, least := len(times), burst+int((last-times[0])*rate/1000)-1; got < least {
			t.Errorf("%d messages accepted in %d ms, want at least %d", got, last-times[0], least)
		}
		if int(s.book.LastNumber()) != len(times) {
			t.Errorf("stored messages = %d, want %d", s.book.LastNumber(), len(times))
		}
	})
}

// TestQuotaOverNodes checks that the nodes together accept exactly the daily quota, and that
// the quota resets the next day.
func TestQuotaOverNodes(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		s.bindAll("quota")
		day := func() (accepted int) {
			for range 30 {
				numbers, others := s.submitAll("hello", s.trouble)
				accepted += len(numbers)
				if len(others) > 0 && accepted+len(others) < 40 {
					t.Errorf("message %d was refused although the quota is not used up: %v", accepted+1, others)
				}
			}
			return accepted
		}
		for i := range 2 {
			if got := day(); got != 40 {
				t.Errorf("day %d: %d accepted, want 40", i+1, got)
			}
			for _, m := range s.members {
				m.node.Ahead.Add(int64(24 * time.Hour))
			}
			pass(time.Second)
		}
	})
}

// TestOpenWindowOverNodes checks the account setting "window", which limits the number of open
// (unfinished) messages. Together, the nodes must reach the limit but never exceed it. Each
// delivery report makes room for one more message, whichever node receives the report.
func TestOpenWindowOverNodes(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		s.bindAll("open")
		var open []store.Number
		for round := range 30 {
			for range 3 {
				numbers, others := s.submitAll("hello", s.trouble)
				open = append(open, numbers...)
				if len(open) > 6 || len(others) > 0 && len(open) < 6 {
					t.Fatalf("round %d: open messages = %d, refusals = %v; want refusals to start at exactly 6 open messages", round, len(open), others)
				}
			}
			if len(open) != 6 {
				t.Fatalf("round %d: open messages = %d, want 6", round, len(open))
			}
			s.decide(nil)
			s.settle(t, open)
			for range 1 + round%5 {
				s.members[round%3].report(open[0])
				open = open[1:]
			}
		}
	})
}

// settle waits until the given messages have been sent to the provider.
func (s *storm) settle(t *testing.T, numbers []store.Number) {
	t.Helper()
	for range 100 {
		if !slices.ContainsFunc(numbers, func(n store.Number) bool {
			_, st, err := s.book.Lookup(n)
			return err != nil || st.State != store.StateSent
		}) {
			return
		}
		// The wait is long, because a new leader must first resolve the old leader's unanswered
		// API calls.
		pass(10 * time.Second)
	}
	t.Fatalf("timed out waiting for messages %v to be sent", numbers)
}

// TestQPSOverLeaders changes the leader repeatedly. The rate of API calls must never exceed the
// route's limit (qps). The average rate must be at least 70% of the limit.
func TestQPSOverLeaders(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		at := s.callTimes()
		// The route of the account "slow" allows 2 API calls per second, with a burst of 1.
		s.bindAll("slow")
		for range 80 {
			s.submitAll("hello", func() {})
		}
		began := time.Now()
		for i := range 20 {
			pass(2700 * time.Millisecond)
			s.lead(nil)
			pass(300 * time.Millisecond)
			s.lead(s.members[(i+1)%3])
		}
		calls := at()
		for i := range calls {
			for j := i + 1; j < len(calls); j++ {
				if took := calls[j].Sub(calls[i]); float64(j-i) > 2*took.Seconds() {
					t.Fatalf("qps exceeded: calls %d to %d took only %v", i+1, j+1, took)
				}
			}
		}
		if most := 2 * time.Since(began).Seconds(); float64(len(calls)) < 0.7*most {
			t.Errorf("API calls = %d, want at least 70%% of %.0f", len(calls), most)
		}
	})
}

// callTimes starts recording the time of each API call. The returned function gives the times
// recorded so far.
func (s *storm) callTimes() func() []time.Time {
	var at []time.Time
	s.api.mu.Lock()
	defer s.api.mu.Unlock()
	s.api.send = func(c provider.Call) provider.Answer {
		s.mu.Lock()
		defer s.mu.Unlock()
		at = append(at, time.Now())
		return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^" + c.OutID}
	}
	return func() []time.Time {
		s.mu.Lock()
		defer s.mu.Unlock()
		return slices.Clone(at)
	}
}

// TestPhoneWindowsOverLeaders checks the rate limits per phone number while the leader changes.
// A phone may get one message per minute and five per hour. Alibaba Cloud enforces such limits
// by its own clock. The test therefore repeats its check with the clock shifted by almost a
// second.
func TestPhoneWindowsOverLeaders(t *testing.T) {
	if testing.Short() { // The simulation checks these limits too.
		t.Skip("runs with LONG=1")
	}
	inStorm(t, func(t *testing.T, s *storm) {
		at := s.callTimes()
		s.bindAll("otp")
		now := s.at(1).node.Now()
		pass(now.Truncate(time.Minute).Add(time.Minute + 59500*time.Millisecond).Sub(now)) // Start half a second before a minute ends.
		began := time.Now()
		for i := range 150 { // The loop runs for 75 minutes.
			s.submitAll(fmt.Sprintf("您的验证码是%04d。", i), func() {})
			pass(29 * time.Second)
			s.lead(nil)
			pass(time.Second)
			s.lead(s.members[(i+1)%3])
		}
		calls := at()
		for _, off := range []time.Duration{-time.Second + time.Millisecond, 0, time.Second - time.Millisecond} {
			minutes, hours := map[time.Time]int{}, map[time.Time]int{}
			for _, c := range calls {
				minute, hour := c.Add(off).Truncate(time.Minute), c.Add(off).Truncate(time.Hour)
				minutes[minute]++
				hours[hour]++
				if minutes[minute] > 1 || hours[hour] > 5 {
					t.Fatalf("clock offset %v: sent %d messages in one minute and %d in one hour, want at most 1 and 5", off, minutes[minute], hours[hour])
				}
			}
		}
		if hours := int(time.Since(began) / time.Hour); len(calls) < 5*hours {
			t.Errorf("sent %d messages in %v, want at least 5 per hour", len(calls), time.Since(began))
		}
	})
}
