package aliyun

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// batchOf returns an API call for n recipients. Each has a different phone number and different
// template parameters.
func batchOf(n int) provider.Call {
	call := testCall()
	call.Recipients = nil
	for i := range n {
		call.Recipients = append(call.Recipients, provider.Recipient{
			Phone: fmt.Sprintf("1380000%04d", i), SignName: "速通银行", Params: fmt.Sprintf(`{"code":"%06d"}`, i)})
	}
	return call
}

// recordRequest returns a handler that responds with OK. The handler saves each request's
// parameters in *form and *query.
func recordRequest(form, query *url.Values) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		*form, _ = url.ParseQuery(string(body))
		*query = r.URL.Query()
		query.Set("action", r.Header.Get("X-Acs-Action"))
		query.Set("type", r.Header.Get("Content-Type"))
		respond(200, okBody)(w, r)
	}
}

// For several recipients, the client uses SendBatchSms. The request body holds JSON arrays with
// one entry per recipient. TemplateCode and OutId are in the URL.
func TestBatchOnTheWire(t *testing.T) {
	var form, query url.Values
	c := newClient(t, nil, plainRoute(t, serve(t, recordRequest(&form, &query)).URL))
	call := batchOf(100)
	call.Recipients[7].Params = `{"code":"<a&b>, 【\"}] 张"}`
	call.Recipients[8].Params = " {\n\"code\": \"1\"}"
	call.Recipients[9].SignName = "阿里云测试"
	a := send(t, c, call)
	if a.Kind != store.OutcomeAccepted || a.BizID != "166810747624160111^0" || !a.Whole {
		t.Errorf("answer = %+v, want the whole batch accepted with the server's BizId", a)
	}
	for name, want := range map[string]string{"action": "SendBatchSms", "OutId": call.OutID, "TemplateCode": call.Template,
		"type": "application/x-www-form-urlencoded", "PhoneNumberJson": ""} {
		if got := query.Get(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	var phones, signs []string
	var params []map[string]string
	for name, into := range map[string]any{"PhoneNumberJson": &phones, "SignNameJson": &signs, "TemplateParamJson": &params} {
		if err := json.Unmarshal([]byte(form.Get(name)), into); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	if len(phones) != 100 || len(signs) != 100 || len(params) != 100 || len(form) != 3 {
		t.Fatalf("got %d phone numbers, %d signatures, %d parameters, %d fields; want 100, 100, 100, 3", len(phones), len(signs), len(params), len(form))
	}
	for i, to := range call.Recipients {
		var want map[string]string
		if err := json.Unmarshal([]byte(to.Params), &want); err != nil {
			t.Fatal(err)
		}
		if phones[i] != to.Phone || signs[i] != to.SignName || params[i]["code"] != want["code"] {
			t.Errorf("the request has the wrong phone number, SignName or parameters for recipient %d", i)
		}
	}
	if strings.Contains(form.Get("TemplateParamJson"), `\u003c`) {
		t.Error("TemplateParamJson contains unnecessary HTML escapes")
	}
}

// In the array TemplateParamJson, a recipient without template parameters gets an empty object.
// If no recipient has parameters, the array is omitted.
func TestBatchWithoutParameters(t *testing.T) {
	var form, query url.Values
	c := newClient(t, nil, plainRoute(t, serve(t, recordRequest(&form, &query)).URL))
	call := batchOf(3)
	call.Recipients[0].Params, call.Recipients[2].Params = "", ""
	send(t, c, call)
	if got, want := form.Get("TemplateParamJson"), `[{},{"code":"000001"},{}]`; got != want {
		t.Errorf("TemplateParamJson = %s, want %s", got, want)
	}
	call.Recipients[1].Params = ""
	send(t, c, call)
	if _, there := form["TemplateParamJson"]; there {
		t.Errorf("TemplateParamJson = %s, want no such field", form.Get("TemplateParamJson"))
	}
}

// The client refuses an invalid batch without calling the API. Some messages of the batch may
// be valid on their own. So Answer.Whole must be false: the refusal does not apply to every
// recipient.
func TestBatchNotCalled(t *testing.T) {
	c := newClient(t, nil, plainRoute(t, serve(t, func(http.ResponseWriter, *http.Request) { t.Error("an invalid batch reached the server") }).URL))
	for name, change := range map[string]func(*provider.Call){
		"too many": func(c *provider.Call) { *c = batchOf(101) },
		"duplicate phone number": func(c *provider.Call) {
			c.Recipients[1].Phone = "+86" + c.Recipients[0].Phone
		},
		"two parameter objects": func(c *provider.Call) { c.Recipients[1].Params = `{"code":"1"},{"code":"2"}` },
		"an array":              func(c *provider.Call) { c.Recipients[1].Params = `[]` },
		"truncated object":      func(c *provider.Call) { c.Recipients[1].Params = `{"code":` },
		"no object":             func(c *provider.Call) { c.Recipients[1].Params = `null` },
		"no recipients":         func(c *provider.Call) { c.Recipients = nil },
	} {
		call := batchOf(3)
		change(&call)
		a := send(t, c, call)
		if a.Code != codeUnsupported || a.Whole != (len(call.Recipients) == 0) {
			t.Errorf("%s: answer = %+v, want codeUnsupported, with Whole set only for an empty batch", name, a)
		}
	}
}

// Answer.Whole is true if the result applies to all recipients of a batch. It is false if a
// single recipient may have caused the error.
func TestBatchScope(t *testing.T) {
	type scope struct {
		status int
		code   string
		whole  bool
	}
	scopes := []scope{
		{200, "OK", true}, {200, "isp.SYSTEM_ERROR", true}, {200, "isv.AMOUNT_NOT_ENOUGH", false},
		{200, "isv.DAY_LIMIT_CONTROL", false}, {200, "isv.MOBILE_COUNT_OVER_LIMIT", true},
		{200, "isv.MOBILE_NUMBER_ILLEGAL", false}, {200, "isv.BLACK_KEY_CONTROL_LIMIT", false},
		{200, "isv.SMS_SIGNATURE_ILLEGAL", false}, {200, "isv.SMS_TEMPLATE_ILLEGAL", false},
		{200, "isv.PARAM_LENGTH_LIMIT", false}, {200, "isv.INVALID_PARAMETERS", false}, {200, "SIGNATURE_BLACKLIST", false},
		{200, "isv.SOMETHING_NEW", false}, {200, "SOMETHING_NEW", false},
		{400, "MissingSignName", true}, {400, "Throttling.User", true}, {403, "Forbidden.RAM", true},
		{400, "SomethingNew", true}, {400, "isv.MOBILE_NUMBER_ILLEGAL", false}, {500, "isv.MOBILE_NUMBER_ILLEGAL", true},
		{503, "ServiceUnavailable", true},
	}
	for _, tt := range scopes {
		body := gateway(tt.code, "")
		if tt.status == 200 {
			body = business(tt.code, "message about "+testPhone)
		}
		c := newClient(t, nil, plainRoute(t, serve(t, respond(tt.status, body)).URL))
		if a := send(t, c, batchOf(2)); a.Whole != tt.whole {
			t.Errorf("HTTP %d %s, batch: answer = %+v, want Whole %v", tt.status, tt.code, a, tt.whole)
		}
		if a := send(t, c, testCall()); !a.Whole {
			t.Errorf("HTTP %d %s, one recipient: answer = %+v, want Whole true", tt.status, tt.code, a)
		}
	}
	for _, message := range []string{"触发分钟级流控Permits:1", "触发天级流控Permits:10"} {
		c := newClient(t, nil, plainRoute(t, serve(t, respond(200, business(codePhoneLimit, message))).URL))
		if a := send(t, c, batchOf(2)); a.Whole {
			t.Errorf("per-phone limit: answer = %+v, want Whole false", a)
		}
	}
}

// Answer.Throttled means that the API is limiting the request rate. Answer.Outage means that
// the API is down.
func TestAnswerReportsThrottlingAndOutage(t *testing.T) {
	for _, tt := range []struct {
		status            int
		code              string
		throttled, outage bool
	}{
		{200, "OK", false, false}, {200, "isp.SYSTEM_ERROR", false, true}, {200, "isv.AMOUNT_NOT_ENOUGH", false, false},
		{400, "Throttling", true, false}, {400, "Throttling.New", true, false}, {429, "TooMany", true, false},
		{503, "Throttling.User", true, false}, {500, "InternalError", false, true}, {503, "Unknown", false, true},
		{500, "isv.MOBILE_NUMBER_ILLEGAL", false, true}, {408, "RequestTimeout", false, true},
		{404, "InvalidAccessKeyId.NotFound", false, false},
	} {
		body := gateway(tt.code, "")
		if tt.status == 200 {
			body = business(tt.code, "")
		}
		c := newClient(t, nil, plainRoute(t, serve(t, respond(tt.status, body)).URL))
		if a := send(t, c, testCall()); a.Throttled != tt.throttled || a.Outage != tt.outage {
			t.Errorf("HTTP %d, code %s: answer = %+v, want Throttled=%v Outage=%v", tt.status, tt.code, a, tt.throttled, tt.outage)
		}
	}
	for _, h := range []http.HandlerFunc{respond(502, "<html></html>"), respond(503, ""), respond(200, "x")} {
		c := newClient(t, nil, plainRoute(t, serve(t, h).URL))
		if a := send(t, c, testCall()); !a.Outage || a.Kind != store.OutcomeUncertain {
			t.Errorf("unreadable response: answer = %+v, want an uncertain outcome with Outage set", a)
		}
	}
	if a := send(t, newClient(t, nil, plainRoute(t, "http://"+closedAddress(t))), testCall()); !a.Outage || a.Kind != store.OutcomeRetry {
		t.Errorf("no connection: answer = %+v, want a retry with Outage set", a)
	}
}
