package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"smppbridge/smpp"
)

// Only a few numbers differ between messages, and each has a fixed length. So smppload can
// build a message by copying an encoded PDU and overwriting those digits.
const (
	phoneDigits  = 11 // length of a Chinese mobile number, without country code
	numberDigits = 9  // length of the number that replaces {n} in the text
	codeDigits   = 6  // length of the number that replaces {code} in the text
)

// Destination addresses use a non-zero TON and NPI, so that smppload can check that the server
// copies them to the receipt.
const (
	destTON = 2 // national: the numbers have no country code (SMPP 3.4, 5.2.5)
	destNPI = 1 // ISDN (SMPP 3.4, 5.2.6)
)

// A message holds one submit_sm for each part of a text. It is read-only after newMessage, and
// all binds share it.
type message struct {
	coding byte // data_coding
	parts  []part
}

// A part is an encoded submit_sm with the positions of its variable fields.
type part struct {
	pdu    []byte
	phone  placeholder
	places []placeholder
	ref    int // offset of the concatenation reference's last octet, or 0
	wide   bool
}

// A placeholder is the position of a decimal number that changes for each message. The number is in
// an encoded PDU or in an HTTP request.
type placeholder struct {
	// These are the offset of the last octet, the number of digits, and the octets per digit.
	at, digits, stride int
	code               bool
	// divisor is normally 1. A number can be split between two parts of a long message. If k
	// digits are in the next part, divisor is 10^k.
	divisor int64
}

// messageOptions holds the settings for all messages of a load test.
type messageOptions struct {
	text       string   // message text, which can contain the placeholders {n} and {code}
	texts      []string // optional list that replaces the field "text"
	random     bool     // choose texts at random instead of in order
	seed       uint64
	coding     coding
	long       longForm
	noTLVs     bool // true for SMPP 3.3, which has no TLVs
	registered bool
	source     string
	destPrefix string
}

// newMessage builds the PDUs for a text. It writes zeros for the digits that change for each
// message.
func newMessage(o *messageOptions, text string) (*message, error) {
	e, err := encode(text, o.coding)
	if err != nil {
		return nil, err
	}
	segments, err := e.split(o.long)
	if err != nil {
		return nil, err
	}
	m := &message{coding: e.coding, parts: make([]part, len(segments))}
	for i, s := range segments {
		c := smpp.Concat{Total: uint8(len(segments)), Seq: uint8(i + 1), Wide: o.long == longUDH16}
		if m.parts[i], err = newPart(o, e.coding, s, c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// newPart encodes one submit_sm.
func newPart(o *messageOptions, dataCoding byte, s segment, c smpp.Concat) (part, error) {
	sm := smpp.SubmitSM{
		SourceAddr: o.source, DestAddrTON: destTON, DestAddrNPI: destNPI,
		DestinationAddr: o.destPrefix + strings.Repeat("0", phoneDigits-len(o.destPrefix)),
		DataCoding:      dataCoding, ShortMessage: s.octets,
	}
	if o.registered {
		sm.RegisteredDelivery = smpp.RegisteredDeliveryAlways
	}
	behind := 0 // number of octets that follow the text in the PDU
	switch {
	case c.Total > 1 && o.long == longSAR:
		sm.TLVs = smpp.TLVs("").With(smpp.TagSARMsgRefNum, "\x00\x00").
			WithByte(smpp.TagSARTotalSegments, c.Total).WithByte(smpp.TagSARSegmentSeqnum, c.Seq)
		behind = len(sm.TLVs)
	case c.Total > 1:
		sm.ESMClass = smpp.ESMClassUDHI
		sm.ShortMessage = string(c.AppendUDH(nil)) + s.octets
	case len(s.octets) > smpp.MaxShortMessage:
		sm.ShortMessage, sm.TLVs = "", smpp.TLVs("").With(smpp.TagMessagePayload, s.octets)
	}
	if o.noTLVs && sm.TLVs != "" {
		return part{}, errors.New("the text is too long for SMPP 3.3; use --long udh8 or udh16")
	}
	if err := sm.Check(); err != nil {
		return part{}, err
	}
	p := part{pdu: smpp.Append(nil, smpp.StatusOK, 0, &sm), places: s.places}
	text := len(p.pdu) - behind - len(s.octets)
	for i := range p.places {
		p.places[i].at += text
	}
	switch {
	case behind > 0:
		p.ref, p.wide = len(p.pdu)-behind+5, true // second octet of the value of sar_msg_ref_num
	case c.Total > 1:
		// Both UDH formats end with the reference, the part count and the part number.
		p.ref, p.wide = text-3, c.Wide
	}
	// Search backwards from the text to find destination_addr. The fields in between cannot
	// contain a phone number, so there is no false match.
	phone := bytes.LastIndex(p.pdu[:text], append([]byte(sm.DestinationAddr), 0))
	p.phone = placeholder{at: phone + phoneDigits - 1, digits: phoneDigits - len(o.destPrefix), stride: 1, divisor: 1}
	return p, nil
}

// checkPrefix checks that a phone number prefix is numeric and leaves at least four variable
// digits.
func checkPrefix(prefix string) error {
	if len(prefix) > phoneDigits-4 || strings.Trim(prefix, "0123456789") != "" {
		return fmt.Errorf("destination prefix: want up to %d digits", phoneDigits-4)
	}
	return nil
}

// appendTo appends this part of message n as a PDU with sequence_number seq.
func (p *part) appendTo(b []byte, seq uint32, n int64) []byte {
	start := len(b)
	b = append(b, p.pdu...)
	pdu := b[start:]
	binary.BigEndian.PutUint32(pdu[12:], seq)
	p.phone.put(pdu, n)
	putAll(pdu, p.places, n)
	if p.ref > 0 {
		pdu[p.ref] = byte(n)
		if p.wide {
			pdu[p.ref-1] = byte(n >> 8)
		}
	}
	return b
}

// tagUserMessageReference is the tag of user_message_reference (SMPP 3.4, 5.3.2.17). The ESME
// chooses its value.
const tagUserMessageReference smpp.Tag = 0x0204

// markResubmit marks the PDU in b[start:] as a resubmit by appending user_message_reference 1.
func markResubmit(b []byte, start int) []byte {
	b = append(b, smpp.TLVs("").With(tagUserMessageReference, "\x00\x01")...)
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start))
	return b
}

// putAll fills in all placeholders for message n. It writes codeOf(n) for {code}, and n for the
// other placeholders.
func putAll(b []byte, places []placeholder, n int64) {
	for i := range places {
		if at := &places[i]; at.code {
			at.put(b, codeOf(n))
		} else {
			at.put(b, n)
		}
	}
}

// put writes the last p.digits decimal digits of n/p.divisor to b. The loop handles two digits
// at a time for speed, because put accounts for half the cost of building a submit_sm.
func (p *placeholder) put(b []byte, n int64) {
	v := uint64(n)
	if p.divisor > 1 {
		v /= uint64(p.divisor)
	}
	at, digits := p.at, p.digits
	for ; digits >= 2; digits -= 2 {
		two := v % 100
		v /= 100
		b[at] = byte('0' + two%10)
		b[at-p.stride] = byte('0' + two/10)
		at -= 2 * p.stride
	}
	if digits > 0 {
		b[at] = byte('0' + v%10)
	}
}

// codeOf returns a random-looking one-time code with six digits for message n.
func codeOf(n int64) int64 { return int64(uint32(n)*2654435761)%900_000 + 100_000 }
