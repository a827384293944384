package aliyunsim

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestFaultsChooseTheCarriersResult(t *testing.T) {
	s := newServer(t, nil)
	faults := `[{"kind":"report_fail","suffix":"1"}, {"kind":"report_fail","suffix":"2","code":"MOBILE_IN_BLACK","count":1},
		{"kind":"report_none","suffix":"3"}]`
	if status := controlRequest(t, s, "PUT /sim/faults", faults, nil); status != http.StatusOK {
		t.Fatalf("PUT status = %d, want 200", status)
	}
	for i, c := range []struct{ phone, want string }{
		{"13900000001", "MOBILE_NOT_ON_SERVICE"}, {"13900000002", "MOBILE_IN_BLACK"}, {"13900000012", codeDelivered}, {"13900000003", ""},
	} {
		s.Handler().ServeHTTP(httptest.NewRecorder(), sendSms(freeText(c.phone, "a")).v3())
		if got := s.Ledger()[i].ErrCode; got != c.want {
			t.Errorf("err_code for %s = %q, want %q", c.phone, got, c.want)
		}
	}
}
