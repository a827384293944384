package store

import (
	"encoding/binary"
	"fmt"
)

// A Raft log entry starts with a header, called the envelope. The envelope holds the format
// version (1 byte), the kind of command (1 byte) and the time (8 bytes). The command's body
// follows.
const (
	commandFormat = 1
	envelopeSize  = 10
)

// newCommand maps each kind to a function that returns an empty command.
var newCommand = [...]func() Command{
	KindAccept:    func() Command { return &Accept{} },
	KindBegin:     func() Command { return &Begin{} },
	KindFinish:    func() Command { return &Finish{brief: true} },
	KindReport:    func() Command { return &Report{} },
	KindClose:     func() Command { return &Close{} },
	KindDelivered: func() Command { return &Delivered{brief: true} },
	KindNodeUp:    func() Command { return &NodeUp{} },
	KindBindOpen:  func() Command { return &BindOpen{} },
	KindBindClose: func() Command { return &BindClose{} },
	KindLead:      func() Command { return &Lead{} },
	KindPutPolicy: func() Command { return &PutPolicy{} },
	KindPurge:     func() Command { return &Purge{} },
	KindFound:     func() Command { return &Found{} },
	KindReplace:   func() Command { return &Replace{} },
	KindGenesis:   func() Command { return &Genesis{} },
	KindNodeDown:  func() Command { return &NodeDown{} },
	KindRaise:     func() Command { return &Raise{} },
	KindMark:      func() Command { return &Mark{} },
	KindVerify:    func() Command { return &Verify{} },
	KindRecover:   func() Command { return &Recover{} },
	KindPut:       func() Command { return &Put{} },
	KindIncoming:  func() Command { return &Incoming{} },
	KindRewind:    func() Command { return &Rewind{} },
	KindSkip:      func() Command { return &Skip{} },
	KindHold:      func() Command { return &Hold{} },

	KindChangePolicy:      func() Command { return &ChangePolicy{} },
	KindFinishDetailed:    func() Command { return &Finish{} },
	KindDeliveredDetailed: func() Command { return &Delivered{} },
	KindBeginDetailed:     func() Command { return &Begin{Detailed: true} },
	KindBeginExpiring:     func() Command { return &Begin{Detailed: true, Expiring: true} },
	KindBeginPrinted:      func() Command { return &Begin{Detailed: true, Expiring: true, Printed: true} },
	KindRedeliver:         func() Command { return &Redeliver{} },
	KindSecondWay:         func() Command { return &SecondWay{} },
	KindAcceptWhole:       func() Command { return &Accept{Whole: []Whole{}} },
	KindAudit:             func() Command { return &Audit{} },
	KindPassOn:            func() Command { return &PassOn{} },
	KindEraseTexts:        func() Command { return &EraseTexts{} },

	kindChangePolicyCommand: func() Command { return &ChangePolicy{Command: []byte{}} },
}

// Encode encodes a log entry. The argument "at" is the leader's time in Unix ms.
//
// Encode truncates overlong strings and clamps times, because an entry that cannot be decoded
// would stop every node. It panics on programming errors, such as an index out of range, an
// unknown kind or an invalid charge. The panic keeps the bad entry out of the log, so only the
// proposing node is affected.
func Encode(at int64, cmd Command) []byte {
	b := make([]byte, 0, envelopeSize+sizeHint(cmd))
	b = append(b, commandFormat, byte(cmd.kind()))
	b = binary.BigEndian.AppendUint64(b, uint64(min(max(at, 0), maxTime)))
	c := codec{writes: true, out: b}
	cmd.walk(&c)
	return c.out
}

// sizeHint estimates the encoded size of a command, to save reallocations.
func sizeHint(c Command) int {
	switch c := c.(type) {
	case *Accept:
		n := 512
		for i := range c.Messages {
			m := &c.Messages[i].Message
			n += 160 + len(m.Text) + len(m.Params)
		}
		return n
	case *Replace:
		return 256 + len(c.Message.Text) + len(c.Message.Params)
	case *Begin:
		n := 128
		for i := range c.Attempts {
			n += 64 + 64*len(c.Attempts[i].Members)
		}
		return n
	case *Finish:
		return 16 + 96*len(c.Outcomes)
	case *Report:
		return 16 + 128*len(c.Reports)
	case *Put:
		n := 16
		for i := range c.Items {
			n += 16 + len(c.Items[i].Key) + len(c.Items[i].Value)
		}
		return n
	}
	return 128
}

// Decode decodes a log entry. It accepts only input that Encode could have written.
func Decode(b []byte) (at int64, cmd Command, err error) {
	kind, at, body, err := envelope(b)
	if err != nil {
		return 0, nil, err
	}
	if cmd, err = decodeCommand(kind, body); err != nil {
		return 0, nil, err
	}
	return at, cmd, nil
}

