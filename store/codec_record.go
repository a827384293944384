package store

import (
	"encoding/binary"
)

// statusSize is the size of an encoded Status. The size is fixed, so that updates do not force
// bbolt to split pages. Only the rare fields Earlier, Blocked and Partner make the record
// longer.
const statusSize = 9 + 7*8 + 1 + maxErr

// statusAttemptOffset is the position of Status.Attempt in the record.
const statusAttemptOffset = 9

// partnerSize is the encoded size of Status.Partner and Status.Decisive.
const partnerSize = 9

// repeatSize is the encoded size of Status.Earlier and Status.Blocked.
const repeatSize = 9

// The flags of a status.
const (
	statusCounted  = 1 << 0
	statusRefused  = 1 << 1
	statusHeld     = 1 << 2
	statusAlone    = 1 << 3
	statusBooked   = 1 << 4
	statusResent   = 1 << 5
	statusNoSecond = 1 << 6
	statusRepeat   = 1 << 7 // Earlier and Blocked follow the fixed fields
)

// stateHasPrints is added to the byte of Status.State if Status.Prints takes the place of Status.Whole,
// which only a part has. So the record keeps its size.
const stateHasPrints = 1 << 7

// stateHasLateReport is added likewise if Status.LateReportAt takes the place of Status.DueAt, which no
// final message has.
const stateHasLateReport = 1 << 6

// encodedState returns the State of an encoded Status, without decoding the rest.
func encodedState(b []byte) State { return State(b[0] &^ (stateHasPrints | stateHasLateReport)) }

func appendStatus(b []byte, s *Status) []byte {
	state, whole := byte(s.State), uint64(s.Whole)
	if s.Prints != (Prints{}) {
		state |= stateHasPrints
		whole = uint64(s.Prints.Text)<<32 | uint64(s.Prints.Params)
	}
	dueAt := s.DueAt
	if s.LateReportAt != 0 {
		state |= stateHasLateReport
		dueAt = s.LateReportAt
	}
	b = append(b, state, byte(s.Action), byte(s.Ending), s.Tries)
	var flags byte
	if s.Counted {
		flags |= statusCounted
	}
	if s.Refused {
		flags |= statusRefused
	}
	if s.Held {
		flags |= statusHeld
	}
	if s.Alone {
		flags |= statusAlone
	}
	if s.Booked {
		flags |= statusBooked
	}
	if s.Resent {
		flags |= statusResent
	}
	if s.NoSecond {
		flags |= statusNoSecond
	}
	if s.Earlier != 0 || s.Blocked {
		flags |= statusRepeat
	}
	b = append(b, flags)
	b = binary.BigEndian.AppendUint32(b, s.Revision)
	b = binary.BigEndian.AppendUint64(b, uint64(s.Attempt))
	b = binary.BigEndian.AppendUint64(b, whole)
	b = binary.BigEndian.AppendUint64(b, s.Receipt)
	b = binary.BigEndian.AppendUint64(b, uint64(s.AcceptedAt))
	b = binary.BigEndian.AppendUint64(b, uint64(s.ChangedAt))
	b = binary.BigEndian.AppendUint64(b, uint64(dueAt))
	b = binary.BigEndian.AppendUint64(b, uint64(s.DoneAt))
	n := min(len(s.Err), maxErr)
	b = append(b, byte(n))
	b = append(b, s.Err[:n]...)
	b = append(b, make([]byte, maxErr-n)...)
	if flags&statusRepeat != 0 {
		b = appendFlagged(b, uint64(s.Earlier), s.Blocked)
	}
	if s.Partner != 0 {
		b = appendFlagged(b, uint64(s.Partner), s.Decisive)
	}
	return b
}

func appendFlagged(b []byte, id uint64, flag bool) []byte {
	b = binary.BigEndian.AppendUint64(b, id)
	if flag {
		return append(b, 1)
	}
	return append(b, 0)
}

func decodeStatus(b []byte) (Status, error) {
	d := decoder{b: b}
	s := Status{
		State: State(d.octet()), Action: Action(d.octet()), Ending: Ending(d.octet()), Tries: d.octet(),
	}
	flags := d.octet()
	s.Counted, s.Refused, s.Resent = flags&statusCounted != 0, flags&statusRefused != 0, flags&statusResent != 0
	s.Held, s.Alone, s.Booked = flags&statusHeld != 0, flags&statusAlone != 0, flags&statusBooked != 0
	s.NoSecond = flags&statusNoSecond != 0
	size := statusSize
	if flags&statusRepeat != 0 {
		size += repeatSize
	}
	if len(b) != size && len(b) != size+partnerSize {
		d.fail("status size")
	}
	if v := d.take(4); v != nil {
		s.Revision = binary.BigEndian.Uint32(v)
	}
	s.Attempt, s.Whole, s.Receipt = AttemptID(d.uint64()), Number(d.uint64()), d.uint64()
	s.AcceptedAt, s.ChangedAt = int64(d.uint64()), int64(d.uint64())
	s.DueAt, s.DoneAt = int64(d.uint64()), int64(d.uint64())
	n := int(d.octet())
	if v := d.take(maxErr); v != nil && n <= maxErr {
		s.Err = string(v[:n])
	} else {
		d.fail("err")
	}
	if flags&statusRepeat != 0 {
		s.Earlier = AttemptID(d.uint64())
		blocked := d.octet()
		if s.Blocked = blocked == 1; s.Earlier == 0 && !s.Blocked || blocked > 1 {
			d.fail("repeat")
		}
	}
	if len(b) > size {
		s.Partner = Number(d.uint64())
		decisive := d.octet()
		if s.Decisive = decisive == 1; s.Partner == 0 || decisive > 1 {
			d.fail("partner")
		}
	}
	if s.State&stateHasPrints != 0 {
		if s.Whole == 0 {
			d.fail("prints")
		}
		s.State &^= stateHasPrints
		s.Prints = Prints{uint32(s.Whole >> 32), uint32(s.Whole)}
		s.Whole = 0
	}
	if s.State == StateFinal|stateHasLateReport && s.DueAt != 0 {
		s.State = StateFinal
		s.LateReportAt = s.DueAt
		s.DueAt = 0
	}
	if int(s.State) >= stateCount || s.State == 0 || s.Action > ActionCopy {
		d.fail("state")
	}
	return s, d.end()
}

