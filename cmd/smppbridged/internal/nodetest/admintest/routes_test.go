package admintest

import (
	"net/http"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestRoutesAnswer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Eventually("the leader is ready to send", func() bool { _, ok := s.Bridge.Routes(); return ok })
		doc := Decoded[adminapi.Routes](s, "/v1/routes")
		if len(doc.Routes) != 1 || doc.Leader == "" {
			t.Fatalf("routes response = %+v, want one route, reported by the leader", doc)
		}
		got := doc.Routes[0]
		if got.Name != "sim" || got.Circuit != "closed" || got.QPS != 100000 || got.Rate != 100000 || got.Workers != 32 || got.Since.IsZero() {
			t.Errorf("route = %+v, want a closed circuit and the settings from the policy", got)
		}
		if code, _ := s.Admin(http.MethodPost, "/v1/routes"); code != http.StatusMethodNotAllowed {
			t.Errorf("POST status = %d, want %d", code, http.StatusMethodNotAllowed)
		}
	})
}
