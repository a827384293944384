package store

// An outbox queues the receipts and incoming messages for one ESME account. The first byte of
// an outbox entry is one of these constants. They are stored on disk, so never change their
// meaning.
const (
	outboxReceipt  = 1
	outboxIncoming = 2
	outboxByPhone  = 3 // an incoming message with the fields ByPhone and RefusedBy
)

// incomingEntry reports whether an entry of an outbox is an incoming message.
func incomingEntry(b []byte) bool {
	return len(b) > 0 && (b[0] == outboxIncoming || b[0] == outboxByPhone)
}

// appendReceipt encodes the outbox entry r and appends it to b. Account and Seq are omitted,
// because they are part of the entry's database key.
func appendReceipt(b []byte, r *Receipt) []byte {
	c := codec{writes: true, out: b}
	r.walk(&c)
	return c.out
}

// decodeReceipt reads an entry of an outbox.
func decodeReceipt(account string, seq uint64, b []byte) (Receipt, error) {
	c, r := reader(b), Receipt{Seq: seq, Account: account}
	r.walk(&c)
	return r, c.in.end()
}

func (r *Receipt) walk(c *codec) {
	kind := uint8(outboxReceipt)
	switch {
	case r.ByPhone:
		kind = outboxByPhone
	case r.Incoming:
		kind = outboxIncoming
	}
	c.octet(&kind)
	c.check(kind >= outboxReceipt && kind <= outboxByPhone, "kind of outbox entry")
	if kind != outboxReceipt {
		r.walkIncoming(c, kind)
		return
	}
	c.number(&r.Number)
	c.octet((*uint8)(&r.Shape))
	c.origin(&r.Origin)
	c.address(&r.Source)
	c.address(&r.Dest)
	c.string(&r.ServiceType, maxString)
	c.check(r.Shape <= ShapeDec10, "shape")
	c.octet(&r.DataCoding)
	c.octet(&r.ESMClass)
	c.ending(&r.Ending)
	c.string(&r.Err, maxErr)
	c.string(&r.Code, maxCode)
	c.time(&r.AcceptedAt)
	c.time(&r.DoneAt)
	c.time(&r.QueuedAt)
	c.string(&r.Echo, maxString)
}

func (r *Receipt) walkIncoming(c *codec, kind uint8) {
	if !c.writes {
		r.Incoming = true
		r.ByPhone = kind == outboxByPhone
	}
	c.address(&r.Source)
	c.address(&r.Dest)
	c.string(&r.ReplyState, maxString) // where a receipt has its ServiceType
	c.time(&r.AcceptedAt)
	c.time(&r.QueuedAt)
	c.string(&r.Text, maxSubmitted)
	if r.ByPhone {
		c.string(&r.RefusedBy, maxString)
	}
}
