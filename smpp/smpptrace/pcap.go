package smpptrace

import (
	"encoding/binary"
	"io"
	"net/netip"
	"time"
)

// serverPort is SMPP's registered port. Trace files show this port even if the server listens
// on another one.
const serverPort = 2775

// Trace files use these placeholder addresses for the server, and for an ESME that has no IP
// address. The addresses are reserved for documentation (RFC 5737, RFC 3849).
var (
	server4        = netip.MustParseAddr("192.0.2.1")
	server6        = netip.MustParseAddr("2001:db8::1")
	unknownClient4 = netip.MustParseAddr("198.51.100.1")
)

const (
	pcapMagic   = 0xA1B2C3D4 // selects the pcap format with microsecond timestamps
	pcapSnapLen = 1 << 18
	linkTypeRaw = 101 // a packet begins with its IP header

	fileHeadLen   = 24
	packetHeadLen = 16
	tcpHeadLen    = 20
	maxSegment    = 32 << 10 // maximum TCP payload, well below the IP packet limit
	maxFlows      = 4096
)

// The TCP flags that trace files use.
const (
	flagSYN = 0x02
	flagPSH = 0x08
	flagACK = 0x10
)

// A flow is the synthetic TCP connection that represents one session.
type flow struct {
	client, server       netip.AddrPort
	clientNext, sentNext uint32 // next TCP sequence numbers of the ESME and of the server
}

// A pcap writes PDUs to a capture file as TCP segments. Each TCP stream has a handshake and
// continuous sequence numbers, so Wireshark reassembles it without warnings.
type pcap struct {
	w     io.Writer
	limit int64 // maximum file size in bytes
	size  int64
	flows map[uint64]*flow // keyed by session ID
	isn   uint32           // initial sequence number of the latest flow
	buf   []byte
}

func newPcap(w io.Writer, limit int64) (*pcap, error) {
	p := &pcap{w: w, limit: limit, flows: make(map[uint64]*flow)}
	le := binary.LittleEndian
	b := le.AppendUint32(nil, pcapMagic)
	b = le.AppendUint16(b, 2)
	b = le.AppendUint16(b, 4)
	b = le.AppendUint64(b, 0)
	b = le.AppendUint32(b, pcapSnapLen)
	b = le.AppendUint32(b, linkTypeRaw)
	n, err := w.Write(b)
	p.size = int64(n)
	return p, err
}

// noteRoom is the number of bytes reserved for the summary at the end of the file.
const noteRoom = 1 << 10

// write writes one PDU. If the PDU would make the file too large, nothing is written and ok is
// false.
func (p *pcap) write(r *record, pdu []byte) (ok bool, err error) {
	f := p.flows[r.session]
	p.buf = p.buf[:0]
	if f == nil {
		f = p.open(r)
	}
	client, sent := f.clientNext, f.sentNext
	for len(pdu) > 0 {
		segment := pdu[:min(len(pdu), maxSegment)]
		pdu = pdu[len(segment):]
		if r.sent {
			p.segment(r.time(), f.server, f.client, tcp{sent, client, flagPSH | flagACK, segment})
			sent += uint32(len(segment))
		} else {
			p.segment(r.time(), f.client, f.server, tcp{client, sent, flagPSH | flagACK, segment})
			client += uint32(len(segment))
		}
	}
	if p.size+int64(len(p.buf))+noteRoom > p.limit {
		return false, nil
	}
	f.clientNext, f.sentNext = client, sent
	p.flows[r.session] = f
	return true, p.flush()
}

func (p *pcap) flush() error {
	n, err := p.w.Write(p.buf)
	p.size += int64(n)
	return err
}

// open starts a flow with a TCP handshake. To limit memory use, all flows are forgotten when
// there are maxFlows of them. A session that is still active then gets a new flow with its next
// PDU.
func (p *pcap) open(r *record) *flow {
	if len(p.flows) >= maxFlows {
		clear(p.flows)
	}
	f := &flow{client: r.remote(), server: netip.AddrPortFrom(server4, serverPort)}
	if f.client.Addr().Is6() {
		f.server = netip.AddrPortFrom(server6, serverPort)
	}
	// A new initial sequence number lets Wireshark distinguish connections that use the same
	// port.
	p.isn += 0x00010001
	f.clientNext, f.sentNext = p.isn+1, p.isn+0x7F000001
	p.segment(r.time(), f.client, f.server, tcp{f.clientNext - 1, 0, flagSYN, nil})
	p.segment(r.time(), f.server, f.client, tcp{f.sentNext - 1, f.clientNext, flagSYN | flagACK, nil})
	p.segment(r.time(), f.client, f.server, tcp{f.clientNext, f.sentNext, flagACK, nil})
	return f
}

