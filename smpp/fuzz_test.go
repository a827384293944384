package smpp

import (
	"bytes"
	"context"
	"io"
	"net"
	"reflect"
	"testing"
	"time"
)

// FuzzDecode checks that decoders never panic and that every error has an SMPP status. A
// decoded PDU must also survive an encode/decode round trip unchanged.
func FuzzDecode(f *testing.F) {
	for _, s := range samples {
		f.Add(uint32(s.pdu.CommandID()), fromHex(f, s.body))
	}
	f.Add(uint32(SubmitSMID), fromHex(f, "00 0000 00 0000 00 000000 00 00 00000000 01 41 00 1400 0001 42"))
	f.Add(uint32(SubmitSMID), append(fromHex(f, "00 0000 00 0000 00 400000 00 00 00000800 08"), "\x05\x00\x03\x2A\x03\x02\x00A"...))
	f.Add(uint32(BindTransmitterID), []byte("a\x00b\x00\x34\x00\x00\x00"))
	f.Add(uint32(SubmitMultiID), fromHex(f, "00 0000 00 fe 01 0101 3100 02 6100 03"))
	f.Add(uint32(SubmitMultiID), fromHex(f, "00 0000 00 01 02 00 000000 00 00 00000000 01 41"))
	f.Add(uint32(SubmitMultiRespID), fromHex(f, "00 ff 0101 3100 0000000b"))
	f.Add(uint32(DataSMID), fromHex(f, "00 0000 00 0000 00 00 00 00 0017 0004 ffffffff 0424 0001 41"))
	f.Add(uint32(CancelSMID), fromHex(f, "00 00 0000 00 0000 00 1400 0000"))
	f.Add(uint32(QuerySMID), fromHex(f, "00 0000 00 00"))
	f.Fuzz(func(t *testing.T, id uint32, body []byte) {
		p, err := Decode(Header{ID: CommandID(id)}, body)
		if err != nil {
			if StatusOf(err, StatusOK) == StatusOK {
				t.Fatalf("the error has no SMPP status: %v", err)
			}
			return
		}
		once := p.AppendBody(nil)
		back, err := Decode(Header{ID: CommandID(id)}, once)
		if err != nil || !reflect.DeepEqual(p, back) {
			t.Fatalf("%s: first decoding = %+v, second decoding = %+v (error %v); want them equal", CommandID(id), p, back, err)
		}
		if twice := back.AppendBody(nil); !bytes.Equal(once, twice) {
			t.Fatalf("%s: first encoding = %x, second encoding = %x; want them equal", CommandID(id), once, twice)
		}
		if c, ok := p.(interface{ Check() error }); ok && c.Check() != nil {
			t.Fatalf("Check of a decoded PDU = %v, want nil", c.Check())
		}
		switch m := p.(type) {
		case *SubmitSM:
			readAll(t, m)
		case *DataSM:
			if sub, err := m.Submit(); err == nil {
				readAll(t, &sub)
			} else if StatusOf(err, StatusOK) == StatusOK {
				t.Fatalf("the error has no SMPP status: %v", err)
			}
		}
	})
}

// readAll parses the fields of a submit_sm, as a backend does.
func readAll(t *testing.T, m *SubmitSM) {
	now := time.Unix(1700000000, 0)
	_, _ = m.Expiry(now)
	_, _ = m.Schedule(now)
	_, _ = ParseReceipt(m.ShortMessage, time.UTC)
	c, payload, ok, err := m.SegmentIn(AlphabetGSM7)
	if ok && (c.Total < 2 || c.Seq < 1 || c.Seq > c.Total || err != nil) {
		t.Fatalf("Segment = %+v, error %v; want a valid part and no error", c, err)
	}
	for a := AlphabetGSM7; a < alphabets; a++ {
		if text, err := DecodeText(m.DataCoding, a, payload); err == nil {
			checkRoundTrip(t, m.DataCoding, a, text)
		}
	}
}

