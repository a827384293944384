package providertest

import (
	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A treatment says what must happen to a message after an API call has failed. The expectations
// follow Alibaba Cloud's documentation.
type treatment uint8

const (
	treatRejected   treatment = iota // rejected permanently
	treatRetry                       // not sent, retried after a backoff
	treatPhoneLimit                  // not sent, retried when the per-phone limit resets
	// The message may have been sent. The bridge retries if the provider has no record of the
	// message.
	treatUncertain
	treatSent // sent, but the API response was lost or damaged
)

// An apiCase describes one way in which an API call fails, and the expected handling.
type apiCase struct {
	name      string
	treatment treatment
	stat      smpp.Status // command_status for an ESME that waits for the API's response
	err       string      // err field of the receipt
	fault     aliyunsim.Fault
	route     string // YAML that overrides a setting of the route
}

// business returns a test case for an error of the SMS service. The API reports such errors
// with HTTP status 200.
func business(code string, f treatment, st smpp.Status, err string) apiCase {
	return apiCase{code, f, st, err, aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: code, Message: "about " + Phone}, ""}
}

// gateway returns a test case for an error of Alibaba Cloud's API gateway.
func gateway(status int, code string, f treatment, st smpp.Status, err string) apiCase {
	return apiCase{code, f, st, err, aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Status: status, Code: code,
		Message: "server string to sign is:POST&%2F&PhoneNumbers%3D" + Phone}, ""}
}

// phoneLimitCase returns a test case for a rate limit per phone number. All such limits share
// one error code, but each has its own error message.
func phoneLimitCase(name, message string, f treatment, st smpp.Status, err string) apiCase {
	c := business("isv.BUSINESS_LIMIT_CONTROL", f, st, err)
	c.name, c.fault.Message = name, message
	return c
}

// noResponseCase returns a test case for a missing or unreadable response. If "executed" is
// true, the simulated API sends the SMS anyway.
func noResponseCase(kind aliyunsim.FaultKind, executed bool, err string) apiCase {
	c := apiCase{string(kind), treatUncertain, smpp.StatusOK, err, aliyunsim.Fault{Kind: kind, DelayMS: 3000}, ""}
	if executed {
		c.name, c.treatment, c.fault.Executed = c.name+" after the call", treatSent, true
	}
	return c
}

const (
	fail    = smpp.StatusSubmitFail
	sysErr  = smpp.StatusSysErr
	slower  = smpp.StatusThrottled
	badDest = smpp.StatusInvDstAdr
	badSrc  = smpp.StatusInvSrcAdr
	ok      = smpp.StatusOK
)

