package tencent

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/store"
)

func TestSenderIDIsUsedOnlyAbroad(t *testing.T) {
	r := newRig(t)
	a := r.send()
	r.send(func(c *provider.Call) { c.Template, c.Recipients[0].International = "1000003", "85251234567" })
	sent := r.sim.Ledger()
	want(t, "outcome and BizID", []any{a.Kind, a.BizID}, []any{store.OutcomeAccepted, sent[0].SerialNo})
	want(t, "sender ID of the mainland SMS", sent[0].SenderID, "")
	want(t, "phone, sender ID and text of the international SMS", []string{sent[1].Phone, sent[1].SenderID, sent[1].Text}, "[+85251234567 Bank 【速通银行】Your code is 471153.]")
}

// A table in FACTS.md says for each error code whether the SMS may have been sent. The client
// must agree with that table. The test injects each error code twice: once for the whole API
// call, and once for a single recipient.
func TestCodesFollowTheFacts(t *testing.T) {
	facts, err := os.ReadFile("FACTS.md")
	check(t, err)
	r, count := newRig(t), 0
	for _, row := range regexp.MustCompile(`\| (no|\*\*possibly\*\*) \|(.*)`).FindAllStringSubmatch(string(facts), -1) {
		prefix := ""
		for _, match := range regexp.MustCompile("`([A-Za-z.]+)`").FindAllStringSubmatch(row[2], -1) {
			code := match[1]
			if code[0] == '.' {
				code = prefix + code
			}
			prefix, _, _ = strings.Cut(code, ".")
			count++
			for _, kind := range []aliyunsim.FaultKind{aliyunsim.FaultGateway, aliyunsim.FaultBusiness} {
				r.inject(aliyunsim.Fault{Kind: kind, Code: code})
				a := r.send()
				want(t, code+": outcome is uncertain", a.Kind == store.OutcomeUncertain, row[1] != "no")
				want(t, "recorded code", a.Outcome(0).Code, code)
			}
		}
	}
	if count < 80 {
		t.Errorf("found %d error codes in FACTS.md, want at least 80", count)
	}
}

func TestAmbiguousAnswersAreUncertain(t *testing.T) {
	r := newRig(t)
	for fields, status := range map[string]int{
		`"Error":{"Code":"RequestLimitExceeded"}`:         502,
		`"Error":{"Code":"unreachable"}`:                  200,
		`"Error":{"Code":"OK"}`:                           200,
		`"Error":{"Code":"LimitExceeded.New"}`:            200,
		`"Error":{"Code":"Bad471153","Message":"471153"}`: 200,
		`"Error":{}`:         200,
		`"SendStatusSet":[]`: 200,
		`"SendStatusSet":[{"Code":"RequestLimitExceeded","SerialNo":"1"}]`: 200,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"Response":{"RequestId":"471153",%s}}`, fields)
		}))
		r.route.Endpoint = server.Listener.Addr().String()
		r.applyRoute()
		a := r.send()
		server.Close()
		if a.Kind != store.OutcomeUncertain || strings.Contains(fmt.Sprint(a), "471153") {
			t.Errorf("response %s: answer = %+v, want an uncertain outcome that does not reveal the one-time code", fields, a)
		}
	}
}

func TestPagesOfProxies(t *testing.T) {
	r := newRig(t)
	for status, kind := range map[int]store.OutcomeKind{403: store.OutcomeRetry, 407: store.OutcomeRetry, 429: store.OutcomeRetry, 408: store.OutcomeUncertain} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", status) }))
		r.route.Endpoint = server.Listener.Addr().String()
		r.applyRoute()
		a := r.send()
		server.Close()
		want(t, fmt.Sprint("outcome and Outage after HTTP ", status), []any{a.Kind, a.Outage}, []any{kind, true})
	}
}

func TestAccountErrorsAllowAnotherRoute(t *testing.T) {
	for code, change := range map[string]func(*tencentsim.Config){
		"AuthFailure.SignatureFailure":                func(c *tencentsim.Config) { c.SecretKey = "other" },
		"AuthFailure.SecretIdNotFound":                func(c *tencentsim.Config) { c.SecretID = "other" },
		"AuthFailure.SignatureExpire":                 func(c *tencentsim.Config) { c.Now = func() time.Time { return time.Unix(0, 0) } },
		"UnauthorizedOperation.SmsSdkAppIdVerifyFail": func(c *tencentsim.Config) { c.AppID = "1" },
	} {
		a := newRig(t, change).send()
		want(t, "outcome, Answer.Account and error code", []any{a.Kind, a.Account, a.Outcome(0).Code}, []any{store.OutcomeRetry, true, code})
	}
}

func TestInvalidCallsSendNothing(t *testing.T) {
	r := newRig(t)
	for errField, change := range map[string]func(*provider.Call){
		"031": func(c *provider.Call) { c.Template = "9" },
		"032": func(c *provider.Call) { c.Recipients[0].SignName = "其他" },
		"033": func(c *provider.Call) { c.Recipients[0].International = "86123" },
		"034": func(c *provider.Call) { c.Recipients = nil },
		"035": func(c *provider.Call) { c.Recipients[0].Values = nil },
		"037": func(c *provider.Call) { c.Recipients[0].Values[0] = "1234567" },
		"090": func(c *provider.Call) { c.Recipients[0].International = "85251234567" },
	} {
		a := r.send(change)
		want(t, "outcome and receipt error code", []any{a.Kind, a.Err}, []any{store.OutcomeRejected, errField})
		want(t, "Answer.ProviderOnly for err "+errField, a.ProviderOnly, errField != "033" && errField != "034")
	}
	want(t, "outcome after the deadline", r.send(func(c *provider.Call) { c.Before = time.Now() }).Kind, store.OutcomeRetry)
	want(t, "number of sent SMS", len(r.sim.Ledger()), 0)
}

func TestLimitsDelayOrReject(t *testing.T) {
	r := newRig(t, func(c *tencentsim.Config) { c.NoLimits, c.Templates[0].Type = false, "marketing" })
	a := r.send()
	want(t, "retry delay for a marketing SMS at 23:00", a.After, "9h0m1s")
	for range 10 {
		r.unix.Add(int64(a.After.Seconds()))
		want(t, "outcome after the delay", r.send().Kind, store.OutcomeAccepted)
		a = r.send()
		want(t, "retry delay for a repeated text", a.After, "31s")
	}
	r.unix.Add(60)
	want(t, "receipt error code for the eleventh SMS in one day", r.send().Err, "040")
}

// The dispatcher then suspects the message's template and recipient, and not only the route.
func TestOnlyKnownErrorsOfTencentAreInternal(t *testing.T) {
	r := newRig(t)
	for code, internal := range map[string]bool{
		"InternalError.OtherError": true, "InternalError.UnknownError": true, "InternalError.New": true,
		"InternalError": false, "InternalError.Timeout": false, "InternalError.SendAndRecvFail": false, "ServiceUnavailable": false,
		"InternalError.RequestTimeException": false, "LimitExceeded.New": false, "RequestLimitExceeded": false,
	} {
		r.inject(aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Code: code})
		want(t, code+": Internal", r.send().Internal, internal)
	}
}
