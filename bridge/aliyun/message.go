package aliyun

import (
	"strconv"
	"strings"

	"smppbridge/bridge/provider"
)

// Bounds of an incoming message; longer ones are none.
const (
	maxDestCode   = 32
	maxSequenceID = 64
	maxContent    = 16 << 10 // octets; a text of many parts has 2,000 characters
)

// pushedMessage is one incoming message (SmsUp), as a push and the message queue spell it.
type pushedMessage struct {
	Phone      looseString `json:"phone_number"`
	SendTime   looseString `json:"send_time"`
	Content    string      `json:"content"`
	SignName   looseString `json:"sign_name"`
	DestCode   looseString `json:"dest_code"`
	SequenceID looseString `json:"sequence_id"` // a number in some documents, a string in others
}

// usable reports whether m is an incoming message. A phone number alone is none: delivery reports have one too.
func (m *pushedMessage) usable() bool {
	if m.DestCode == "" && m.Content == "" && m.SequenceID == "" {
		return false
	}
	return m.Phone != "" && len(m.Phone) <= maxPhone && len(m.DestCode) <= maxDestCode &&
		len(m.SequenceID) <= maxSequenceID && len(m.Content) <= maxContent
}

// incoming is m in the bridge's terms.
func (m *pushedMessage) incoming() provider.IncomingMessage {
	return provider.IncomingMessage{
		Phone: bareNumber(string(m.Phone)), DestCode: string(m.DestCode), Text: m.Content,
		SignName: strings.Trim(string(m.SignName), "【】[]"),
		SentAt:   parseTime(string(m.SendTime)), ID: plainSequenceID(string(m.SequenceID)),
	}
}

// plainSequenceID writes a sequence_id without exponent or ".0". A push has it as a string and the queue as a Double,
// and a message that comes both ways must be recognised.
func plainSequenceID(id string) string {
	if f, err := strconv.ParseFloat(id, 64); err == nil && strings.Contains(id, ".") {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return id
}
