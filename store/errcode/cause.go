package errcode

import (
	"regexp"
	"strings"
)

// Foreign is the cause of a result whose err was chosen by an upstream SMSC or its carrier. The
// bridge does not know what such an err means. Foreign is never stored or sent to a client.
const Foreign = "foreign"

// Cause returns err if the bridge has chosen it, and otherwise Foreign. The argument "code" is the
// provider's code that is stored with the result.
//
// For an SMSC's receipt, that code has the fields stat and err of the text, such as UNDELIV:031. It
// need not contain an err that came in network_error_code. For a receipt without a text, it is the err
// itself. Releases up to 0.14.0 stored no code in that case, so their err passes for ours.
func Cause(err, code string) string {
	if err == "" || err == None {
		return err
	}
	quotesErr := code == err || strings.HasSuffix(code, ":"+err)
	if quotesErr {
		return Foreign
	}
	if !isOursForStat(err, code) && beginsWithStat.MatchString(code) {
		return Foreign
	}
	return err
}

// beginsWithStat matches a code that begins with the stat of a failure, with a carrier's code such as
// MK:0001, or with an empty stat.
var beginsWithStat = regexp.MustCompile(
	`^(?i:UNDELIV(ERABLE|ERED)?|FAILED|REJECTE?D|EXPIRED|DELETED|UNKNOWN|[A-Z]{2}:\d{4})(:|$)|^:`)

// isOursForStat reports whether the bridge itself gives this err to a report that has only a stat.
// Cloud providers pass on such reports from the carriers.
func isOursForStat(err, stat string) bool {
	switch err {
	case CarrierCode, Other:
		return true
	case CarrierState:
		return !strings.Contains(stat, ":")
	case Expired:
		return stat == "EXPIRED"
	case NoSuchNumber:
		return strings.HasPrefix(stat, "MK:")
	}
	return false
}
