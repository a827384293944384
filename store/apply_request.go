package store

// A Request identifies one try of an HTTP request for one phone. A Submission whose Request
// repeats an earlier one is a duplicate. The check is independent of Message.Digest, which still
// applies. The cluster version must be at least RefVersion.
type Request struct {
	Digest [16]byte
	Until  int64 // when the store may forget the request, in Unix ms

	// If Signed is false, the request is a repeat unless its message has certainly failed. If it
	// is true, Until derives from the signed timestamp. The request is then a repeat in any
	// state of the message, unless Until is later than that of all earlier tries.
	Signed bool
}

// walkRequest encodes or decodes the optional Request before a message's index of charges. The
// first value that is no valid index announces it.
func walkRequest(c *codec, r **Request, sets [][]Charge) {
	mark := uint64(len(sets) + 1)
	if c.writes {
		if *r == nil {
			return
		}
		c.appendUvarint(mark)
	} else if start := c.in.off; c.in.uvarint() == mark {
		*r = new(Request)
	} else {
		c.in.off = start
		return
	}
	c.fixed((*r).Digest[:])
	c.time(&(*r).Until)
	c.bool(&(*r).Signed)
}

// acceptRequest is like acceptMessage, for a message with a Request. It keeps the request's
// record among the digests of bktRecent.
func (t *txn) acceptRequest(r *Request, raw []byte, v *messageView, set *chargeSet, counted bool) AcceptItem {
	if n := t.repeatedRequest(r, v); n != 0 {
		return AcceptItem{Code: AcceptDuplicate, Number: t.head(n)}
	}
	earlier := t.earlierTry(r, v)
	item := t.acceptMessage(raw, v, set, counted)
	if item.Code != AcceptOK && item.Code != AcceptDuplicate || r.Until <= t.at {
		return item
	}
	n := item.Number
	if v.digest != nil && item.Code == AcceptDuplicate { // item has the first message of the list
		if original := t.recent.Newest(digestKey(v.account, digest(v.digest))); original != nil {
			n = original.number
		}
	}
	if earlier.number != 0 {
		t.del(bktRecent, requestKey(earlier.until, earlier.number, r.Digest))
	}
	t.recent.Set(digestKey(v.account, r.Digest), recentMessage{number: n, until: r.Until})
	record := append(t.arena.empty(len(r.Digest)+3+len(v.account)), r.Digest[:]...)
	t.put(bktRecent, requestKey(r.Until, n, r.Digest), appendBytes(record, v.account, maxString))
	t.noted++
	return item
}

// earlierTry returns the store's record of r, or the zero value.
func (t *txn) earlierTry(r *Request, v *messageView) recentMessage {
	if found := t.recent.Newest(digestKey(v.account, r.Digest)); found != nil && found.until > t.at {
		return *found
	}
	return recentMessage{}
}

// repeatedRequest returns the message of the request that r repeats, or 0.
func (t *txn) repeatedRequest(r *Request, v *messageView) Number {
	earlier := t.earlierTry(r, v)
	// A stale policy must refuse all messages of a list, because the node looks only at the first.
	current := v.policy == 0 || v.policy == t.meta.policy
	if current && earlier.number != 0 && (r.Signed && r.Until <= earlier.until || !r.Signed && !t.maySendAnew(earlier.number)) {
		return earlier.number
	}
	return 0
}

// maySendAnew reports whether message n has certainly failed, and no operator has resent it.
func (t *txn) maySendAnew(n Number) bool {
	s, _ := t.status(n)
	if s.Partner != 0 && !s.Decisive {
		second, _ := t.status(s.Partner)
		if !second.Decisive {
			return false
		}
		s = s.withResultOf(&second)
	}
	return s.State == StateFinal && !s.Resent && (&end{ending: s.Ending}).failed()
}
