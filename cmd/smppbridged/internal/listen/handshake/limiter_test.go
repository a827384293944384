package handshake

import (
	"net/netip"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestFloodWritesFewLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l limiter
		for _, c := range []struct {
			name              string
			addresses, causes int
			lines, overflows  int
		}{
			{"one client repeats", 1, 1, 1, 0},
			{"the same in the next minute", 1, 1, 1, 0},
			{"one client varies", 1, 200, maxLinesPerAddress, 0},
			{"many clients", 200, 1, maxLines, 1},
		} {
			got := map[verdict]int{}
			for i := range 200 {
				got[l.admit(netip.AddrFrom4([4]byte{192, 0, 2, byte(i % c.addresses)}), strconv.Itoa(i%c.causes))]++
			}
			if got[logIt] != c.lines || got[logOverflow] != c.overflows {
				t.Errorf("%s: %d lines and %d overflows, want %d and %d", c.name, got[logIt], got[logOverflow], c.lines, c.overflows)
			}
			time.Sleep(time.Minute)
		}
	})
}
