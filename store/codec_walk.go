package store

import (
	"encoding/binary"
	"math"
)

// A codec encodes or decodes a value. Each type has one method, walk, for both directions. It
// visits the fields in their encoded order. To add a field, add one line. For example, this
// adds a reason to NodeDown:
//
//	func (m *NodeDown) walk(c *codec) {
//		c.string(&m.Node, maxString)
//		c.uint64(&m.Incarnation)
//		c.string(&m.Reason, maxString) // new: this line writes the field and reads it
//	}
//
// Never do this to a released type. Existing data would become unreadable, and TestOctets would
// fail. Instead, add a new command (see the package documentation), or add a field with a flag
// to Message (codec_message.go).
//
// While encoding, walk must not change the value, because other goroutines may be reading it.
type codec struct {
	writes     bool
	out        []byte  // output, when encoding
	in         decoder // input, when decoding
	emptyIsNil bool    // decode an empty list as nil
}

// reader returns a codec that decodes b. All decoded strings share one copy of b.
func reader(b []byte) codec { return codec{in: decoder{b: b, s: string(b)}} }

// check makes decoding fail if ok is false. It has no effect on encoding.
func (c *codec) check(ok bool, what string) {
	if !ok && !c.writes {
		c.in.fail(what)
	}
}

// guard is like check, but also panics when encoding. It catches programming errors.
func (c *codec) guard(ok bool, what string) {
	if !ok && c.writes {
		panic("store: Encode: " + what)
	}
	c.check(ok, what)
}

// appendUvarint appends v to c.out. It is faster here than binary.AppendUvarint.
func (c *codec) appendUvarint(v uint64) {
	for v >= 0x80 {
		c.out = append(c.out, byte(v)|0x80)
		v >>= 7
	}
	c.out = append(c.out, byte(v))
}

func (c *codec) uint64(v *uint64) {
	if c.writes {
		c.appendUvarint(*v)
	} else {
		*v = c.in.uvarint()
	}
}

func (c *codec) number(v *Number)     { c.uint64((*uint64)(v)) }
func (c *codec) attempt(v *AttemptID) { c.uint64((*uint64)(v)) }

func (c *codec) uint32(v *uint32) {
	if c.writes {
		c.appendUvarint(uint64(*v))
	} else {
		*v = c.in.uint32()
	}
}

// int encodes or decodes a non-negative int.
func (c *codec) int(v *int) {
	if c.writes {
		c.appendUvarint(uint64(*v))
	} else {
		*v = int(c.in.upTo(math.MaxInt32))
	}
}

// varint encodes or decodes a signed number.
func (c *codec) varint(v *int64) {
	if c.writes {
		c.appendUvarint(uint64(*v<<1) ^ uint64(*v>>63))
	} else {
		*v = c.in.varint()
	}
}

// upTo encodes or decodes a number between 0 and limit.
func (c *codec) upTo(v *uint64, limit uint64) {
	if c.writes {
		c.appendUvarint(min(*v, limit))
	} else {
		*v = c.in.upTo(limit)
	}
}

// The method "within" encodes or decodes a time or duration in ms, between 0 and limit.
func (c *codec) within(v *int64, limit int64) {
	if c.writes {
		c.appendUvarint(uint64(min(max(*v, 0), limit)))
	} else {
		*v = int64(c.in.upTo(uint64(limit)))
	}
}

func (c *codec) time(v *int64) { c.within(v, maxTime) }

func (c *codec) octet(v *uint8) {
	if c.writes {
		c.out = append(c.out, *v)
	} else {
		*v = c.in.octet()
	}
}

func (c *codec) ending(v *Ending) { c.octet((*uint8)(v)) }

func (c *codec) bool(v *bool) {
	if !c.writes {
		*v = c.in.bool()
		return
	}
	octet := uint8(0)
	if *v {
		octet = 1
	}
	c.out = append(c.out, octet)
}

// fixed encodes or decodes a fixed number of bytes, such as a digest.
func (c *codec) fixed(v []byte) {
	if c.writes {
		c.out = append(c.out, v...)
	} else {
		copy(v, c.in.take(len(v)))
	}
}

// string encodes or decodes a string of at most limit bytes. Encoding truncates a longer
// string.
func (c *codec) string(v *string, limit int) {
	if c.writes {
		s := (*v)[:min(len(*v), limit)]
		c.appendUvarint(uint64(len(s)))
		c.out = append(c.out, s...)
	} else {
		*v = c.in.string(limit)
	}
}

// octets encodes or decodes a byte slice in the same format as a string. Decoding yields a
// copy, or nil for an empty slice.
func (c *codec) octets(v *[]byte, limit int) {
	if c.writes {
		c.out = appendBytes(c.out, *v, limit)
	} else {
		*v = cloneOctets(c.in.octets(limit))
	}
}

// length encodes or decodes the length of a list, and returns the length. The caller then
// handles the elements. The argument size is the minimum encoded size of an element. Decoding
// fails if the remaining input is too short for the list. This check keeps a corrupt length
// from causing a huge allocation.
func length[T any](c *codec, list *[]T, size int) int {
	if c.writes {
		c.appendUvarint(uint64(len(*list)))
	} else if n := c.in.count(size); n > 0 || !c.emptyIsNil {
		*list = make([]T, n)
	}
	return len(*list)
}

// Messages make up most of the encoded data. For speed, codec_message.go has separate functions
// to encode and decode them. The methods message, origin and address call those functions.

// message encodes or decodes a message with a 4-byte length prefix. The field Message.Code is
// not encoded.
func (c *codec) message(v *Message) {
	if !c.writes {
		if b := c.in.lengthPrefixed(); c.in.err == nil {
			*v, c.in.err = decodeAccepted(b)
		}
		return
	}
	if v.Code != "" {
		accepted := *v
		accepted.Code = ""
		v = &accepted
	}
	start := len(c.out) + 4
	c.out = appendMessage(append(c.out, 0, 0, 0, 0), v)
	binary.BigEndian.PutUint32(c.out[start-4:], uint32(len(c.out)-start))
}

// lengthPrefixed reads an encoded message with a 4-byte length prefix.
func (d *decoder) lengthPrefixed() []byte {
	if b := d.take(4); b != nil {
		return d.take(int(binary.BigEndian.Uint32(b)))
	}
	return nil
}

func (c *codec) origin(v *Origin) {
	if c.writes {
		c.out = appendOrigin(c.out, v)
	} else {
		*v = c.in.origin()
	}
}

func (c *codec) address(v *Address) {
	if c.writes {
		c.out = appendAddress(c.out, v)
	} else {
		*v = c.in.address()
	}
}