// An attemptRecord is the stored form of an Attempt (API call). The list of messages is encoded
// last, so that readers of the other fields can skip the list.
type attemptRecord struct {
	id       AttemptID // the record's key (set only by txn.attempt)
	epoch    uint64
	begun    int64
	route    string
	template string
	bizID    string
	members  []memberRecord
}

// A memberRecord describes one message of an API call. To enforce the limits per phone number,
// the store also records the message in the bucket "sends". The field sends is the number of
// those records. Their keys consist of the call's start time and a serial number, which starts
// at firstSend.
type memberRecord struct {
	number    Number
	phone     string
	segments  uint8
	sends     uint64
	firstSend uint64 // valid only when sends > 0

	class, signName string // the message's class and SMS signature (see BeginMember)
}

func (a *attemptRecord) walk(c *codec) {
	a.walkHead(c)
	for i := range length(c, &a.members, 4) {
		m := &a.members[i]
		c.number(&m.number)
		c.string(&m.phone, maxString)
		c.octet(&m.segments)
		c.uint64(&m.sends)
		if m.sends > 0 {
			c.uint64(&m.firstSend)
		}
	}
	a.walkDetails(c)
}

func (a *attemptRecord) walkHead(c *codec) {
	c.uint64(&a.epoch)
	c.time(&a.begun)
	c.string(&a.route, maxString)
	c.string(&a.template, maxString)
	c.string(&a.bizID, maxString)
}

func (a *attemptRecord) encode(b []byte) []byte {
	c := codec{writes: true, out: b}
	a.walk(&c)
	return c.out
}

// encodeIn encodes the record into memory from the arena. An unusually large record is
// allocated on the heap.
func (a *attemptRecord) encodeIn(memory *arena) []byte {
	return a.encode(memory.empty(24 + len(a.route) + len(a.template) + len(a.bizID) + 32*len(a.members)))
}

func decodeAttempt(b []byte) (a attemptRecord, err error) {
	c := reader(b)
	a.walk(&c)
	return a, c.in.end()
}

// member returns the record of message n, or nil if the API call did not include n.
func (a *attemptRecord) member(n Number) *memberRecord {
	for i := range a.members {
		if a.members[i].number == n {
			return &a.members[i]
		}
	}
	return nil
}

// hasPhone reports whether the API call includes a message to the given phone number.
func (a *attemptRecord) hasPhone(phone string) bool {
	for i := range a.members {
		if a.members[i].phone == phone {
			return true
		}
	}
	return false
}

// appendOrphan encodes an orphan and its arrival time. An orphan is a delivery report that
// matches no message yet.
func appendOrphan(b []byte, r *DeliveryReport, at int64) []byte {
	c := codec{writes: true, out: appendTime(b, at)}
	r.walk(&c)
	return c.out
}

func decodeOrphan(b []byte) (r DeliveryReport, at int64, err error) {
	c := reader(b)
	c.time(&at)
	r.walk(&c)
	return r, at, c.in.end()
}

func (p *Policy) walk(c *codec) {
	c.time(&p.At)
	c.string(&p.Author, maxString)
	c.octets(&p.Doc, maxDocument)
	// The other fields are optional in the encoding, because only the command ChangePolicy sets
	// them.
	if !p.hasDetails() && (c.writes || c.in.left() == 0) {
		return
	}
	c.string(&p.Reason, maxString)
	c.octets(&p.Trial, maxDocument)
	if len(p.Command) > 0 || !c.writes && c.in.left() > 0 {
		c.octets(&p.Command, maxDocument)
		c.check(len(p.Command) > 0, "command")
	}
	c.check(p.hasDetails(), "reason")
}

func (p *Policy) hasDetails() bool { return p.Reason != "" || len(p.Trial) > 0 || len(p.Command) > 0 }

func appendPolicy(b []byte, p *Policy) []byte {
	c := codec{writes: true, out: b}
	p.walk(&c)
	return c.out
}

func decodePolicy(version uint64, b []byte) (Policy, error) {
	c, p := codec{in: decoder{b: b}}, Policy{Version: version}
	p.walk(&c)
	return p, c.in.end()
}

func (v *Bind) walk(c *codec) {
	c.string(&v.Node, maxString)
	c.uint64(&v.Incarnation)
	c.uint64(&v.Session)
	c.string(&v.Account, maxString)
	c.bool(&v.Receives)
	c.time(&v.Since)
}

func appendBind(b []byte, v *Bind) []byte {
	c := codec{writes: true, out: b}
	v.walk(&c)
	return c.out
}

func decodeBind(b []byte) (v Bind, err error) {
	c := reader(b)
	v.walk(&c)
	return v, c.in.end()
}

// appendAcceptResult encodes the result of an Accept command. The result is stored so that a
// retry of the command gets the same result.
func appendAcceptResult(b []byte, r *AcceptResult) []byte {
	c := codec{writes: true, out: b}
	r.walk(&c)
	return c.out
}

func decodeAcceptResult(b []byte) (*AcceptResult, error) {
	c, r := codec{in: decoder{b: b}}, &AcceptResult{}
	r.walk(&c)
	return r, c.in.end()
}