// envelope splits a log entry into kind, time and body.
func envelope(b []byte) (kind Kind, at int64, body []byte, err error) {
	if len(b) < envelopeSize {
		return 0, 0, nil, fmt.Errorf("command of %d bytes: %w", len(b), errCodec)
	}
	if b[0] != commandFormat {
		return 0, 0, nil, fmt.Errorf("command of format %d: %w", b[0], errCodec)
	}
	t := binary.BigEndian.Uint64(b[2:])
	if t > maxTime {
		return 0, 0, nil, fmt.Errorf("command with time out of range: %w", errCodec)
	}
	return Kind(b[1]), int64(t), b[envelopeSize:], nil
}

// decodeCommand reads the body of a command.
func decodeCommand(kind Kind, body []byte) (Command, error) {
	if int(kind) >= len(newCommand) || newCommand[kind] == nil {
		return nil, fmt.Errorf("command of unknown kind %d: %w", kind, errCodec)
	}
	cmd, c := newCommand[kind](), codec{in: decoder{b: body}, emptyIsNil: true}
	// Let the decoded strings share one copy of the body. An Accept command does not need this
	// copy, because its messages are copied separately.
	if kind != KindAccept {
		c.in.s = string(body)
	}
	cmd.walk(&c)
	if err := c.in.end(); err != nil {
		return nil, fmt.Errorf("command of kind %d: %w", kind, err)
	}
	return cmd, nil
}

func (m *Accept) walk(c *codec) {
	m.Token.walk(c)
	walkCharges(c, &m.Charges)
	if m.Whole != nil {
		walkWhole(c, &m.Whole, m.Charges)
	}
	for i := range length(c, &m.Messages, 5) {
		s := &m.Messages[i]
		walkRequest(c, &s.Request, m.Charges)
		c.setIndex(&s.Charges, m.Charges)
		c.message(&s.Message)
	}
}

func (t *Token) walk(c *codec) {
	c.string(&t.Node, maxString)
	c.uint64(&t.Incarnation)
	c.uint64(&t.Seq)
	c.uint64(&t.Lowest)
}

// setIndex encodes or decodes the index of a charge set. A Charge is an amount that counts
// against a rate limit or quota. The stored value is the index plus 1, so that -1 (no set)
// becomes 0.
func (c *codec) setIndex(v *int, sets [][]Charge) {
	if c.writes {
		c.guard(*v >= -1 && *v < len(sets), "charge set index out of range")
		c.appendUvarint(uint64(*v + 1))
	} else {
		*v = int(c.in.upTo(uint64(len(sets)))) - 1
	}
}

func walkCharges(c *codec, sets *[][]Charge) {
	for i := range length(c, sets, 1) {
		walkChargeSet(c, &(*sets)[i])
	}
}

func walkChargeSet(c *codec, set *[]Charge) {
	for j := range length(c, set, 3) {
		(*set)[j].walk(c)
	}
	if err := checkCharges(*set); err != nil {
		c.guard(false, err.Error())
	}
}

func (m *Charge) walk(c *codec) {
	c.string(&m.Key, maxString)
	c.uint32(&m.Amount)
	for i := range length(c, &m.Rules, 6) {
		m.Rules[i].walk(c)
	}
}

func (r *Rule) walk(c *codec) {
	c.octet((*uint8)(&r.Kind))
	c.uint32(&r.Limit)
	c.uint32(&r.Burst)
	c.within(&r.Period, maxPeriod)
	c.offset(&r.Offset, maxPeriod)
	c.within(&r.Guard, maxPeriod)
}

// offset encodes or decodes a number between -limit and limit.
func (c *codec) offset(v *int64, limit int64) {
	if c.writes {
		inRange := min(max(*v, -limit), limit)
		v = &inRange
	}
	c.varint(v)
	c.check(-limit <= *v && *v <= limit, "offset")
}

// An acceptReader iterates over the messages of an Accept command without decoding them.
type acceptReader struct {
	codec
	token   Token
	charges [][]Charge
	whole   []Whole
	n       int      // number of messages
	request *Request // of the message that next has returned, or nil
}

func readAccept(kind Kind, body []byte) *acceptReader {
	r := &acceptReader{codec: codec{in: decoder{b: body}}}
	r.token.walk(&r.codec)
	walkCharges(&r.codec, &r.charges)
	if kind == KindAcceptWhole {
		walkWhole(&r.codec, &r.whole, r.charges)
	}
	r.n = r.in.count(5)
	return r
}

