package hostile

import (
	"fmt"
	"net"
	"sync"
	"testing"

	"smppbridge/smpp"
)

// crowdCases returns cases with many idle connections.
func crowdCases() []hostileCase {
	return []hostileCase{
		{"2,000 unbound connections", long(idleUnbound)},
		{"more than max_unbound", tooManyUnbound},
		{"150 connections from one address", oneAddress},
		{"300 stalled handshakes", long(stalledHandshakes)},
		{"2,000 idle binds", long(idleBound)},
	}
}

// openConnections opens n connections, 50 per source address. If the callback do is not nil, it
// runs for each connection.
func (h *attackTarget) openConnections(t *testing.T, n int, addr string, do func(*attacker) error) []*attacker {
	t.Helper()
	var mu sync.Mutex
	var list []*attacker
	err := inParallel(n/50, func(int) error {
		from := h.source()
		for range 50 {
			a, err := dialFrom(from, addr)
			if err != nil {
				return err
			}
			mu.Lock()
			list = append(list, a)
			mu.Unlock()
			if do == nil {
				continue
			}
			if err := do(a); err != nil {
				return err
			}
		}
		return nil
	})
	t.Cleanup(func() {
		for _, a := range list {
			a.Close()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// idleUnbound opens 2,000 connections that never bind. Another client must still be able to
// bind. The node must close the idle connections at bind_timeout.
func idleUnbound(t *testing.T, h *attackTarget) {
	list := h.openConnections(t, 2000, h.addr, nil)
	if err := h.attackAs(t, "mark", smpp.Transceiver).expectOpen(); err != nil {
		t.Error(err)
	}
	for _, a := range list {
		if err := a.expectClosed(); err != nil {
			t.Fatal(err)
		}
	}
}

// tooManyUnbound opens more unbound connections than the setting max_unbound allows. The node
// must refuse the excess. After the accepted connections have timed out, a new client must be
// able to bind.
func tooManyUnbound(t *testing.T, h *attackTarget) {
	before := h.refusals(t, "max_unbound")
	h.openConnections(t, 2900, h.addr, nil)
	h.eventually(t, "the node refuses connections above max_unbound", func() bool { return h.refusals(t, "max_unbound") > before })
	h.eventually(t, "a new connection can bind again", func() bool {
		a, err := dialFrom(h.source(), h.addr)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		return a.bind("mark", smpp.Transceiver) == nil
	})
}

func (h *attackTarget) refusals(t *testing.T, reason string) float64 {
	t.Helper()
	v, err := h.metricValues(fmt.Sprintf("smppbridge_smpp_refused_connections_total{reason=%q}", reason))
	if err != nil {
		t.Fatal(err)
	}
	return v[0]
}

// oneAddress checks that one address is limited to 100 unbound connections, and that other
// addresses can still bind.
func oneAddress(t *testing.T, h *attackTarget) {
	from := h.source()
	closed := 0
	for range 150 {
		a, err := dialFrom(from, h.addr)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		if err := a.send(1, &smpp.EnquireLink{}); err != nil {
			closed++
			continue
		}
		if err := a.expect(answer{smpp.EnquireLinkRespID, 0, 1}); isClosed(err) {
			closed++
		} else if err != nil {
			t.Fatal(err)
		}
	}
	if closed != 50 {
		t.Errorf("closed connections = %d of 150, want 50", closed)
	}
	if err := h.attackAs(t, "mark", smpp.Transceiver).expectOpen(); err != nil {
		t.Error(err)
	}
}

// stalledHandshakes opens 300 connections to the TLS port, and sends at most six bytes of a
// handshake on each. Another client must still be able to bind over TLS.
func stalledHandshakes(t *testing.T, h *attackTarget) {
	for i, a := range h.openConnections(t, 300, h.tls, nil) {
		// A closed connection is not a failure. On a busy machine, the first connections may
		// time out before the last ones are open.
		if err := a.raw([]byte("\x16\x03\x01\x00\x80\x01")[:i%7]); err != nil && !isClosed(err) {
			t.Fatal(err)
		}
		defer func() {
			if err := a.drain(); err != nil {
				t.Error(err)
			}
		}()
	}
	a := h.overTLS(t)
	err := a.bind("mark", smpp.Transceiver)
	if err == nil {
		err = a.expectOpen()
	}
	if err != nil {
		t.Error(err)
	}
}

// maxIdleSessionKiB is the maximum heap and stack memory that an idle bound session may use.
const maxIdleSessionKiB = 64

// idleBound opens 2,000 bound sessions. Each must use little memory and get a response to
// enquire_link. The test then resets the connections, and the node must free the sessions'
// resources.
func idleBound(t *testing.T, h *attackTarget) {
	before := h.settle(t)
	list := h.openConnections(t, 2000, h.addr, func(a *attacker) error { return a.bind("mob", smpp.Transceiver) })
	h.collect(t)
	during, err := h.usage()
	if err != nil {
		t.Fatal(err)
	}
	each := (during.memory() - before.memory()) * 1024 / 2000
	t.Logf("per session: %.1f KiB, %.1f goroutines", each, (during.goroutines-before.goroutines)/2000)
	if each > maxIdleSessionKiB || during.connections < 2000 {
		t.Errorf("connections = %.0f (want at least 2000), memory per connection = %.1f KiB (want at most %d KiB)", during.connections, each, maxIdleSessionKiB)
	}
	if err := inParallel(40, func(i int) error {
		for _, a := range list[i*50 : i*50+50] {
			if err := a.expectOpen(); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	for _, a := range list {
		if tcp, ok := a.Conn.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0)
		}
		a.Close()
	}
	h.eventually(t, "the sessions' resources are freed", func() bool {
		u, err := h.usage()
		return err == nil && u.connections <= 1 && u.goroutines <= before.goroutines+20
	})
}
