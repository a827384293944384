package store

import (
	"encoding/binary"
	"fmt"
)

// An encoded message starts with the fields that Apply reads. The texts follow, and then all
// other fields:
//
//	flags                  2 bytes, 3 or 4 with hasMore
//	PolicyVersion, Account
//	Segment, SendAt, Expires, AnswerBy, Digest (see exactDigestMark) and DedupeFor, PartsTimeout and RefusedPart, Resends, AvoidCompany   each only if its flag is set
//	Params, Text           only if hasTexts is set; absent after the texts are erased
//	the rest
//
// A message has the same encoding in an Accept command and in the database. Apply decodes the
// leading fields and only validates the others.
const (
	flagSuccess  = 1 << 0 // WantsSuccess
	flagFailure  = 1 << 1 // WantsFailure
	flagKeepText = 1 << 2
	hasTexts     = 1 << 3
	hasSegment   = 1 << 4
	hasSendAt    = 1 << 5
	hasExpires   = 1 << 6
	hasParts     = 1 << 7
	flagUrgent   = 1 << 8
	flagPrefer   = 1 << 9
	shapeShift   = 10 // position of the two Shape bits (the message_id format)
	flagShape    = 3 << shapeShift
	hasAnswerBy  = 1 << 12
	hasDigest    = 1 << 13 // Digest and DedupeFor are present
	hasEcho      = 1 << 14
	hasMore      = 1 << 15 // a third byte holds the flags below

	flagOneReceipt  = 1 << 16
	flagGrouped     = 1 << 17
	hasCode         = 1 << 18 // only in final messages
	hasPartsTimeout = 1 << 19 // PartsTimeout and RefusedPart are present
	hasResends      = 1 << 20
	hasAvoidCompany = 1 << 21
	flagMainland    = 1 << 22
	flagAmerica     = 1 << 23
	flagsCountry    = flagMainland | flagAmerica // Setting both announces a fourth byte, which has their true values.

	flagKeepFailed = 1 << 24
)

// exactDigestMark announces an ExactDigest between Digest and DedupeFor. It is the first value that
// is no valid DedupeFor.
const exactDigestMark = maxTime + 1

// ownReferenceMark precedes PartsTimeout if OwnReference is set. It is no valid PartsTimeout.
const ownReferenceMark = maxTime + 1

// appendMessage appends the stored encoding of m to b.
func appendMessage(b []byte, m *Message) []byte {
	flags := messageFlags(m)
	b = appendFlags(b, flags)
	b = binary.AppendUvarint(b, m.PolicyVersion)
	b = appendString(b, m.Account, maxString)
	if flags&hasSegment != 0 {
		b = binary.BigEndian.AppendUint16(b, m.Segment.Ref)
		b = append(b, m.Segment.Total, m.Segment.Seq)
	}
	if flags&hasSendAt != 0 {
		b = appendTime(b, m.SendAt)
	}
	if flags&hasExpires != 0 {
		b = appendTime(b, m.Expires)
	}
	if flags&hasAnswerBy != 0 {
		b = appendTime(b, m.AnswerBy)
	}
	if flags&hasDigest != 0 {
		b = append(b, m.Digest[:]...)
		if m.ExactDigest != [16]byte{} {
			b = binary.AppendUvarint(b, exactDigestMark)
			b = append(b, m.ExactDigest[:]...)
		}
		b = appendTime(b, m.DedupeFor)
	}
	if flags&hasPartsTimeout != 0 {
		if m.OwnReference {
			b = binary.AppendUvarint(b, ownReferenceMark)
		}
		b = binary.AppendUvarint(appendTime(b, m.PartsTimeout), m.RefusedPart)
	}
	if flags&hasResends != 0 {
		b = binary.AppendUvarint(b, uint64(m.Resends))
	}
	if flags&hasAvoidCompany != 0 {
		b = appendString(b, m.AvoidCompany, maxString)
	}
	if flags&hasTexts != 0 {
		limit := maxSubmitted
		if len(m.Parts) > 0 {
			limit = maxText
		}
		b = appendString(b, m.Params, maxSubmitted)
		b = appendString(b, m.Text, limit)
	}
	return appendKept(b, m)
}

