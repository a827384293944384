package messagelog

import (
	"fmt"
	"strconv"
	"time"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The field "status" uses the same values as Alibaba Cloud's SMS log.
const (
	statusSucceeded = 4
	statusGivenUp   = 5
)

// A line is a JSON object under construction. Each field is followed by a comma. Building a
// line this way is several times faster than using slog.
type line []byte

// appendLine appends the log line for a message. cmd/manual/en/monitoring.md has the fields.
func appendLine(b []byte, m *store.FinalMessage, traceID string) []byte {
	status := uint8(statusGivenUp)
	if m.Ending == store.EndDelivered {
		status = statusSucceeded
	}
	l := line(append(b, '{')).time("time", m.At).text("message_id", m.MessageID).text("system_id", m.Account)
	l = l.text("receiver", provider.MaskNumber(m.Phone)).text("templateId", m.TemplateCode).text("signName", m.SignName)
	if m.Segments > 0 {
		l = l.number("sms_size", m.Segments)
	}
	l = l.number("status", status).text("stat", smpp.MessageState(m.Ending).String()).text("err", m.Err).text("code", m.Code)
	l = l.text("route", m.Route).text("out_id", m.OutID).text("biz_id", m.BizID).number("attempts", m.Tries)
	l = l.time("accepted", m.AcceptedAt)
	if m.Sent {
		l = l.time("sent", m.CalledAt)
	}
	l = l.time("ended", m.DoneAt).text("trace_id", traceID)
	return append(l[:len(l)-1], '}', '\n')
}

func (l line) key(name string) line {
	return append(append(append(l, '"'), name...), '"', ':')
}

func (l line) number(name string, v uint8) line {
	return append(strconv.AppendUint(l.key(name), uint64(v), 10), ',')
}

// time appends a time field in RFC 3339 format with milliseconds. It omits the field if the
// time is 0.
func (l line) time(name string, unixMilli int64) line {
	if unixMilli <= 0 {
		return l
	}
	// Package time has a fast path for time.RFC3339, but not for a layout with milliseconds. So
	// the milliseconds are appended separately.
	l = time.UnixMilli(unixMilli).UTC().AppendFormat(append(l.key(name), '"'), time.RFC3339)
	ms := unixMilli % 1000
	return append(l[:len(l)-1], '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z', '"', ',')
}

// text appends a string field. Empty values are omitted. Values can come from clients or
// providers, so control characters are escaped. Invalid UTF-8 becomes U+FFFD.
func (l line) text(name, v string) line {
	if v == "" {
		return l
	}
	l = append(l.key(name), '"')
	for _, r := range v {
		switch {
		case r == '"' || r == '\\':
			l = append(l, '\\', byte(r))
		case r >= ' ' && r <= '~':
			l = append(l, byte(r))
		case r > 0xffff || unicode.IsPrint(r):
			l = utf8.AppendRune(l, r)
		default:
			l = fmt.Appendf(l, `\u%04x`, r)
		}
	}
	return append(l, '"', ',')
}
