package tracing

import (
	"encoding/hex"
	"strings"
	"sync"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// Tag identifies the SMPP optional parameter in which a client can submit a W3C traceparent.
const Tag smpp.Tag = 0x1404

const (
	traceIDSize     = 16
	parentSize      = 24
	traceparentSize = 55
)

// A Parent holds a client's trace id and span id in 24 bytes. It is empty if the message does
// not belong to a client's trace.
type Parent string

// parseParent parses a W3C traceparent. The result is empty if the traceparent is invalid or
// lacks the "sampled" flag.
func parseParent(s string) Parent {
	s = strings.TrimSuffix(s, "\x00") // some ESMEs send a C string
	if len(s) > traceparentSize && s[:2] != "00" && s[traceparentSize] == '-' {
		s = s[:traceparentSize] // later versions of the format can add fields
	}
	if len(s) != traceparentSize || s[2] != '-' || s[35] != '-' || s[52] != '-' || s != strings.ToLower(s) {
		return ""
	}
	trace, span := s[3:35], s[36:52]
	b, err := hex.DecodeString(s[:2] + s[53:] + trace + span)
	if err != nil || b[0] == 0xff || b[1]&1 == 0 || strings.Trim(trace, "0") == "" || strings.Trim(span, "0") == "" {
		return ""
	}
	return Parent(b[2:])
}

// Echo encodes p as an optional parameter for store.Message.Echo. That field holds the optional
// parameters that are stored with a message and copied into its receipt.
func (p Parent) Echo() string { return store.TraceTLV + string(p) }

func fromEcho(echo string) Parent {
	if v, _ := smpp.TLVs(echo).Get(Tag); len(v) == parentSize {
		return Parent(v)
	}
	return ""
}

// Strip removes the trace context from a Message.Echo, so that the context is not sent in a
// deliver_sm.
func Strip(echo string) string {
	if p := fromEcho(echo); p != "" {
		return strings.Replace(echo, p.Echo(), "", 1)
	}
	return echo
}

// A clientLimit counts the messages whose traceparent was accepted in the current second.
type clientLimit struct {
	mu     sync.Mutex
	second int64          // guarded by mu
	counts map[string]int // number of messages per ESME account, guarded by mu
}

// Admit returns the Parent for one message. The result is empty if the traceparent is invalid
// or lacks the "sampled" flag. Each ESME account may trace only traces.client_rate messages per
// second. Above that limit, the result is also empty.
func (t *Tracer) Admit(account, traceparent string, now time.Time) Parent {
	p := parseParent(traceparent)
	if p == "" {
		return ""
	}
	l := &t.clients
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.counts == nil || l.second != now.Unix() {
		l.second, l.counts = now.Unix(), map[string]int{}
	}
	if l.counts[account] >= t.rules.Load().clientRate {
		return ""
	}
	l.counts[account]++
	return p
}
