package hostile

import (
	"fmt"
	"net"
	"testing"
	"time"

	"smppbridge/smpp"
)

// slowCases returns cases with slow ESMEs.
func slowCases() []hostileCase {
	// At ten bytes per second, this PDU is still incomplete when bind_timeout expires.
	bind := withBody(smpp.BindTransceiverID, 1, string(repeat(900, []byte("x"))))
	return []hostileCase{
		together("cases that wait for a timeout",
			hostileCase{"incomplete binds", trickle("plain", bind)},
			hostileCase{"incomplete TLS ClientHellos", trickle("TLS", []byte("\x16\x03\x01\x02\x00\x01\x00\x01\xFC\x03\x03"+string(repeat(500, []byte("x")))))},
			hostileCase{"no answer to enquire_link", silent},
		),
		{"incomplete PDUs of 60 KiB", unfinished},
		{"receipts that are not read", unreadReceipts},
		{"answers read octet by octet", readSlowly},
		{"stalls after a full window", stalled},
	}
}

// bufferLimitCases returns test cases that exceed max_buffered. These cases must run last. They
// leave garbage in the node's heap, which would distort later memory checks.
func bufferLimitCases() []hostileCase {
	return []hostileCase{{"unfinished PDUs above max_buffered", long(exceedBufferLimit)}}
}

// trickle opens 50 connections and sends one byte on each every 100 ms. The node must close the
// connections at bind_timeout, although bytes keep arriving.
func trickle(to string, b []byte) func(*testing.T, *attackTarget) {
	return func(t *testing.T, h *attackTarget) {
		addr := map[string]string{"plain": h.addr, "TLS": h.tls}[to]
		began := time.Now()
		err := inParallel(50, func(int) error {
			a, err := dialFrom(h.source(), addr)
			if err != nil {
				return err
			}
			defer a.Close()
			ticker := time.NewTicker(100 * time.Millisecond)
			defer ticker.Stop()
			ended := make(chan error, 1)
			go func() { ended <- a.drain() }()
			for i := 0; ; i = min(i+1, len(b)-2) {
				select {
				case err := <-ended:
					return err
				case <-ticker.C:
					// Write errors are ignored, because a.drain detects the closed connection.
					_, _ = a.Write(b[i : i+1])
				}
			}
		})
		if took := time.Since(began); err != nil || took < time.Second {
			t.Errorf("connections closed after %v, error = %v; want at least 1s and no error", took, err)
		}
	}
}

// In the case "unfinished", 50 ESMEs stop sending in the middle of a long PDU. They later send
// the rest, and each must get a response.
func unfinished(t *testing.T, h *attackTarget) {
	b := withBody(smpp.EnquireLinkID, 5, string(repeat(60<<10, []byte("x"))))
	var sessions []*attacker
	for range 50 {
		a := h.attackAs(t, "mark", smpp.Transceiver)
		if err := a.raw(b[:len(b)-1]); err != nil {
			t.Fatal(err)
		}
		sessions = append(sessions, a)
	}
	h.healthy.await(t, 30)
	for _, a := range sessions {
		if err := a.raw(b[len(b)-1:]); err != nil {
			t.Fatal(err)
		}
		if err := a.expect(answer{smpp.EnquireLinkRespID, 0, 5}); err != nil {
			t.Fatal(err)
		}
	}
}

