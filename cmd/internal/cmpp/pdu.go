// Package cmpp has the PDUs of China Mobile's CMPP 2.0 and 3.0, and a small client.
//
// A PDU has a header of 12 octets and fields of fixed width. Some widths depend on the version.
// Each type lists its fields once, in a method that both encodes and decodes them. The daemon's
// package cmppadapter translates these PDUs to SMPP.
package cmpp

import (
	"bufio"
	"crypto/md5"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// A Version selects the widths of the fields.
type Version byte

// The versions, as CONNECT names them.
const (
	V2 Version = 0x20
	V3 Version = 0x30
)

func (v Version) String() string { return fmt.Sprintf("%x.%x", byte(v)>>4, byte(v)&0xf) }

// A Command is the Command_Id of a PDU.
type Command uint32

// The commands between a client and a gateway. A response has its request's command plus Resp.
const (
	ConnectID    Command = 1
	TerminateID  Command = 2
	SubmitID     Command = 4
	DeliverID    Command = 5
	QueryID      Command = 6
	CancelID     Command = 7
	ActiveTestID Command = 8
	Resp         Command = 1 << 31
)

// Sizes of the protocol.
const (
	HeaderLen  = 12
	MaxNumbers = 100
	// MaxPDU is the longest SUBMIT that the fields of 3.0 can describe. A group of more than
	// MaxNumbers is thus read, and each of its numbers counts as refused.
	MaxPDU = 163 + 32*255 + 255
)

// Errors of Read and Decode.
var (
	// ErrFrame means that the stream cannot be read further.
	ErrFrame = errors.New("the length of a CMPP PDU is out of range")
	// ErrLength means that a body is shorter or longer than its fields.
	ErrLength = errors.New("the length of the PDU disagrees with its fields")
)

// A Header names a PDU.
type Header struct {
	Command  Command
	Sequence uint32
}

// Read returns the next PDU. The body is valid until the next read from r, whose buffer must hold
// MaxPDU octets. After ErrFrame, the wrong length is still in r.
func Read(r *bufio.Reader) (h Header, body []byte, err error) {
	b, err := r.Peek(4)
	if err != nil {
		return h, nil, err
	}
	n := binary.BigEndian.Uint32(b)
	if n < HeaderLen || n > MaxPDU {
		return h, nil, ErrFrame
	}
	if b, err = r.Peek(int(n)); err != nil {
		return h, nil, err
	}
	_, err = r.Discard(len(b))
	return Header{Command(binary.BigEndian.Uint32(b[4:])), binary.BigEndian.Uint32(b[8:])}, b[HeaderLen:], err
}

// A Body is the fields of a PDU after its header.
type Body interface{ walk(*codec) }

// Append appends a PDU to b. It cuts strings that are too long for their fields.
func Append(b []byte, v Version, h Header, body Body) []byte {
	c := codec{v: v, out: b}
	var length uint32
	number(&c, &length, 4)
	number(&c, &h.Command, 4)
	number(&c, &h.Sequence, 4)
	if body != nil {
		body.walk(&c)
	}
	binary.BigEndian.PutUint32(c.out[len(b):], uint32(len(c.out)-len(b)))
	return c.out
}

// Decode fills body from b. After ErrLength, the fields that b holds are set.
func Decode(b []byte, v Version, body Body) error {
	c := codec{v: v, reads: true, in: string(b)}
	if body.walk(&c); c.short || c.in != "" {
		return ErrLength
	}
	return nil
}

// A Connect logs a client in.
type Connect struct {
	Account       string
	Authenticator [md5.Size]byte
	Version       Version
	Timestamp     uint32 // MMDDhhmmss as a number
}

func (m *Connect) walk(c *codec) {
	c.text(&m.Account, 6)
	c.digest(&m.Authenticator)
	number(c, &m.Version, 1)
	number(c, &m.Timestamp, 4)
}

// Authenticator returns the authenticator of a Connect.
func Authenticator(account, secret string, timestamp uint32) [md5.Size]byte {
	return md5.Sum(fmt.Appendf(nil, "%s%s%s%010d", account, make([]byte, 9), secret, timestamp))
}

// ServerAuthenticator returns the authenticator with which a gateway accepts m.
func (m *Connect) ServerAuthenticator(v Version, secret string) [md5.Size]byte {
	return md5.Sum(fmt.Appendf(make([]byte, v.resultWidth()), "%s%s", m.Authenticator[:], secret))
}

// The values of ConnectResp.Status other than 0.
const (
	StatusMalformed = 1 + iota
	StatusAccount
	StatusSecret
	StatusVersion
	StatusOther
)

// A ConnectResp answers a Connect.
type ConnectResp struct {
	Status        uint32
	Authenticator [md5.Size]byte
	Version       Version
}

func (m *ConnectResp) walk(c *codec) {
	number(c, &m.Status, c.v.resultWidth())
	c.digest(&m.Authenticator)
	number(c, &m.Version, 1)
}

// The supported values of Msg_Fmt.
const (
	FormatASCII = 0
	FormatUCS2  = 8
	FormatGBK   = 15
)

// A Submit sends a text to some numbers. It omits the fields that the bridge ignores.
type Submit struct {
	Registered byte // Registered_Delivery
	UDHI       byte
	Format     byte
	ValidUntil string
	SendAt     string
	Source     string
	Numbers    []string
	Pseudonym  byte // Dest_terminal_type of 3.0
	Text       string
}

func (m *Submit) walk(c *codec) {
	c.skip(8) // Msg_Id
	one := byte(1)
	number(c, &one, 1) // Pk_total
	number(c, &one, 1) // Pk_number
	number(c, &m.Registered, 1)
	c.skip(1 + 10 + 1 + c.v.numberWidth() + c.v.typeWidth() + 1) // from Msg_level to TP_pId
	number(c, &m.UDHI, 1)
	number(c, &m.Format, 1)
	c.skip(6 + 2 + 6) // Msg_src, FeeType and FeeCode
	c.text(&m.ValidUntil, 17)
	c.text(&m.SendAt, 17)
	c.text(&m.Source, 21)
	count := byte(len(m.Numbers))
	if number(c, &count, 1); c.reads {
		m.Numbers = make([]string, min(int(count), len(c.in)/c.v.numberWidth()+1))
	}
	for i := range m.Numbers {
		c.text(&m.Numbers[i], c.v.numberWidth())
	}
	number(c, &m.Pseudonym, c.v.typeWidth())
	c.content(&m.Text)
	c.skip(c.v.tailWidth())
}

// The values of Response.Result other than 0. The standard leaves 100 to 199 to vendors. Some
// clients read a signed octet, so no value may exceed 127.
const (
	ResultMalformed   = 1
	ResultLength      = 4
	ResultTooLong     = 6
	ResultLater       = 8
	ResultSource      = 10
	ResultDestination = 13
	ResultNoTemplate  = 100
	ResultFormat      = 101
	ResultSendAt      = 102
	ResultValidUntil  = 103
	ResultBilling     = 104
	ResultOther       = 105
)

// A Response answers a Submit or a Deliver.
type Response struct {
	ID     MsgID
	Result uint32
}

func (m *Response) walk(c *codec) {
	number(c, &m.ID, 8)
	number(c, &m.Result, c.v.resultWidth())
}

// A Deliver carries a text from a phone, or a report.
type Deliver struct {
	ID     MsgID
	Dest   string
	UDHI   byte
	Format byte
	Phone  string
	Text   string
	Report *Report // nil for a text
}

// A Report is the final state of a message.
type Report struct {
	ID              MsgID
	Stat            string
	Submitted, Done string // YYMMDDhhmm
	Phone           string
	Err             uint32 // SMSC_sequence
}

func (m *Deliver) walk(c *codec) {
	number(c, &m.ID, 8)
	c.text(&m.Dest, 21)
	c.skip(10 + 1) // Service_Id and TP_pid
	number(c, &m.UDHI, 1)
	number(c, &m.Format, 1)
	c.text(&m.Phone, c.v.numberWidth())
	c.skip(c.v.typeWidth())
	var isReport byte
	if m.Report != nil {
		isReport = 1
	}
	if number(c, &isReport, 1); isReport == 0 {
		c.content(&m.Text)
	} else {
		if c.reads {
			m.Report = new(Report)
		}
		m.Report.walk(c)
	}
	c.skip(c.v.tailWidth())
}

func (m *Report) walk(c *codec) {
	length := byte(8 + 7 + 10 + 10 + c.v.numberWidth() + 4)
	number(c, &length, 1)
	number(c, &m.ID, 8)
	c.text(&m.Stat, 7)
	c.text(&m.Submitted, 10)
	c.text(&m.Done, 10)
	c.text(&m.Phone, c.v.numberWidth())
	number(c, &m.Err, 4)
}

// A Cancel withdraws a message that has not been sent.
type Cancel struct{ ID MsgID }

func (m *Cancel) walk(c *codec) { number(c, &m.ID, 8) }

// A CancelResp answers a Cancel.
type CancelResp struct{ Failed uint32 }

func (m *CancelResp) walk(c *codec) { number(c, &m.Failed, c.v.resultWidth()) }

// Raw is a body that is sent as it is.
type Raw string

func (m Raw) walk(c *codec) { c.out = append(c.out, m...) }

func (v Version) pick(v2, v3 int) int {
	if v == V3 {
		return v3
	}
	return v2
}

func (v Version) resultWidth() int { return v.pick(1, 4) }
func (v Version) numberWidth() int { return v.pick(21, 32) }
func (v Version) typeWidth() int   { return v.pick(0, 1) }
func (v Version) tailWidth() int   { return v.pick(8, 20) }

// A codec appends fields to out, or reads them from in.
type codec struct {
	v     Version
	out   []byte
	reads bool
	in    string
	short bool // a field was missing
}

// octets writes or reads a field, which is filled with zero octets.
func (c *codec) octets(s *string, width int) {
	if !c.reads {
		n := min(len(*s), width)
		c.out = append(append(c.out, (*s)[:n]...), make([]byte, width-n)...)
	} else if len(c.in) < width {
		c.in, c.short = "", true
	} else {
		*s, c.in = c.in[:width], c.in[width:]
	}
}

func (c *codec) skip(width int) { c.octets(new(string), width) }

// text is like octets, but removes the filling. Some clients fill with blanks, or at the front.
// Others leave old data behind the first zero.
func (c *codec) text(s *string, width int) {
	if c.octets(s, width); c.reads {
		value, _, _ := strings.Cut(strings.TrimLeft(*s, "\x00 "), "\x00")
		*s = strings.TrimRight(value, " ")
	}
}

func (c *codec) digest(d *[md5.Size]byte) {
	s := string(d[:])
	c.octets(&s, len(d))
	copy(d[:], s)
}

// content writes or reads a text with its length.
func (c *codec) content(s *string) {
	n := byte(min(len(*s), 255))
	number(c, &n, 1)
	c.octets(s, int(n))
}

func number[T ~uint8 | ~uint32 | ~uint64](c *codec, v *T, width int) {
	if !c.reads {
		for i := width - 1; i >= 0; i-- {
			c.out = append(c.out, byte(uint64(*v)>>(8*i)))
		}
		return
	}
	var s string
	var n uint64
	c.octets(&s, width)
	for i := range len(s) {
		n = n<<8 | uint64(s[i])
	}
	*v = T(n)
}
