package store

import (
	"fmt"
	"strconv"
)

// A Shape is a format for writing a message's serial number as a message_id. Parse converts the
// message_id back to the number.
type Shape uint8

// These are the values of Shape. They are stored on disk, so never give a value a new meaning.
const (
	ShapeHex10 Shape = 0 // at least 10 lower-case hexadecimal digits
	ShapeHex8  Shape = 1 // 8 lower-case hexadecimal digits: the number modulo 2^32
	ShapeDec10 Shape = 2 // 10 decimal digits: the number modulo 10^10
)

// modulus returns the number of distinct message_ids in this format. It returns 0 for a format
// whose ids never repeat.
func (s Shape) modulus() uint64 {
	switch s {
	case ShapeHex8:
		return 1 << 32
	case ShapeDec10:
		return 1e10
	}
	return 0
}

// Spell formats n as a message_id.
func (s Shape) Spell(n Number) string {
	switch s {
	case ShapeHex8:
		return zeroPadded(uint64(n)%s.modulus(), 16, 8)
	case ShapeDec10:
		return zeroPadded(uint64(n)%s.modulus(), 10, 10)
	}
	return n.String()
}

// zeroPadded formats v with leading zeros. The width must be at most 10. The function runs for
// every submit, so it avoids the slower fmt.Sprintf.
func zeroPadded(v uint64, base, width int) string {
	const zeros = "0000000000"
	b := strconv.AppendUint(append(make([]byte, 0, 32), zeros...), v, base)
	return string(b[min(len(zeros), len(b)-width):])
}

// Parse is the inverse of Spell. In ShapeHex8 and ShapeDec10 the ids wrap around, so several
// numbers can have the same message_id. Parse then returns the most recent one. The argument
// "latest" is the number of the last accepted message.
func (s Shape) Parse(id string, latest Number) (Number, error) {
	base, digits := 16, 10
	switch s {
	case ShapeHex8:
		digits = 8
	case ShapeDec10:
		base = 10
	}
	v, err := strconv.ParseUint(id, base, 64)
	if err != nil || len(id) < digits || s != ShapeHex10 && len(id) > digits {
		return 0, fmt.Errorf("message_id of %d characters: %w", len(id), strconv.ErrSyntax)
	}
	if m := s.modulus(); m > 0 && uint64(latest) >= v {
		v += (uint64(latest) - v) / m * m
	}
	return Number(v), nil
}
