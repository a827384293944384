package service

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestPortsAreClosedWhileACommitHangs(t *testing.T) {
	addr := lowport.FreeAddr(t)
	// The notifications pass listening sockets to systemd, which keeps them open. To imitate
	// this, the test leaves the notifications unread until the end. The kernel keeps the
	// sockets in an unread notification open.
	systemd := must(net.ListenPacket("unixgram", "@smppbridge-test-"+addr))
	defer systemd.Close()
	notifier := Notifier{Socket: systemd.LocalAddr().String(), Log: slog.New(slog.DiscardHandler)}
	stuck := 16 * time.Second
	w := Watchdog{30 * time.Second, func() time.Duration { return stuck }, func() bool { return false }, NewListeners(notifier, nil)}
	l := must(w.Listeners.Listen(addr))
	defer l.Close()
	accepted := make(chan error, 1)
	go func() { _, err := l.Accept(); accepted <- err }()

	w.check()
	if _, err := net.Dial("tcp", addr); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Fatalf("dial error while a commit hangs = %v, want a refusal", err)
	}
	stuck = 0
	w.check()
	defer must(net.Dial("tcp", addr)).Close()
	if err := <-accepted; err != nil {
		t.Errorf("Accept after the recovery: %v", err)
	}
	_ = systemd.SetDeadline(time.Now().Add(time.Minute))
	text := make([]byte, 256)
	for _, want := range []string{"FDSTORE=1", "FDSTOREREMOVE=1", "FDSTORE=1", "WATCHDOG=1"} {
		if n, _, err := systemd.ReadFrom(text); !strings.HasPrefix(string(text[:n]), want) {
			t.Fatalf("notification = %q, error = %v; want %s", text[:n], err, want)
		}
	}
}

func TestStartIsExtendedOnlyOnProgress(t *testing.T) {
	for step, want := range map[usage]int{{}: 1, {cpu: time.Millisecond}: 1, {cpu: time.Second}: 6, {blocks: 8}: 6} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 11*time.Second)
			defer cancel()
			total, got := usage{}, 0
			onProgress(ctx, func() usage {
				total = usage{total.blocks + step.blocks, total.cpu + step.cpu}
				return total
			}, func() { got++ })
			if got != want {
				t.Errorf("with the usage %+v per interval, the start timeout was extended %d times, want %d", step, got, want)
			}
		})
	}
}
