package doctor

import (
	"net/http/httptest"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

func TestKeyOfTheInternationalSiteIsChecked(t *testing.T) {
	cfg := aliyunsim.DevConfig()
	cfg.International = true
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(sim.Handler())
	defer server.Close()
	for secret, want := range map[string]string{"sim-secret": OK, "wrong": Fail} {
		p := probe{Options: Options{Timeout: time.Minute},
			Endpoint: adminapi.Endpoint{Name: "abroad", Kind: configs.KindAliyunIntl, Addr: server.Listener.Addr().String(), Plain: true}}
		if p.keys, err = aliyun.Static("sim-key", secret, ""); err != nil {
			t.Fatal(err)
		}
		p.run(t.Context())
		if last := p.findings[len(p.findings)-1]; last.Check != "keys" || last.Result != want {
			t.Errorf("secret %s: last finding = %+v, want the check \"keys\" with result %s", secret, last, want)
		}
	}
}
