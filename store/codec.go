package store

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// These are the limits of encoded values. Decode refuses larger values. An undecodable Raft log
// entry would stop every node, even after a restart. So Encode truncates values to these
// limits. Real values are much smaller, because SMPP and the policy restrict them.
const (
	maxErr       = 8                  // length of a receipt's err field
	maxCode      = 64                 // length of the provider's result code
	maxString    = 4096               // length of a name, address or key
	maxSubmitted = 1 << 18            // length of a submitted text in UTF-8 (fits 65,535 GSM octets)
	maxText      = 255 * maxSubmitted // length of a long message after its parts are joined
	maxDocument  = 1 << 26            // length of a policy document
	maxLeap      = 1 << 40            // IDs that one Recover command may skip (allows 2^23 recoveries)
	maxTime      = 1 << 47            // latest time in Unix ms, which is in the year 6429
)

// errCodec is wrapped by every decoding error.
var errCodec = errors.New("malformed")

// appendString appends s with a length prefix. It truncates s to limit bytes.
func appendString(b []byte, s string, limit int) []byte {
	if len(s) > limit {
		s = s[:limit]
	}
	b = binary.AppendUvarint(b, uint64(len(s)))
	return append(b, s...)
}

// appendBytes is like appendString for a byte slice.
func appendBytes(b, s []byte, limit int) []byte {
	if len(s) > limit {
		s = s[:limit]
	}
	b = binary.AppendUvarint(b, uint64(len(s)))
	return append(b, s...)
}

// appendTime appends a time or duration in ms, clamped to [0, maxTime].
func appendTime(b []byte, ms int64) []byte {
	return binary.AppendUvarint(b, uint64(min(max(ms, 0), maxTime)))
}

// A decoder reads the output of the append functions. It is strict. Numbers must have their
// shortest form, and booleans must be 0 or 1. The length of a list must fit the remaining
// input, and trailing bytes are an error. After the first error, all reads return zero values.
type decoder struct {
	b   []byte
	off int
	err error

	// s is an optional copy of b. Decoded strings are substrings of s, so all strings of a
	// record share one allocation.
	s string
}

// decode returns a decoder whose strings share one copy of b.
func decode(b []byte) *decoder { return &decoder{b: b, s: string(b)} }

func (d *decoder) fail(what string) {
	if d.err == nil {
		d.err = fmt.Errorf("%w: %s at byte %d of %d", errCodec, what, d.off, len(d.b))
	}
	d.off = len(d.b)
}

// end returns the first error. Trailing bytes count as an error.
func (d *decoder) end() error {
	if d.err == nil && d.off != len(d.b) {
		d.fail("trailing bytes")
	}
	return d.err
}

func (d *decoder) left() int { return len(d.b) - d.off }

func (d *decoder) octet() uint8 {
	if d.off >= len(d.b) {
		d.fail("unexpected end of input")
		return 0
	}
	v := d.b[d.off]
	d.off++
	return v
}

func (d *decoder) bool() bool {
	v := d.octet()
	if v > 1 {
		d.fail("boolean")
	}
	return v == 1
}

func (d *decoder) uvarint() uint64 {
	if d.off < len(d.b) && d.b[d.off] < 0x80 { // most numbers take one byte
		d.off++
		return uint64(d.b[d.off-1])
	}
	v, n := binary.Uvarint(d.b[d.off:])
	if n <= 0 {
		d.fail("number")
		return 0
	}
	if d.b[d.off+n-1] == 0 { // the shortest encoding never ends with a zero byte
		d.fail("overlong number")
		return 0
	}
	d.off += n
	return v
}

// upTo reads a number and fails if it exceeds limit.
func (d *decoder) upTo(limit uint64) uint64 {
	v := d.uvarint()
	if v > limit {
		d.fail("number out of range")
		return 0
	}
	return v
}

func (d *decoder) uint32() uint32 { return uint32(d.upTo(1<<32 - 1)) }
func (d *decoder) time() int64    { return int64(d.upTo(maxTime)) }
func (d *decoder) number() Number { return Number(d.uvarint()) }

func (d *decoder) varint() int64 {
	v := d.uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

// count reads the length of a list. The argument is the minimum size of an element in bytes.
// count fails if the remaining input is too short for the list.
func (d *decoder) count(size int) int {
	v := d.uvarint()
	if v > uint64(d.left()/size) {
		d.fail("count")
		return 0
	}
	return int(v)
}

func (d *decoder) take(n int) []byte {
	if n > d.left() {
		d.fail("unexpected end of input")
		return nil
	}
	d.off += n
	return d.b[d.off-n : d.off : d.off]
}

func (d *decoder) uint16() uint16 {
	if b := d.take(2); b != nil {
		return binary.BigEndian.Uint16(b)
	}
	return 0
}

func (d *decoder) uint64() uint64 {
	if b := d.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// octets reads a byte string of at most limit bytes. The result points into d.b, or is nil if
// the string is empty.
func (d *decoder) octets(limit int) []byte {
	if rest := d.b[d.off:]; len(rest) > 0 { // the length usually takes one byte
		if n := int(rest[0]); n > 0 && n < 0x80 && n <= limit && n < len(rest) {
			d.off += 1 + n
			return rest[1 : 1+n : 1+n]
		}
	}
	n := d.uvarint()
	if n > uint64(limit) || n > uint64(d.left()) {
		d.fail("length")
		return nil
	}
	if n == 0 {
		return nil
	}
	return d.take(int(n))
}

func (d *decoder) string(limit int) string {
	b := d.octets(limit)
	if d.s != "" {
		return d.s[d.off-len(b) : d.off]
	}
	return string(b)
}

// skip skips a string.
func (d *decoder) skip(limit int) { d.octets(limit) }
