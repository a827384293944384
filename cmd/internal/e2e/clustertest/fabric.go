//go:build linux

package main

import (
	"context"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A condition describes the faults of a link. The zero value is a link without faults.
type condition struct {
	down          bool
	loss          float64 // probability of packet loss, 0 to 1
	delay, jitter time.Duration
}

// A fabric is a simulated network that forwards IPv4 packets between Linux network namespaces.
// It can drop or delay the packets of each link. Linux's netem could do the same, but some
// kernels lack it.
type fabric struct {
	mu    sync.RWMutex
	ports map[netip.Addr]*os.File // the TUN device of each address (guarded by mu)
	links map[direction]*link     // guarded by mu

	done <-chan struct{}
	wait sync.WaitGroup
}

// A direction is a pair of source and destination addresses.
type direction struct{ from, to netip.Addr }

// A link carries the packets of one direction.
type link struct {
	cond    atomic.Pointer[condition]
	queue   chan delayedPacket // packets on a delayed link, in order
	waiting atomic.Int32       // number of delayed packets that have not been delivered yet
	dropped atomic.Int64
}

// A delayedPacket is a packet with its delivery time.
type delayedPacket struct {
	packet []byte
	due    time.Time
}

// queueLength is the maximum number of delayed packets per link. Further packets are dropped.
const queueLength = 4096

// newFabric returns a fabric that runs until ctx ends.
func newFabric(ctx context.Context) *fabric {
	return &fabric{done: ctx.Done(), ports: map[netip.Addr]*os.File{}, links: map[direction]*link{}}
}

// attach adds a TUN device that owns the given addresses. The fabric forwards the device's
// packets until ctx ends.
func (f *fabric) attach(ctx context.Context, tun *os.File, ips ...net.IP) {
	f.mu.Lock()
	for _, ip := range ips {
		f.ports[toAddr(ip)] = tun
	}
	f.mu.Unlock()
	f.wait.Go(func() {
		stop := context.AfterFunc(ctx, func() { _ = tun.Close() })
		defer stop()
		buf := make([]byte, 1<<16)
		for {
			n, err := tun.Read(buf)
			if err != nil {
				return // the device is closed
			}
			f.carry(buf[:n])
		}
	})
}

// set sets the faults of a link in one direction.
func (f *fabric) set(from, to net.IP, c condition) {
	f.link(direction{toAddr(from), toAddr(to)}).cond.Store(&c)
}

// clear removes the faults of all links.
func (f *fabric) clear() {
	f.mu.RLock()
	defer f.mu.RUnlock()
	for _, l := range f.links {
		l.cond.Store(&condition{})
	}
}

func toAddr(ip net.IP) netip.Addr {
	a, _ := netip.AddrFromSlice(ip.To4())
	return a
}

// link returns the link for d, and creates it on first use.
func (f *fabric) link(d direction) *link {
	f.mu.RLock()
	l := f.links[d]
	f.mu.RUnlock()
	if l != nil {
		return l
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if l = f.links[d]; l == nil {
		l = &link{queue: make(chan delayedPacket, queueLength)}
		l.cond.Store(&condition{})
		f.links[d] = l
		f.wait.Go(func() { f.deliverLate(l) })
	}
	return l
}

// carry drops, delivers or queues a packet. It does not retain the slice.
func (f *fabric) carry(packet []byte) {
	const header = 20 // bytes in an IPv4 header
	if len(packet) < header || packet[0]>>4 != 4 {
		return
	}
	d := direction{netip.AddrFrom4([4]byte(packet[12:16])), netip.AddrFrom4([4]byte(packet[16:20]))}
	l := f.link(d)
	c := l.cond.Load()
	switch {
	case c.down || c.loss > 0 && rand.Float64() < c.loss:
		l.dropped.Add(1)
	case c.delay == 0 && c.jitter == 0 && l.waiting.Load() == 0:
		f.deliver(packet)
	default:
		l.add(packet, c.delay+time.Duration(rand.Float64()*float64(2*c.jitter))-c.jitter)
	}
}

// add queues a copy of a packet.
func (l *link) add(packet []byte, delay time.Duration) {
	l.waiting.Add(1)
	select {
	case l.queue <- delayedPacket{append([]byte(nil), packet...), time.Now().Add(delay)}:
	default:
		l.waiting.Add(-1)
		l.dropped.Add(1)
	}
}

// deliverLate delivers the queued packets in order, each when it is due.
func (f *fabric) deliverLate(l *link) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		select {
		case <-f.done:
			return
		case p := <-l.queue:
			timer.Reset(time.Until(p.due))
			select {
			case <-f.done:
				return
			case <-timer.C:
			}
			f.deliver(p.packet)
			l.waiting.Add(-1)
		}
	}
}

// deliver writes a packet to the device of its destination.
func (f *fabric) deliver(packet []byte) {
	f.mu.RLock()
	tun := f.ports[netip.AddrFrom4([4]byte(packet[16:20]))]
	f.mu.RUnlock()
	if tun != nil {
		_, _ = tun.Write(packet) // A write error only loses the packet, as on a real network.
	}
}
