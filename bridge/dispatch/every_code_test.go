package dispatch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/store"
)

// apiAnswer runs the real Alibaba Cloud client against a fake API. The API responds with the
// given error code. apiAnswer returns the client's interpretation of that response.
func apiAnswer(t *testing.T, code string, status, recipients int) provider.Answer {
	t.Helper()
	return apiAnswerWith(t, nil, code, status, recipients)
}

// apiAnswerWith is like apiAnswer, with the policy's outcomes.
func apiAnswerWith(t *testing.T, outcomes map[string]aliyun.Outcome, code string, status, recipients int) provider.Answer {
	t.Helper()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"Code":%q,"BizId":"1^0"}`, code)
	}))
	defer api.Close()
	keys, err := aliyun.Static("key", "secret", "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{{
		Name: "a1", Endpoint: api.Listener.Addr().String(), Plain: true, Credentials: keys, Workers: 1, Timeout: time.Minute,
	}}})
	if err != nil {
		t.Fatal(err)
	}
	table, err := aliyun.NewTable(outcomes)
	if err != nil {
		t.Fatal(err)
	}
	client.SetOutcomes(table)
	c := provider.Call{OutID: "1", Route: "a1", Template: "SMS_2"}
	for i := range recipients {
		c.Recipients = append(c.Recipients, provider.Recipient{Phone: fmt.Sprintf("139%08d", i), SignName: "测试", Params: "{}"})
	}
	return client.Send(t.Context(), c)
}

// answerOfLine returns the provider.Answer for one row of the error code table (aliyun.Table).
// It normally uses apiAnswer. However, the API never returns client-side error codes such as
// "unreachable". For those, answerOfLine builds the answer from the row.
func answerOfLine(t *testing.T, line aliyun.Line) provider.Answer {
	t.Helper()
	code := strings.TrimSuffix(line.Code, "*")
	if a := apiAnswer(t, code, http.StatusOK, 1); a.Code == code {
		return a
	}
	a := provider.Answer{Kind: store.OutcomeRetry, Code: code, Err: line.Err, Whole: true,
		Account: line.Class == "account", Outage: code == "unreachable" || code == "tls"}
	switch line.Class {
	case "uncertain":
		a.Kind, a.Outage = store.OutcomeUncertain, true
	case "permanent":
		a.Kind, a.Ending = store.OutcomeRejected, store.EndRejected
	}
	return a
}

// Repeated errors for one phone number do not delay other messages. The test covers every error
// code.
func TestEveryCodeForOneMessage(t *testing.T) {
	table, err := aliyun.NewTable(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range table.Lines() {
		answer := answerOfLine(t, line)
		inRefusingRig(t, line.Code, refusalPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(answer, callsTo("137"))
			r.acceptWithPrefix("137", "知hello", 1)
			for _, idle := range []time.Duration{atOnce, 10 * time.Second, time.Minute} {
				pass(idle)
				r.wantSent(atOnce, r.accept("main", "知hello", 3)...)
				r.wantOpen("a1", false)
				r.wantOpen("a2", false)
			}
			if r.failed == 0 {
				t.Error("the fake API never returned the error code under test")
			}
		})
	}
}
