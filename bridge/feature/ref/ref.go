// Package ref handles the "ref" of the HTTP API: the caller's name for a message, and its idempotency key.
//
// A store.Message has no field for a ref, so two other fields are used:
//
//   - Digest holds a hash of the ref and the phone number. The store uses it to detect a
//     repeated request.
//   - Echo holds the TLVs that are copied into the message's receipt. This package adds the TLV
//     0x1405, with a hash of the content and the ref itself.
//
// The store reads the ref from that TLV too, for the journal and for searches.
//
// A ref can contain personal data, so it must not appear in logs or metrics.
package ref

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"
	"time"

	"smppbridge/smpp"
)

const (
	// MaxLength is the maximum length of a ref.
	MaxLength = 64
	// Period is how long the gateway remembers a ref, counted from the message's send time.
	// Clients may retry a request for 24 hours. Period is 10 minutes longer, because the
	// signature of the last retry stays valid for a while.
	Period = 24*time.Hour + 10*time.Minute

	tag smpp.Tag = 0x1405 // TLV with the content hash, followed by the ref

	hashSize = 8
)

// Valid reports whether s has 1 to MaxLength ASCII letters, digits, "-", "_" or ":".
func Valid(s string) bool {
	return s != "" && len(s) <= MaxLength && !strings.ContainsFunc(s, func(r rune) bool {
		return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '-' || r == '_' || r == ':')
	})
}

// testPrefix begins the ref of an operator's test message. No client's ref has a slash.
const testPrefix = "test/"

// ForTest turns a [Valid] name into the ref of an operator's test message.
func ForTest(name string) string { return testPrefix + name }

// IsTest reports whether a ref comes from ForTest. The account's client does not know such a
// message, so it gets no receipt.
func IsTest(ref string) bool { return strings.HasPrefix(ref, testPrefix) }

// Digest returns the Message.Digest for a ref and a normalized phone number.
func Digest(ref, phone string) [16]byte { return hash("ref", ref, phone) }

// Echo returns the Message.Echo for a ref and the fields of the message's content.
func Echo(ref string, content ...string) string {
	sum := hash(content...)
	return string(smpp.TLVs("").With(tag, string(sum[:hashSize])+ref))
}

// FromEcho returns the ref in the Echo of a message or receipt, or "" if there is none.
func FromEcho(echo string) string {
	v := value(echo)
	return v[min(hashSize, len(v)):]
}

// Same reports whether two Echo fields have the same ref and the same content hash.
func Same(a, b string) bool { return value(a) == value(b) }

// Strip removes the ref from an Echo, so that the ref is not sent in a deliver_sm.
func Strip(echo string) string {
	v := value(echo)
	if v == "" {
		return echo
	}
	return strings.Replace(echo, string(smpp.TLVs("").With(tag, v)), "", 1)
}

func value(echo string) string {
	v, _ := smpp.TLVs(echo).Get(tag)
	return v
}

// hash prefixes each field with its length, so that the encoding is unambiguous.
func hash(fields ...string) [16]byte {
	b := make([]byte, 0, 512)
	for _, field := range fields {
		b = append(binary.AppendUvarint(b, uint64(len(field))), field...)
	}
	sum := sha256.Sum256(b)
	return [16]byte(sum[:16])
}
