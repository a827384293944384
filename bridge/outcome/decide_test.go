package outcome

import (
	"cmp"
	"testing"
	"time"
)

// If the outcome of an API call is unknown, the bridge queries the provider. It does so after
// 5, 15, 45 and 120 s, and then every two minutes. The setting resend_after (maxAge below) says
// when the message may be sent again. The bridge makes an extra query at that time.
func TestNextQuery(t *testing.T) {
	tests := []struct {
		name        string
		age, maxAge time.Duration
		asked       bool
		want        time.Duration
	}{
		{"before the first query", time.Second, 5 * time.Minute, true, 4 * time.Second},
		{"after the first query", 5 * time.Second, 5 * time.Minute, true, 10 * time.Second},
		{"after the second query", 15 * time.Second, 5 * time.Minute, true, 30 * time.Second},
		{"after the fourth query", 2 * time.Minute, time.Hour, true, 2 * time.Minute},
		{"resend_after is reached before the next regular query", 4 * time.Minute, 5 * time.Minute, true, time.Minute},
		{"resend_after is over", 10 * time.Minute, 5 * time.Minute, true, 2 * time.Minute},
		{"the query failed", time.Second, 5 * time.Minute, false, queryRetry},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := nextQuery(tt.age, tt.maxAge, tt.asked); got != tt.want {
				t.Errorf("nextQuery(%v, %v, %v) = %v, want %v", tt.age, tt.maxAge, tt.asked, got, tt.want)
			}
		})
	}
}

func TestDecide(t *testing.T) {
	const (
		s, m, h = time.Second, time.Minute, time.Hour
		due     = 5 * m // resend_after, unless a row sets it
		late    = 7 * m // the age at which a message that is never resent ends
	)
	tests := []struct {
		name string
		facts
		want step
		wait time.Duration
	}{
		{"a final result", facts{listing: listedFinal, accepted: true, age: 100 * h}, takeResult, 0},
		{"listed, with a BizId", facts{listing: listed, accepted: true, age: s, callAge: 3 * m}, awaitReport, 7 * m},
		{"held and not listed, with a BizId", facts{listing: notListed, accepted: true, resends: true, age: h, missingFor: m}, awaitReport, 2 * m},

		{"no queries, young", facts{listing: cannotAsk, resends: true, age: due}, askAgain, late - due},
		{"no queries, old", facts{listing: cannotAsk, resends: true, age: late, missingFor: m}, endUnknown, 0},

		{"listed, young", facts{listing: listed, resends: true, age: 5 * s}, askAgain, 10 * s},
		{"listed, old", facts{listing: listed, resends: true, age: 4 * h, missingFor: m}, askAgain, h},
		{"listed for three days", facts{listing: listed, resends: true, age: giveUp, missingFor: m}, endUnknown, 0},

		{"the query fails", facts{listing: queryFailed, resends: true, age: h, missingFor: m}, askAgain, queryRetry},
		{"the query fails for a code", facts{listing: queryFailed, resends: true, resendAfter: 40 * s, age: 5 * s}, askAgain, 10 * s},
		{"the query fails for three days", facts{listing: queryFailed, resends: true, age: giveUp, missingFor: m}, endUnknown, 0},

		{"refused batch, within the margin", facts{listing: notListed, batchRefused: true, batchWait: 3 * s}, askAgain, 3 * s},
		{"refused batch, after the margin", facts{listing: notListed, batchRefused: true, batchSure: true}, resend, 0},
		{"refused batch, but the class waits", facts{listing: notListed, resends: true, batchSure: true, age: 5 * s}, askAgain, 10 * s},

		{"missing, young", facts{listing: notListed, resends: true, age: due - s, missingFor: m}, askAgain, s},
		{"missing once", facts{listing: notListed, resends: true, age: due}, askAgain, 5 * s},
		{"missing twice, too close", facts{listing: notListed, resends: true, age: due, missingFor: 4 * s}, askAgain, s},
		{"missing twice", facts{listing: notListed, resends: true, age: due, missingFor: 5 * s}, resend, 0},
		{"missing twice, a short resend_after", facts{listing: notListed, resends: true, resendAfter: 8 * s, age: 8 * s, missingFor: 2 * s}, resend, 0},
		{"missing twice after a long outage", facts{listing: notListed, resends: true, age: 100 * h, missingFor: m}, resend, 0},
		{"missing for three days", facts{listing: notListed, resends: true, resendAfter: 100 * h, age: giveUp, missingFor: m}, endUnknown, 0},
		{"missing, but listed before", facts{listing: notListed, resends: true, age: due, missingFor: m, listedBefore: true}, endUnknown, 0},

		{"a row without an OutId, young", facts{listing: notListed, resends: true, age: due, missingFor: m, mayBeListed: true}, askAgain, late - due},
		{"a row without an OutId, old", facts{listing: notListed, resends: true, age: late, missingFor: m, mayBeListed: true}, endUnknown, 0},
		{"refused batch, a row without an OutId", facts{listing: notListed, batchRefused: true, batchSure: true, mayBeListed: true}, askAgain, 5 * s},
		{"refused batch, listed before", facts{listing: notListed, batchRefused: true, batchSure: true, listedBefore: true}, askAgain, 5 * s},

		{"on_uncertain: report, young", facts{listing: notListed, age: due, missingFor: m}, askAgain, 2 * m},
		{"on_uncertain: report, old", facts{listing: notListed, age: late, missingFor: m}, endUnknown, 0},

		{"the repeat was refused, young", facts{listing: notListed, resends: true, repeatRefused: true, resendAfter: 30 * s, age: m}, askAgain, m},
		{"the repeat was refused, old", facts{listing: notListed, resends: true, repeatRefused: true, age: due, missingFor: m}, endUnknown, 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			k := tt.facts
			k.resendAfter, k.unknownAfter = cmp.Or(k.resendAfter, due), late
			if got, wait := decide(k); got != tt.want || wait != tt.wait {
				t.Errorf("decide(%+v) = step %d after %v, want step %d after %v", k, got, wait, tt.want, tt.wait)
			}
		})
	}
}
