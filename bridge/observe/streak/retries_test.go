package streak

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// A smallSite passes results to an account's counts, on a clock of its own.
type smallSite struct {
	counts *Counts
	now    int64
}

func newSmallSite(c *Counts) *smallSite {
	c.Retain(func(string) bool { return false })
	return &smallSite{counts: c, now: time.Now().UnixMilli()}
}

func (s *smallSite) wait(d time.Duration) { s.now += d.Milliseconds() }

// end ends one text to the phones with the numbers from first on. They are all sent at the same time.
func (s *smallSite) end(first, count int, text string, ending store.Ending, err string) {
	calledAt := s.now
	wasSent := ending != store.EndExpired
	if !wasSent {
		calledAt = 0
	}
	for i := range count {
		x := store.PhoneResult{Account: "a", Phone: fmt.Sprint(13900000000 + first + i), Ending: ending, Err: err, AcceptedAt: s.now, At: s.now}
		s.counts.ObserveEnd(x, calledAt, "T", []byte(text), wasSent)
	}
}

func (s *smallSite) results() [kinds]int {
	a := s.counts.lock("a")
	defer a.mu.Unlock()
	return a.countResults(s.now)
}

// isSerious applies the limits of the alert MessagesFail.
func (s *smallSite) isSerious() bool {
	n := s.results()
	return max(n[newMessage], n[messageRow], n[phone], n[lost], n[lostRow]) >= seriousLosses || n[rowPhones] >= 5
}

func TestSmallNumbers(t *testing.T) {
	classes := []struct {
		name   string
		ending store.Ending
		err    string
		// alone is the verdict if nothing is delivered.
		alone func(phones, tries int) bool
	}{
		{"recipient's error", store.EndUndeliverable, "101", func(phones, _ int) bool { return phones >= 10 }},
		{"expired in the bridge", store.EndExpired, "117", func(phones, _ int) bool { return phones >= 10 }},
		{"blocked", store.EndRejected, "111", func(phones, _ int) bool { return phones >= 5 }},
		{"raw code", store.EndUndeliverable, "119", func(phones, tries int) bool {
			return phones >= 5 || phones*min(tries, ownLossesPerPhone) >= 10
		}},
	}
	counts := New(statetest.NewNode(t))
	for _, class := range classes {
		for phones := 1; phones <= 12; phones++ {
			for repeats := range 6 {
				for _, others := range []int{0, 90, 400} {
					s := newSmallSite(counts)
					s.end(0, phones, "notice", class.ending, class.err)
					s.end(1000, others, "notice", store.EndDelivered, "000")
					for range repeats {
						s.wait(40 * time.Second)
						s.end(0, phones, "notice", class.ending, class.err)
					}
					want := class.alone(phones, 1+repeats)
					if others > 0 {
						isLargeShare := phones >= 10 && 100*phones > seriousPercent*(phones+others)
						want = isLargeShare && class.err != "101"
					}
					if got := s.isSerious(); got != want {
						t.Errorf("%s, %d phones, %d repeats, %d deliveries: serious = %t, want %t", class.name, phones, repeats, others, got, want)
					}
				}
			}
		}
	}
}

func TestWhenALossIsARepeat(t *testing.T) {
	block := func(s *smallSite, first, count int, text string) {
		s.wait(time.Second)
		s.end(first, count, text, store.EndRejected, "111")
	}
	counts := New(statetest.NewNode(t))
	for _, test := range []struct {
		name    string
		between func(*smallSite)
		text    string
		want    int
	}{
		{"the same text", func(*smallSite) {}, "notice", 0},
		{"another text", func(*smallSite) {}, "other", 1},
		{"an erased text", func(s *smallSite) { block(s, 0, 1, "") }, "", 1},
		{"within a day", func(s *smallSite) { s.wait(23 * time.Hour) }, "notice", 0},
		{"after a day", func(s *smallSite) { s.wait(24 * time.Hour) }, "notice", 1},
		{"after a delivery to that phone", func(s *smallSite) { s.end(0, 1, "other", store.EndDelivered, "000") }, "notice", 1},
		{"after 99 other losses", func(s *smallSite) { block(s, 1, 99, "notice") }, "notice", 0},
		{"after 100 other losses", func(s *smallSite) { block(s, 1, 100, "notice") }, "notice", 1},
	} {
		s := newSmallSite(counts)
		block(s, 0, 1, "notice")
		test.between(s)
		s.end(1000, 1, "notice", store.EndDelivered, "000")
		block(s, 0, 1, test.text)
		if got := s.results()[rowPhones]; got != test.want {
			t.Errorf("%s: phones in the row = %d, want %d", test.name, got, test.want)
		}
	}
}

func TestPhonesInARow(t *testing.T) {
	for history, want := range map[string]string{
		"blocked raw centre hours":         "row_phones=4",
		"blocked off unsent limit blocked": "row_phones=2",
		"same-blocked same-blocked":        "row_phones=1",
		"blocked delivered blocked":        "row_phones=1",
		"blocked day off":                  "",
	} {
		expect(t, history, "recent_failures row_phones", want)
	}
}
