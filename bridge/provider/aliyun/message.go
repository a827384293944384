package aliyun

import (
	"strconv"
	"strings"

	"smppbridge/bridge/provider"
)

// An incoming message that exceeds these limits is invalid.
const (
	maxDestCode   = 32
	maxSequenceID = 64
	maxContent    = 16 << 10 // bytes, enough for a long message of 2,000 characters
)

// pushedMessage is an SMS sent by a phone, which Alibaba Cloud calls SmsUp. It arrives in an
// HTTP callback or from a message queue.
type pushedMessage struct {
	Phone      scalar `json:"phone_number"`
	SendTime   scalar `json:"send_time"`
	Content    string `json:"content"`
	SignName   scalar `json:"sign_name"`
	DestCode   scalar `json:"dest_code"`
	SequenceID scalar `json:"sequence_id"` // can be a JSON number or a string
}

// usable reports whether m is a valid incoming message. A phone number alone is not enough,
// because delivery reports have one too. So m must also have a DestCode, a Content or a
// SequenceID.
func (m *pushedMessage) usable() bool {
	if m.DestCode == "" && m.Content == "" && m.SequenceID == "" {
		return false
	}
	return m.Phone != "" && len(m.Phone) <= maxPhone && len(m.DestCode) <= maxDestCode &&
		len(m.SequenceID) <= maxSequenceID && len(m.Content) <= maxContent
}

func (m *pushedMessage) incoming() provider.IncomingMessage {
	return provider.IncomingMessage{
		Phone: bareNumber(string(m.Phone)), DestCode: string(m.DestCode), Text: m.Content,
		SignName: strings.Trim(string(m.SignName), "【】[]"),
		SentAt:   parseTime(string(m.SendTime)), ID: plainSequenceID(string(m.SequenceID)),
	}
}

// plainSequenceID formats a sequence_id without an exponent or ".0". HTTP callbacks give the ID
// as a string, but queues give it as a floating-point number. Duplicate detection needs the
// same format for both.
func plainSequenceID(id string) string {
	if f, err := strconv.ParseFloat(id, 64); err == nil && strings.Contains(id, ".") {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return id
}
