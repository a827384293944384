package aliyun

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const (
	accepted  = store.OutcomeAccepted
	rejected  = store.OutcomeRejected
	retry     = store.OutcomeRetry
	uncertain = store.OutcomeUncertain
)

// An outcomeCase holds the "Code" field of an API response, and the expected outcome.
type outcomeCase struct {
	code   string
	kind   store.OutcomeKind
	err    string // err field of the receipt
	status uint32 // command_status
	label  string // expected Answer.Code, or "" for the same value as code
}

// businessCases lists the result codes that Alibaba Cloud's SMS API returns with HTTP 200.
var businessCases = []outcomeCase{
	{"OK", accepted, "", 0x00, ""},
	{"isp.SYSTEM_ERROR", uncertain, "021", 0x08, ""},
	{"isp.GATEWAY_ERROR", uncertain, "024", 0x08, ""},
	{"isp.UNKNOWN", uncertain, "022", 0x08, ""},
	{"isp.SOMETHING_NEW", uncertain, "021", 0x08, "isp."},
	{"isv.MOBILE_NUMBER_ILLEGAL", rejected, "033", 0x0B, ""},
	{"isv.MOBILE_COUNT_OVER_LIMIT", rejected, "034", 0x33, ""},
	{"isv.DOMESTIC_NUMBER_NOT_SUPPORTED", rejected, "090", 0x0B, ""},
	{"isv.NOT_SUPPORTED_COUNTRY", rejected, "026", 0x0B, ""},
	{"COUNTRY_RESTRICTED", rejected, "090", 0x0B, ""},
	{"isv.COUNTRY_RESTRICTED", rejected, "090", 0x0B, ""},
	{"isv.BLACK_KEY_CONTROL_LIMIT", rejected, "043", 0x45, ""},
	{"isv.CUSTOMER_REFUSED", rejected, "107", 0x45, ""},
	{"isv.SMS_TEMPLATE_ILLEGAL", rejected, "031", 0x45, ""},
	{"isv.SMS_SIGNATURE_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SMS_SIGN_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SIGN_STATE_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SMS_SIGN_NAME_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SIGN_NAME_ILLEGAL", rejected, "032", 0x0A, ""},
	{"SIGNATURE_BLACKLIST", rejected, "032", 0x0A, ""},
	{"isv.SIGN_SOURCE_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SMS_SIGN_EMOJI_ILLEGAL", rejected, "032", 0x0A, ""},
	{"isv.SMS_SIGNATURE_SCENE_ILLEGAL", rejected, "032", 0x45, ""},
	{"isv.TEMPLATE_MISSING_PARAMETERS", rejected, "035", 0x45, ""},
	{"isv.TEMPLATE_PARAMS_ILLEGAL", rejected, "037", 0x45, ""},
	{"isv.INVALID_PARAMETERS", rejected, "036", 0x45, ""},
	{"PARAMS_ILLEGAL", rejected, "036", 0x45, ""},
	{"isv.PARAMS_ILLEGAL", rejected, "036", 0x45, ""},
	{"isv.INVALID_JSON_PARAM", rejected, "042", 0x45, ""},
	{"isv.PARAM_LENGTH_LIMIT", rejected, "044", 0x01, ""},
	{"isv.PARAM_NOT_SUPPORT_URL", rejected, "050", 0x45, ""},
	{"isv.SMS_CONTENT_ILLEGAL", rejected, "051", 0x45, ""},
	{"isv.UNSUPPORTED_CONTENT", rejected, "051", 0x45, ""},
	{"isv.SMS_CONTENT_MISMATCH_TEMPLATE_TYPE", rejected, "051", 0x45, ""},
	{"isv.EXTEND_CODE_ERROR", rejected, "053", 0x0A, ""},
	{"isv.ONE_CODE_MULTIPLE_SIGN", rejected, "053", 0x0A, ""},
	{"isv.CODE_EXCEED_LIMIT", rejected, "053", 0x0A, ""},
	{"isv.CODE_ERROR", rejected, "053", 0x0A, ""},
	{"isv.SMS_TEST_SIGN_TEMPLATE_LIMIT", rejected, "058", 0x45, ""},
	{"isv.SMS_TEST_NUMBER_LIMIT", rejected, "058", 0x45, ""},
	{"isv.SMS_TEST_TEMPLATE_PARAMS_ILLEGAL", rejected, "058", 0x45, ""},
	{"isv.SOMETHING_NEW", rejected, "199", 0x45, "other"},
	// The Client generates the error code "unreachable" when it cannot connect. If a server
	// sends the same word, the Client must treat it as an unknown error code.
	{"unreachable", rejected, "199", 0x45, "other"},
}

