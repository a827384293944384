package streak

import (
	"net/netip"
	"testing"
	"time"
)

func TestBarredBatchesAlarmTwice(t *testing.T) {
	const day = 24 * time.Hour
	from := netip.MustParsePrefix("192.0.2.1/32")
	for _, tc := range []struct {
		name           string
		tries          int
		success, pause time.Duration // from a batch to the client's first success, and to the next batch
		logsIn, want   bool
	}{
		{"alarms", 10, alarmWait, time.Hour, false, true},
		{"too few tries", 9, alarmWait, time.Hour, false, false},
		{"only pending", 10, alarmWait - time.Second, time.Hour, false, false},
		{"the result of an earlier message", 10, -time.Second, time.Hour, false, true},
		{"weekly", 10, alarmWait, 7 * day, false, true},
		{"forgotten", 10, alarmWait, 9 * day, false, false},
		{"at the client's address", 10, alarmWait, time.Hour, true, true},
		{"outages of the client", 10, alarmWait, 2 * time.Hour, true, false},
	} {
		c, at := New(nil), time.Unix(1e9, 0)
		for range maxBarred { // Older addresses must make room.
			c.Bystander("a", from, at.Add(-time.Second))
			from = netip.PrefixFrom(from.Addr().Next(), 32)
		}
		for range maxAlarms {
			for range tc.tries {
				if c.Bystander("a", from, at) {
					t.Errorf("%s: the address is a bystander before its second alarm has ended", tc.name)
				}
			}
			a := c.lock("a")
			a.forgetRefusalsBefore(at.Add(tc.success).UnixMilli())
			a.forgetRefusalsBefore(at.Add(tc.pause / 2).UnixMilli())
			if len(a.barred) > maxBarred {
				t.Errorf("%s: %d addresses are kept", tc.name, len(a.barred))
			}
			a.mu.Unlock()
			if tc.logsIn {
				c.AddressWorks("a", from)
			}
			at = at.Add(tc.pause)
		}
		if got := c.Bystander("a", from, at); got != tc.want {
			t.Errorf("%s: Bystander = %t, want %t", tc.name, got, tc.want)
		}
	}
}
