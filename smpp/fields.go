package smpp

import (
	"strings"
)

// A field describes a NUL-terminated string field of a PDU, which SMPP calls a C-octet string.
// It holds the field's name, its maximum size including the NUL, and the status for an invalid
// value.
type field struct {
	name   string
	max    int
	status Status
}

// The field sizes are from SMPP 3.4, 4.1 to 4.12. The password is an exception: the standard
// allows 8 octets, but this package allows 64, because real clients send longer passwords.
//
// The standard defines no specific error status for address_range, final_date and esme_addr, so
// these fields use general ones.
var (
	fieldSystemID     = field{"system_id", 16, StatusInvSysID}
	fieldPassword     = field{"password", 65, StatusInvPaswd}
	fieldSystemType   = field{"system_type", 13, StatusInvSysTyp}
	fieldAddressRange = field{"address_range", 41, StatusBindFail}
	fieldServiceType  = field{"service_type", 6, StatusInvSerTyp}
	fieldSourceAddr   = field{"source_addr", 21, StatusInvSrcAdr}
	fieldDestAddr     = field{"destination_addr", 21, StatusInvDstAdr}
	fieldSchedule     = field{"schedule_delivery_time", 17, StatusInvSched}
	fieldValidity     = field{"validity_period", 17, StatusInvExpiry}
	fieldMessageID    = field{"message_id", 65, StatusInvMsgID}
	fieldFinalDate    = field{"final_date", 17, StatusUnknownErr}
	fieldListName     = field{"dl_name", 21, StatusInvDLName}
	fieldDataSource   = field{"source_addr", 65, StatusInvSrcAdr} // in data_sm and alert_notification
	fieldDataDest     = field{"destination_addr", 65, StatusInvDstAdr}
	fieldESMEAddr     = field{"esme_addr", 65, StatusUnknownErr}
)

// A cursor reads the fields of a body in order. It keeps the first error and then returns empty
// values, so callers check only once, at the end.
type cursor struct {
	rest string
	err  error
}

// cstring reads a C-octet string. If the string is too long, the error has the field's status.
// If the body ends inside the string, the status is ESME_RINVCMDLEN.
func (c *cursor) cstring(f *field) string {
	if len(c.rest) > 0 && c.rest[0] == 0 { // fast path for the many empty fields
		c.rest = c.rest[1:]
		return ""
	}
	n := min(len(c.rest), f.max)
	i := strings.IndexByte(c.rest[:n], 0)
	if i < 0 {
		c.failString(f, n)
		return ""
	}
	s := c.rest[:i]
	c.rest = c.rest[i+1:]
	return s
}

// failString records the error for a string without a NUL. It is a separate function to keep
// cstring small.
//
//go:noinline
func (c *cursor) failString(f *field, n int) {
	if n < f.max {
		c.fail(StatusInvCmdLen, "the body ends inside "+f.name)
		return
	}
	c.fail(f.status, f.name+" is longer than the standard allows")
}

// timeString reads a schedule_delivery_time or validity_period. The value must be empty or
// exactly 16 octets long (SMPP 3.4, 4.4.1 and 7.1.1). Some clients send "0" for an empty value,
// so that is accepted too.
func (c *cursor) timeString(f *field) string {
	s := c.cstring(f)
	if s == "0" {
		return ""
	}
	if s != "" && len(s) != f.max-1 {
		c.fail(f.status, f.name+" is not 16 octets long")
	}
	return s
}

// octet reads a one-octet integer.
func (c *cursor) octet() byte {
	if len(c.rest) == 0 {
		c.fail(StatusInvCmdLen, "the body ends before its last mandatory field")
		return 0
	}
	b := c.rest[0]
	c.rest = c.rest[1:]
	return b
}

// octets reads n octets. It fails with status st if fewer are left.
func (c *cursor) octets(n int, st Status, why string) string {
	if n > len(c.rest) {
		c.fail(st, why)
		return ""
	}
	s := c.rest[:n]
	c.rest = c.rest[n:]
	return s
}

// shortMessage reads sm_length and short_message.
func (c *cursor) shortMessage() string {
	n := int(c.octet())
	if n > MaxShortMessage {
		c.fail(StatusInvMsgLen, "sm_length is over 254")
	}
	return c.octets(n, StatusInvMsgLen, "short_message is shorter than sm_length")
}

// tlvs reads the optional parameters in the rest of the body. Some clients add a NUL after
// short_message and do not count it in sm_length. Two rules tolerate this mistake:
//
//   - If the rest consists of one to three NULs, it is ignored.
//   - If the rest is malformed and begins with a NUL, it is parsed again without that NUL.
func (c *cursor) tlvs() TLVs {
	t := TLVs(c.rest)
	c.rest = ""
	switch {
	case t == "" || t.valid():
		return t
	case len(t) < tlvHeaderLen && strings.Trim(string(t), "\x00") == "":
		return ""
	case t[0] == 0 && t[1:].valid():
		return t[1:]
	}
	c.fail(StatusInvOptParStream, t.overrun())
	return ""
}

// fail records an error, unless one is already recorded. The argument "why" must not contain
// text from the ESME. Inlining this method would slow down the decoding of valid PDUs.
//
//go:noinline
func (c *cursor) fail(st Status, why string) {
	if c.err == nil {
		c.err = &StatusError{Status: st, Err: decodeError(why)}
	}
	c.rest = ""
}

// A decodeError describes a malformed body.
type decodeError string

func (e decodeError) Error() string { return string(e) }

// appendCString appends s as a C-octet string. If s contains a NUL, it is cut there. Otherwise
// the receiver would read the rest of s as the next field.
func appendCString(b []byte, s string) []byte {
	if i := strings.IndexByte(s, 0); i >= 0 {
		s = s[:i]
	}
	b = append(b, s...)
	return append(b, 0)
}

// appendShortMessage appends sm_length and short_message.
func appendShortMessage(b []byte, sm string) []byte {
	sm = sm[:min(len(sm), MaxShortMessage)]
	b = append(b, byte(len(sm)))
	return append(b, sm...)
}

// checkShortMessage returns an error if sm is too long for short_message.
func checkShortMessage(sm string) error {
	if len(sm) > MaxShortMessage {
		return statusErrorf(StatusInvMsgLen, "short_message is longer than %d octets", MaxShortMessage)
	}
	return nil
}

// check returns an error if s is not a valid value for field f.
func (f *field) check(s string) error {
	switch {
	case len(s) >= f.max:
		return statusErrorf(f.status, "%s is longer than the standard allows", f.name)
	case strings.IndexByte(s, 0) >= 0:
		return statusErrorf(f.status, "%s contains a NUL", f.name)
	}
	return nil
}
