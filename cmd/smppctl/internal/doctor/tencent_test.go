package doctor

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// tencentFinding checks a route to Tencent Cloud. Without an appID, the policy is unknown.
func tencentFinding(t *testing.T, addr, key, appID string) Finding {
	var policy *configs.Policy
	if appID != "" {
		policy = &configs.Policy{Routes: []configs.Route{{Name: "r", Tencent: configs.RouteTencent{AppID: appID, Region: "ap-beijing"}}}}
	}
	cred := configs.Credential{Source: configs.SourceTencent, File: writeSecret(t, key)}
	return lastFinding(t, adminapi.Endpoint{Kind: configs.KindTencent, Addr: addr, Plain: true}, cred, policy)
}

func TestTencentKeyAndApplication(t *testing.T) {
	l := listenOnLoopback(t)
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	running.Go(func() { _ = tencentsim.New(tencentsim.DevConfig()).Run(ctx, l) }) // The findings show any error.
	for _, c := range []struct{ key, appID, result, advice string }{
		{"sim-key\nsim-secret", "1400000000", OK, ""},
		{"sim-key\nwrong", "1400000000", Fail, "SecretKey"},
		{"1400000000\nappkey", "1400000000", Fail, "AppKey"},
		{"sim-key\nsim-secret", "1400000001", Fail, "tencent.app_id"},
		{"sim-key\nsim-secret", "", OK, ""},
		{"sim-key\nwrong", "", Fail, "SecretKey"},
	} {
		got := tencentFinding(t, l.Addr().String(), c.key, c.appID)
		if got.Check != "keys" || got.Result != c.result || !strings.Contains(got.Advice, c.advice) {
			t.Errorf("key %q, application %q: finding = %+v, want %s with the advice %q", c.key, c.appID, got, c.result, c.advice)
		}
	}
}

func TestOtherErrorsOfTencentAreWarnings(t *testing.T) {
	for code, want := range map[string]string{
		"AuthFailure.TokenFailure":                      Fail,
		"AuthFailure.InvalidSecretId":                   Fail,
		"InvalidParameterValue.SdkAppIdNotExist":        Fail,
		"AuthFailure.UnauthorizedOperation":             Warn,
		"AuthFailure.SignatureExpire":                   Warn,
		"AuthFailure.SomethingNew":                      Warn,
		"UnauthorizedOperation.RequestIpNotInWhitelist": Warn,
		"RequestLimitExceeded":                          Warn,
		"InternalError":                                 Warn,
	} {
		var actions []string
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			actions = append(actions, r.Header.Get("X-TC-Action"))
			fmt.Fprintf(w, `{"Response": {"RequestId": "1", "Error": {"Code": %q}}}`, code)
		}))
		got := tencentFinding(t, server.Listener.Addr().String(), "id\nsecret", "1400000000")
		server.Close()
		if got.Result != want || !strings.Contains(got.Text, code) {
			t.Errorf("%s: finding = %+v, want %s with that code", code, got, want)
		}
		if !slices.Equal(actions, []string{"", "PullSmsSendStatusByPhoneNumber"}) {
			t.Errorf("%s: actions = %q, want an unsigned request and one query", code, actions)
		}
	}
}