// messageFlags returns the flags that describe m.
func messageFlags(m *Message) uint32 {
	if m.Shape > ShapeDec10 {
		panic(fmt.Sprintf("store: Encode: shape %d", m.Shape))
	}
	flags := uint32(m.Wants)&(flagSuccess|flagFailure) | uint32(m.Shape)<<shapeShift
	set := func(bit uint32, on bool) {
		if on {
			flags |= bit
		}
	}
	set(flagKeepText, m.KeepText)
	set(hasTexts, m.Params != "" || m.Text != "")
	set(hasSegment, m.Segment != Segment{})
	set(hasSendAt, m.SendAt > 0)
	set(hasExpires, m.Expires > 0)
	set(hasParts, len(m.Parts) > 0)
	set(flagUrgent, m.Urgent)
	set(flagPrefer, m.Preferred)
	set(hasAnswerBy, m.AnswerBy > 0)
	set(hasDigest, m.Digest != [16]byte{})
	set(hasEcho, m.Echo != "")
	set(hasMore|flagOneReceipt, m.OneReceipt)
	set(hasMore|flagGrouped, m.Grouped)
	set(hasMore|hasCode, m.Code != "")
	set(hasMore|hasPartsTimeout, m.PartsTimeout > 0)
	set(hasMore|hasResends, m.Resends != 0)
	set(hasMore|hasAvoidCompany, m.AvoidCompany != "")
	set(hasMore|flagMainland, m.Mainland)
	set(hasMore|flagAmerica, m.NorthAmerica && !m.Mainland)
	set(hasMore|flagKeepFailed, m.KeepFailed)
	return flags
}

// appendFlags appends the flags as two to four bytes. The last two are written only if needed.
func appendFlags(b []byte, flags uint32) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(flags))
	switch flagsSize(flags) {
	case 3:
		b = append(b, byte(flags>>16))
	case 4:
		third := byte((flags | flagsCountry) >> 16)
		fourth := byte(flags>>24) | byte(flags&flagsCountry>>16)
		b = append(b, third, fourth)
	}
	return b
}

func flagsSize(flags uint32) int {
	switch {
	case flags&flagKeepFailed != 0:
		return 4
	case flags&hasMore != 0:
		return 3
	}
	return 2
}

func (d *decoder) flags() uint32 {
	flags := uint32(d.uint16())
	if flags&hasMore != 0 {
		more := uint32(d.octet())
		if more == 0 {
			d.fail("flags")
		}
		flags |= more << 16
	}
	if flags&flagsCountry == flagsCountry {
		fourth := uint32(d.octet())
		country := fourth << 16 & flagsCountry
		if fourth != flagKeepFailed>>24|country>>16 {
			d.fail("flags")
		}
		flags = flags&^flagsCountry | country | flagKeepFailed
	}
	if flags&flagsCountry == flagsCountry || flags&flagShape > uint32(ShapeDec10)<<shapeShift {
		d.fail("flags")
	}
	return flags
}

// appendKept appends the fields that follow the texts. These fields are kept when the texts are
// erased.
func appendKept(b []byte, m *Message) []byte {
	b = appendOrigin(b, &m.Origin)
	b = appendAddress(b, &m.Source)
	b = appendAddress(b, &m.Dest)
	b = appendString(b, m.ServiceType, maxString)
	b = append(b, m.ESMClass, m.ProtocolID, m.Priority, m.DataCoding, m.RegisteredDelivery)
	b = appendString(b, m.Phone, maxString)
	b = appendString(b, m.Class, maxString)
	b = appendString(b, m.SignName, maxString)
	b = appendString(b, m.TemplateCode, maxString)
	if m.Echo != "" {
		b = appendString(b, m.Echo, maxString)
	}
	if len(m.Parts) > 0 {
		b = binary.AppendUvarint(b, uint64(len(m.Parts)))
		for _, n := range m.Parts {
			b = binary.AppendUvarint(b, uint64(n))
		}
	}
	if m.Code != "" {
		b = appendString(b, m.Code, maxCode)
	}
	return b
}

// adoptedMark is stored as Origin.Mark of a copy that a client without a session has adopted.
// Otherwise that Origin would look like an operator's.
const adoptedMark = 1

// adopted returns the Origin for a copy that is adopted by a submit from o.
func (o Origin) adopted() Origin {
	if o.Session == 0 {
		o.Mark = adoptedMark
	}
	return o
}

// isAdopted reports whether o, which must be the Origin of a copy, belongs to a client.
func (o Origin) isAdopted() bool { return o.Session != 0 || o.Mark != 0 }

func appendOrigin(b []byte, o *Origin) []byte {
	b = appendString(b, o.Node, maxString)
	b = binary.AppendUvarint(b, o.Incarnation)
	b = binary.AppendUvarint(b, o.Session)
	return binary.AppendUvarint(b, o.Mark)
}

