package main

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"smppbridge/smpp"
)

// A coding is the value of --data-coding. The zero value selects GSM 7-bit where possible, and
// UCS-2 otherwise.
type coding struct {
	forced bool
	value  byte
}

// String returns the value in the format that Set accepts.
func (c *coding) String() string {
	if !c.forced {
		return "auto"
	}
	return strconv.Itoa(int(c.value))
}

// Set accepts "auto" or a number.
func (c *coding) Set(s string) error {
	if s == "auto" {
		*c = coding{}
		return nil
	}
	n, err := strconv.ParseUint(s, 0, 8)
	if err != nil {
		return errors.New("want auto or a number up to 255")
	}
	*c = coding{forced: true, value: byte(n)}
	return nil
}

// Type returns the placeholder for the flag's value in the help text.
func (*coding) Type() string { return "auto|NUMBER" }

// A longForm is a way to submit a text that is too long for one SMS.
type longForm uint8

const (
	longPayload longForm = iota // a single PDU, with long texts in message_payload
	longUDH8                    // several parts, with an 8-bit reference in the user data header
	longUDH16                   // like longUDH8, with a 16-bit reference
	longSAR                     // several parts, each with the sar_* TLVs
)

// longForms holds the allowed values of --long, indexed by longForm.
var longForms = []string{"payload", "udh8", "udh16", "sar"}

// An encodedText is a message text in its wire encoding. The placeholders {n} and {code} are
// filled with zeros, which are overwritten for each message.
type encodedText struct {
	octets string
	coding byte
	places []placeholder // positions of the placeholders, relative to the start of the text
}

// A segment is the part of an encoded text that goes into one submit_sm.
type segment struct {
	octets string
	places []placeholder
}

// encode converts text to its wire encoding. For privacy, its errors never contain the text.
func encode(text string, c coding) (*encodedText, error) {
	if !c.forced {
		c.value = smpp.ChooseDataCoding(smpp.AlphabetGSM7, text)
	}
	if !utf8.ValidString(text) {
		return nil, errors.New("the text is not UTF-8")
	}
	digit, err := smpp.EncodeText(c.value, smpp.AlphabetGSM7, "0")
	if err != nil {
		return nil, fmt.Errorf("data_coding %d: %w", c.value, err)
	}
	e := &encodedText{coding: c.value}
	var b []byte
	for text != "" {
		piece, rest, p := nextPlaceholder(text)
		text = rest
		octets, err := smpp.EncodeText(c.value, smpp.AlphabetGSM7, piece+strings.Repeat("0", p.digits))
		if err != nil {
			return nil, fmt.Errorf("data_coding %d: %w", c.value, err)
		}
		b = append(b, octets...)
		if p.digits > 0 {
			p.at, p.stride, p.divisor = len(b)-1, len(digit), 1
			e.places = append(e.places, p)
		}
	}
	e.octets = string(b)
	if len(b) > 0xFFFF {
		return nil, errors.New("the text is too long for message_payload")
	}
	return e, nil
}

// nextPlaceholder splits text at the first {n} or {code}. If the text has no placeholder, p.digits is
// 0.
func nextPlaceholder(text string) (piece, rest string, p placeholder) {
	n, code := strings.Index(text, "{n}"), strings.Index(text, "{code}")
	switch {
	case n >= 0 && (code < 0 || n < code):
		return text[:n], text[n+len("{n}"):], placeholder{digits: numberDigits}
	case code >= 0:
		return text[:code], text[code+len("{code}"):], placeholder{digits: codeDigits, code: true}
	}
	return text, "", placeholder{}
}

// split splits the text into segments, one for each submit_sm.
func (e *encodedText) split(f longForm) ([]segment, error) {
	coding := e.coding
	// A data_coding of 0x10 or more can include a message class. Such texts are always split
	// like 8-bit text, even if they are in GSM 7-bit.
	if coding >= 0x10 {
		coding = smpp.DataCodingLatin1
	}
	// With longSAR, the parts must be as small as with longUDH16. The reason is that the SMSC
	// converts the sar_* TLVs to a user data header with a 16-bit reference.
	alone, size := smpp.SMSSize(coding, smpp.AlphabetGSM7, f != longUDH8)
	if f == longPayload || len(e.octets) <= alone {
		return []segment{{octets: e.octets, places: e.places}}, nil
	}
	parts, err := smpp.Split(e.coding, smpp.AlphabetGSM7, e.octets, size)
	if err != nil {
		return nil, err
	}
	segments := make([]segment, len(parts))
	start := 0
	for i, part := range parts {
		segments[i] = e.segment(start, start+len(part))
		start += len(part)
	}
	return segments, nil
}

// segment returns the segment for e.octets[start:end]. If a placeholder lies only partly in
// this range, the segment gets only the digits inside the range.
func (e *encodedText) segment(start, end int) segment {
	s := segment{octets: e.octets[start:end]}
	for _, p := range e.places {
		at, divisor, digits := p.at, int64(1), p.digits
		for digits > 0 && at >= end {
			at, digits, divisor = at-p.stride, digits-1, divisor*10
		}
		for digits > 0 && at-(digits-1)*p.stride < start {
			digits--
		}
		if digits > 0 {
			s.places = append(s.places, placeholder{at: at - start, digits: digits, stride: p.stride, code: p.code, divisor: divisor})
		}
	}
	return s
}
