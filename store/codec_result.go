package store

import "fmt"

// resultFormat is the first byte of an encoded result. The second byte is the kind of the
// result.
const resultFormat = 1

// These are the kinds of results. They are sent between nodes, so never give a number a new
// meaning.
const (
	resultNone      = 1
	resultAccept    = 2
	resultBegin     = 3
	resultFinish    = 4
	resultReport    = 5
	resultFound     = 6
	resultClose     = 7
	resultDelivered = 8
	resultReplace   = 9
	resultBind      = 10
	resultNodeUp    = 11
	resultPolicy    = 12
	resultPurge     = 13
	resultPut       = 14
	resultIncoming  = 15
)

// newResult maps each kind to a function that returns an empty result.
var newResult = [...]func() Result{
	resultNone:      func() Result { return None{} },
	resultAccept:    func() Result { return &AcceptResult{} },
	resultBegin:     func() Result { return &BeginResult{} },
	resultFinish:    func() Result { return &FinishResult{} },
	resultReport:    func() Result { return &ReportResult{} },
	resultFound:     func() Result { return &FoundResult{} },
	resultClose:     func() Result { return &CloseResult{} },
	resultDelivered: func() Result { return &DeliveredResult{} },
	resultReplace:   func() Result { return &ReplaceResult{} },
	resultBind:      func() Result { return &BindResult{} },
	resultNodeUp:    func() Result { return &NodeUpResult{} },
	resultPolicy:    func() Result { return &PolicyResult{} },
	resultPurge:     func() Result { return &PurgeResult{} },
	resultPut:       func() Result { return &PutResult{} },
	resultIncoming:  func() Result { return &IncomingResult{} },
}

// EncodeResult encodes the result of a command. The leader sends these bytes to the node that
// proposed the command.
func EncodeResult(r Result) []byte {
	n := 32
	switch r := r.(type) {
	case *AcceptResult:
		n += 4 * len(r.Items)
	case *BeginResult:
		n += 40 * len(r.Attempts)
	case *ReportResult:
		n += len(r.Codes)
	}
	return appendResult(make([]byte, 0, n), r)
}

func appendResult(b []byte, r Result) []byte {
	c := codec{writes: true, out: append(b, resultFormat, r.kind())}
	r.walk(&c)
	return c.out
}

// DecodeResult decodes a result. It accepts only input that EncodeResult could have written.
// Its memory use is proportional to len(b).
func DecodeResult(b []byte) (Result, error) {
	if len(b) < 2 {
		return nil, fmt.Errorf("result of %d bytes: %w", len(b), errCodec)
	}
	if b[0] != resultFormat {
		return nil, fmt.Errorf("result of unknown format %d: %w", b[0], errCodec)
	}
	kind := int(b[1])
	if kind >= len(newResult) || newResult[kind] == nil {
		return nil, fmt.Errorf("result of unknown kind %d: %w", kind, errCodec)
	}
	r, c := newResult[kind](), reader(b[2:])
	r.walk(&c)
	if err := c.in.end(); err != nil {
		return nil, fmt.Errorf("result of kind %d: %w", kind, err)
	}
	return r, nil
}

func (None) walk(*codec) {}

// walk encodes or decodes the result. To save space, each message number is stored as the
// difference from the previous number.
func (r *AcceptResult) walk(c *codec) {
	var last Number
	for i := range length(c, &r.Items, 1) {
		it := &r.Items[i]
		c.octet((*uint8)(&it.Code))
		switch it.Code {
		case AcceptOK:
			distance := it.Number - last
			c.number(&distance)
			last += distance
			if !c.writes {
				it.Number = last
			}
		// A duplicate refers to an old message, so its number is stored in full, not as a
		// difference.
		case AcceptDuplicate:
			c.number(&it.Number)
		case AcceptOverLimit, AcceptWholeOverLimit:
			c.octet(&it.Limit)
		default:
			c.check(it.Code == AcceptStalePolicy || it.Code == AcceptTokenGone, "code")
		}
	}
}

func (r *BeginResult) walk(c *codec) {
	for i := range length(c, &r.Attempts, 5) {
		a := &r.Attempts[i]
		c.attempt(&a.ID)
		c.string(&a.OutID, maxString)
		for j := range length(c, &a.Members, 3) {
			m := &a.Members[j]
			c.bool(&m.Granted)
			c.limit(&m.Limit)
			c.time(&m.DueAt)
		}
		c.limit(&a.Limit)
		c.time(&a.Again)
	}
}

// limit encodes or decodes a Limit field. The field holds the index of an exceeded sending
// limit, or -1.
func (c *codec) limit(v *int8) {
	if c.writes {
		c.out = append(c.out, byte(*v))
		return
	}
	*v = int8(c.in.octet())
	c.check(*v >= -1, "limit")
}

func (r *FinishResult) walk(c *codec) {
	c.int(&r.Applied)
	c.int(&r.Late)
}

func (r *ReportResult) walk(c *codec) {
	for i := range length(c, &r.Codes, 1) {
		c.octet((*uint8)(&r.Codes[i]))
		c.check(ReportApplied <= r.Codes[i] && r.Codes[i] <= ReportMismatch, "code")
	}
}

func (r *FoundResult) walk(c *codec)     { c.int(&r.Applied) }
func (r *CloseResult) walk(c *codec)     { c.int(&r.Applied) }
func (r *DeliveredResult) walk(c *codec) { c.int(&r.Applied) }

func (r *ReplaceResult) walk(c *codec) {
	c.octet((*uint8)(&r.Code))
	c.check(ReplaceOK <= r.Code && r.Code <= ReplaceStalePolicy, "code")
}

func (r *BindResult) walk(c *codec) {
	c.bool(&r.OK)
	c.int(&r.Binds)
}

func (r *NodeUpResult) walk(c *codec) {
	c.bool(&r.OK)
	c.uint64(&r.Incarnation)
}

func (r *PolicyResult) walk(c *codec) {
	c.bool(&r.OK)
	c.uint64(&r.Version)
}

func (r *PurgeResult) walk(c *codec) {
	c.int(&r.Messages)
	c.bool(&r.More)
}

func (r *PutResult) walk(c *codec)      { c.bools(&r.Changed) }
func (r *IncomingResult) walk(c *codec) { c.bools(&r.Taken) }

func (c *codec) bools(list *[]bool) {
	for i := range length(c, list, 1) {
		c.bool(&(*list)[i])
	}
}
