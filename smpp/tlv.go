package smpp

import (
	"encoding/binary"
	"iter"
)

const tlvHeaderLen = 4

// TLVs holds the optional parameters of a PDU, encoded as they are sent. The TLVs of a decoded
// PDU are always well-formed.
type TLVs string

// Get returns the value of the first parameter with the given tag.
func (t TLVs) Get(tag Tag) (string, bool) {
	for len(t) >= tlvHeaderLen {
		got, value, rest := t.cut()
		if got == tag {
			return value, true
		}
		t = rest
	}
	return "", false
}

// All iterates over the parameters in wire order. It includes repeated and unknown parameters.
func (t TLVs) All() iter.Seq2[Tag, string] {
	return func(yield func(Tag, string) bool) {
		for len(t) >= tlvHeaderLen {
			tag, value, rest := t.cut()
			if !yield(tag, value) {
				return
			}
			t = rest
		}
	}
}

// cut returns the first parameter and the rest of t. If the declared length exceeds the
// available octets, the value is truncated. This cannot happen in a decoded PDU.
func (t TLVs) cut() (Tag, string, TLVs) {
	tag := Tag(t[0])<<8 | Tag(t[1])
	n := int(t[2])<<8 | int(t[3])
	n = min(n, len(t)-tlvHeaderLen)
	return tag, string(t[tlvHeaderLen : tlvHeaderLen+n]), t[tlvHeaderLen+n:]
}

// With returns t with a parameter appended. The value is truncated to 65,535 octets.
func (t TLVs) With(tag Tag, value string) TLVs {
	b := make([]byte, 0, len(t)+tlvHeaderLen+len(value))
	return TLVs(appendTLV(append(b, t...), tag, value))
}

func appendTLV(b []byte, tag Tag, value string) []byte {
	value = value[:min(len(value), 0xFFFF)]
	b = binary.BigEndian.AppendUint16(b, uint16(tag))
	b = binary.BigEndian.AppendUint16(b, uint16(len(value)))
	return append(b, value...)
}

// WithByte returns t with a one-octet parameter appended.
func (t TLVs) WithByte(tag Tag, value byte) TLVs {
	return t.With(tag, string([]byte{value}))
}

// valid reports whether t is a sequence of whole parameters.
func (t TLVs) valid() bool { return t.incomplete() == "" }

// incomplete returns what follows the last whole parameter.
func (t TLVs) incomplete() TLVs {
	for len(t) >= tlvHeaderLen {
		n := tlvHeaderLen + (int(t[2])<<8 | int(t[3]))
		if n > len(t) {
			break
		}
		t = t[n:]
	}
	return t
}

// overrun describes the fault of a malformed t. It names only a parameter of the standard, because
// after a wrong sm_length the octets of the tag belong to the message's text.
func (t TLVs) overrun() string {
	const fault = "an optional parameter reaches beyond the end of the body"
	if rest := t.incomplete(); len(rest) >= 2 {
		if name, ok := tagNames[Tag(rest[0])<<8|Tag(rest[1])]; ok {
			return name + ": " + fault
		}
	}
	return fault
}

// checkLength returns a *StatusError unless the value of this parameter has the given size.
func (t Tag) checkLength(value string, octets int) error {
	if len(value) != octets {
		return statusErrorf(StatusInvParLen, "%v has %d octets instead of %d", t, len(value), octets)
	}
	return nil
}

// check returns a *StatusError if t is malformed.
func (t TLVs) check() error {
	if !t.valid() {
		return statusErrorf(StatusInvOptParStream, "malformed optional parameters")
	}
	return nil
}
