package smpp_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// A client that half-closes its connection must still get the pending responses. In this test,
// the backend responds only after the session has read EOF.
func TestHalfClosedClientIsAnswered(t *testing.T) {
	for _, name := range []string{"plain", "plain, cut PDU", "TLS", "TLS, FIN only"} {
		t.Run(name, func(t *testing.T) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			raw := smpptest.Dial(t, l.Addr().String()).Conn()
			conn, tr, b := raw, smpp.Transport{}, newBackend()
			if strings.HasPrefix(name, "TLS") {
				ours := newAuthority(t)
				conn, tr.TLS = ours.client(raw, "bank", false), load(t, ours.files(t, "centre")).Config()
			}
			b.hold = true
			t.Cleanup(serve(t, smpp.NewServer(smpp.Config{}, b), smpp.NewListener(l, tr)))
			e := smpptest.New(t, conn)
			e.MustBind(smpp.Transceiver, "eager", "secret")
			e.Expect(smpp.DeliverSMID)
			e.Send(hello)
			e.Send(hello)
			switch name {
			case "plain, cut PDU":
				e.SendRaw([]byte{0, 0, 0, 40, 0})
			case "TLS, FIN only":
				conn = raw
			}
			if err := conn.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
				t.Fatal(err)
			}
			// Wait until the session has read EOF. At that point, the unanswered deliver_sm
			// fails.
			<-b.results
			if err := b.answer(2); err != nil {
				t.Fatal(err)
			}
			e.Expect(smpp.SubmitSMRespID)
			e.Expect(smpp.SubmitSMRespID)
			e.ExpectClosed()
		})
	}
}

// A PROXY header from an untrusted address causes only one warning, even if the peer connects
// several times.
func TestUnlistedBalancerIsLoggedOnce(t *testing.T) {
	for _, tr := range []smpp.Transport{{}, {TLS: load(t, newAuthority(t).files(t, "centre")).Config()}} {
		for header, want := range map[string]int{"PROXY UNKNOWN\r\n": 1, v2TCP4: 1, "GET / HTTP/1.1\r\n": 0} {
			var log logBuffer
			_, addr := serveTransport(t, smpp.Config{Log: log.logger()}, tr)
			for range 3 {
				e := smpptest.Dial(t, addr)
				e.SendRaw([]byte(header))
				_, _ = io.Copy(io.Discard, e.Conn())
				e.Close()
			}
			if got := strings.Count(log.String(), `smpp.proxy.from" remote=127.0.0.1`); got != want {
				t.Errorf("header %q, TLS = %v: logged warnings = %d, want %d", header, tr.TLS != nil, got, want)
			}
		}
	}
}

func TestHealthCheckIsAnsweredAndCounted(t *testing.T) {
	reg := prometheus.NewRegistry()
	_, addr := serveTransport(t, smpp.Config{Registerer: reg}, smpp.Transport{Proxy: fromLoopback})
	e := smpptest.Dial(t, addr)
	e.SendRaw([]byte("PROXY UNKNOWN\r\n"))
	e.Send(&smpp.EnquireLink{})
	e.Expect(smpp.EnquireLinkRespID)
	e.Close()
	if err := checkMetric(reg, "smppbridge_smpp_session_ends_total{reason=health_check}", "1"); err != nil {
		t.Error(err)
	}
}

// The fake clock makes the durations exact.
func TestDrainWaitsBrieflyForUnbindResp(t *testing.T) {
	for submits, most := range []time.Duration{1500 * time.Millisecond, 3500 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			l := smpptest.NewListener()
			srv := smpp.NewServer(smpp.Config{}, newBackend())
			defer serve(t, srv, l)()
			conn, err := l.Dial()
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			e := smpptest.New(t, conn)
			e.MustBind(smpp.Transmitter, "test", "secret")
			for range submits {
				e.Send(hello)
				e.Expect(smpp.SubmitSMRespID)
			}
			go func() { _, _ = io.Copy(io.Discard, conn) }() // ends when the connection is closed
			began := time.Now()
			if err := srv.Drain(t.Context()); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(began); took < time.Second || took > most {
				t.Errorf("after %d submits, Drain took %v; want 1s to %v", submits, took, most)
			}
		})
	}
}
