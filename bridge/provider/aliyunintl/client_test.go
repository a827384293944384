package aliyunintl

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/store"
)

func newClient(t *testing.T, api http.Handler, secret string) *Client {
	t.Helper()
	server := httptest.NewServer(api)
	t.Cleanup(server.Close)
	key, keyErr := aliyun.Static("sim-key", secret, "")
	c, err := New(aliyun.Config{})
	if err := errors.Join(keyErr, err); err != nil {
		t.Fatal(err)
	}
	route := aliyun.Route{Name: "abroad", Endpoint: server.Listener.Addr().String(), Plain: true, Credentials: key, Timeout: time.Minute}
	if err := c.SetRoutes([]Route{{route, "Bank"}}); err != nil {
		t.Fatal(err)
	}
	return c
}

func simulate(t *testing.T, secret string) (*Client, *aliyunsim.Server) {
	t.Helper()
	cfg := aliyunsim.DevConfig()
	cfg.International, cfg.Reports.Delay = true, 0
	cfg.Outcomes = map[string]aliyunsim.Outcome{"2": {ErrCode: "INVALID_NUMBER"}, "3": {NoReport: true}}
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return newClient(t, sim.Handler(), secret), sim
}

func respond(t *testing.T, status int, body string) *Client {
	return newClient(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}), "unchecked")
}

func textCall(number string) provider.Call {
	return provider.Call{Route: "abroad", OutID: "out-1", Recipients: []provider.Recipient{{
		International: number, Params: `{"code":"471153"}`, Original: &provider.Original{Text: "码 471153 +&=%*~😀"},
	}}}
}

func templateCall(number, template string) provider.Call {
	return provider.Call{Route: "abroad", OutID: "out-1", Template: template,
		Recipients: []provider.Recipient{{International: number, SignName: "速通银行", Params: `{"code":"471153"}`}}}
}

func TestBothActionsReachThePhone(t *testing.T) {
	for want, call := range map[string]provider.Call{
		`SendMessageToGlobe 13105550120 Bank {"text":"码 471153 +&=%*~😀"} out-1`: textCall("13105550120"),
		`SendMessageWithTemplate 8613105550120 速通银行 {"code":"471153"} `:         templateCall("8613105550120", "SMS_100000001"),
	} {
		c, sim := simulate(t, "sim-secret")
		if a := c.Send(t.Context(), call); a.Kind != store.OutcomeAccepted || a.BizID == "" || a.RequestID == "" {
			t.Fatalf("answer = %+v, want an accepted call with a BizID and a RequestID", a)
		}
		e := sim.Ledger()[0]
		if got := strings.Join([]string{e.API, e.Phone, e.Sign, e.Params, e.OutID}, " "); got != want {
			t.Errorf("SMS recorded by the simulator = %q, want %q", got, want)
		}
	}
}

func TestInvalidCallsAreRefused(t *testing.T) {
	c, sim := simulate(t, "sim-secret")
	for range 20 {
		c.Send(t.Context(), textCall("6591234567"))
	}
	for want, call := range map[string]provider.Call{
		"040": textCall("6591234567"), "033": textCall("12"), "090": textCall("8613800138000"), "034": {Route: "abroad"},
		"026": templateCall("6591234560", "SMS_100000001"), "031": templateCall("8613800138000", "SMS_9"),
		"035": templateCall("8613800138000", "SMS_100000002"),
	} {
		if a := c.Send(t.Context(), call); a.Kind != store.OutcomeRejected || a.Err != want {
			t.Errorf("answer = %+v, want a rejection with the receipt error code %s", a, want)
		}
	}
	if got := len(sim.Ledger()); got != 20 {
		t.Errorf("sent messages = %d, want 20", got)
	}
}

func TestWrongSecretIsAnAccountError(t *testing.T) {
	c, _ := simulate(t, "wrong")
	a := c.Send(t.Context(), textCall("6591234567"))
	if !a.Account || fmt.Sprint(a.Cause) != "SendMessageToGlobe: SignatureDoesNotMatch (HTTP 400)" {
		t.Errorf("answer = %+v, want Account true and a Cause with only the API action, error code and HTTP status", a)
	}
}

func TestEveryDocumentedCodeHasItsOutcome(t *testing.T) {
	facts, err := os.ReadFile("FACTS.md")
	rows := regexp.MustCompile(`(?m)^\| ([^|]+) \| (no|\*\*possibly\*\*) \|(.*)`).FindAllStringSubmatch(string(facts), -1)
	if len(rows) == 0 {
		t.Fatalf("FACTS.md has no table of error codes; read error = %v", err)
	}
	for _, row := range rows {
		cause, maybeSent := row[1], row[2] != "no"
		ofAccount := cause == "Balance" || strings.HasPrefix(cause, "Account")
		for _, code := range regexp.MustCompile("`(.+?)`").FindAllStringSubmatch(row[3], -1) {
			for status, format := range map[int]string{200: `{"ResponseCode":%q}`, 400: `{"Code":%q}`} {
				a := respond(t, status, fmt.Sprintf(format, code[1])).Send(t.Context(), textCall("6591234567"))
				if a.Cause == nil || (a.Kind == store.OutcomeUncertain) != maybeSent || a.Account != ofAccount || a.Throttled != (cause == "Call rate") {
					t.Errorf("code %s with HTTP status %d: answer %+v does not match the row %q of FACTS.md", code[1], status, a, cause)
				}
			}
		}
	}
}

