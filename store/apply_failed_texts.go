package store

import (
	"fmt"
	"hash/crc32"

	bolt "go.etcd.io/bbolt"
)

// FailedTextsVersion is the minimum cluster version for Message.KeepFailed, Status.Prints,
// Begin.Printed and EraseTexts.
const FailedTextsVersion = 15

// Prints has 32-bit hashes of a message's Text and Params, or 0 for an empty one. They tell whether a
// later message to the phone was a resubmit, after its texts are erased.
type Prints struct{ Text, Params uint32 }

// PrintsOf returns the prints of the texts that m has.
func PrintsOf(m *Message) Prints {
	return Prints{printOf([]byte(m.Text)), printOf([]byte(m.Params))}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// printOf runs for each delivered notice. A cryptographic hash would cost more, and at this length
// it would not hide more.
func printOf(text []byte) uint32 {
	if len(text) == 0 {
		return 0
	}
	return max(1, crc32.Checksum(text, castagnoli))
}

// HasFailed reports whether the ending is a failure that an operator can cure by a resend.
func (e Ending) HasFailed() bool { return e == EndExpired || e == EndUndeliverable || e == EndRejected }

// keepsTexts reports whether a message with these flags keeps its texts in the final status s.
func keepsTexts(flags uint32, s *Status) bool {
	mayBeResent := s.Ending.HasFailed() && !s.Refused && !s.NoSecond
	return flags&flagKeepText != 0 || isWholeKeepFailed(flags) && mayBeResent
}

// isWholeKeepFailed is false for a part, which only passes the flag on to its joined message.
func isWholeKeepFailed(flags uint32) bool {
	return flags&(flagKeepFailed|hasSegment) == flagKeepFailed
}

// finalPrints returns what stays of a message's texts when they are erased.
func finalPrints(raw []byte, v *messageView, s *Status) Prints {
	// Apply cannot decode the text of a joined message, so its Begin has brought the prints.
	wasPrinted := v.flags&hasParts != 0 && s.Attempt != 0
	if wasPrinted || !isWholeKeepFailed(v.flags) {
		return s.Prints
	}
	d := decoder{b: raw, off: v.texts}
	params := d.octets(maxSubmitted)
	text := d.octets(maxText)
	return Prints{printOf(text), printOf(params)}
}

// SentAs returns the template and the signature with which an API call sent the joined message n, whose
// own record lacks them. The error wraps ErrNotFound if the call is purged.
func (s *Store) SentAs(n Number, id AttemptID) (template, signName string, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		raw := bktAttempts.find(tx).Get(key8(uint64(id)))
		if raw == nil {
			return fmt.Errorf("attempt %d: %w", id, ErrNotFound)
		}
		a, err := decodeAttempt(raw)
		if m := a.member(n); m != nil {
			template, signName = a.template, m.signName
		}
		return err
	})
	return template, signName, err
}

// EraseTexts is the command that takes back Message.KeepFailed. A final message loses its texts or
// their prints at once, and any other when it ends. Its result is None.
type EraseTexts struct{ Numbers []Number }

func (*EraseTexts) kind() Kind { return KindEraseTexts }

func (m *EraseTexts) walk(c *codec) {
	for i := range length(c, &m.Numbers, 1) {
		c.number(&m.Numbers[i])
	}
}

// applyEraseTexts leaves Status.Revision unchanged, so it voids no command that is on its way.
func applyEraseTexts(t *txn, c *EraseTexts) None {
	for _, n := range c.Numbers {
		s, ok := t.status(n)
		if !ok {
			continue
		}
		m, err := decodeMessage(t.get(bktMessages, key8(uint64(n))))
		t.fail(err)
		if !m.KeepFailed {
			continue
		}
		m.KeepFailed = false
		if s.State == StateFinal && !m.KeepText {
			m.Text, m.Params = "", ""
		}
		t.put(bktMessages, key8(uint64(n)), appendMessage(nil, &m))
		s.Prints = Prints{}
		t.writeStatus(n, &s)
	}
	return None{}
}
