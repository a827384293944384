package main

import (
	"net/http"
	"strings"
	"testing"

	"smppbridge/smpp"
)

func TestRefusedLeaveChangesNothing(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		f.nodes[2].stop()
		s := f.nodes[1]
		c := s.bind("test", smpp.Transmitter)
		var code int
		var body string
		s.eventually("a response other than 503", func() bool {
			code, body = s.ask(http.MethodPost, "/v1/cluster/leave", "{}")
			return code != http.StatusServiceUnavailable
		})
		if code != http.StatusConflict || s.Stopping() {
			t.Fatalf("leave request: response = %d %s, draining = %v; want status 409 and false", code, body, s.Stopping())
		}
		c.mustSubmit(phone, "private")
	})
}

func TestReadyzNamesAWrongAddress(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		s := f.nodes[2]
		s.stop()
		s.opts.Cluster.Advertise = f.nodes[1].opts.Cluster.Listen
		f.awaitStart(s, s.startLater())
		s.eventually("/readyz warns about the wrong address", func() bool {
			code, body := s.ask(http.MethodGet, "/readyz", "")
			return code == http.StatusOK && strings.Contains(body, "cannot reach this node at "+s.opts.Cluster.Advertise)
		})
	})
}
