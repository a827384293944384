package upstream

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

const (
	// A character can be split between two parts of a long message. maxTail is the maximum
	// length of such a fragment, in bytes.
	maxTail  = 3
	maxTails = 4096 // maximum number of entries in route.tails
)

// partKey identifies a part of a long message.
type partKey struct {
	source, dest string
	place        smpp.Concat
}

// readIncoming decodes a message from a phone. SentAt is set to this node's current time, so
// that a second message with the same text is not treated as a duplicate.
//
// Each part of a long message becomes a separate message with a prefix such as "(1/2) ". The
// parts are not joined. A centre may wait for the response to one part before it sends the
// next, so each part must be committed on its own.
func (r *route) readIncoming(m *smpp.DeliverSM) (provider.IncomingMessage, bool) {
	in := provider.IncomingMessage{Phone: m.SourceAddr, DestCode: m.DestinationAddr, SentAt: r.c.cfg.Now()}
	place, octets, isPart, err := (*smpp.SubmitSM)(m).SegmentIn(r.alphabet)
	if err != nil {
		return in, false
	}
	var ok bool
	if isPart {
		in.Text, ok = r.decodePart(partKey{m.SourceAddr, m.DestinationAddr, place}, m.DataCoding, octets)
		// The ID keeps two parts with the same text from being treated as duplicates.
		in.Part, in.ID = true, fmt.Sprintf("%d/%d", place.Ref, place.Seq)
		if !r.SMPP.UnmarkedParts {
			in.Text = fmt.Sprintf("(%d/%d) %s", place.Seq, place.Total, in.Text)
		}
	} else {
		in.Text, ok = r.decode(m.DataCoding, octets)
	}
	return in, ok && in.Deliverable()
}

// decode decodes a message's text. With data_coding 0, it tries the route's alphabet first and
// then UTF-8.
func (r *route) decode(coding byte, octets string) (string, bool) {
	if text, err := smpp.DecodeText(coding, r.alphabet, octets); err == nil {
		return text, true
	}
	return strings.TrimRight(octets, "\x00"), coding == smpp.DataCodingDefault && utf8.ValidString(octets)
}

// decodePart decodes one part of a long message. If the part ends inside a character,
// decodePart saves the incomplete bytes and prepends them to the next part. If the saved bytes
// are lost, for example in a restart, the character becomes U+FFFD.
func (r *route) decodePart(key partKey, coding byte, octets string) (string, bool) {
	// The saved bytes stay in r.tails, because the SMSC may resend this part.
	octets = r.tails[key] + octets
	step, heads, tails := 1, maxTail, maxTail
	if coding == smpp.DataCodingUCS2 {
		step = 2
	}
	switch key.place.Seq {
	case 1:
		heads = 0
	case key.place.Total:
		tails = 0
	}
	key.place.Seq++
	for head := 0; head <= heads; head += step {
		for end := len(octets); end >= max(head, len(octets)-tails); end-- {
			text, ok := r.decode(coding, octets[head:end])
			if !ok {
				continue
			}
			if head > 0 {
				text = "\uFFFD" + text
			}
			r.keepTail(key, octets[end:])
			return text, true
		}
	}
	return "", false
}

// keepTail stores the bytes that must be prepended to the next part.
func (r *route) keepTail(next partKey, tail string) {
	if tail == "" {
		delete(r.tails, next)
		return
	}
	if r.tails == nil || len(r.tails) >= maxTails {
		r.tails = make(map[partKey]string)
	}
	r.tails[next] = tail
}
