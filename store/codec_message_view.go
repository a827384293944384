package store

// A messageView holds the first fields of an encoded Message. These are the fields that
// Store.Apply needs. The view's slices point into the encoded bytes.
type messageView struct {
	flags     uint32
	policy    uint64
	account   []byte
	segment   Segment
	sendAt    int64
	expires   int64
	answerBy  int64
	digest    []byte // nil if the message has no digest
	dedupeFor int64
	texts     int // offset of Params and Text

	partsTimeout int64
	refusedPart  uint64
	ownReference bool
	resends      Number
	avoidCompany []byte
	exactDigest  []byte // nil if the message has none
}

// The send method returns the send Action for the message's priority.
func (v *messageView) send() Action {
	switch {
	case v.flags&flagUrgent != 0:
		return ActionUrgent
	case v.flags&flagPrefer != 0:
		return ActionPrefer
	}
	return ActionSend
}

func (v *messageView) shape() Shape { return Shape(v.flags & flagShape >> shapeShift) }

// concatenated reports whether the message is a part of a long message. A part with an
// out-of-range part number counts as an ordinary message.
func (v *messageView) concatenated() bool {
	return v.segment.Total > 1 && v.segment.Seq >= 1 && v.segment.Seq <= v.segment.Total
}

// view reads the leading fields of a message.
func (d *decoder) view() messageView {
	var v messageView
	v.flags = d.flags()
	v.policy = d.uvarint()
	v.account = d.octets(maxString)
	if v.flags&hasSegment != 0 {
		v.segment = Segment{Ref: d.uint16(), Total: d.octet(), Seq: d.octet()}
		if v.segment == (Segment{}) {
			d.fail("segment")
		}
	}
	if v.flags&hasSendAt != 0 {
		v.sendAt = d.nonzeroTime()
	}
	if v.flags&hasExpires != 0 {
		v.expires = d.nonzeroTime()
	}
	if v.flags&hasAnswerBy != 0 {
		v.answerBy = d.nonzeroTime()
	}
	if v.flags&hasDigest != 0 {
		v.digest = d.nonzeroDigest()
		if d.skipMark(exactDigestMark) {
			v.exactDigest = d.nonzeroDigest()
		}
		v.dedupeFor = d.time()
	}
	if v.flags&hasPartsTimeout != 0 {
		v.ownReference = d.skipMark(ownReferenceMark)
		v.partsTimeout, v.refusedPart = d.nonzeroTime(), d.uvarint()
	}
	if v.flags&hasResends != 0 {
		if v.resends = d.number(); v.resends == 0 {
			d.fail("resends")
		}
	}
	if v.flags&hasAvoidCompany != 0 {
		if v.avoidCompany = d.octets(maxString); len(v.avoidCompany) == 0 {
			d.fail("company")
		}
	}
	v.texts = d.off
	return v
}

// skipMark reads the next value only if it is mark, and reports whether it is.
func (d *decoder) skipMark(mark uint64) bool {
	start := d.off
	found := d.uvarint() == mark
	if !found && d.err == nil {
		d.off = start
	}
	return found
}

// nonzeroTime reads an optional time field. The value 0 is an error, because the encoder omits
// zero times.
func (d *decoder) nonzeroTime() int64 {
	t := d.time()
	if t == 0 {
		d.fail("time")
	}
	return t
}

// nonzeroDigest reads an optional digest. Zero is an error, because the encoder omits it.
func (d *decoder) nonzeroDigest() []byte {
	var value digest
	b := d.take(len(value))
	copy(value[:], b)
	if value == (digest{}) {
		d.fail("digest")
	}
	return b
}

// skipTexts skips Params and Text.
func (d *decoder) skipTexts(flags uint32) {
	if flags&hasTexts == 0 {
		return
	}
	if len(d.octets(maxSubmitted))+len(d.octets(maxText)) == 0 {
		d.fail("texts")
	}
}

// skipToTemplate advances from the end of the messageView fields to TemplateCode.
func (d *decoder) skipToTemplate(flags uint32) {
	d.skipTexts(flags)
	d.skipToPhone()
	d.skip(maxString) // phone
	d.skip(maxString) // class
	d.skip(maxString) // sender name (SignName)
}

// skipToPhone advances from the end of the texts to the field Phone. It returns two of the
// skipped fields: Origin.Node and DataCoding.
func (d *decoder) skipToPhone() (node []byte, dataCoding uint8) {
	node = d.octets(maxString)
	d.uvarint()
	d.uvarint()
	d.uvarint()
	d.take(2)
	d.skip(maxString) // source
	d.take(2)
	d.skip(maxString) // destination
	d.skip(maxString) // service type
	if octets := d.take(5); octets != nil {
		dataCoding = octets[3]
	}
	return node, dataCoding
}

// viewMessage validates an encoded message from an Accept command and returns its leading
// fields.
func viewMessage(b []byte) (messageView, error) {
	d := decoder{b: b}
	v := d.view()
	d.skipToTemplate(v.flags)
	d.skip(maxString) // template
	if v.flags&hasEcho != 0 && len(d.octets(maxString)) == 0 {
		d.fail("echo")
	}
	if v.flags&hasParts != 0 {
		n := d.count(1)
		if n == 0 {
			d.fail("parts")
		}
		for range n {
			d.uvarint()
		}
	}
	if v.flags&hasCode != 0 {
		d.fail("code")
	}
	return v, d.end()
}