// exceedBufferLimit makes 800 sessions stop in the middle of a 72 KiB PDU. Each session then
// needs a 128 KiB buffer. The total exceeds max_buffered, so the node must close some sessions.
// The node checks the limit only four times a second, so the test polls for the result.
func exceedBufferLimit(t *testing.T, h *attackTarget) {
	const sessions = 800
	b := withBody(smpp.EnquireLinkID, 5, string(repeat(smpp.MaxPDU-16, []byte("x"))))
	before := h.endedSessions(t, "buffer_limit")
	list := h.openConnections(t, sessions, h.addr, func(a *attacker) error {
		if err := a.bind("mob", smpp.Transceiver); err != nil {
			return err
		}
		if err := a.raw(b[:len(b)-1]); err != nil && !isClosed(err) {
			return err
		}
		return nil
	})
	h.eventually(t, "the remaining sessions fit in max_buffered", func() bool {
		v, err := h.metricValues("smppbridge_smpp_buffered_bytes")
		return err == nil && v[0] <= 64<<20 && h.endedSessions(t, "buffer_limit") > before
	})
	h.healthy.await(t, minSamples)
	cut := h.endedSessions(t, "buffer_limit") - before
	if cut < 200 || cut > 500 { // max_buffered has room for 512 of the 800 sessions.
		t.Errorf("closed sessions = %v of %d, want 200 to 500", cut, sessions)
	}
	left := 0
	for _, a := range list {
		if a.raw(b[len(b)-1:]) == nil && a.expect(answer{smpp.EnquireLinkRespID, 0, 5}) == nil {
			left++
		}
	}
	if left+int(cut) != sessions {
		t.Errorf("closed sessions = %v, working sessions = %d; want %d in total", cut, left, sessions)
	}
}

// In unreadReceipts, an ESME requests receipts but never reads them. This must not block other
// sessions. The account's next session must get the receipts.
func unreadReceipts(t *testing.T, h *attackTarget) {
	const n = 300
	a := h.attackAs(t, "lazy", smpp.Transceiver)
	if err := a.Conn.(*net.TCPConn).SetReadBuffer(4096); err != nil {
		t.Fatal(err)
	}
	if err := a.submitForReceipts(n); err != nil {
		t.Fatal(err)
	}
	h.healthy.await(t, 50)
	a.reset()
	b := h.attackAs(t, "lazy", smpp.Receiver)
	if err := b.receipts(n, 0, func(seq uint32, _ int) error {
		return b.raw(smpp.Append(nil, 0, seq, &smpp.DeliverSMResp{}))
	}); err != nil {
		t.Error(err)
	}
}

// readSlowly reads many responses one byte at a time. The session must stay open.
func readSlowly(t *testing.T, h *attackTarget) {
	a := h.attackAs(t, "mark", smpp.Transmitter) // A receipt of an earlier case would upset the count of bytes.
	if err := a.raw(repeat(200, encodePDU(1, &smpp.EnquireLink{}))); err != nil {
		t.Fatal(err)
	}
	if err := a.extend(); err != nil {
		t.Fatal(err)
	}
	one := make([]byte, 1)
	for i := range 200 * 16 {
		if _, err := a.Read(one); err != nil {
			t.Fatalf("read failed after %d bytes: %v", i, err)
		}
	}
	if err := a.expectOpen(); err != nil {
		t.Error(err)
	}
}

// The case "silent" checks that the node closes 20 sessions that ignore enquire_link.
func silent(t *testing.T, h *attackTarget) {
	began := time.Now()
	err := inParallel(20, func(int) error {
		a, err := dialFrom(h.source(), h.addr)
		if err != nil {
			return err
		}
		defer a.Close()
		if err := a.bind("deaf", smpp.Transmitter); err != nil {
			return err
		}
		return a.drain()
	})
	if took := time.Since(began); err != nil || took < time.Second {
		t.Errorf("connections closed after %v, error = %v; want at least 1s and no error", took, err)
	}
}

// The case "stalled" fills the session's window with submits and stops in the middle of the
// next PDU. The complete submits must still get their responses.
func stalled(t *testing.T, h *attackTarget) {
	a := h.attackAs(t, "mark", smpp.Transmitter)
	if err := a.raw(join(repeat(1000, encodePDU(1, validSubmit())), encodePDU(2, validSubmit())[:17])); err != nil {
		t.Fatal(err)
	}
	for i := range 1000 {
		if err := a.expect(submitted(1, 0)); err != nil {
			t.Fatal(fmt.Errorf("answer %d: %w", i, err))
		}
	}
}
