//go:build linux

package main

import (
	"context"
	"net"
	"os"
	"testing"
	"time"
)

// packet returns an IPv4 header followed by one marker byte.
func packet(from, to net.IP, mark byte) []byte {
	p := make([]byte, 21)
	p[0] = 0x45
	copy(p[12:], from.To4())
	copy(p[16:], to.To4())
	p[20] = mark
	return p
}

// newWire returns a simulated network (fabric), and a pipe that receives the packets for node
// 1.
func newWire(t *testing.T) (f *fabric, received *os.File) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	f = newFabric(ctx)
	f.ports[toAddr(nodeIP(1))] = w
	t.Cleanup(func() { cancel(); f.wait.Wait(); _ = r.Close(); _ = w.Close() })
	return f, r
}

// next returns the marker of the next packet, or 0 after the timeout.
func next(t *testing.T, r *os.File, within time.Duration) byte {
	t.Helper()
	if err := r.SetReadDeadline(time.Now().Add(within)); err != nil {
		t.Fatal(err)
	}
	b := make([]byte, 21)
	if n, err := r.Read(b); err != nil || n < len(b) {
		return 0
	}
	return b[20]
}

func TestFabricCutsOneDirection(t *testing.T) {
	f, r := newWire(t)
	f.set(nodeIP(0), nodeIP(1), condition{down: true})
	f.carry(packet(nodeIP(0), nodeIP(1), 1))
	f.carry(packet(nodeIP(2), nodeIP(1), 2)) // another sender is not affected
	if got := next(t, r, 10*time.Second); got != 2 {
		t.Errorf("first received packet = %d, want 2", got)
	}
	f.clear()
	f.carry(packet(nodeIP(0), nodeIP(1), 3))
	if got := next(t, r, 10*time.Second); got != 3 {
		t.Errorf("after the link was restored: got packet %d, want packet 3", got)
	}
}

func TestFabricLoses(t *testing.T) {
	f, _ := newWire(t)
	f.set(nodeIP(0), nodeIP(1), condition{loss: 0.3})
	const sent = 1000
	for range sent {
		f.carry(packet(nodeIP(0), nodeIP(1), 1))
	}
	// The tolerance is ten standard deviations, so the test does not fail by chance.
	if lost := f.link(direction{toAddr(nodeIP(0)), toAddr(nodeIP(1))}).dropped.Load(); lost < 155 || lost > 445 {
		t.Errorf("%d of %d packets lost, want about 300", lost, sent)
	}
}

func TestFabricDelaysInOrder(t *testing.T) {
	f, r := newWire(t)
	f.set(nodeIP(0), nodeIP(1), condition{delay: 60 * time.Millisecond, jitter: 50 * time.Millisecond})
	began := time.Now()
	for i := range byte(20) {
		f.carry(packet(nodeIP(0), nodeIP(1), i+1))
	}
	// Remove the delay. Packet 21 must not overtake the delayed packets.
	f.clear()
	f.carry(packet(nodeIP(0), nodeIP(1), 21))
	for i := range byte(21) {
		if got := next(t, r, 10*time.Second); got != i+1 {
			t.Fatalf("received packet = %d, want %d", got, i+1)
		}
	}
	if d := time.Since(began); d < 10*time.Millisecond {
		t.Errorf("all packets arrived within %v, want a delay of at least 10ms", d)
	}
}
