package policy

import (
	"crypto/sha256"
	"encoding/binary"
	"strconv"
	"time"

	"smppbridge/bridge/ref"
	"smppbridge/store"
)

// dedupeDigest returns the digest that detects duplicate submits within an account's dedupe
// window. It covers the source, destination, text, template, parameters and part number. It
// also covers:
//
//   - The submitted schedule_delivery_time. Two equal reminders for different times are not
//     duplicates.
//   - Whether the response waits for the API ("ack: submitted"). If such a message fails, the
//     response reports the error and no receipt is sent. But a submit_multi never waits for the
//     API. If it counted as a duplicate of such a message, its ESME would never learn of the
//     failure.
//
// Each field is prefixed with its length, so that the encoding is unambiguous.
func dedupeDigest(m *store.Message, schedule string) [16]byte {
	b := make([]byte, 0, 512)
	b = append(b, m.Source.TON, m.Source.NPI, m.DataCoding, m.Segment.Total, m.Segment.Seq)
	b = binary.BigEndian.AppendUint16(b, m.Segment.Ref)
	late := byte(0)
	if m.AnswerBy != 0 {
		late = 1
	}
	b = append(b, late)
	for _, field := range [...]string{m.Source.Addr, m.Phone, m.Text, m.SignName, m.TemplateCode, m.Params, schedule} {
		b = binary.AppendUvarint(b, uint64(len(field)))
		b = append(b, field...)
	}
	sum := sha256.Sum256(b)
	return [16]byte(sum[:16])
}

// schedule returns the requested send time for digests. It does not depend on the time zone.
func (d *Draft) schedule() string {
	if d.SendAt.IsZero() {
		return ""
	}
	return strconv.FormatInt(d.SendAt.UnixMilli(), 10)
}

// setRef derives the dedupe digest from d.Ref, the client's idempotency key, if that key is
// set. It also stores a hash of the content in msg.Echo. The hash is computed from the request
// and not from the matched template, so a policy change does not affect it.
func (d *Draft) setRef(msg *store.Message, now time.Time) {
	if d.Ref == "" {
		return
	}
	msg.Digest = ref.Digest(d.Ref, msg.Phone)
	msg.DedupeFor = max(0, msg.SendAt-now.UnixMilli()) + ref.Period.Milliseconds()
	msg.Echo = ref.Echo(d.Ref, d.Text, d.TemplateCode, d.Params, d.SignName, d.schedule(), strconv.FormatInt(d.TTL.Milliseconds(), 10))
}

// inheritDigest gives a resent copy the digest of its original message. If the client also
// resubmits the failed message, the store then detects the duplicate.
//
// There is one exception. A dedupe digest includes the template and signature, and a new policy
// may have changed them. The copy then keeps its own digest, because a resubmitted message
// would use the new template and signature too.
func inheritDigest(msg, original *store.Message) {
	switch {
	case original == nil || original.DedupeFor == 0:
	case ref.FromEcho(original.Echo) != "":
		msg.Digest, msg.DedupeFor, msg.Echo = original.Digest, ref.Period.Milliseconds(), original.Echo
	case msg.DedupeFor > 0 && msg.TemplateCode == original.TemplateCode && msg.SignName == original.SignName:
		msg.Digest = original.Digest
	}
}

// Probe returns an empty message that is used only to detect a duplicate. Its digest is
// computed from the ref and the destination. ok is false if the draft has no ref, or if the
// destination is not a phone number.
func (l *List) Probe(to string) (m store.Message, ok bool) {
	phone, _, err := l.account.readAddress(store.Address{Addr: to})
	if err != nil || l.draft.Ref == "" {
		return m, false
	}
	m = store.Message{Account: l.account.SystemID, PolicyVersion: l.account.Version, Shape: l.account.Shape, Phone: phone}
	l.draft.setRef(&m, l.now)
	return m, true
}