// accountCases lists the error codes that affect a whole Alibaba Cloud account. For these, the
// Answer requests a retry and has the flag Account set.
var accountCases = []outcomeCase{
	{"isv.DAY_LIMIT_CONTROL", retry, "048", 0x58, ""},
	{"isv.MONTH_LIMIT_CONTROL", retry, "049", 0x58, ""},
	{"isv.AMOUNT_NOT_ENOUGH", retry, "045", 0x08, ""},
	{"isv.OUT_OF_SERVICE", retry, "027", 0x08, ""},
	{"isv.PRODUCT_UN_SUBSCRIPT", retry, "057", 0x08, ""},
	{"isv.PRODUCT_UNSUBSCRIBE", retry, "057", 0x08, ""},
	{"isv.ACCOUNT_NOT_EXISTS", retry, "029", 0x08, ""},
	{"isv.ACCOUNT_ABNORMAL", retry, "030", 0x08, ""},
	{"isv.SECURITY_FROZEN_ACCOUNT", retry, "030", 0x08, ""},
	{"isv.DENY_IP_RANGE", retry, "059", 0x08, ""},
	{"isp.RAM_PERMISSION_DENY", retry, "055", 0x08, ""},
}

// gatewayCases lists the errors of Alibaba Cloud's API gateway, with their HTTP status.
var gatewayCases = []struct {
	status int
	outcomeCase
	account bool
}{
	{400, outcomeCase{"Throttling", retry, "096", 0x58, ""}, false},
	{400, outcomeCase{"Throttling.User", retry, "096", 0x58, ""}, false},
	{400, outcomeCase{"Throttling.Api", retry, "096", 0x58, ""}, false},
	{400, outcomeCase{"Throttling.Something", retry, "096", 0x58, "Throttling"}, false},
	{503, outcomeCase{"Throttling.User", retry, "096", 0x58, ""}, false},
	{429, outcomeCase{"TooMany", retry, "096", 0x45, "other"}, false},
	{400, outcomeCase{"SignatureDoesNotMatch", retry, "060", 0x08, ""}, true},
	{400, outcomeCase{"IncompleteSignature", retry, "060", 0x08, ""}, true},
	{404, outcomeCase{"InvalidAccessKeyId.NotFound", retry, "060", 0x08, ""}, true},
	{400, outcomeCase{"InvalidAccessKeyId.Inactive", retry, "060", 0x08, ""}, true},
	{400, outcomeCase{"InvalidAccessKeyId", retry, "060", 0x08, ""}, true},
	{403, outcomeCase{"Forbidden.RAM", retry, "055", 0x08, "Forbidden"}, true},
	{403, outcomeCase{"NoPermission", retry, "055", 0x08, ""}, true},
	{400, outcomeCase{"InvalidTimeStamp.Expired", retry, "061", 0x08, ""}, true},
	{400, outcomeCase{"InvalidTimeStamp.Format", retry, "061", 0x08, "InvalidTimeStamp"}, true},
	{400, outcomeCase{"IllegalTimestamp", retry, "061", 0x08, ""}, true},
	{409, outcomeCase{"Duplicate", uncertain, "099", 0x45, "other"}, false},
	{400, outcomeCase{"SignatureNonceUsed", uncertain, "062", 0x08, ""}, false},
	{400, outcomeCase{"MissingSecurityToken", retry, "060", 0x08, ""}, false},
	{400, outcomeCase{"InvalidSecurityToken.Expired", retry, "060", 0x08, ""}, false},
	{400, outcomeCase{"InvalidSecurityToken.Malformed", retry, "060", 0x08, "InvalidSecurityToken"}, true},
	{400, outcomeCase{"MissingSignName", rejected, "036", 0x45, "Missing"}, false},
	{400, outcomeCase{"InvalidVersion", retry, "036", 0x08, ""}, true},
	{404, outcomeCase{"InvalidAction.NotFound", retry, "036", 0x08, ""}, true},
	{400, outcomeCase{"isv.MOBILE_NUMBER_ILLEGAL", rejected, "033", 0x0B, ""}, false},
	{400, outcomeCase{"SomethingNew", retry, "199", 0x45, "other"}, false},
	{400, outcomeCase{"timeout", retry, "199", 0x45, "other"}, false},
	{408, outcomeCase{"RequestTimeout", uncertain, "099", 0x45, "other"}, false},
	{500, outcomeCase{"InternalError", uncertain, "021", 0x08, ""}, false},
	{503, outcomeCase{"ServiceUnavailable", uncertain, "021", 0x08, ""}, false},
	{502, outcomeCase{"SomethingNew", uncertain, "021", 0x45, "server_error"}, false},
	// After HTTP 5xx, the SMS may have been sent, whatever the error code in the body says.
	{500, outcomeCase{"isv.MOBILE_NUMBER_ILLEGAL", uncertain, "021", 0x0B, ""}, false},
	{500, outcomeCase{"SignatureNonceUsed", uncertain, "021", 0x08, ""}, false},
}

