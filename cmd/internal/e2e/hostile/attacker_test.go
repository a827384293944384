package hostile

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/smpp"
)

// attackTimeout is the maximum time that an attacker waits for the node to react.
const attackTimeout = 30 * time.Second

// An attacker is a connection that can send arbitrary bytes. Its methods return errors instead
// of failing the test, so any goroutine can call them.
type attacker struct {
	net.Conn
	r *smpp.Reader
}

// source returns a new loopback IP address to connect from. The node may lock out an address
// after failed binds, so test cases must not share addresses.
func (h *attackTarget) source() net.IP {
	n := h.sources.Add(1)
	return net.IPv4(127, byte(16+n>>16), byte(n>>8), byte(n))
}

func dialFrom(from net.IP, addr string) (*attacker, error) {
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: from}, Timeout: attackTimeout}
	conn, err := d.Dial("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to the node: %w", err)
	}
	return attackOn(conn), nil
}

func attackOn(conn net.Conn) *attacker {
	return &attacker{conn, smpp.NewReader(conn, smpp.MaxPDU)}
}

// attack opens a connection and closes it when the test ends.
func (h *attackTarget) attack(t *testing.T) *attacker {
	t.Helper()
	a, err := dialFrom(h.source(), h.addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close() })
	return a
}

// attackAs is like attack, but also binds.
func (h *attackTarget) attackAs(t *testing.T, account string, typ smpp.BindType) *attacker {
	t.Helper()
	a := h.attack(t)
	if err := a.bind(account, typ); err != nil {
		t.Fatal(err)
	}
	return a
}

func bindOf(account string, typ smpp.BindType) *smpp.Bind {
	return &smpp.Bind{Type: typ, SystemID: account, Password: password, InterfaceVersion: 0x34}
}

func (a *attacker) bind(account string, typ smpp.BindType) error {
	if err := a.send(0x7000, bindOf(account, typ)); err != nil {
		return err
	}
	h, _, err := a.next()
	if err == nil && h.Status != smpp.StatusOK {
		err = fmt.Errorf("bind as %s: %v", account, h.Status)
	}
	return err
}

func (a *attacker) send(seq uint32, p smpp.PDU) error { return a.raw(smpp.Append(nil, 0, seq, p)) }

func (a *attacker) raw(b []byte) error {
	if err := a.SetWriteDeadline(time.Now().Add(attackTimeout)); err != nil {
		return err
	}
	_, err := a.Write(b)
	return err
}

// next returns the next PDU. It answers and skips deliver_sm and enquire_link.
func (a *attacker) next() (smpp.Header, []byte, error) {
	for {
		if err := a.SetReadDeadline(time.Now().Add(attackTimeout)); err != nil {
			return smpp.Header{}, nil, err
		}
		h, body, err := a.r.Next()
		if err != nil {
			return h, nil, err
		}
		// A response fails if the attack has closed its sending side. The next read shows what the node does then.
		switch h.ID {
		case smpp.DeliverSMID:
			_ = a.send(h.Sequence, &smpp.DeliverSMResp{})
		case smpp.EnquireLinkID:
			_ = a.send(h.Sequence, &smpp.EnquireLinkResp{})
		default:
			return h, body, nil
		}
	}
}

// An answer is an expected response.
type answer struct {
	id  smpp.CommandID
	st  smpp.Status
	seq uint32
}

func (a answer) String() string { return fmt.Sprintf("%v %v %d", a.id, a.st, a.seq) }

// expect reads the wanted responses, in any order.
func (a *attacker) expect(want ...answer) error {
	var got []answer
	for range want {
		h, _, err := a.next()
		if err != nil {
			return fmt.Errorf("got the responses %v and then the error %w; want the responses %v", got, err, want)
		}
		got = append(got, answer{h.ID, h.Status, h.Sequence})
	}
	want = slices.Clone(want)
	order := func(a, b answer) int {
		return cmp.Or(cmp.Compare(a.seq, b.seq), cmp.Compare(a.id, b.id), cmp.Compare(a.st, b.st))
	}
	slices.SortFunc(got, order)
	slices.SortFunc(want, order)
	if !slices.Equal(got, want) {
		return fmt.Errorf("responses = %v, want %v", got, want)
	}
	return nil
}

// expectOpen checks that the session is still open and has no unread responses.
func (a *attacker) expectOpen() error {
	const seq = 0x0FFFFFFF
	if err := a.send(seq, &smpp.EnquireLink{}); err != nil {
		return err
	}
	return a.expect(answer{smpp.EnquireLinkRespID, 0, seq})
}

// expectClosed checks that the node closes the connection without another response.
func (a *attacker) expectClosed() error {
	h, _, err := a.next()
	switch {
	case err == nil:
		return fmt.Errorf("got %v %v, want a closed connection", h.ID, h.Status)
	case isClosed(err):
		return nil
	}
	return fmt.Errorf("read error = %w, want a closed connection", err)
}

// drain reads until the node closes the connection.
func (a *attacker) drain() error {
	if err := a.SetReadDeadline(time.Now().Add(attackTimeout)); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, a.Conn); err != nil && !isClosed(err) {
		return fmt.Errorf("read error = %w, want a closed connection", err)
	}
	return nil
}

