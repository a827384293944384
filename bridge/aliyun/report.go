package aliyun

import (
	"strings"

	"smppbridge/store"
)

// A reportOutcome is the value of the "success" field in a delivery report.
type reportOutcome uint8

const (
	outcomeUnsaid    reportOutcome = iota
	outcomeFailed                  // the field is false
	outcomeDelivered               // the field is true
)

// These are the values of message_state (SMPP 3.4, 5.2.28) for DELETED and ACCEPTED.
const (
	endDeleted  store.Ending = 4
	endAccepted store.Ending = 6
)

// Generic values for the err field of a receipt.
const (
	deliveredErr = "000"
	pendingErr   = "118"
	carrierErr   = "119" // used for all carrier-specific error codes
	unknownErr   = "199"
)

// receiptFields holds the final state and the "err" field of an SMPP receipt.
type receiptFields struct {
	ending store.Ending // 0 if the state is not final
	err    string
}

// reportCodes maps the err_code of a delivery report to the fields of the SMPP receipt.
var reportCodes = map[string]receiptFields{
	"MOBILE_NOT_ON_SERVICE":   {store.EndUndeliverable, "101"},
	"INVALID_NUMBER":          {store.EndUndeliverable, "102"},
	"MOBILE_ACCOUNT_ABNORMAL": {store.EndUndeliverable, "103"},
	"MOBLLE_TERMINAL_ERROR":   {store.EndUndeliverable, "104"}, // The API misspells this code.
	"MOBILE_TERMINAL_ERROR":   {store.EndUndeliverable, "104"},
	"MOBILE_SEND_LIMIT":       {store.EndRejected, "105"},
	"MOBILE_IN_BLACK":         {store.EndRejected, "106"},
	"USER_REJECT":             {store.EndRejected, "107"},
	"CONTENT_KEYWORD":         {store.EndRejected, "108"},
	"CONTENT_ERROR":           {store.EndRejected, "109"},
	"SIGNATURE_BLACKLIST":     {store.EndRejected, "110"},
	"PORT_NOT_REGISTERED":     {store.EndRejected, "111"},
	"IS_CLOSE":                {store.EndUndeliverable, "112"},
	"NO_ROUTE":                {store.EndUndeliverable, "113"},
	"SP_NOT_BY_INTER_SMS":     {store.EndUndeliverable, "115"},
	"SP_UNKNOWN_ERROR":        {store.EndUndeliverable, "116"},
	"EXPIRED":                 {store.EndExpired, "117"},
	"REQUEST_SUCCESS":         {0, pendingErr}, // the provider is still waiting for the carrier's report

	// Some carriers report SMPP states directly.
	"UNDELIV": {store.EndUndeliverable, "120"},
	"REJECTD": {store.EndRejected, "120"},
	"DELETED": {endDeleted, "120"},
	"ACCEPTD": {endAccepted, "120"},
	"UNKNOWN": {store.EndUnknown, "120"},

	// The carrier's SMS centre sent no report.
	"MC:0001": {store.EndUnknown, carrierErr},
	"MC:0151": {store.EndUnknown, carrierErr},
}

// carrierPrefixes lists the prefixes of the carriers' own error codes. Such an error code means
// that delivery failed, unless reportCodes says otherwise.
var carrierPrefixes = []string{"MK:", "MI:", "MN:", "MA:", "MB:", "MC:", "CA:", "CB:", "DB:", "IA:", "IB:", "ID:", "SGIP:", "LT:"}

// The function "meaning" converts a delivery report to the final state and the "err" field of
// an SMPP receipt. A known err_code takes priority over the report's "success" field. However,
// a message never counts as delivered if "success" is false.
func meaning(code string, said reportOutcome) (store.Ending, string) {
	switch code {
	case "DELIVERED", "DELIVRD", "0":
		if said != outcomeFailed {
			return store.EndDelivered, deliveredErr
		}
		return store.EndUndeliverable, unknownErr
	}
	if f, known := reportCodes[code]; known {
		return f.ending, f.err
	}
	if r, known := builtin.byCode[code]; known && foreignCode(code) == code && code != codeOK {
		// Alibaba Cloud accepted the message, but later rejected it with an API error code.
		return store.EndRejected, r.err
	}
	if strings.HasPrefix(code, "isv.") || strings.HasPrefix(code, "isp.") {
		return store.EndRejected, unknownErr
	}
	for _, prefix := range carrierPrefixes {
		if strings.HasPrefix(code, prefix) {
			return store.EndUndeliverable, carrierErr
		}
	}
	if said == outcomeDelivered {
		return store.EndDelivered, deliveredErr
	}
	return store.EndUndeliverable, unknownErr
}
