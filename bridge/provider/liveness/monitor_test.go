package liveness_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/aliyunintl"
	"smppbridge/bridge/provider/liveness"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/configs"
	"smppbridge/store"
)

var (
	outage = provider.Answer{Kind: store.OutcomeUncertain, Outage: true}
	call   = provider.Call{Route: "r", Recipients: []provider.Recipient{{Phone: "13900000000", International: "8613900000000"}}}
)

// A fakeSender makes its queries with the embedded Sender.
type fakeSender struct {
	provider.Sender
	answer func(provider.Call) provider.Answer
}

func (s fakeSender) Send(_ context.Context, c provider.Call) provider.Answer { return s.answer(c) }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// monitorOf returns a Monitor whose calls fail, and whose queries use a real client.
func monitorOf(t *testing.T, kind, endpoint string) *liveness.Monitor {
	keys, err := aliyun.Static("key", "secret", "")
	check(t, err)
	route := aliyun.Route{Name: "r", Endpoint: endpoint, Plain: true, Credentials: keys}
	sender := fakeSender{answer: func(provider.Call) provider.Answer { return outage }}
	var querier provider.Querier
	switch kind {
	case configs.KindDysmsapi:
		sender.Sender, err = aliyun.New(aliyun.Config{Routes: []aliyun.Route{route}})
		check(t, err)
	case configs.KindTencent:
		path := filepath.Join(t.TempDir(), "key")
		check(t, os.WriteFile(path, []byte("key\nsecret\n"), 0o600))
		file, err := tencent.OpenKeyFile(path)
		check(t, err)
		client := tencent.New(tencent.Config{Keys: map[string]*tencent.KeyFile{"k": file}})
		check(t, client.SetRoutes([]configs.Route{{Name: "r", Endpoint: endpoint, Plain: true, Credentials: "k", Timeout: configs.Duration(time.Minute)}}))
		querier = client
	default:
		client, err := aliyunintl.New(aliyun.Config{})
		check(t, err)
		check(t, client.SetRoutes([]aliyunintl.Route{{Route: route}}))
		querier = client
	}
	return liveness.NewMonitor(sender, func(string) provider.Querier { return querier }, time.Now)
}

func TestOnlyTheAPIAnswers(t *testing.T) {
	const china, intl, qq = configs.KindDysmsapi, configs.KindAliyunIntl, configs.KindTencent
	for _, tt := range []struct {
		kind     string
		status   int
		body     string
		answered bool
	}{
		{china, 200, `{"Code":"OK","TotalCount":0,"RequestId":"1"}`, true},
		{china, 200, `{"Code":"isp.RAM_PERMISSION_DENY","RequestId":"1"}`, true},
		{china, 403, `{"Code":"NoPermission","RequestId":"1"}`, true},
		{china, 400, `{"Code":"Throttling.User","RequestId":"1"}`, true},
		{china, 200, `{"Code":"isp.SYSTEM_ERROR","RequestId":"1"}`, false},
		{china, 503, `{"Code":"ServiceUnavailable","RequestId":"1"}`, false},
		{china, 503, ``, false},
		{china, 200, `<html>Log in</html>`, false},
		{china, 403, `<html>Blocked</html>`, false},
		{china, 404, `{"code":"NoUpstream"}`, false},

		{intl, 200, `{"ResponseCode":"DATA_NOT_EXIST","RequestId":"1"}`, true},
		{intl, 200, `{"ResponseCode":"RAM_PERMISSION_DENY","RequestId":"1"}`, true},
		{intl, 200, `{"ResponseCode":"SYSTEM_ERROR","RequestId":"1"}`, false},
		{intl, 403, `<html>Blocked</html>`, false},

		{qq, 200, `{"Response":{"RequestId":"1"}}`, true},
		{qq, 200, `{"Response":{"RequestId":"1","Error":{"Code":"AuthFailure.UnauthorizedOperation"}}}`, true},
		{qq, 200, `{"Response":{"RequestId":"1","Error":{"Code":"InvalidParameterValue.BeginTimeVerifyFail"}}}`, true},
		{qq, 200, `{"Response":{"RequestId":"1","Error":{"Code":"InternalError.Timeout"}}}`, false},
		{qq, 403, `<html>Blocked</html>`, false},
		{qq, 502, ``, false},
	} {
		var requests atomic.Int32
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			w.WriteHeader(tt.status)
			_, _ = io.WriteString(w, tt.body)
		}))
		m := monitorOf(t, tt.kind, api.Listener.Addr().String())
		m.Send(t.Context(), call)
		since := time.Now()
		m.Ping(t.Context(), "r")
		if got := !m.Down("r", since); got != tt.answered || requests.Load() == 0 {
			t.Errorf("%s, %d %s: answered = %v after %d requests, want %v", tt.kind, tt.status, tt.body, got, requests.Load(), tt.answered)
		}
		api.Close()
	}
}

func TestLateAnswerDoesNotEndAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := liveness.NewMonitor(fakeSender{answer: func(c provider.Call) provider.Answer {
			if c.OutID != "slow" {
				return outage
			}
			time.Sleep(2 * time.Second)
			return provider.Answer{Kind: store.OutcomeAccepted}
		}}, nil, time.Now)
		time.AfterFunc(time.Second, func() { m.Send(t.Context(), call) })
		m.Send(t.Context(), provider.Call{Route: "r", OutID: "slow"})
		if !m.Down("r", time.Now()) {
			t.Error("a call from before the outage has ended it")
		}
	})
}

// A phoneQuerier notes the phone of the latest query.
type phoneQuerier struct{ phone string }

func (p *phoneQuerier) Query(_ context.Context, q provider.Query) (provider.Found, error) {
	p.phone = q.International
	return provider.Found{}, nil
}

func TestPingAvoidsThePhoneOfAnInternalError(t *testing.T) {
	bad := provider.Call{Route: "r", Recipients: []provider.Recipient{{International: "8613977000000"}}}
	sender := fakeSender{answer: func(c provider.Call) provider.Answer {
		if c.Recipients[0].International == bad.Recipients[0].International {
			return provider.Answer{Kind: store.OutcomeUncertain, Outage: true, Internal: true}
		}
		return provider.Answer{Kind: store.OutcomeAccepted}
	}}
	asked := new(phoneQuerier)
	m := liveness.NewMonitor(sender, func(string) provider.Querier { return asked }, time.Now)
	for _, first := range []provider.Call{bad, call} { // At first, no other phone is known.
		m.Send(t.Context(), first)
		m.Send(t.Context(), bad)
		if m.Ping(t.Context(), "r"); asked.phone != first.Recipients[0].International {
			t.Errorf("the ping asks about %s, want %s", asked.phone, first.Recipients[0].International)
		}
	}
}

func TestRefusedCallEndsAnOutage(t *testing.T) {
	for name, answer := range map[string]provider.Answer{
		"arrears":    {Kind: store.OutcomeRetry, Account: true},
		"throttling": {Kind: store.OutcomeRetry, Throttled: true},
		"declined":   {Kind: store.OutcomeRetry, Outage: true, Declined: true},
	} {
		next := outage
		m := liveness.NewMonitor(fakeSender{answer: func(provider.Call) provider.Answer { return next }}, nil, time.Now)
		m.Send(t.Context(), call)
		next = answer
		m.Send(t.Context(), call)
		if m.Down("r", time.Now()) {
			t.Errorf("%s: the route is still down, although the call was answered", name)
		}
	}
}