func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) ||
		errors.Is(err, syscall.EPIPE)
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// reset closes the connection with a RST.
func (a *attacker) reset() {
	if tcp, ok := a.Conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	a.Close()
}

// A row is a test case for one connection: the bytes to send and the expected responses.
type row struct {
	name   string
	as     smpp.BindType // bind type, or 0 to stay unbound
	send   []byte
	drip   bool // send one byte at a time
	want   []answer
	ends   bool // the node must disconnect after the responses
	hangUp bool // the attacker half-closes the connection after the responses
}

func (r row) play(t *testing.T, h *attackTarget) {
	a := h.attack(t)
	if r.as != 0 {
		if err := a.bind("mark", r.as); err != nil {
			t.Fatal(err)
		}
	}
	size := len(r.send)
	if r.drip {
		size = 1
	}
	for b := r.send; len(b) > 0; b = b[min(size, len(b)):] {
		if err := a.raw(b[:min(size, len(b))]); err != nil && !isClosed(err) {
			t.Fatalf("send: %v", err)
		}
	}
	err := a.expect(r.want...)
	if r.hangUp && err == nil {
		err = a.Conn.(*net.TCPConn).CloseWrite()
	}
	switch {
	case err != nil:
	case r.ends || r.hangUp:
		err = a.expectClosed()
	default:
		err = a.expectOpen()
	}
	if err != nil {
		t.Error(err)
	}
}

func casesOf(rows []row) []hostileCase {
	list := make([]hostileCase, len(rows))
	for i, r := range rows {
		list[i] = hostileCase{r.name, r.play}
	}
	return list
}

// variants returns a test that sends n variants of a PDU in one session. build(i) must return a
// PDU with sequence_number i. The function check must accept every response, and the session
// must stay open.
func variants(n uint32, build func(i uint32) []byte, check func(i uint32, h smpp.Header) bool) func(*testing.T, *attackTarget) {
	return func(t *testing.T, h *attackTarget) {
		a := h.attackAs(t, "mark", smpp.Transceiver)
		sent := make(chan error, 1)
		go func() {
			for i := range n {
				if err := a.raw(build(i)); err != nil {
					sent <- err
					return
				}
			}
			sent <- nil
		}()
		seen := make([]bool, n)
		for range n {
			hd, _, err := a.next()
			if err != nil {
				t.Fatal(err)
			}
			if hd.Sequence >= n || seen[hd.Sequence] {
				t.Fatalf("%v %v has the unknown or repeated sequence_number %d", hd.ID, hd.Status, hd.Sequence)
			}
			seen[hd.Sequence] = true
			if !check(hd.Sequence, hd) {
				t.Errorf("variant %d: unexpected response %v %v", hd.Sequence, hd.ID, hd.Status)
			}
		}
		if err := <-sent; err != nil {
			t.Error(err)
		}
		if err := a.expectOpen(); err != nil {
			t.Error(err)
		}
	}
}

// statusesOf returns a check that accepts only the listed statuses.
func statusesOf(list ...smpp.Status) func(uint32, smpp.Header) bool {
	return func(_ uint32, h smpp.Header) bool { return slices.Contains(list, h.Status) }
}

func encodePDU(seq uint32, p smpp.PDU) []byte { return smpp.Append(nil, 0, seq, p) }

// pduOf builds a PDU with an arbitrary header.
func pduOf(length uint32, id smpp.CommandID, seq uint32, body string) []byte {
	b := binary.BigEndian.AppendUint32(nil, length)
	b = binary.BigEndian.AppendUint32(b, uint32(id))
	b = binary.BigEndian.AppendUint32(b, 0)
	b = binary.BigEndian.AppendUint32(b, seq)
	return append(b, body...)
}

// withBody builds a PDU with an arbitrary body and the correct length.
func withBody(id smpp.CommandID, seq uint32, body string) []byte {
	return pduOf(uint32(16+len(body)), id, seq, body)
}

// validSubmit builds a valid submit_sm and then applies the changes.
func validSubmit(change ...func(*smpp.SubmitSM)) *smpp.SubmitSM {
	m := &smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: "13700000000", ShortMessage: "private"}
	for _, f := range change {
		f(m)
	}
	return m
}

func join(list ...[]byte) []byte { return slices.Concat(list...) }

func submitted(seq uint32, st smpp.Status) answer { return answer{smpp.SubmitSMRespID, st, seq} }

func nacked(seq uint32, st smpp.Status) answer { return answer{smpp.GenericNackID, st, seq} }

// inParallel runs f in n goroutines and returns the first error.
func inParallel(n int, f func(i int) error) error {
	errs := make(chan error, n)
	for i := range n {
		go func() { errs <- f(i) }()
	}
	var first error
	for range n {
		if err := <-errs; err != nil && first == nil {
			first = err
		}
	}
	return first
}

func repeat(n int, b []byte) []byte { return []byte(strings.Repeat(string(b), n)) }

// extend renews the connection's deadline.
func (a *attacker) extend() error { return a.SetDeadline(time.Now().Add(attackTimeout)) }