// TestOutcomes makes a test server respond with each result code. It checks the Answer that
// Client.Send returns.
func TestOutcomes(t *testing.T) {
	covered := map[string]bool{}
	try := func(status int, body string, want outcomeCase, account bool) {
		t.Helper()
		if want.label == "" {
			want.label = want.code
		}
		covered[want.label] = true
		srv := serve(t, respond(status, body))
		a := send(t, newClient(t, nil, plainRoute(t, srv.URL)), testCall())
		if a.Kind != want.kind || a.Err != want.err || a.Code != want.label || a.Account != account || a.After != 0 {
			t.Errorf("HTTP %d, code %s: answer = %+v, want Kind=%d Err=%s Code=%s Account=%v", status, want.code, a, want.kind, want.err, want.label, account)
		}
		if want.kind == rejected && a.Ending != store.EndRejected {
			t.Errorf("%s: Ending = %d, want EndRejected", want.code, a.Ending)
		}
		if status == 200 {
			if got := builtin.lookup(a.Code, 0).status; got != want.status {
				t.Errorf("%s: command_status %#x, want %#x", want.code, got, want.status)
			}
		}
	}
	for _, tt := range businessCases {
		body := business(tt.code, "message about "+testPhone)
		if tt.code == "OK" {
			body = okBody
		}
		try(200, body, tt, false)
	}
	for _, tt := range accountCases {
		try(200, business(tt.code, "没有访问权限"), tt, true)
	}
	for _, tt := range gatewayCases {
		try(tt.status, gateway(tt.code, "server string to sign is:POST&%2F&AccessKeyId%3D"+testKeyID+"%26PhoneNumbers%3D"+testPhone), tt.outcomeCase, tt.account)
	}
	// Check that every error code in the built-in table has a test case. Skip the codes that
	// other tests cover: client-side errors and the limits per phone number.
	for code := range builtin.byCode {
		if !covered[code] && foreignCode(code) == code && !strings.HasPrefix(code, codePhoneLimit) {
			t.Errorf("code %s has no test case", code)
		}
	}
	for _, f := range families {
		if !covered[f.code] {
			t.Errorf("no test case for the prefix %s", f.code)
		}
	}
}

// Alibaba Cloud limits how many messages a phone number gets per minute, per hour and per day.
// At the minute or hour limit, the message is retried when the next minute or hour begins. At
// the daily limit, the message fails.
func TestPhoneLimits(t *testing.T) {
	now := time.Date(2026, 3, 4, 23, 58, 20, 500e6, beijing)
	tests := []struct {
		message string
		kind    store.OutcomeKind
		code    string
		after   time.Duration
		err     string
		status  uint32
	}{
		{"触发分钟级流控Permits:1", retry, "isv.BUSINESS_LIMIT_CONTROL.minute", 40*time.Second + 500*time.Millisecond, "038", 0x58},
		{"触发小时级流控Permits:5", retry, "isv.BUSINESS_LIMIT_CONTROL.hour", 100*time.Second + 500*time.Millisecond, "039", 0x58},
		{"触发天级流控Permits:10", rejected, "isv.BUSINESS_LIMIT_CONTROL", 0, "040", 0x45},
		{"frequency limit", rejected, "isv.BUSINESS_LIMIT_CONTROL", 0, "040", 0x45},
		{"", rejected, "isv.BUSINESS_LIMIT_CONTROL", 0, "040", 0x45},
	}
	for _, tt := range tests {
		srv := serve(t, respond(200, business("isv.BUSINESS_LIMIT_CONTROL", tt.message)))
		c, err := New(Config{Routes: []Route{plainRoute(t, srv.URL)}, Now: func() time.Time { return now }})
		if err != nil {
			t.Fatal(err)
		}
		a := send(t, c, testCall())
		if a.Kind != tt.kind || a.Code != tt.code || a.After != tt.after || a.Err != tt.err || a.Account {
			t.Errorf("API message %q: answer = %+v, want Kind=%d Code=%s After=%v Err=%s", tt.message, a, tt.kind, tt.code, tt.after, tt.err)
		}
		if got := builtin.lookup(a.Code, 0).status; got != tt.status {
			t.Errorf("%q: command_status %#x, want %#x", tt.message, got, tt.status)
		}
	}
}