// serviceCases returns a case for each known error code of the SMS API, and for some unknown
// codes.
func serviceCases() []apiCase {
	return []apiCase{
		business("isp.SYSTEM_ERROR", treatUncertain, ok, "021"),
		business("isp.GATEWAY_ERROR", treatUncertain, ok, "024"),
		business("isp.UNKNOWN", treatUncertain, ok, "022"),
		business("isp.SOMETHING_NEW", treatUncertain, ok, "021"),
		phoneLimitCase("per-phone limit per minute", "触发分钟级流控Permits:1", treatPhoneLimit, slower, "038"),
		phoneLimitCase("per-phone limit per hour", "触发小时级流控Permits:5", treatPhoneLimit, slower, "039"),
		phoneLimitCase("per-phone limit per day", "触发天级流控Permits:10", treatRejected, fail, "040"),
		phoneLimitCase("unspecified per-phone limit", "流控", treatRejected, fail, "040"),
		business("isv.DAY_LIMIT_CONTROL", treatRetry, slower, "048"),
		business("isv.MONTH_LIMIT_CONTROL", treatRetry, slower, "049"),
		business("isv.MOBILE_NUMBER_ILLEGAL", treatRejected, badDest, "033"),
		business("isv.MOBILE_COUNT_OVER_LIMIT", treatRejected, smpp.StatusInvNumDests, "034"),
		business("isv.DOMESTIC_NUMBER_NOT_SUPPORTED", treatRejected, badDest, "090"),
		business("isv.NOT_SUPPORTED_COUNTRY", treatRejected, badDest, "026"),
		business("isv.COUNTRY_RESTRICTED", treatRejected, badDest, "090"),
		business("COUNTRY_RESTRICTED", treatRejected, badDest, "090"),
		business("isv.BLACK_KEY_CONTROL_LIMIT", treatRejected, fail, "043"),
		business("isv.CUSTOMER_REFUSED", treatRejected, fail, "107"),
		business("isv.SMS_TEMPLATE_ILLEGAL", treatRejected, fail, "031"),
		business("isv.SMS_SIGNATURE_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SMS_SIGN_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SIGN_STATE_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SMS_SIGN_NAME_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SIGN_NAME_ILLEGAL", treatRejected, badSrc, "032"),
		business("SIGNATURE_BLACKLIST", treatRejected, badSrc, "032"),
		business("isv.SIGN_SOURCE_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SMS_SIGN_EMOJI_ILLEGAL", treatRejected, badSrc, "032"),
		business("isv.SMS_SIGNATURE_SCENE_ILLEGAL", treatRejected, badSrc, "032"), // The bridge derives command_status from the receipt's err field. Cases with the same err therefore expect the same status.
		business("isv.TEMPLATE_MISSING_PARAMETERS", treatRejected, fail, "035"),
		business("isv.TEMPLATE_PARAMS_ILLEGAL", treatRejected, fail, "037"),
		business("isv.INVALID_PARAMETERS", treatRejected, fail, "036"),
		business("isv.PARAMS_ILLEGAL", treatRejected, fail, "036"),
		business("PARAMS_ILLEGAL", treatRejected, fail, "036"),
		business("isv.INVALID_JSON_PARAM", treatRejected, fail, "042"),
		business("isv.PARAM_LENGTH_LIMIT", treatRejected, smpp.StatusInvMsgLen, "044"),
		business("isv.PARAM_NOT_SUPPORT_URL", treatRejected, fail, "050"),
		business("isv.SMS_CONTENT_ILLEGAL", treatRejected, fail, "051"),
		business("isv.UNSUPPORTED_CONTENT", treatRejected, fail, "051"),
		business("isv.SMS_CONTENT_MISMATCH_TEMPLATE_TYPE", treatRejected, fail, "051"),
		business("isv.EXTEND_CODE_ERROR", treatRejected, badSrc, "053"),
		business("isv.ONE_CODE_MULTIPLE_SIGN", treatRejected, badSrc, "053"),
		business("isv.CODE_EXCEED_LIMIT", treatRejected, badSrc, "053"),
		business("isv.CODE_ERROR", treatRejected, badSrc, "053"),
		business("isv.SMS_TEST_SIGN_TEMPLATE_LIMIT", treatRejected, fail, "058"),
		business("isv.SMS_TEST_NUMBER_LIMIT", treatRejected, fail, "058"),
		business("isv.SMS_TEST_TEMPLATE_PARAMS_ILLEGAL", treatRejected, fail, "058"),
		business("isv.AMOUNT_NOT_ENOUGH", treatRetry, sysErr, "045"),
		business("isv.OUT_OF_SERVICE", treatRetry, sysErr, "027"),
		business("isv.PRODUCT_UN_SUBSCRIPT", treatRetry, sysErr, "057"),
		business("isv.PRODUCT_UNSUBSCRIBE", treatRetry, sysErr, "057"),
		business("isv.ACCOUNT_NOT_EXISTS", treatRetry, sysErr, "029"),
		business("isv.ACCOUNT_ABNORMAL", treatRetry, sysErr, "030"),
		business("isv.SECURITY_FROZEN_ACCOUNT", treatRetry, sysErr, "030"),
		business("isv.DENY_IP_RANGE", treatRetry, sysErr, "059"),
		business("isp.RAM_PERMISSION_DENY", treatRetry, sysErr, "055"),
		business("isv.SOMETHING_NEW", treatRejected, fail, "199"),
		business("SOMETHING_NEW", treatRejected, fail, "199"),
	}
}

