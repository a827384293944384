package clienttest

import (
	"cmp"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// chinaTimeIn formats the current time plus d in the time zone +08:00.
func chinaTimeIn(d time.Duration) string {
	return time.Now().Add(d).In(time.FixedZone("", 8*3600)).Format(time.RFC3339)
}

func TestHTTPAcceptedRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		const form, part = "Content-Type: application/x-www-form-urlencoded", "--b\r\nContent-Disposition: form-data; name="
		tests := []struct{ name, account, header, body, shown, refused, params string }{
			{name: "JSON", header: "Content-Type: application/json", body: PlainSMS},
			{name: "multipart", header: "Content-Type: multipart/form-data; boundary=b",
				body: part + "\"phone\"\r\n\r\n13800138000\r\n" + part + "\"content\"\r\n\r\nprivate\r\n--b--\r\n"},
			{name: "JSON declared as a form", header: form, body: PlainSMS},
			{name: "null ref", body: PlainSMSWith(`"ref":null`)},
			{name: "ttl as a string", body: PlainSMSWith(`"ttl":"600"`)},
			{name: "phone as a number", body: PlainSMSTo("13800138000")},
			{name: "formatted phone", body: PlainSMSTo(`"+86 138-0013-8000"`), shown: "+86 138-0013-8000"},
			{name: "unescaped plus", header: form, body: "phone=+8613800138000&content=private&send_at=" + chinaTimeIn(-time.Minute), shown: "+8613800138000"},
			{name: "time without seconds", header: form, body: "phone=13800138000&content=private&send_at=" + chinaTimeIn(-time.Minute)[:16] + "%2B08:00"},
			{name: "template", account: "bank", body: shippedSMS(`"name":"李雷","order":"A17"`), params: `{"name":"李雷","order":"A17"}`},
			{name: "the request of the Java and PHP examples", account: "web", shown: "13900139000", params: `{"code":"471153"}`,
				body: `{"phone":"13900139000","ttl":300,"template":"SMS_100000001","params":{"code":"471153"}}`},
			{name: "list with a bad number", body: PlainSMSTo(`"13800138000,12"`), refused: "{12 11}"},
			{name: "list with a repeated number", body: PlainSMSTo(`["13800138000","+8613800138000"]`), refused: "{+8613800138000 11}"},
		}
		for _, tt := range tests {
			Subtest(t, tt.name, func(t *testing.T) {
				app := Application{T: t, Node: s, Account: cmp.Or(tt.account, "test"), Password: Password}
				r := app.Send(tt.body, tt.header).Is(200, 0)
				Want(t, "accepted and refused recipients", r.Summary(), "1 ["+tt.refused+"]")
				Want(t, "the field \"refused\" is a JSON list", r.Data.Refused != nil, true)
				Want(t, "states", app.AwaitFinal(r.ID()).States(), "[{"+cmp.Or(tt.shown, "13800138000")+" delivered }]")
				sent := s.Sim.Ledger()
				Want(t, "parameters of the SMS", sent[len(sent)-1].Params, cmp.Or(tt.params, `{"content":"private"}`))
			})
		}
		WantSMS(s, len(tests))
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
	{"landline", "test", PlainSMSTo(`"01012345678"`), 400, 11, "phone"},
	{"201 numbers", "test", PlainSMSTo("[" + PhoneList(201) + "]"), 400, 51, "200"},
	{"nothing to send", "test", `{"phone":"13800138000"}`, 400, 99, "content"},
	{"no template fits", "otp", PlainSMS, 400, 99, "content: no template of the account fits this text; ask your operator"},
	{"letters in a code", "otp", `{"phone":"13800138000","template":"SMS_100000001","params":{"code":"private"}}`, 400, 196, "code; the value must have 4 to 6 digits"},
	{"short code in a text", "otp", "phone=13800138000&content=您的验证码是12，5分钟内有效，请勿泄露。", 400, 99, "4 to 6 digits"},
	{"URL in a parameter", "bank", shippedSMS(`"name":"a","order":"http://private.example"`), 400, 196, "such as a URL"},
	{"emoji in free text", "bank", shippedSMS(`"name":"a🔥","order":"1"`), 400, 196, "variable name of SMS_100000002 is free text, its key shorten"},
	{"emoji in a text", "bank", "phone=13800138000&content=尊敬的a🔥，您的订单1已发货，请注意查收。", 400, 99, "its key shorten"},
	{"content with template", "test", PlainSMSWith(`"template":"SMS_100000003"`), 400, 196, "template"},
	{"params without a template", "test", `{"phone":"13800138000","params":{"content":"private"}}`, 400, 196, "params"},
	{"unknown field", "test", PlainSMSWith(`"to":"13800138000"`), 400, 196, "to: unknown field; the fields are phone"},
	{"no time zone", "test", PlainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour)[:19] + `"`), 400, 97, "send_at: must be a time with its zone"},
	{"empty body", "test", "", 400, 192, "empty"},
	{"repeated key", "test", PlainSMSWith(`"phone":"13900139000"`), 400, 192, "twice"},
	{"GBK in JSON", "test", "{\"phone\":\"13800138000\",\"content\":\"\xc4\xe3\xba\xc3\"}", 400, 192, "UTF-8"},
	{"65 KiB", "test", PlainSMS + strings.Repeat(" ", 65<<10), 413, 2, "64 KiB"},
}

func TestHTTPInvalidRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		for _, tt := range invalidSMSRequests {
			Subtest(t, tt.name, func(t *testing.T) {
				r := Application{T: t, Node: s, Account: tt.account, Password: Password}.Send(tt.body).Is(tt.status, tt.code)
				if !strings.Contains(r.Message, tt.mentions) || !strings.Contains(r.Body, `"data":null`) {
					t.Errorf("body = %s; want an error message that contains %q, and null data", r.Body, tt.mentions)
				}
				if daemontest.IsPrivate(r.Body) {
					t.Errorf("the response repeats private data from the request: %s", r.Body)
				}
			})
		}
		r := NewApplication(s, "test").Send(PlainSMSTo(`["12","x"]`)).Is(400, 11)
		Want(t, "accepted and refused recipients", r.Summary(), "0 [{12 11} {x 11}]")
		WantSMS(s, 0)
	})
}

func TestHTTPGetAndDelete(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		app, other := NewApplication(s, "test"), NewApplication(s, "bank")
		id := app.Send(PlainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour) + `"`)).ID()
		unknown := app.Get("00000fffff").Is(404, 12)
		Want(t, "GET by another account", other.Get(id).Is(404, 12).Body, unknown.Body)
		Want(t, "DELETE by another account", other.Cancel(id).Is(404, 12).Body, unknown.Body)
		Want(t, "states before DELETE", app.Get(id).Is(200, 0).States(), "[{13800138000 waiting schedule}]")
		Want(t, "states in the response to DELETE", app.Cancel(id).Is(200, 0).States(), "[{13800138000 failed cancelled}]")
		WantSMS(s, 0)

		id = app.Send(PlainSMSTo("[" + PhoneList(200) + "]")).ID()
		Want(t, "delivered SMS", app.AwaitFinal(id).Data.Delivered, 200)
		Want(t, "delivered SMS in the response to DELETE", app.Cancel(id).Is(409, 17).Data.Delivered, 200)
		other.Get(id).Is(404, 12)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		Want(t, "states after a failure", app.AwaitFinal(app.Send(PlainSMS).ID()).States(), "[{13800138000 failed isv.MOBILE_NUMBER_ILLEGAL}]")
	})
}

func TestHTTPMethodsPathsAndBrowsers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		app := NewApplication(s, "test")
		app.Call(http.MethodGet, "/api/sms/x", "").Is(404, 3)
		_, document := Request(t, http.MethodGet, "http://"+s.APIAddr.String()+"/api/sms/openapi.json", "")
		Want(t, "the OpenAPI document is served without a password", strings.Contains(document, `"openapi"`), true)
		const origin = "Origin: https://other.example"
		for _, r := range []SMSResponse{
			app.Send(PlainSMS, "Sec-Fetch-Site: cross-site").Is(403, 13),
			app.Send(PlainSMS, origin).Is(403, 13),
			NewApplication(s, "").Call(http.MethodOptions, SMSSend, "", origin, "Access-Control-Request-Method: POST").Is(405, 3),
		} {
			for name := range r.Header {
				Want(t, name+" is a CORS header", strings.HasPrefix(name, "Access-Control"), false)
			}
		}
		WantSMS(s, 0)
	})
}