// next reads a message and the index of its set of charges.
func (r *acceptReader) next() (message []byte, set int) {
	r.request = nil
	walkRequest(&r.codec, &r.request, r.charges)
	r.setIndex(&set, r.charges)
	return r.in.lengthPrefixed(), set
}

func (m *Begin) walk(c *codec) {
	walkCharges(c, &m.Charges)
	for i := range length(c, &m.Attempts, 5) {
		a := &m.Attempts[i]
		c.string(&a.Route, maxString)
		c.string(&a.Template, maxString)
		c.time(&a.CallBy)
		c.setIndex(&a.Charges, m.Charges)
		for j := range length(c, &a.Members, 5) {
			b := &a.Members[j]
			c.number(&b.Number)
			c.uint32(&b.Revision)
			c.string(&b.Phone, maxString)
			c.octet(&b.Segments)
			c.setIndex(&b.Charges, m.Charges)
			if m.Detailed {
				c.string(&b.Class, maxString)
				c.string(&b.SignName, maxString)
			}
			if m.Detailed && m.Expiring {
				c.time(&b.Expires)
			}
			if m.kind() == KindBeginPrinted {
				c.uint32(&b.Prints.Text)
				c.uint32(&b.Prints.Params)
			}
		}
		c.guard(m.apart(a), "a call and its member charge the same key")
	}
}

func (m *Finish) walk(c *codec) {
	for i := range length(c, &m.Outcomes, 8) {
		o := &m.Outcomes[i]
		c.attempt(&o.Attempt)
		c.octet((*uint8)(&o.Kind))
		c.string(&o.BizID, maxString)
		c.time(&o.DueAt)
		c.ending(&o.Ending)
		c.string(&o.Err, maxErr)
		c.string(&o.Code, maxCode)
		c.bool(&o.Alone)
		if !m.brief {
			c.string(&o.RequestID, maxCode)
		}
		c.guard(OutcomeAccepted <= o.Kind && o.Kind <= OutcomeRepeatRefused, "outcome kind")
	}
}

func (m *Report) walk(c *codec) {
	for i := range length(c, &m.Reports, 10) {
		m.Reports[i].walk(c)
	}
}

func (r *DeliveryReport) walk(c *codec) {
	c.number(&r.Number)
	c.attempt(&r.Attempt)
	c.string(&r.OutID, maxString)
	c.string(&r.BizID, maxString)
	c.string(&r.Phone, maxString)
	c.ending(&r.Ending)
	c.string(&r.Err, maxErr)
	c.string(&r.Code, maxCode)
	c.time(&r.DoneAt)
	c.uint64(&r.Orphan)
}

func (m *Close) walk(c *codec) {
	for i := range length(c, &m.Items, 4) {
		it := &m.Items[i]
		c.number(&it.Number)
		c.uint32(&it.Revision)
		c.ending(&it.Ending)
		c.string(&it.Err, maxErr)
	}
}

func (m *Found) walk(c *codec) {
	for i := range length(c, &m.Items, 5) {
		it := &m.Items[i]
		c.number(&it.Number)
		c.uint32(&it.Revision)
		c.bool(&it.Sent)
		c.bool(&it.Retry)
		c.time(&it.DueAt)
	}
}

func (m *Replace) walk(c *codec) {
	c.number(&m.Number)
	c.uint32(&m.Revision)
	c.message(&m.Message)
}

func (m *Delivered) walk(c *codec) {
	c.string(&m.Account, maxString)
	for i := range length(c, &m.Seqs, 1) {
		c.uint64(&m.Seqs[i])
	}
	if !m.brief {
		m.walkDetails(c)
	}
}

func (m *Incoming) walk(c *codec) {
	for i := range length(c, &m.Items, 27) {
		m.Items[i].walk(c)
	}
}

func (it *IncomingItem) walk(c *codec) {
	c.string(&it.Account, maxString)
	c.fixed(it.Digest[:])
	c.time(&it.KeepFor)
	c.address(&it.Source)
	c.address(&it.Dest)
	c.string(&it.ReplyState, maxString)
	c.string(&it.Text, maxSubmitted)
	c.time(&it.At)
}

// walk encodes or decodes the command. An invalid item is encoded as an empty item, which has
// no effect.
func (m *Put) walk(c *codec) {
	for i := range length(c, &m.Items, 4) {
		it := &m.Items[i]
		if c.writes && !it.valid() {
			it = &PutItem{}
		}
		c.string(&it.Space, MaxSpace)
		c.string(&it.Key, MaxRecordKey)
		c.octets(&it.Value, MaxRecordValue)
		c.bool(&it.Absent)
		c.check(it.valid() || it.Space == "" && it.Key == "" && len(it.Value) == 0 && !it.Absent, "record")
	}
}
