package admintest

import (
	"fmt"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// TestTypedInput sends account names, phone numbers and dates to the admin API. Some have typos
// or unusual formats.
func TestTypedInput(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		for _, tt := range []struct {
			method, path, body string
			status             int
			want               string
		}{
			{"GET", "/v1/optouts?account=tset", "", 404, "no such account"},
			{"GET", "/v1/optouts?account=test", "", 200, "country_code:86"},
			{"POST", "/v1/optouts", `{"account":"test","add":["13512340000.0"]}`, 400, "number 1"},
			{"POST", "/v1/optouts", `{"account":"test","add":["447700900123.0"]}`, 400, "number 1"},
			{"POST", "/v1/optouts", `{"account":"test","add":["135.1234.0000","1351234000"]}`, 400, "number 2"},
			{"POST", "/v1/optouts", `{"account":"test","remove":["135123400000"]}`, 200, "changed"},
			{"POST", "/v1/trace", `{"system_id":"tset"}`, 404, "no such account"},
			{"POST", "/v1/trace", `{"system_id":"tset","any_system_id":true}`, 202, "pcap"},
			{"POST", "/v1/reconcile?day=2026-11-05", "", 200, "20261105"},
			{"POST", "/v1/reconcile?day=2026/11/5", "", 200, "20261105"},
			{"POST", "/v1/reconcile?day=２０２６年11月5日", "", 200, "20261105"},
			{"POST", "/v1/reconcile?day=05/11/2026", "", 400, "year first"},
			{"POST", "/v1/reconcile?day=2026-02-30", "", 400, "year first"},
		} {
			var said map[string]any
			if got := s.RequestJSON(tt.method, tt.path, tt.body, &said); got != tt.status || !strings.Contains(fmt.Sprint(said), tt.want) {
				t.Errorf("%s %s %s: response = %d %v, want status %d and a body that contains %s", tt.method, tt.path, tt.body, got, said, tt.status, tt.want)
			}
		}
	})
}