// An API call can hit the per-minute limit exactly at the start of a minute. The retry must
// then wait a full minute.
func TestWindowEdge(t *testing.T) {
	edge := time.Date(2026, 3, 4, 23, 59, 0, 0, beijing)
	if got := untilWindow(codePhoneMinute, edge); got != time.Minute+windowGuard {
		t.Errorf("delay at the start of a minute = %v, want 1m + windowGuard", got)
	}
	if got := untilWindow(codePhoneMinute, edge.Add(-time.Millisecond)); got != time.Millisecond+windowGuard {
		t.Errorf("delay just before a new minute = %v, want 1ms + windowGuard", got)
	}
}

func TestCommandStatusOfOwnCodes(t *testing.T) {
	for code, want := range map[string]uint32{
		"unreachable": 0x08, "tls": 0x08, "no_route": 0x08, "no_credentials": 0x08, "too_late": 0x08, "canceled": 0x08,
		"unsupported": 0x33, "timeout": 0x08, "connection_lost": 0x08, "redirected": 0x08, "bad_answer": 0x08,
		"server_error": 0x08, "sdk_panic": 0x08, "other": 0x45,
	} {
		if got := builtin.lookup(code, 0).status; got != want {
			t.Errorf("command_status of %s = %#x, want %#x", code, got, want)
		}
	}
}

// An unknown error code from the API could contain a phone number or a template parameter.
// describeUnknown must not show such an error code to the operator.
func TestUnknownCodeInCause(t *testing.T) {
	tests := []struct {
		code, params string
		shown        bool
	}{
		{"isv.SOMETHING_NEW", `{"code":"482913"}`, true},
		{"isp.SOMETHING_NEW", `{}`, true},
		{"isv.13800001111", `{}`, false},
		{"isv.ALICE", `{"name":"Alice"}`, false},
		{"isv.DEAR_ALICE_X", `{"name":"alice"}`, false},
		{"isv.ALI", `{"name":"alice"}`, false},
		{"isv.SOMETHING_NEW", `not JSON`, false},
		{"isv.", `{}`, false},
		{"isv.某某", `{}`, false},
		{"isv." + strings.Repeat("A", 49), `{}`, false},
		{"SomethingNew", `{}`, false},
		{"PORT_NOT_REGISTERED", `{"code":"482913"}`, true},
		{"DEAR_ALICE", `{"name":"Alice"}`, false},
		{"BAD_13800001111", `{}`, false},
		{"abc.SOMETHING_NEW", `{}`, false},
		{"OK", `{}`, false},
		{"", `{}`, false},
	}
	for _, tt := range tests {
		got := builtin.describeUnknown(tt.code, []provider.Recipient{{Params: tt.params}})
		if (got == "unknown code "+tt.code) != tt.shown || (got == "") == tt.shown {
			t.Errorf("describeUnknown(%s, %s) = %q; code should be shown: %v", tt.code, tt.params, got, tt.shown)
		}
	}
}

func TestUnknownCodeOfTheGateway(t *testing.T) {
	for _, tt := range []struct {
		code   string
		status int
		params string
		shown  bool
	}{
		{"Endpoint.Retired", 400, `{"code":"482913"}`, true},
		{"EndpointRetired", 503, "", true},
		{"EndpointRetired", 0, "", false},
		{"Forbidden.RAM", 403, "", false},
		{"Bad13800001111", 400, "", false},
		{"DearAlice", 400, `{"name":"alice"}`, false},
	} {
		got := builtin.unknownGatewayCode(failure{code: tt.code, status: tt.status}, []provider.Recipient{{Params: tt.params}})
		if (got != "") != tt.shown {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}
