// Package describe explains a message's history and errors in plain English, for operators. The
// wording may change. Programs should use the fields of the admin API instead of parsing these
// texts.
package describe

import "smppbridge/store"

// Reason explains why a message was not delivered. The argument errCode is the err field of the
// receipt, and reason is the optional journal.Record.Reason. Reason returns "" if there is no error.
func Reason(errCode, reason string) string {
	switch meaning, known := meanings[errCode]; {
	case reason == store.CodeNotNeeded:
		return "the other SMS with the same code was delivered or cancelled"
	case reason == "cancelled":
		return "the client or an operator cancelled the message"
	case reason == "expired" && known && errCode != errExpired:
		return meanings[errExpired] + "; last error: " + meaning
	case reason == "expired":
		return meanings[errExpired]
	case known:
		return meaning
	case errCode == "" || errCode == "000":
		return ""
	}
	return "the policy or another message centre defines this err"
}

const errExpired = "117"

// meanings explains the built-in values of a receipt's err field.
var meanings = map[string]string{
	"021": "the provider had an internal error",
	"022": "the provider had an unknown error",
	"024": "the provider's gateway had an error",
	"026": "the provider does not send to this country",
	"027": "the cloud account is suspended",
	"029": "the cloud account does not exist",
	"030": "the cloud account is frozen or restricted",
	"031": "no approved template matches, or the policy lacks the account or route",
	"032": "the signature is not approved for this message",
	"033": "the provider rejected the phone number as invalid",
	"034": "the call had too many phone numbers",
	"035": "a variable of the template has no value",
	"036": "the provider rejected a parameter of the call",
	"037": "a value does not fit its template variable",
	"038": "the phone reached its limit of messages per minute",
	"039": "the phone reached its limit of messages per hour",
	"040": "the phone reached its limit of messages, usually the daily limit",
	"042": "the template parameters are not valid JSON",
	"043": "the number is on the provider's blocklist",
	"044": "the text or a variable is too long",
	"045": "the balance of the cloud account is too low",
	"048": "the cloud account reached its daily limit",
	"049": "the Alibaba Cloud account reached its monthly limit",
	"050": "a variable contains a URL",
	"051": "the provider does not allow this content",
	"053": "the provider rejected the sender or its extension code",
	"055": "the credentials lack the permission to send",
	"057": "the Alibaba Cloud account has not activated the SMS service",
	"058": "the message breaks the rules for test signatures and test templates",
	"059": "the provider rejects the IP address of the node",
	"060": "the credentials for the provider are missing, wrong or expired",
	"061": "the clock of the node is wrong",
	"062": "Alibaba Cloud saw the nonce of the call twice",
	"090": "the number is mistyped, or the template or account cannot send to its country",
	"095": "the sending hours of the class begin too late",
	"096": "the provider throttled the calls",
	"097": "the provider was unreachable",
	"098": "the node could not make the call",
	"099": "no answer or delivery report confirmed the outcome",
	"101": "the phone is switched off, suspended or out of reach",
	"102": "the carrier reports an invalid number",
	"103": "the subscriber has unpaid bills or has changed the carrier",
	"104": "the handset had an error",
	"105": "the phone reached the carrier's limit of messages",
	"106": "the number is on the carrier's blocklist",
	"107": "the recipient has opted out",
	"108": "the carrier blocked a keyword in the text",
	"109": "the carrier rejected the content, such as advertising without an opt-out hint",
	"110": "the carrier blocks the signature",
	"111": "the signature is not registered with the carrier",
	"112": "the carrier's channel is closed",
	"113": "the provider has no channel to this number",
	"115": "international messages are not enabled for this number",
	"116": "the carrier had an unknown error",
	"117": "the message expired before delivery",
	"118": "the carrier has not reported a result",
	"119": "the carrier reported an error code of its own",
	"120": "the carrier reported a state without a reason",
	"199": "the provider returned a code that the bridge does not know",
}