// gatewayCases returns a case for each error code of Alibaba Cloud's API gateway.
func gatewayCases() []apiCase {
	return []apiCase{
		gateway(400, "Throttling", treatRetry, slower, "096"),
		gateway(400, "Throttling.User", treatRetry, slower, "096"),
		gateway(400, "Throttling.Api", treatRetry, slower, "096"),
		gateway(400, "Throttling.New", treatRetry, slower, "096"),
		gateway(503, "Throttling.User", treatRetry, slower, "096"),
		gateway(429, "TooManyRequests", treatRetry, slower, "096"),
		gateway(400, "SignatureDoesNotMatch", treatRetry, sysErr, "060"),
		gateway(400, "IncompleteSignature", treatRetry, sysErr, "060"),
		gateway(404, "InvalidAccessKeyId.NotFound", treatRetry, sysErr, "060"),
		gateway(403, "InvalidAccessKeyId.Inactive", treatRetry, sysErr, "060"),
		gateway(400, "InvalidAccessKeyId", treatRetry, sysErr, "060"),
		gateway(403, "Forbidden.RAM", treatRetry, sysErr, "055"),
		gateway(403, "NoPermission", treatRetry, sysErr, "055"),
		gateway(400, "InvalidTimeStamp.Expired", treatRetry, sysErr, "061"),
		gateway(400, "InvalidTimeStamp.Format", treatRetry, sysErr, "061"),
		gateway(400, "IllegalTimestamp", treatRetry, sysErr, "061"),
		gateway(400, "SignatureNonceUsed", treatUncertain, ok, "062"),
		gateway(400, "MissingSecurityToken", treatRetry, sysErr, "060"),
		gateway(400, "InvalidSecurityToken.Expired", treatRetry, sysErr, "060"),
		gateway(400, "InvalidSecurityToken.MismatchWithAccessKey", treatRetry, sysErr, "060"),
		gateway(400, "MissingSignName", treatRejected, fail, "036"),
		gateway(400, "InvalidVersion", treatRetry, fail, "036"), // The bridge derives command_status from the receipt's err field. Cases with the same err therefore expect the same status.
		gateway(404, "InvalidAction.NotFound", treatRetry, fail, "036"),
		gateway(400, "SomethingNew", treatRetry, fail, "199"),
		gateway(500, "InternalError", treatUncertain, ok, "021"),
		gateway(503, "ServiceUnavailable", treatUncertain, ok, "021"),
		gateway(504, "SomethingNew", treatUncertain, ok, "021"),
		gateway(500, "isv.MOBILE_NUMBER_ILLEGAL", treatUncertain, ok, "021"),
		gateway(408, "RequestTimeout", treatUncertain, ok, "099"),
	}
}

// silentCases returns test cases in which the API call gets no usable response. The address
// "closed" must refuse connections.
func silentCases(closed string) []apiCase {
	return []apiCase{
		{"refused", treatRetry, sysErr, "097", aliyunsim.Fault{}, "endpoint: " + `"` + closed + `"`},
		{"no TLS", treatRetry, sysErr, "097", aliyunsim.Fault{}, "plain: false"},
		noResponseCase(aliyunsim.FaultDrop, false, "099"),
		noResponseCase(aliyunsim.FaultDrop, true, "099"),
		noResponseCase(aliyunsim.FaultReset, false, "099"),
		noResponseCase(aliyunsim.FaultReset, true, "099"),
		noResponseCase(aliyunsim.FaultBlackHole, false, "099"),
		noResponseCase(aliyunsim.FaultHang, true, "099"),
		noResponseCase(aliyunsim.FaultSlowBody, true, "099"),
		noResponseCase(aliyunsim.FaultTruncated, false, "099"),
		noResponseCase(aliyunsim.FaultTruncated, true, "099"),
		noResponseCase(aliyunsim.FaultGarbage, false, "099"),
		noResponseCase(aliyunsim.FaultGarbage, true, "099"),
		noResponseCase(aliyunsim.FaultRedirect, false, "099"),
		noResponseCase(aliyunsim.FaultRedirect, true, "099"),
		noResponseCase(aliyunsim.FaultError500, false, "021"),
		noResponseCase(aliyunsim.FaultError500, true, "021"),
		noResponseCase(aliyunsim.FaultHTML502, false, "099"),
		noResponseCase(aliyunsim.FaultHTML502, true, "099"),
		noResponseCase(aliyunsim.FaultEmpty503, false, "099"),
		noResponseCase(aliyunsim.FaultEmpty503, true, "099"),
		// The API sends the SMS after the node's request has timed out.
		{"late", treatSent, ok, "099", aliyunsim.Fault{Kind: aliyunsim.FaultLatency, DelayMS: 2000}, ""},
	}
}
