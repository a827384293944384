package nodetest

import (
	"cmp"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/daemontest"
)

// chinaTimeIn formats the current time plus d in the time zone +08:00.
func chinaTimeIn(d time.Duration) string {
	return time.Now().Add(d).In(time.FixedZone("", 8*3600)).Format(time.RFC3339)
}

func TestHTTPAcceptedRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		const form, part = "Content-Type: application/x-www-form-urlencoded", "--b\r\nContent-Disposition: form-data; name="
		tests := []struct{ name, account, header, body, shown, refused, params string }{
			{name: "JSON", header: "Content-Type: application/json", body: plainSMS},
			{name: "multipart", header: "Content-Type: multipart/form-data; boundary=b",
				body: part + "\"phone\"\r\n\r\n13800138000\r\n" + part + "\"content\"\r\n\r\nprivate\r\n--b--\r\n"},
			{name: "JSON declared as a form", header: form, body: plainSMS},
			{name: "null ref", body: plainSMSWith(`"ref":null`)},
			{name: "ttl as a string", body: plainSMSWith(`"ttl":"600"`)},
			{name: "phone as a number", body: plainSMSTo("13800138000")},
			{name: "formatted phone", body: plainSMSTo(`"+86 138-0013-8000"`), shown: "+86 138-0013-8000"},
			{name: "unescaped plus", header: form, body: "phone=+8613800138000&content=private&send_at=" + chinaTimeIn(-time.Minute), shown: "+8613800138000"},
			{name: "time without seconds", header: form, body: "phone=13800138000&content=private&send_at=" + chinaTimeIn(-time.Minute)[:16] + "%2B08:00"},
			{name: "template", account: "bank", body: shippedSMS(`"name":"李雷","order":"A17"`), params: `{"name":"李雷","order":"A17"}`},
			{name: "the request of the Java and PHP examples", account: "web", shown: "13900139000", params: `{"code":"471153"}`,
				body: `{"phone":"13900139000","ttl":300,"template":"SMS_100000001","params":{"code":"471153"}}`},
			{name: "list with a bad number", body: plainSMSTo(`"13800138000,12"`), refused: "{12 11}"},
			{name: "list with a repeated number", body: plainSMSTo(`["13800138000","+8613800138000"]`), refused: "{+8613800138000 11}"},
		}
		for _, tt := range tests {
			Subtest(t, tt.name, func(t *testing.T) {
				app := application{t, s, cmp.Or(tt.account, "test"), password}
				r := app.send(tt.body, tt.header).is(200, 0)
				Want(t, "accepted and refused recipients", r.summary(), "1 ["+tt.refused+"]")
				Want(t, "the field \"refused\" is a JSON list", r.Data.Refused != nil, true)
				Want(t, "states", app.awaitFinal(r.id()).states(), "[{"+cmp.Or(tt.shown, "13800138000")+" delivered }]")
				sent := s.Sim.Ledger()
				Want(t, "parameters of the SMS", sent[len(sent)-1].Params, cmp.Or(tt.params, `{"content":"private"}`))
			})
		}
		wantSMS(s, len(tests))
	})
}

// shippedSMS returns a request body for the shipping notice template. That template has the
// variables "name" and "order".
func shippedSMS(params string) string {
	return `{"phone":"13800138000","template":"SMS_100000002","params":{` + params + "}}"
}