// note writes a line of text as a syslog packet (RFC 5426), so that Wireshark shows it in the
// packet list.
func (p *pcap) note(at time.Time, line string) error {
	line = "<14>" + line
	line = line[:min(len(line), noteRoom-packetHeadLen-28)]
	here := netip.AddrPortFrom(server4, 514)
	udp := binary.BigEndian.AppendUint16(nil, here.Port())
	udp = binary.BigEndian.AppendUint16(udp, here.Port())
	udp = binary.BigEndian.AppendUint16(udp, uint16(8+len(line)))
	udp = binary.BigEndian.AppendUint16(udp, 0) // Over IPv4, a zero UDP checksum means "no checksum" (RFC 768).
	p.buf = p.packet(p.buf[:0], at, ip{here.Addr(), here.Addr(), 17, len(udp) + len(line)})
	p.buf = append(append(p.buf, udp...), line...)
	return p.flush()
}

// tcp holds the variable fields of a TCP segment.
type tcp struct {
	seq, ack uint32
	flags    byte
	payload  []byte
}

// segment appends a packet with a TCP segment to buf.
func (p *pcap) segment(at time.Time, from, to netip.AddrPort, t tcp) {
	const protocol = 6
	be := binary.BigEndian
	length := tcpHeadLen + len(t.payload)
	b := p.packet(p.buf, at, ip{from.Addr(), to.Addr(), protocol, length})
	start := len(b)
	b = be.AppendUint16(b, from.Port())
	b = be.AppendUint16(b, to.Port())
	b = be.AppendUint32(b, t.seq)
	b = be.AppendUint32(b, t.ack)
	b = append(b, tcpHeadLen/4<<4, t.flags, 0xFF, 0xFF, 0, 0, 0, 0) // header length, flags, window, checksum, urgent pointer
	b = append(b, t.payload...)
	sum := sumOf(0, from.Addr().AsSlice())
	sum = sumOf(sum, to.Addr().AsSlice())
	sum = sumOf(sum+protocol+uint64(length), b[start:])
	be.PutUint16(b[start+16:], fold(sum))
	p.buf = b
}

// ip holds the variable fields of an IP header.
type ip struct {
	from, to netip.Addr
	protocol byte
	length   int // payload length
}

// packet appends the pcap record header and the IP header.
func (p *pcap) packet(b []byte, at time.Time, h ip) []byte {
	length := h.length + 20
	if h.from.Is6() {
		length = h.length + 40
	}
	le, be := binary.LittleEndian, binary.BigEndian
	micros := at.UnixMicro()
	b = le.AppendUint32(b, uint32(micros/1e6))
	b = le.AppendUint32(b, uint32(micros%1e6))
	b = le.AppendUint32(b, uint32(length))
	b = le.AppendUint32(b, uint32(length))
	if h.from.Is6() {
		b = append(b, 6<<4, 0, 0, 0)
		b = be.AppendUint16(b, uint16(h.length))
		b = append(b, h.protocol, 64)
		b = append(b, h.from.AsSlice()...)
		return append(b, h.to.AsSlice()...)
	}
	start := len(b)
	b = append(b, 4<<4|5, 0)
	b = be.AppendUint16(b, uint16(length))
	b = append(b, 0, 0, 0x40, 0, 64, h.protocol, 0, 0) // id, "don't fragment" flag, TTL, protocol, checksum
	b = append(b, h.from.AsSlice()...)
	b = append(b, h.to.AsSlice()...)
	be.PutUint16(b[start+10:], fold(sumOf(0, b[start:])))
	return b
}

// sumOf adds b to the sum of an Internet checksum (RFC 1071).
func sumOf(sum uint64, b []byte) uint64 {
	for len(b) >= 4 {
		sum += uint64(binary.BigEndian.Uint32(b))
		b = b[4:]
	}
	if len(b) >= 2 {
		sum += uint64(binary.BigEndian.Uint16(b))
		b = b[2:]
	}
	if len(b) == 1 {
		sum += uint64(b[0]) << 8
	}
	return sum
}

func fold(sum uint64) uint16 {
	for sum > 0xFFFF {
		sum = sum>>16 + sum&0xFFFF
	}
	return ^uint16(sum)
}
