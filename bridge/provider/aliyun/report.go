package aliyun

import (
	"strings"

	"smppbridge/store"
	"smppbridge/store/errcode"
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

// receiptFields holds the final state and the "err" field of an SMPP receipt.
type receiptFields struct {
	ending store.Ending // 0 if the state is not final
	err    string
}

// reportCodes maps the err_code of a delivery report to the fields of the SMPP receipt.
var reportCodes = map[string]receiptFields{
	"MOBILE_NOT_ON_SERVICE":   {store.EndUndeliverable, errcode.PhoneOff},
	"INVALID_NUMBER":          {store.EndUndeliverable, errcode.NoSuchNumber},
	"MOBILE_ACCOUNT_ABNORMAL": {store.EndUndeliverable, errcode.Subscriber},
	"MOBLLE_TERMINAL_ERROR":   {store.EndUndeliverable, errcode.Handset}, // The API misspells this code.
	"MOBILE_TERMINAL_ERROR":   {store.EndUndeliverable, errcode.Handset},
	"MOBILE_SEND_LIMIT":       {store.EndRejected, errcode.CarrierLimit},
	"MOBILE_IN_BLACK":         {store.EndRejected, errcode.CarrierBlocklist},
	"USER_REJECT":             {store.EndRejected, errcode.OptedOut},
	"CONTENT_KEYWORD":         {store.EndRejected, errcode.CarrierKeyword},
	"CONTENT_ERROR":           {store.EndRejected, errcode.CarrierContent},
	"SIGNATURE_BLACKLIST":     {store.EndRejected, errcode.SignatureBlocked},
	"PORT_NOT_REGISTERED":     {store.EndRejected, errcode.SignatureUnregistered},
	"IS_CLOSE":                {store.EndUndeliverable, errcode.ChannelClosed},
	"NO_ROUTE":                {store.EndUndeliverable, errcode.NoChannel},
	"SP_NOT_BY_INTER_SMS":     {store.EndUndeliverable, errcode.NoInternational},
	"SP_UNKNOWN_ERROR":        {store.EndUndeliverable, errcode.CarrierUnknown},
	"EXPIRED":                 {store.EndExpired, errcode.Expired},
	"REQUEST_SUCCESS":         {0, errcode.NoReport}, // the provider is still waiting for the carrier's report

	// Some carriers report SMPP states directly.
	"UNDELIV": {store.EndUndeliverable, errcode.CarrierState},
	"REJECTD": {store.EndRejected, errcode.CarrierState},
	"DELETED": {endDeleted, errcode.CarrierState},
	"ACCEPTD": {endAccepted, errcode.CarrierState},
	"UNKNOWN": {store.EndUnknown, errcode.CarrierState},

	// The carrier's SMS centre sent no report.
	"MC:0001": {store.EndUnknown, errcode.CarrierCode},
	"MC:0151": {store.EndUnknown, errcode.CarrierCode},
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
			return store.EndDelivered, errcode.None
		}
		return store.EndUndeliverable, errcode.Other
	}
	if f, known := reportCodes[code]; known {
		return f.ending, f.err
	}
	if r, known := builtin.byCode[code]; known && foreignCode(code) == code && code != codeOK {
		// Alibaba Cloud accepted the message, but later rejected it with an API error code.
		return store.EndRejected, r.err
	}
	if strings.HasPrefix(code, "isv.") || strings.HasPrefix(code, "isp.") {
		return store.EndRejected, errcode.Other
	}
	for _, prefix := range carrierPrefixes {
		if strings.HasPrefix(code, prefix) {
			return store.EndUndeliverable, errcode.CarrierCode
		}
	}
	if said == outcomeDelivered {
		return store.EndDelivered, errcode.None
	}
	return store.EndUndeliverable, errcode.Other
}

// ReportErrs is like [Errs], for the codes of delivery reports.
func ReportErrs() map[string]string {
	errs := map[string]string{}
	for code, fields := range reportCodes {
		errs[code] = fields.err
	}
	for _, prefix := range carrierPrefixes {
		errs[prefix+"*"] = errcode.CarrierCode
	}
	return errs
}
