package doctor

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/aliyun"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

func TestProbeUsesTheClientOfItsRoute(t *testing.T) {
	var bySDK atomic.Bool // of the latest request
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		bySDK.Store(strings.HasPrefix(r.UserAgent(), "AlibabaCloud"))
		http.Error(w, `{"Code":"InvalidAccessKeyId.NotFound","RequestId":"1"}`, http.StatusNotFound)
	}))
	defer server.Close()
	keys, err := aliyun.Static("id", "secret", "")
	if err != nil {
		t.Fatal(err)
	}
	policy := &configs.Policy{Routes: []configs.Route{{Name: "new", Client: configs.ClientSDK}, {Name: "old"}}}
	for _, tt := range []struct {
		name   string
		policy *configs.Policy
		want   bool
	}{{"route new", policy, true}, {"route old", policy, false}, {"route new", nil, false}} {
		p := probe{Options: Options{Timeout: time.Minute}, keys: keys, policy: tt.policy,
			Endpoint: adminapi.Endpoint{Name: tt.name, Addr: server.Listener.Addr().String(), Plain: true}}
		p.checkAPI(t.Context())
		if got := bySDK.Load(); got != tt.want {
			t.Errorf("%s: signed by the SDK = %t, want %t; findings: %+v", tt.name, got, tt.want, p.findings)
		}
	}
}