// fuzzBackend answers every request and sends a deliver_sm for each submit_sm. Two values of
// destination_addr are special: "1" closes the session, and "2" gets two responses.
type fuzzBackend struct{ instantBackend }

func (fuzzBackend) Handle(s *Session, r Request, p PDU) {
	switch m := p.(type) {
	case *SubmitMulti:
		resp := &SubmitMultiResp{MessageID: m.Message.SourceAddr, TLVs: m.Message.TLVs}
		for _, d := range m.Destinations {
			resp.Failed = append(resp.Failed, Unsuccess{d.TON, d.NPI, d.Addr, StatusInvDstAdr})
		}
		s.RespondPDU(r, StatusOK, resp, uint64(r.Sequence))
	case *QuerySM:
		s.RespondPDU(r, StatusOK, &QuerySMResp{MessageID: m.MessageID}, 0)
	default:
		s.Respond(r, StatusInvCmdID, "", 0)
	}
}

func (fuzzBackend) SubmitSM(s *Session, r Request, m *SubmitSM) {
	switch m.DestinationAddr {
	case "1":
		s.Close(io.ErrUnexpectedEOF)
	case "2":
		s.Respond(r, StatusOK, "1", 1)
		s.Respond(r, StatusOK, "1", 2) // The second response is intentional.
		return
	}
	s.Respond(r, StatusOK, m.SourceAddr, uint64(r.Sequence))
	_ = s.DeliverSM((*DeliverSM)(m), func(Status, error) { _ = s.DeliverSM(&DeliverSM{}, func(Status, error) {}) })
}

// FuzzSession checks that no input makes a session panic or hang. The session must end when its
// connection closes.
func FuzzSession(f *testing.F) {
	bind := Append(nil, StatusOK, 1, &Bind{Type: Transceiver, SystemID: "a"})
	addSessions(f, bind)
	conns := make(chan net.Conn)
	l := &pipeListener{conns: conns, closed: make(chan struct{})}
	srv := NewServer(Config{}, fuzzBackend{})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- srv.Serve(ctx, l) }()
	f.Cleanup(func() { cancel(); <-done })

	f.Fuzz(func(t *testing.T, bound bool, octets []byte) {
		ours, theirs := net.Pipe()
		conns <- theirs
		read := make(chan struct{})
		go func() { _, _ = io.Copy(io.Discard, ours); close(read) }()
		if bound {
			octets = append(bytes.Clone(bind), octets...)
		}
		if err := ours.SetWriteDeadline(time.Now().Add(5 * time.Second)); err != nil {
			t.Fatal(err)
		}
		// Ignore write errors, because the server may close the session before reading all
		// input.
		_, _ = ours.Write(octets)
		ours.Close()
		<-read
		for start := time.Now(); srv.Sessions() > 0; {
			if time.Since(start) > 10*time.Second {
				t.Fatal("the session still exists 10s after its connection was closed")
			}
			<-time.After(10 * time.Microsecond)
		}
	})
}

// addSessions adds the seed inputs of FuzzSession.
func addSessions(f *testing.F, bind []byte) {
	f.Add(false, []byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add(false, bind)
	f.Add(true, bind)
	var all []byte
	for _, s := range samples {
		pdu := Append(nil, StatusOK, firstSequence, s.pdu)
		f.Add(true, pdu)
		all = append(all, pdu...)
	}
	f.Add(true, all)
	for _, version := range []byte{0x33, 0x50} {
		other := Append(nil, StatusOK, 1, &Bind{Type: Transceiver, InterfaceVersion: version})
		f.Add(false, append(other, all...))
	}
	f.Add(true, fromHex(f, "0000000f"))
	for _, dest := range []string{"1", "2"} {
		f.Add(true, append(Append(nil, StatusOK, 5, &SubmitSM{DestinationAddr: dest}), all...))
	}
}

// A pipeListener accepts in-memory connections.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *pipeListener) Close() error   { close(l.closed); return nil }
func (l *pipeListener) Addr() net.Addr { return &net.UnixAddr{} }
