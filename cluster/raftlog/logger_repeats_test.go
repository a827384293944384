package raftlog

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestDeadPeersAreLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		l := NewLogger(slog.New(slog.NewTextHandler(&out, nil)))
		for i := range 600 { // five minutes
			l.Error("failed to heartbeat to", "peer", "n2", "backoff time", i)
			l.Error("failed to heartbeat to", "peer", "n3", "backoff time", i)
			l.Warn("election timeout", "term", i)
			time.Sleep(500 * time.Millisecond)
		}
		for part, want := range map[string]int{"peer=n2": 5, "peer=n3": 5, "election": 5, "suppressed=119": 12} {
			if got := strings.Count(out.String(), part); got != want {
				t.Errorf("%d lines with %s, want %d", got, part, want)
			}
		}
	})
}
