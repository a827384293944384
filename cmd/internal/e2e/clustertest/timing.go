//go:build linux

package main

import (
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// overRate returns by how many messages the account "rated" exceeded its rate limit. It checks
// every interval from a submit_sm to a later response, and returns the largest excess. Only
// messages that were both submitted and accepted within an interval are counted.
func overRate(messages []*message, round int) int {
	var list []*part
	for _, m := range messages {
		if m.account == "rated" && m.parts[0].answer == accepted && (round == 0 || m.round == round) {
			list = append(list, m.parts[0])
		}
	}
	slices.SortFunc(list, func(a, b *part) int { return a.answered.Compare(b.answered) })
	stalls := findStalls(messages)
	most := 0
	for _, first := range list {
		count := 0
		for _, last := range list {
			if last.sent.Before(first.sent) {
				continue
			}
			count++
			allowed := ratedBurst + int(ratedRate*last.answered.Sub(first.sent).Seconds()) + 1
			most = max(most, count-allowed-stallCredit(stalls, first.sent, last.answered))
		}
	}
	return most
}

// These times are those of bridge/accept/stall.go.
const (
	minStall   = 100 * time.Millisecond // with a change of leader
	maxStall   = 8 * time.Second
	stallGrace = time.Second
)

// A stall is a period in which submits have waited so long that a commit may have stalled.
type stall struct{ from, to time.Time }

// findStalls merges the long waits of all submits, in the order of time.
func findStalls(messages []*message) (stalls []stall) {
	var waits []stall
	for _, m := range messages {
		for _, p := range m.parts {
			waitsForAPI := strings.HasSuffix(m.account, "submitted")
			if !waitsForAPI && p.answered.Sub(p.sent) > minStall {
				waits = append(waits, stall{p.sent, p.answered})
			}
		}
	}
	slices.SortFunc(waits, func(a, b stall) int { return a.from.Compare(b.from) })
	for _, w := range waits {
		last := len(stalls) - 1
		switch {
		case last < 0 || w.from.After(stalls[last].to):
			stalls = append(stalls, w)
		case w.to.After(stalls[last].to):
			stalls[last].to = w.to
		}
	}
	return stalls
}

// stallCredit returns what the rate's second bucket can admit in an interval. Each node uses that
// bucket only for a moment after its own stall.
func stallCredit(stalls []stall, from, to time.Time) (credit int) {
	for _, s := range stalls {
		if s.from.After(to) || s.to.Add(stallGrace).Before(from) {
			continue
		}
		length := s.to.Sub(s.from)
		inUse := min(length+stallGrace, to.Sub(from))
		refill := min(length, maxStall) + inUse
		credit += ratedBurst + int(ratedRate*refill.Seconds()) + 1
	}
	return credit
}

// mostCalls returns the highest number of API calls within one second.
func mostCalls(entries []aliyunsim.Entry) int {
	calls := map[string]time.Time{}
	for _, e := range entries {
		calls[e.BizID] = e.Time
	}
	times := make([]time.Time, 0, len(calls))
	for _, at := range calls {
		times = append(times, at)
	}
	slices.SortFunc(times, time.Time.Compare)
	most, first := 0, 0
	for i, at := range times {
		for at.Sub(times[first]) >= time.Second {
			first++
		}
		most = max(most, i-first+1)
	}
	return most
}

// longestWait finds the longest wait for an ESME_ROK on a healthy node. It returns the duration
// and the start of that wait. Accounts with "ack: submitted" are ignored, because they get
// their submit_sm_resp only after the API call.
func (b *book) longestWait(round int, disturbances []disturbance) (longest time.Duration, from time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range b.messages {
		if m.round != round || strings.HasSuffix(m.account, "submitted") {
			continue
		}
		for _, p := range m.parts {
			wait := p.answered.Sub(p.sent)
			if p.answer == accepted && wait > longest && !disturbed(disturbances, p.session.node, p.sent, p.answered) {
				longest, from = wait, p.sent
			}
		}
	}
	return longest, from
}

// gap returns the length and start of the longest period in which no node accepted a message.
// It ignores periods that ended before the given time.
func (b *book) gap(since time.Time) (longest time.Duration, from time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var last time.Time
	for _, o := range b.oks {
		if !last.IsZero() && o.at.After(since) && o.at.Sub(last) > longest {
			longest, from = o.at.Sub(last), last
		}
		last = o.at
	}
	return longest, from
}

// medianWait returns the median wait for an ESME_ROK on the chosen nodes, since the given time.
// Like longestWait, it ignores accounts with "ack: submitted".
func (b *book) medianWait(since time.Time, chosen func(node int) bool) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	var waits []time.Duration
	for _, m := range b.messages {
		for _, p := range m.parts {
			if p.answer == accepted && p.sent.After(since) && chosen(p.session.node) && !strings.HasSuffix(m.account, "submitted") {
				waits = append(waits, p.answered.Sub(p.sent))
			}
		}
	}
	if len(waits) == 0 {
		return 0
	}
	slices.Sort(waits)
	return waits[len(waits)/2].Round(100 * time.Microsecond)
}
