package accept

import (
	"strings"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A submission is a submit_sm, data_sm or submit_multi that has no response yet.
type submission struct {
	session *session.Session
	request smpp.Request
	pdu     smpp.SubmitSM // kept so that it can be checked again after a policy change
	at      time.Time
	account *policy.Account
	message store.Message
	caps    uint64  // bit mask of the caps that apply to the message
	multi   *multi  // set only for a submit_multi
	direct  *direct // set only by Acceptor.Submit; the session and request fields are then empty
	octets  int64   // bytes counted against the queue's limit
	order   uint64  // position in the order of arrival; set by fairQueue.add

	// refused holds refused parts that must be reported to the store (see parts.go). If it is
	// set, the request and message fields are empty.
	refused []store.Message
}

// submissionOctets is the estimated size of a submission without its texts, in bytes.
const submissionOctets = 1024

// countOctets sets s.octets. It is called after each policy check.
func (s *submission) countOctets() {
	texts := len(s.pdu.ShortMessage) + len(s.pdu.TLVs) + len(s.message.Text) + len(s.message.Params)
	s.octets = int64(submissionOctets*(1+len(s.refused)) + texts)
	if s.multi != nil {
		s.octets += s.multi.octets()
	}
}

// dropTexts clears all fields that the response does not need. This frees memory while s waits
// for the API's answer. Even one remaining string from the PDU would keep the whole PDU in
// memory.
func (s *submission) dropTexts() {
	m := &s.message
	s.pdu, s.message = smpp.SubmitSM{}, store.Message{Shape: m.Shape, AnswerBy: m.AnswerBy, Origin: m.Origin, Phone: strings.Clone(m.Phone)}
}

// messages returns how many messages s adds to an Accept.
func (s *submission) messages() int {
	if s.direct != nil {
		return len(s.direct.messages)
	}
	if s.multi != nil {
		return len(s.multi.messages)
	}
	return max(1, len(s.refused))
}

// isPart reports whether s is a part of a long message, or reports a refused part.
func (s *submission) isPart() bool {
	if s.multi != nil {
		return len(s.multi.messages) > 0 && s.multi.messages[0].Segment.Total > 0
	}
	return s.refused != nil || s.message.Segment.Total > 0
}

// encodedSize estimates how many bytes s adds to an Accept.
func (s *submission) encodedSize() int {
	if s.direct != nil {
		return s.direct.size
	}
	if s.multi != nil {
		return s.multi.encodedSize()
	}
	return 200*s.messages() + len(s.message.Text) + len(s.message.Params)
}

// octetsOf returns the total size of the submissions, as counted against the queue's limit.
func octetsOf(list []*submission) (octets int64) {
	for _, s := range list {
		octets += s.octets
	}
	return octets
}

// accepted sends a response with ESME_ROK and the message_id.
func (s *submission) accepted(messageID string) {
	s.session.Answer(func(wire uint64) {
		s.session.Respond(s.request, smpp.StatusOK, messageID, wire)
	}, s.message.Origin.Mark)
}

// abandon ends a submission without a response, and closes its session.
func (s *submission) abandon(err error) {
	if s.direct != nil {
		s.direct.done <- commit{err: err}
		return
	}
	s.session.Close(err)
}

// sender returns the key for s in the fairQueue. The key is the session, or the account if s
// has no session.
func (s *submission) sender() any {
	if s.direct != nil {
		return s.account
	}
	return s.session
}
