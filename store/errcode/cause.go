package errcode

import (
	"cmp"
	"regexp"
	"strings"
)

// Foreign is the cause of a result whose err was chosen by an upstream SMSC or its carrier. The
// bridge does not know what such an err means. Foreign is never stored or sent to a client.
const Foreign = "foreign"

// Cause returns err if the bridge has chosen it, and otherwise Foreign. The argument "code" is the
// provider's code that is stored with the result.
//
// For an SMSC's receipt, that code has the fields stat and err of the text, such as UNDELIV:031. If
// the err came in network_error_code, the code may need [MarkForeign]. Releases up to 0.14.0 did not
// mark codes, so their err passes for ours if the receipt had no text.
func Cause(err, code string) string {
	if err == "" || err == None {
		return err
	}
	isMarked := Unmarked(err, code) != code
	quotesErr := strings.HasSuffix(code, ":"+err)
	if isMarked || quotesErr {
		return Foreign
	}
	if !isOursForStat(err, code) && isFromReport(code) {
		return Foreign
	}
	return err
}

// mark ends a stored code that would not otherwise show that its err is foreign.
const mark = "(SMSC)"

// maxCode is the length of the longest code that the store accepts.
const maxCode = 64

// MarkForeign returns the code to store with an SMSC's own err, so that [Cause] recognises it. Most
// codes need no change. An empty one becomes the err, which keeps the journal's reason the same.
func MarkForeign(err, code string) string {
	if stored := cmp.Or(code, err); Cause(err, stored) == Foreign {
		return stored
	}
	return code[:min(len(code), maxCode-len(mark))] + mark
}

// Unmarked undoes [MarkForeign]. Clients get its result as the provider's code.
func Unmarked(err, code string) string {
	if code == err && err != None && !isOursForAnyCode(err) {
		return ""
	}
	return strings.TrimSuffix(code, mark)
}

// isOursForAnyCode reports whether the bridge gives this err to a cloud provider's unknown codes.
func isOursForAnyCode(err string) bool { return err == CarrierCode || err == Other }

var finalStat = regexp.MustCompile(`^(?i:(UN)?DELIV(RD|ERABLE|ERED)?|FAILED|REJECTE?D|EXPIRED|DELETED|UNKNOWN)$`)

// isFromReport reports whether a code is a stat, a stat with an err, or a carrier's code such as MK:0001.
func isFromReport(code string) bool {
	return strings.Contains(code, ":") || finalStat.MatchString(code)
}

// isOursForStat reports whether the bridge itself gives this err to a report that has only a stat.
// Cloud providers pass on such reports from the carriers.
func isOursForStat(err, stat string) bool {
	switch err {
	case CarrierState:
		return !strings.Contains(stat, ":")
	case Expired:
		return stat == "EXPIRED"
	case NoSuchNumber:
		return strings.HasPrefix(stat, "MK:") && strings.Count(stat, ":") == 1
	}
	return isOursForAnyCode(err)
}
