package service

import (
	"log/slog"
	"net"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

func TestWatchdogLeavesDrainedPortsClosed(t *testing.T) {
	ports := NewListeners(Notifier{Log: slog.New(slog.DiscardHandler)}, nil)
	w := Watchdog{Timeout: time.Minute, Stuck: func() time.Duration { return 0 }, Stopping: func() bool { return false }, Listeners: ports}
	l, err := ports.Listen(lowport.FreeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, drained := range []bool{true, false} {
		if err := ports.SetDrained(drained); err != nil {
			t.Fatal(err)
		}
		w.check()
		conn, err := net.Dial("tcp", l.Addr().String())
		if err == nil {
			conn.Close()
		}
		if (err != nil) != drained {
			t.Errorf("drained = %t, dial error = %v; want an error only while drained", drained, err)
		}
	}
}