func (d *decoder) origin() Origin {
	return Origin{Node: d.string(maxString), Incarnation: d.uvarint(), Session: d.uvarint(), Mark: d.uvarint()}
}

func appendAddress(b []byte, a *Address) []byte {
	b = append(b, a.TON, a.NPI)
	return appendString(b, a.Addr, maxString)
}

func (d *decoder) address() Address {
	return Address{TON: d.octet(), NPI: d.octet(), Addr: d.string(maxString)}
}

// decodeAccepted decodes a message from a command. Such a message must not have a Code. That
// field holds the provider's result code, which only final messages have.
func decodeAccepted(b []byte) (Message, error) {
	d := decoder{b: b}
	if d.flags()&hasCode != 0 {
		d.fail("code")
	}
	if d.err != nil {
		return Message{}, d.err
	}
	return decodeMessage(b)
}

// decodeMessage decodes all fields of a message.
func decodeMessage(b []byte) (Message, error) {
	d := decode(b)
	v := d.view()
	m := Message{
		Account:       string(v.account),
		Wants:         Wants(v.flags & (flagSuccess | flagFailure)),
		KeepText:      v.flags&flagKeepText != 0,
		KeepFailed:    v.flags&flagKeepFailed != 0,
		Urgent:        v.flags&flagUrgent != 0,
		Preferred:     v.flags&flagPrefer != 0,
		OneReceipt:    v.flags&flagOneReceipt != 0,
		Grouped:       v.flags&flagGrouped != 0,
		Mainland:      v.flags&flagMainland != 0,
		NorthAmerica:  v.flags&flagAmerica != 0,
		Shape:         v.shape(),
		PolicyVersion: v.policy,
		SendAt:        v.sendAt,
		Expires:       v.expires,
		AnswerBy:      v.answerBy,
		DedupeFor:     v.dedupeFor,
		Segment:       v.segment,
		PartsTimeout:  v.partsTimeout,
		RefusedPart:   v.refusedPart,
		OwnReference:  v.ownReference,
		Resends:       v.resends,
		AvoidCompany:  string(v.avoidCompany),
	}
	copy(m.Digest[:], v.digest)
	copy(m.ExactDigest[:], v.exactDigest)
	if v.flags&hasTexts != 0 {
		m.Params = d.string(maxSubmitted)
		m.Text = d.string(maxText)
		if m.Params == "" && m.Text == "" {
			d.fail("texts")
		}
	}
	d.kept(&m, v.flags)
	return m, d.end()
}

// The method "kept" reads the fields that appendKept wrote.
func (d *decoder) kept(m *Message, flags uint32) {
	m.Origin = d.origin()
	m.Source = d.address()
	m.Dest = d.address()
	m.ServiceType = d.string(maxString)
	m.ESMClass, m.ProtocolID, m.Priority = d.octet(), d.octet(), d.octet()
	m.DataCoding, m.RegisteredDelivery = d.octet(), d.octet()
	m.Phone = d.string(maxString)
	m.Class = d.string(maxString)
	m.SignName = d.string(maxString)
	m.TemplateCode = d.string(maxString)
	if flags&hasEcho != 0 {
		if m.Echo = d.string(maxString); m.Echo == "" {
			d.fail("echo")
		}
	}
	if flags&hasParts != 0 {
		m.Parts = make([]Number, d.count(1))
		for i := range m.Parts {
			m.Parts[i] = d.number()
		}
		if len(m.Parts) == 0 {
			d.fail("parts")
		}
	}
	if flags&hasCode != 0 {
		if m.Code = d.string(maxCode); m.Code == "" {
			d.fail("code")
		}
	}
}

// The function "finished" re-encodes a message that has reached its final state. It reads the
// message from b and appends the new encoding to dst. The new encoding includes the provider's
// result code. It is an error if b already has a result code. If erase is true, Params and Text
// are removed.
func finished(dst, b []byte, v *messageView, erase bool, code string) ([]byte, error) {
	d := decoder{b: b, off: v.texts}
	flags := v.flags
	if erase {
		d.skipTexts(flags)
		flags &^= hasTexts
	}
	if code != "" {
		flags |= hasMore | hasCode
	}
	if d.err != nil || v.flags&hasCode != 0 {
		return nil, fmt.Errorf("make a message final: %w", errCodec)
	}
	dst = appendFlags(dst, flags)
	dst = append(dst, b[flagsSize(v.flags):v.texts]...)
	dst = append(dst, b[d.off:]...)
	if code != "" {
		dst = appendString(dst, code, maxCode)
	}
	return dst, nil
}