var invalidSMSRequests = []struct {
	name, account, body string
	status, code        int
	mentions            string // text that the error message must contain
}{
	{"landline", "test", plainSMSTo(`"01012345678"`), 400, 11, "phone"},
	{"201 numbers", "test", plainSMSTo("[" + phoneList(201) + "]"), 400, 51, "200"},
	{"nothing to send", "test", `{"phone":"13800138000"}`, 400, 99, "content"},
	{"no template fits", "otp", plainSMS, 400, 99, "content: no template of the account fits this text; ask your operator"},
	{"letters in a code", "otp", `{"phone":"13800138000","template":"SMS_100000001","params":{"code":"private"}}`, 400, 196, "code; the value must have 4 to 6 digits"},
	{"short code in a text", "otp", "phone=13800138000&content=您的验证码是12，5分钟内有效，请勿泄露。", 400, 99, "4 to 6 digits"},
	{"URL in a parameter", "bank", shippedSMS(`"name":"a","order":"http://private.example"`), 400, 196, "such as a URL"},
	{"emoji in free text", "bank", shippedSMS(`"name":"a🔥","order":"1"`), 400, 196, "variable name of SMS_100000002 is free text, its key shorten"},
	{"emoji in a text", "bank", "phone=13800138000&content=尊敬的a🔥，您的订单1已发货，请注意查收。", 400, 99, "its key shorten"},
	{"content with template", "test", plainSMSWith(`"template":"SMS_100000003"`), 400, 196, "template"},
	{"params without a template", "test", `{"phone":"13800138000","params":{"content":"private"}}`, 400, 196, "params"},
	{"unknown field", "test", plainSMSWith(`"to":"13800138000"`), 400, 196, "to: unknown field; the fields are phone"},
	{"no time zone", "test", plainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour)[:19] + `"`), 400, 97, "send_at: must be a time with its zone"},
	{"empty body", "test", "", 400, 192, "empty"},
	{"repeated key", "test", plainSMSWith(`"phone":"13900139000"`), 400, 192, "twice"},
	{"GBK in JSON", "test", "{\"phone\":\"13800138000\",\"content\":\"\xc4\xe3\xba\xc3\"}", 400, 192, "UTF-8"},
	{"65 KiB", "test", plainSMS + strings.Repeat(" ", 65<<10), 413, 2, "64 KiB"},
}

func TestHTTPInvalidRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		for _, tt := range invalidSMSRequests {
			Subtest(t, tt.name, func(t *testing.T) {
				r := application{t, s, tt.account, password}.send(tt.body).is(tt.status, tt.code)
				if !strings.Contains(r.Message, tt.mentions) || !strings.Contains(r.body, `"data":null`) {
					t.Errorf("body = %s; want an error message that contains %q, and null data", r.body, tt.mentions)
				}
				if daemontest.IsPrivate(r.body) {
					t.Errorf("the response repeats private data from the request: %s", r.body)
				}
			})
		}
		r := newApplication(s, "test").send(plainSMSTo(`["12","x"]`)).is(400, 11)
		Want(t, "accepted and refused recipients", r.summary(), "0 [{12 11} {x 11}]")
		wantSMS(s, 0)
	})
}

func TestHTTPGetAndDelete(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		app, other := newApplication(s, "test"), newApplication(s, "bank")
		id := app.send(plainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour) + `"`)).id()
		unknown := app.get("00000fffff").is(404, 12)
		Want(t, "GET by another account", other.get(id).is(404, 12).body, unknown.body)
		Want(t, "DELETE by another account", other.cancel(id).is(404, 12).body, unknown.body)
		Want(t, "states before DELETE", app.get(id).is(200, 0).states(), "[{13800138000 waiting schedule}]")
		Want(t, "states in the response to DELETE", app.cancel(id).is(200, 0).states(), "[{13800138000 failed cancelled}]")
		wantSMS(s, 0)

		id = app.send(plainSMSTo("[" + phoneList(200) + "]")).id()
		Want(t, "delivered SMS", app.awaitFinal(id).Data.Delivered, 200)
		Want(t, "delivered SMS in the response to DELETE", app.cancel(id).is(409, 17).Data.Delivered, 200)
		other.get(id).is(404, 12)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		Want(t, "states after a failure", app.awaitFinal(app.send(plainSMS).id()).states(), "[{13800138000 failed isv.MOBILE_NUMBER_ILLEGAL}]")
	})
}

func TestHTTPMethodsPathsAndBrowsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		app := newApplication(s, "test")
		app.call(http.MethodGet, "/api/sms/x", "").is(404, 3)
		_, document := Request(t, http.MethodGet, "http://"+s.APIAddr.String()+"/api/sms/openapi.json", "")
		Want(t, "the OpenAPI document is served without a password", strings.Contains(document, `"openapi"`), true)
		const origin = "Origin: https://other.example"
		for _, r := range []smsResponse{
			app.send(plainSMS, "Sec-Fetch-Site: cross-site").is(403, 13),
			app.send(plainSMS, origin).is(403, 13),
			newApplication(s, "").call(http.MethodOptions, smsSend, "", origin, "Access-Control-Request-Method: POST").is(405, 3),
		} {
			for name := range r.header {
				Want(t, name+" is a CORS header", strings.HasPrefix(name, "Access-Control"), false)
			}
		}
		wantSMS(s, 0)
	})
}