func TestUnclearAnswersAreUncertain(t *testing.T) {
	for body, status := range map[string]int{
		`{"ResponseCode":"isp.NEW_CODE"}`: 200, `{"ResponseCode":"ONLINE_BILLING_FAILED"}`: 200, `{"Code":"OK"}`: 200,
		`{"ResponseCode":"BAD_471153"}`: 500, `{"Code":"New.Code"}`: 408,
		`{"ResponseCode":"OK"}`: 400, `{"Code":"AMOUNT_NOT_ENOUGH"}`: 500, `null`: 200,
	} {
		a := respond(t, status, body).Send(t.Context(), textCall("6591234567"))
		if a.Kind != store.OutcomeUncertain || strings.Contains(fmt.Sprint(a), "471153") {
			t.Errorf("HTTP status %d, body %s: answer = %+v, want an uncertain outcome that does not reveal the one-time code", status, body, a)
		}
	}
}

func TestUnknownCodesAreTreatedAsAtTheChinaSite(t *testing.T) {
	for _, tt := range []struct {
		body   string
		status int
		want   store.OutcomeKind
	}{
		{`{"ResponseCode":"NEW_CODE"}`, 200, store.OutcomeRejected},
		{`{"ResponseCode":"isv.NEW_CODE"}`, 200, store.OutcomeRejected},
		{`{"ResponseCode":"BAD_471153"}`, 200, store.OutcomeRejected},
		{`{"ResponseCode":"unreachable"}`, 200, store.OutcomeRejected},
		{`{"Code":"New.Code","RequestId":"1"}`, 400, store.OutcomeRetry},
		{`{"ResponseCode":"PRODUCT_NOT_SUBSCRIBED"}`, 200, store.OutcomeRetry},
		{`{"ResponseCode":"ACCOUNT_ILLEGAL"}`, 200, store.OutcomeRetry},
	} {
		a := respond(t, tt.status, tt.body).Send(t.Context(), textCall("6591234567"))
		if a.Kind != tt.want || strings.Contains(fmt.Sprint(a), "471153") {
			t.Errorf("HTTP status %d, body %s: answer = %+v, want outcome %v without the one-time code", tt.status, tt.body, a, tt.want)
		}
	}
}

func TestOnlyKnownInternalErrorsAreOutages(t *testing.T) {
	for code, want := range map[string]bool{"SYSTEM_ERROR": true, "UNKNOWN": true, "NEW_CODE": false, "BAD_471153": false, "DATA_NOT_EXIST": false} {
		a := respond(t, 200, fmt.Sprintf(`{"ResponseCode":%q}`, code)).Send(t.Context(), textCall("6591234567"))
		if a.Outage != want {
			t.Errorf("code %s: Outage = %t, want %t", code, a.Outage, want)
		}
	}
}

func TestQuery(t *testing.T) {
	c, _ := simulate(t, "sim-secret")
	for number, want := range map[string]store.Ending{"6591234561": store.EndDelivered, "6591234562": store.EndUndeliverable, "6591234563": 0} {
		got, err := c.Query(t.Context(), provider.Query{Route: "abroad", BizID: c.Send(t.Context(), textCall(number)).BizID})
		if err != nil || !got.Known || got.Ending != want || got.Final != (want != 0) || got.Final == got.DoneAt.IsZero() {
			t.Errorf("phone %s: query result = %+v, error = %v; want final state %v", number, got, err, want)
		}
	}
	q := provider.Query{Route: "abroad", BizID: "7"}
	if got, err := c.Query(t.Context(), q); got.Known || err != nil {
		t.Errorf("query for an unknown BizID: result = %+v, error = %v; want an empty result and no error", got, err)
	}
	if _, err := respond(t, 200, `{"ResponseCode":"OK","MessageId":"8","Status":"1"}`).Query(t.Context(), q); err == nil {
		t.Error("Query returned no error for a response about a different message")
	}
	if _, err := c.Query(t.Context(), provider.Query{Route: "abroad"}); !errors.Is(err, provider.ErrCannotAsk) {
		t.Errorf("query without a BizID: error = %v, want ErrCannotAsk", err)
	}
}

func TestValidityIsSentOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		call := textCall("85261234567")
		call.Recipients[0].Original.Expires = time.Now().Add(5 * time.Minute)
		for on, want := range map[string]string{"other": "", "abroad": "300"} {
			c := &Client{}
			c.SendValidityOn([]string{on})
			if params, err := c.params(call); err != nil || params["ValidityPeriod"] != want {
				t.Errorf("with validity on the route %s: ValidityPeriod = %q (%v), want %q", on, params["ValidityPeriod"], err, want)
			}
		}
	})
}
