package aliyun

import (
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// rows maps each known result code to the way the bridge handles it. It follows the API's
// documentation. For some codes, such as isp.SYSTEM_ERROR, the documentation does not say
// whether the SMS was sent. These codes have classUncertain.
//
// The fourth column is the "err" field of the SMPP receipt. It is Alibaba Cloud's own
// number where one is published. The bridge adds 094 and 096 to 098 for calls that were not executed.
// If several rows have the same number, StatusOfErr uses the first row.
var rows = []row{
	{codeOK, classOK, store.EndDelivered, errcode.None, csOK},

	// This package generates these result codes when an API call was certainly not executed.
	{codeUnreachable, classRetry, store.EndRejected, errcode.Unreachable, csSysErr},
	{codeTLS, classRetry, store.EndRejected, errcode.Unreachable, csSysErr},
	{httpcall.Blocked, classRetry, store.EndRejected, errcode.ProxyBlocked, csSysErr},
	{httpcall.ProxyLogin, classRetry, store.EndRejected, errcode.Unreachable, csSysErr},
	{httpcall.ProxyLimit, classRetry, store.EndRejected, errcode.Unreachable, csSysErr},
	{codeTooLate, classRetry, store.EndRejected, errcode.NotCalled, csSysErr},
	{codeCanceled, classRetry, store.EndRejected, errcode.NotCalled, csSysErr},
	{codeNoRoute, classRetry, store.EndRejected, errcode.NotCalled, csSysErr}, // A policy change removed the route.
	{codeNoCredentials, classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{codeUnsupported, classPermanent, store.EndRejected, errcode.TooManyNumbers, csNumDests},

	// This package generates these result codes when an API call may have been executed.
	{codeTimeout, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr},
	{codeConnectionLost, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr},
	{codeRedirected, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr},
	{codeBadAnswer, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr},
	{codePanic, classUncertain, store.EndUnknown, errcode.Uncertain, csSysErr},
	{codeServerError, classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr},

	// These are internal errors of Alibaba Cloud. The API's documentation advises a retry, but
	// a retry could send the SMS twice. So the outcome counts as uncertain.
	{codeSystemError, classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr},
	{codeGatewayError, classUncertain, store.EndUndeliverable, errcode.ProviderGateway, csSysErr},
	{codeUnknownError, classUncertain, store.EndUndeliverable, errcode.ProviderUnknown, csSysErr},

	// Each call has a new nonce. So something on the way repeated the request, and the API may
	// have executed the first copy.
	{"SignatureNonceUsed", classUncertain, store.EndUnknown, errcode.NonceReused, csSysErr},

	// Rate limits. A message is retried later if it hits a phone number's limit per minute or
	// per hour. The message fails if it hits the number's daily limit.
	{codePhoneMinute, classPhone, store.EndRejected, errcode.PhoneMinuteLimit, csThrottle},
	{codePhoneHour, classPhone, store.EndRejected, errcode.PhoneHourLimit, csThrottle},
	{codePhoneLimit, classPermanent, store.EndRejected, errcode.PhoneDayLimit, csFail},
	{"isv.DAY_LIMIT_CONTROL", classAccount, store.EndRejected, errcode.AccountDayLimit, csThrottle},
	{"isv.MONTH_LIMIT_CONTROL", classAccount, store.EndRejected, errcode.AccountMonthLimit, csThrottle},

	// Recipient errors.
	{"isv.MOBILE_NUMBER_ILLEGAL", classPermanent, store.EndRejected, errcode.InvalidNumber, csDestAddr},
	{codeCountOver, classPermanent, store.EndRejected, errcode.TooManyNumbers, csNumDests},
	{"isv.DOMESTIC_NUMBER_NOT_SUPPORTED", classPermanent, store.EndRejected, errcode.NumberNotAllowed, csDestAddr},
	{"isv.NOT_SUPPORTED_COUNTRY", classPermanent, store.EndRejected, errcode.CountryUnsupported, csDestAddr},
	{"isv.COUNTRY_RESTRICTED", classPermanent, store.EndRejected, errcode.NumberNotAllowed, csDestAddr},
	{"COUNTRY_RESTRICTED", classPermanent, store.EndRejected, errcode.NumberNotAllowed, csDestAddr},
	{"isv.BLACK_KEY_CONTROL_LIMIT", classPermanent, store.EndRejected, errcode.ProviderBlocklist, csFail},
	{"isv.CUSTOMER_REFUSED", classPermanent, store.EndRejected, errcode.OptedOut, csFail},

	// Errors in the template or the SMS signature (sender name).
	{"isv.SMS_TEMPLATE_ILLEGAL", classPermanent, store.EndRejected, errcode.Template, csFail},
	{"isv.SMS_SIGNATURE_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SMS_SIGN_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SIGN_STATE_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SMS_SIGN_NAME_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SIGN_NAME_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"SIGNATURE_BLACKLIST", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SIGN_SOURCE_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SMS_SIGN_EMOJI_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csSrcAddr},
	{"isv.SMS_SIGNATURE_SCENE_ILLEGAL", classPermanent, store.EndRejected, errcode.Signature, csFail},
	{"isv.SMS_TEST_SIGN_TEMPLATE_LIMIT", classPermanent, store.EndRejected, errcode.TestMode, csFail},
	{"isv.SMS_TEST_NUMBER_LIMIT", classPermanent, store.EndRejected, errcode.TestMode, csFail},
	{"isv.SMS_TEST_TEMPLATE_PARAMS_ILLEGAL", classPermanent, store.EndRejected, errcode.TestMode, csFail},

	// Parameter and content errors.
	{"isv.TEMPLATE_MISSING_PARAMETERS", classPermanent, store.EndRejected, errcode.VariableMissing, csFail},
	{"isv.TEMPLATE_PARAMS_ILLEGAL", classPermanent, store.EndRejected, errcode.VariableInvalid, csFail},
	{"isv.INVALID_PARAMETERS", classPermanent, store.EndRejected, errcode.Parameter, csFail},
	{"isv.PARAMS_ILLEGAL", classPermanent, store.EndRejected, errcode.Parameter, csFail},
	{"PARAMS_ILLEGAL", classPermanent, store.EndRejected, errcode.Parameter, csFail},
	{"isv.INVALID_JSON_PARAM", classPermanent, store.EndRejected, errcode.InvalidJSON, csFail},
	{"isv.PARAM_LENGTH_LIMIT", classPermanent, store.EndRejected, errcode.TooLong, csMsgLen},
	{"isv.PARAM_NOT_SUPPORT_URL", classPermanent, store.EndRejected, errcode.VariableHasURL, csFail},
	{"isv.SMS_CONTENT_ILLEGAL", classPermanent, store.EndRejected, errcode.Content, csFail},
	{"isv.UNSUPPORTED_CONTENT", classPermanent, store.EndRejected, errcode.Content, csFail},
	{"isv.SMS_CONTENT_MISMATCH_TEMPLATE_TYPE", classPermanent, store.EndRejected, errcode.Content, csFail},
	{"isv.EXTEND_CODE_ERROR", classPermanent, store.EndRejected, errcode.Sender, csSrcAddr},
	{"isv.ONE_CODE_MULTIPLE_SIGN", classPermanent, store.EndRejected, errcode.Sender, csSrcAddr},
	{"isv.CODE_EXCEED_LIMIT", classPermanent, store.EndRejected, errcode.Sender, csSrcAddr},
	{"isv.CODE_ERROR", classPermanent, store.EndRejected, errcode.Sender, csSrcAddr},

	// Problems with the Alibaba Cloud account. The message is valid, so it is retried while the
	// operator fixes the account.
	{"isv.AMOUNT_NOT_ENOUGH", classAccount, store.EndRejected, errcode.Balance, csSysErr},
	{"isv.OUT_OF_SERVICE", classAccount, store.EndRejected, errcode.AccountSuspended, csSysErr},
	{"isv.PRODUCT_UN_SUBSCRIPT", classAccount, store.EndRejected, errcode.NotActivated, csSysErr},
	{"isv.PRODUCT_UNSUBSCRIBE", classAccount, store.EndRejected, errcode.NotActivated, csSysErr},
	{"isv.ACCOUNT_NOT_EXISTS", classAccount, store.EndRejected, errcode.AccountMissing, csSysErr},
	{"isv.ACCOUNT_ABNORMAL", classAccount, store.EndRejected, errcode.AccountFrozen, csSysErr},
	{"isv.SECURITY_FROZEN_ACCOUNT", classAccount, store.EndRejected, errcode.AccountFrozen, csSysErr},
	{"isv.DENY_IP_RANGE", classAccount, store.EndRejected, errcode.NodeAddress, csSysErr},
	{"isp.RAM_PERMISSION_DENY", classAccount, store.EndRejected, errcode.Permission, csSysErr},

	// Errors of Alibaba Cloud's API gateway. The call did not reach the SMS service.
	{"SignatureDoesNotMatch", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"IncompleteSignature", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"InvalidAccessKeyId.NotFound", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"InvalidAccessKeyId.Inactive", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"InvalidTimeStamp.Expired", classAccount, store.EndRejected, errcode.Clock, csSysErr},
	{"IllegalTimestamp", classAccount, store.EndRejected, errcode.Clock, csSysErr},
	// An unknown version or action means that the endpoint belongs to another API.
	{"InvalidVersion", classAccount, store.EndRejected, errcode.Parameter, csSysErr},
	{"InvalidAction.NotFound", classAccount, store.EndRejected, errcode.Parameter, csSysErr},
	{codeTokenMissing, classRetry, store.EndRejected, errcode.Credentials, csSysErr},
	{codeTokenExpired, classRetry, store.EndRejected, errcode.Credentials, csSysErr},
	{"Throttling.User", classThrottle, store.EndRejected, errcode.Throttled, csThrottle},
	{"Throttling.Api", classThrottle, store.EndRejected, errcode.Throttled, csThrottle},
}

// families classifies the result codes that the table above does not list. Each row names a
// prefix. The first matching row is used, and its prefix becomes Answer.Code.
var families = []row{
	{"isp.", classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr},
	{"Throttling", classThrottle, store.EndRejected, errcode.Throttled, csThrottle},
	{codeUnavailable, classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr},
	{codeInternalError, classUncertain, store.EndUndeliverable, errcode.ProviderInternal, csSysErr},
	{"InvalidAccessKeyId", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"InvalidSecurityToken", classAccount, store.EndRejected, errcode.Credentials, csSysErr},
	{"InvalidTimeStamp", classAccount, store.EndRejected, errcode.Clock, csSysErr},
	{"Forbidden", classAccount, store.EndRejected, errcode.Permission, csSysErr},
	{"NoPermission", classAccount, store.EndRejected, errcode.Permission, csSysErr},
	{"Missing", classPermanent, store.EndRejected, errcode.Parameter, csFail},
}

// Errs returns the receipt's "err" for each result code of a call, for the manual. A final "*" marks a prefix.
func Errs() map[string]string {
	errs := map[string]string{}
	for _, line := range builtin.Lines() {
		errs[line.Code] = line.Err
	}
	return errs
}
