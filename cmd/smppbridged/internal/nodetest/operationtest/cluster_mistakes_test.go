package operationtest

import (
	"net/http"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestRefusedLeaveChangesNothing(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		f.Nodes[2].Stop()
		s := f.Nodes[1]
		c := s.Bind("test", smpp.Transmitter)
		var code int
		var body string
		s.Eventually("a response other than 503", func() bool {
			code, body = s.Ask(http.MethodPost, "/v1/cluster/leave", "{}")
			return code != http.StatusServiceUnavailable
		})
		if code != http.StatusConflict || s.Stopping() {
			t.Fatalf("leave request: response = %d %s, draining = %v; want status 409 and false", code, body, s.Stopping())
		}
		c.MustSubmit(Phone, "private")
	})
}

func TestReadyzNamesAWrongAddress(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		s := f.Nodes[2]
		s.Stop()
		s.Opts.Cluster.Advertise = f.Nodes[1].Opts.Cluster.Listen
		f.AwaitStart(s, s.StartLater())
		s.Eventually("/readyz warns about the wrong address", func() bool {
			code, body := s.Ask(http.MethodGet, "/readyz", "")
			return code == http.StatusOK && strings.Contains(body, "cannot reach this node at "+s.Opts.Cluster.Advertise)
		})
	})
}
