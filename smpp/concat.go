package smpp

import "encoding/binary"

// A Concat identifies one part of a multipart message.
type Concat struct {
	Ref   uint16 // reference number, shared by all parts of the message
	Total uint8  // number of parts
	Seq   uint8  // number of this part, starting at 1
	// Wide is true if Ref has 16 bits. An 8-bit reference never matches a 16-bit reference.
	Wide bool
}

// These identifiers mark the concatenation elements in a user data header (3GPP TS 23.040,
// 9.2.3.24).
const (
	ieConcat8  = 0x00
	ieConcat16 = 0x08
)

// ParseUDH splits a short_message or message_payload into its user data header and the rest.
// There is a header only if esmClass has the bit ESMClassUDHI.
//
// The result c is zero if the header has no concatenation element. If the header has several,
// the last one is used (3GPP TS 23.040, 9.2.3.24). Other elements are skipped. For a malformed
// header, the error is a *StatusError with ESME_RINVESMCLASS.
func ParseUDH(esmClass byte, octets string) (c Concat, rest string, err error) {
	if esmClass&ESMClassUDHI == 0 {
		return Concat{}, octets, nil
	}
	if octets == "" || int(octets[0]) > len(octets)-1 {
		return Concat{}, "", statusErrorf(StatusInvEsmClass, "the user data header is longer than the message")
	}
	n := 1 + int(octets[0])
	header, rest := octets[1:n], octets[n:]
	for header != "" {
		if len(header) < 2 || int(header[1]) > len(header)-2 {
			return Concat{}, "", statusErrorf(StatusInvEsmClass, "an element extends past the end of the user data header")
		}
		id, value := header[0], header[2:2+int(header[1])]
		header = header[2+len(value):]
		switch {
		case id == ieConcat8 && len(value) == 3:
			c = Concat{Ref: uint16(value[0]), Total: value[1], Seq: value[2]}
		case id == ieConcat16 && len(value) == 4:
			c = Concat{Ref: uint16(value[0])<<8 | uint16(value[1]), Total: value[2], Seq: value[3], Wide: true}
		case id == ieConcat8 || id == ieConcat16:
			return Concat{}, "", statusErrorf(StatusInvEsmClass, "the concatenation element has an invalid length of %d octets", len(value))
		default:
			continue
		}
		if !c.valid() {
			return Concat{}, "", statusErrorf(StatusInvEsmClass, "part number %d is invalid for a message of %d parts", c.Seq, c.Total)
		}
	}
	return c, rest, nil
}

// valid reports whether Seq is between 1 and Total. TS 23.040 allows a phone to ignore an
// invalid concatenation element. A gateway that ignored it would forward one part as a whole
// message, so this package returns an error.
func (c Concat) valid() bool { return c.Seq >= 1 && c.Seq <= c.Total }

// AppendUDH encodes c as a user data header and appends it to b.
func (c Concat) AppendUDH(b []byte) []byte {
	if c.Wide {
		return append(b, 6, ieConcat16, 4, byte(c.Ref>>8), byte(c.Ref), c.Total, c.Seq)
	}
	return append(b, 5, ieConcat8, 3, byte(c.Ref), c.Total, c.Seq)
}

// sar reads the concatenation parameters sar_msg_ref_num, sar_total_segments and
// sar_segment_seqnum (SMPP 3.4, 5.3.2.22 to 24). A message must have all three or none.
func (t TLVs) sar() (Concat, error) {
	ref, ok1 := t.Get(TagSARMsgRefNum)
	total, ok2 := t.Get(TagSARTotalSegments)
	seq, ok3 := t.Get(TagSARSegmentSeqnum)
	if !ok1 && !ok2 && !ok3 {
		return Concat{}, nil
	}
	if !ok1 || !ok2 || !ok3 {
		return Concat{}, statusErrorf(StatusMissingOptParam, "sar_msg_ref_num, sar_total_segments and sar_segment_seqnum must be sent together")
	}
	err := firstError(TagSARMsgRefNum.checkLength(ref, 2), TagSARTotalSegments.checkLength(total, 1), TagSARSegmentSeqnum.checkLength(seq, 1))
	if err != nil {
		return Concat{}, err
	}
	c := Concat{Ref: binary.BigEndian.Uint16([]byte(ref)), Total: total[0], Seq: seq[0], Wide: true}
	if !c.valid() {
		return Concat{}, statusErrorf(StatusInvOptParamVal, "sar_segment_seqnum: segment number %d is invalid for a message of %d segments", c.Seq, c.Total)
	}
	return c, nil
}

// SegmentIn returns the encoded text of m, and the position of m in a multipart message. The
// argument is the alphabet of data_coding 0. The text comes from short_message or
// message_payload, without the user data header. The result ok is true only if m is one of
// several parts.
//
// A user data header takes precedence over the sar_ parameters. A concatenation header is
// recognized even if the UDHI bit is not set. Trailing NULs are removed, except in GSM 7-bit and
// ASCII, where they mean "@".
//
// The error is a *StatusError. It has one of these causes:
//
//   - The header or an optional parameter is invalid.
//   - Both short_message and message_payload contain text (ESME_ROPTPARNOTALLWD).
//   - The text needs a national language table (ESME_RINVDCS). In this case the other results
//     are still valid, so the caller knows which part was refused.
func (m *SubmitSM) SegmentIn(defaultAlphabet Alphabet) (c Concat, payload string, ok bool, err error) {
	payload = m.ShortMessage
	if long, has := m.TLVs.Get(TagMessagePayload); has && long != "" {
		if payload != "" {
			return Concat{}, "", false, statusErrorf(StatusOptParNotAllwd, "text in both short_message and message_payload")
		}
		payload = long
	}
	esmClass := m.ESMClass
	if beginsWithHeader(payload) {
		esmClass |= ESMClassUDHI
	}
	c, text, err := ParseUDH(esmClass, payload)
	if err == nil && c.Total == 0 {
		c, err = m.TLVs.sar()
	}
	if err != nil {
		return Concat{}, "", false, err
	}
	header := payload[:len(payload)-len(text)]
	return c, trimTerminator(m.DataCoding, defaultAlphabet, text), c.Total > 1, checkLanguage(m.DataCoding, header, text)
}
