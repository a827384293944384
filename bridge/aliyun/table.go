package aliyun

import (
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

// rows maps each known result code to the way the bridge handles it. It follows the API's
// documentation. For some codes, such as isp.SYSTEM_ERROR, the documentation does not say
// whether the SMS was sent. These codes have classUncertain.
//
// The three-digit number is the "err" field of the SMPP receipt. It is Alibaba Cloud's own
// number where one is published. The bridge adds 094 and 096 to 098 for calls that were not executed.
// If several rows have the same number, StatusOfErr uses the first row.
var rows = []row{
	{codeOK, classOK, store.EndDelivered, "000", csOK},

	// This package generates these result codes when an API call was certainly not executed.
	{codeUnreachable, classRetry, store.EndRejected, "097", csSysErr},
	{codeTLS, classRetry, store.EndRejected, "097", csSysErr},
	{httpcall.Blocked, classRetry, store.EndRejected, "094", csSysErr},
	{httpcall.ProxyLogin, classRetry, store.EndRejected, "097", csSysErr},
	{httpcall.ProxyLimit, classRetry, store.EndRejected, "097", csSysErr},
	{codeTooLate, classRetry, store.EndRejected, "098", csSysErr},
	{codeCanceled, classRetry, store.EndRejected, "098", csSysErr},
	{codeNoRoute, classRetry, store.EndRejected, "098", csSysErr}, // A policy change removed the route.
	{codeNoCredentials, classAccount, store.EndRejected, "060", csSysErr},
	{codeUnsupported, classPermanent, store.EndRejected, "034", csNumDests},

	// This package generates these result codes when an API call may have been executed.
	{codeTimeout, classUncertain, store.EndUnknown, "099", csSysErr},
	{codeConnectionLost, classUncertain, store.EndUnknown, "099", csSysErr},
	{codeRedirected, classUncertain, store.EndUnknown, "099", csSysErr},
	{codeBadAnswer, classUncertain, store.EndUnknown, "099", csSysErr},
	{codePanic, classUncertain, store.EndUnknown, "099", csSysErr},
	{codeServerError, classUncertain, store.EndUndeliverable, "021", csSysErr},

	// These are internal errors of Alibaba Cloud. The API's documentation advises a retry, but
	// a retry could send the SMS twice. So the outcome counts as uncertain.
	{codeSystemError, classUncertain, store.EndUndeliverable, "021", csSysErr},
	{codeGatewayError, classUncertain, store.EndUndeliverable, "024", csSysErr},
	{codeUnknownError, classUncertain, store.EndUndeliverable, "022", csSysErr},

	// Each call has a new nonce. So something on the way repeated the request, and the API may
	// have executed the first copy.
	{"SignatureNonceUsed", classUncertain, store.EndUnknown, "062", csSysErr},

	// Rate limits. A message is retried later if it hits a phone number's limit per minute or
	// per hour. The message fails if it hits the number's daily limit.
	{codePhoneMinute, classPhone, store.EndRejected, "038", csThrottle},
	{codePhoneHour, classPhone, store.EndRejected, "039", csThrottle},
	{codePhoneLimit, classPermanent, store.EndRejected, "040", csFail},
	{"isv.DAY_LIMIT_CONTROL", classAccount, store.EndRejected, "048", csThrottle},
	{"isv.MONTH_LIMIT_CONTROL", classAccount, store.EndRejected, "049", csThrottle},

	// Recipient errors.
	{"isv.MOBILE_NUMBER_ILLEGAL", classPermanent, store.EndRejected, "033", csDestAddr},
	{codeCountOver, classPermanent, store.EndRejected, "034", csNumDests},
	{"isv.DOMESTIC_NUMBER_NOT_SUPPORTED", classPermanent, store.EndRejected, "090", csDestAddr},
	{"isv.NOT_SUPPORTED_COUNTRY", classPermanent, store.EndRejected, "026", csDestAddr},
	{"isv.COUNTRY_RESTRICTED", classPermanent, store.EndRejected, "090", csDestAddr},
	{"COUNTRY_RESTRICTED", classPermanent, store.EndRejected, "090", csDestAddr},
	{"isv.BLACK_KEY_CONTROL_LIMIT", classPermanent, store.EndRejected, "043", csFail},
	{"isv.CUSTOMER_REFUSED", classPermanent, store.EndRejected, "107", csFail},

	// Errors in the template or the SMS signature (sender name).
	{"isv.SMS_TEMPLATE_ILLEGAL", classPermanent, store.EndRejected, "031", csFail},
	{"isv.SMS_SIGNATURE_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SMS_SIGN_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SIGN_STATE_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SMS_SIGN_NAME_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SIGN_NAME_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"SIGNATURE_BLACKLIST", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SIGN_SOURCE_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SMS_SIGN_EMOJI_ILLEGAL", classPermanent, store.EndRejected, "032", csSrcAddr},
	{"isv.SMS_SIGNATURE_SCENE_ILLEGAL", classPermanent, store.EndRejected, "032", csFail},
	{"isv.SMS_TEST_SIGN_TEMPLATE_LIMIT", classPermanent, store.EndRejected, "058", csFail},
	{"isv.SMS_TEST_NUMBER_LIMIT", classPermanent, store.EndRejected, "058", csFail},
	{"isv.SMS_TEST_TEMPLATE_PARAMS_ILLEGAL", classPermanent, store.EndRejected, "058", csFail},

	// Parameter and content errors.
	{"isv.TEMPLATE_MISSING_PARAMETERS", classPermanent, store.EndRejected, "035", csFail},
	{"isv.TEMPLATE_PARAMS_ILLEGAL", classPermanent, store.EndRejected, "037", csFail},
	{"isv.INVALID_PARAMETERS", classPermanent, store.EndRejected, "036", csFail},
	{"isv.PARAMS_ILLEGAL", classPermanent, store.EndRejected, "036", csFail},
	{"PARAMS_ILLEGAL", classPermanent, store.EndRejected, "036", csFail},
	{"isv.INVALID_JSON_PARAM", classPermanent, store.EndRejected, "042", csFail},
	{"isv.PARAM_LENGTH_LIMIT", classPermanent, store.EndRejected, "044", csMsgLen},
	{"isv.PARAM_NOT_SUPPORT_URL", classPermanent, store.EndRejected, "050", csFail},
	{"isv.SMS_CONTENT_ILLEGAL", classPermanent, store.EndRejected, "051", csFail},
	{"isv.UNSUPPORTED_CONTENT", classPermanent, store.EndRejected, "051", csFail},
	{"isv.SMS_CONTENT_MISMATCH_TEMPLATE_TYPE", classPermanent, store.EndRejected, "051", csFail},
	{"isv.EXTEND_CODE_ERROR", classPermanent, store.EndRejected, "053", csSrcAddr},
	{"isv.ONE_CODE_MULTIPLE_SIGN", classPermanent, store.EndRejected, "053", csSrcAddr},
	{"isv.CODE_EXCEED_LIMIT", classPermanent, store.EndRejected, "053", csSrcAddr},
	{"isv.CODE_ERROR", classPermanent, store.EndRejected, "053", csSrcAddr},

	// Problems with the Alibaba Cloud account. The message is valid, so it is retried while the
	// operator fixes the account.
	{"isv.AMOUNT_NOT_ENOUGH", classAccount, store.EndRejected, "045", csSysErr},
	{"isv.OUT_OF_SERVICE", classAccount, store.EndRejected, "027", csSysErr},
	{"isv.PRODUCT_UN_SUBSCRIPT", classAccount, store.EndRejected, "057", csSysErr},
	{"isv.PRODUCT_UNSUBSCRIBE", classAccount, store.EndRejected, "057", csSysErr},
	{"isv.ACCOUNT_NOT_EXISTS", classAccount, store.EndRejected, "029", csSysErr},
	{"isv.ACCOUNT_ABNORMAL", classAccount, store.EndRejected, "030", csSysErr},
	{"isv.SECURITY_FROZEN_ACCOUNT", classAccount, store.EndRejected, "030", csSysErr},
	{"isv.DENY_IP_RANGE", classAccount, store.EndRejected, "059", csSysErr},
	{"isp.RAM_PERMISSION_DENY", classAccount, store.EndRejected, "055", csSysErr},

	// Errors of Alibaba Cloud's API gateway. The call did not reach the SMS service.
	{"SignatureDoesNotMatch", classAccount, store.EndRejected, "060", csSysErr},
	{"IncompleteSignature", classAccount, store.EndRejected, "060", csSysErr},
	{"InvalidAccessKeyId.NotFound", classAccount, store.EndRejected, "060", csSysErr},
	{"InvalidAccessKeyId.Inactive", classAccount, store.EndRejected, "060", csSysErr},
	{"InvalidTimeStamp.Expired", classAccount, store.EndRejected, "061", csSysErr},
	{"IllegalTimestamp", classAccount, store.EndRejected, "061", csSysErr},
	// An unknown version or action means that the endpoint belongs to another API.
	{"InvalidVersion", classAccount, store.EndRejected, "036", csSysErr},
	{"InvalidAction.NotFound", classAccount, store.EndRejected, "036", csSysErr},
	{codeTokenMissing, classRetry, store.EndRejected, "060", csSysErr},
	{codeTokenExpired, classRetry, store.EndRejected, "060", csSysErr},
	{"Throttling.User", classThrottle, store.EndRejected, "096", csThrottle},
	{"Throttling.Api", classThrottle, store.EndRejected, "096", csThrottle},
}

// families classifies the result codes that the table above does not list. Each row names a
// prefix. The first matching row is used, and its prefix becomes Answer.Code.
var families = []row{
	{"isp.", classUncertain, store.EndUndeliverable, "021", csSysErr},
	{"Throttling", classThrottle, store.EndRejected, "096", csThrottle},
	{codeUnavailable, classUncertain, store.EndUndeliverable, "021", csSysErr},
	{codeInternalError, classUncertain, store.EndUndeliverable, "021", csSysErr},
	{"InvalidAccessKeyId", classAccount, store.EndRejected, "060", csSysErr},
	{"InvalidSecurityToken", classAccount, store.EndRejected, "060", csSysErr},
	{"InvalidTimeStamp", classAccount, store.EndRejected, "061", csSysErr},
	{"Forbidden", classAccount, store.EndRejected, "055", csSysErr},
	{"NoPermission", classAccount, store.EndRejected, "055", csSysErr},
	{"Missing", classPermanent, store.EndRejected, "036", csFail},
}
