package journal

import (
	"bytes"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"smppbridge/store"
)

// appendStepLine appends one line to a message's "steps" column. Each line describes one event
// in the life of the message. Times, such as AT, are milliseconds since the message was
// accepted.
//
//	AT accepted NODE ref=REF
//	AT call     ROUTE OUT_ID SEGMENTS
//	AT answer   OUTCOME CODE REQUEST_ID BIZ_ID NEXT_TRY
//	AT change   STATE WHY NEXT_TRY OTHER_SMS
//	AT ended    STATE ERR CODE DONE_AT BIZ_ID
//	AT receipt  OUTCOME NODE COMMAND_STATUS
//
// One space separates the fields. An empty field is written as "-". Empty fields at the end of
// a line are omitted. BIZ_ID is the provider's message id. An "ended" line omits it if an
// earlier line already has it.
func appendStepLine(lines []byte, s *store.Step) []byte {
	l := stepLine(strconv.AppendInt(lines, s.At-s.AcceptedAt, 10)).words(s.Kind.String())
	switch s.Kind {
	case store.StepAccepted:
		if l = l.words(s.Node); s.Ref != "" {
			l = l.words(refField[1:] + s.Ref)
		}
	case store.StepCall:
		l = l.words(s.Route, s.OutID).number(int64(s.Segments))
	case store.StepAnswer:
		l = l.words(outcomeWord(s.Outcome), s.Code, s.RequestID, s.BizID).nextTry(s)
	case store.StepChange:
		if l = l.words(s.State.String(), s.Reason.String()); s.Partner != 0 {
			l = l.words("", s.Shape.Spell(s.Partner))
		} else {
			l = l.nextTry(s)
		}
	case store.StepEnded:
		l = l.words(stateAfter(s.Ending), s.Err, s.Code).time(s.DoneAt, s)
		if !bytes.Contains(lines, []byte(s.BizID)) {
			l = l.words(s.BizID)
		}
	case store.StepReceipt:
		if l = l.words(s.Result.String(), s.Node); s.CommandStatus != 0 {
			l = fmt.Appendf(l, " 0x%08X", s.CommandStatus)
		}
	}
	for bytes.HasSuffix(l, []byte(" -")) {
		l = l[:len(l)-2]
	}
	return append(l, '\n')
}

func outcomeWord(k store.OutcomeKind) string {
	switch k {
	case store.OutcomeAccepted:
		return "accepted"
	case store.OutcomeRejected:
		return "rejected"
	case store.OutcomeRetry:
		return "retry"
	}
	return "uncertain"
}

func stateAfter(e store.Ending) string {
	switch e {
	case store.EndDelivered:
		return StateDelivered
	case store.EndUnknown:
		return StateUnknown
	}
	return StateFailed
}

type stepLine []byte

// words appends fields to the line. It percent-encodes spaces and all bytes outside printable
// ASCII. Otherwise a space or newline in a provider's error code would start a new field or
// line.
func (l stepLine) words(words ...string) stepLine {
	for _, word := range words {
		if l = append(l, ' '); word == "" {
			l = append(l, '-')
		}
		for i := range len(word) {
			if c := word[i]; c <= ' ' || c > '~' || c == '%' || word == "-" {
				l = fmt.Appendf(l, "%%%02X", c)
			} else {
				l = append(l, c)
			}
		}
	}
	return l
}

func (l stepLine) number(n int64) stepLine { return strconv.AppendInt(append(l, ' '), n, 10) }

func (l stepLine) time(at int64, s *store.Step) stepLine {
	if at == 0 {
		return l.words("")
	}
	return l.number(at - s.AcceptedAt)
}

func (l stepLine) nextTry(s *store.Step) stepLine {
	if s.State != store.StateAccepted && s.State != store.StateRetry {
		return l
	}
	return l.time(s.DueAt, s)
}

// ParseSteps decodes the "steps" column of a message. The first argument is the time of
// acceptance in Unix ms.
func ParseSteps(accepted int64, lines string) (events []Event) {
	at := func(field string) time.Time {
		ms, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			return time.Time{}
		}
		return time.UnixMilli(accepted + ms).UTC()
	}
	for line := range strings.Lines(lines) {
		var f [7]string
		for i, word := range strings.Fields(line) {
			if i < len(f) && word != "-" {
				f[i], _ = url.PathUnescape(word) // a field that cannot be decoded stays empty
			}
		}
		e := Event{At: at(f[0]), Step: f[1]}
		switch e.Step {
		case "accepted":
			e.Node = f[2]
		case "call":
			e.Route, e.OutID = f[2], f[3]
			e.Segments, _ = strconv.Atoi(f[4])
		case "answer":
			e.Outcome, e.Code, e.RequestID, e.BizID, e.NextAt = f[2], f[3], f[4], f[5], at(f[6])
		case "change":
			e.State, e.Why, e.NextAt, e.OtherSMS = f[2], f[3], at(f[4]), f[5]
		case "ended":
			e.State, e.Err, e.Code, e.DoneAt, e.BizID = f[2], f[3], f[4], at(f[5]), f[6]
		case "receipt":
			e.Outcome, e.Node, e.Status = f[2], f[3], f[4]
		}
		// A message that cannot wait for a limit gets its expiry as its due time, and ends at once.
		if last := len(events) - 1; e.Step == "ended" && last >= 0 && events[last].Why == store.ReasonLimit.String() &&
			e.At.Sub(events[last].At) < time.Second {
			events[last].NextAt = time.Time{}
		}
		events = append(events, e)
	}
	return events
}
