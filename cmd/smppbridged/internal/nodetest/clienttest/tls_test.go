package clienttest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// An account can be bound on the plain listener and the TLS listener at the same time. SIGHUP
// reloads the certificate, even if the configuration file is missing.
func TestBothListeners(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		change, cert := WithTLS(t, dir)
		s := StartSystem(t, change)
		secure, err := s.BindTLS("test", cert)
		if err != nil {
			t.Fatal(err)
		}
		plain := s.Bind("test", smpp.Transmitter)
		for _, c := range []*Client{secure, plain} { // Both receipts go to the TLS client, because the other client is a transmitter.
			if got := secure.Receipt(c.MustSubmit(Phone, "private: over TLS or not")); got.State != smpp.StateDelivered {
				t.Errorf("receipt state = %v, want delivered", got.State)
			}
		}
		status := Decoded[map[string]any](s, "/v1/status")
		if status["smpp"] != s.SMPPAddr.String() || status["smpp_tls"] != s.SMPPTLSAddr.String() {
			t.Errorf("/v1/status: smpp = %v, smpp_tls = %v; want the listeners' addresses", status["smpp"], status["smpp_tls"])
		}

		next := WritePair(t, filepath.Join(dir, "cert"), filepath.Join(dir, "key"))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		hangups := make(chan os.Signal)
		go s.ReloadOn(ctx, hangups, filepath.Join(dir, "none.yaml"), new(slog.LevelVar)) // The configuration file is missing on purpose.
		hangups <- syscall.SIGHUP
		s.Eventually("the missing configuration file is logged", func() bool { return strings.Contains(s.Logs.String(), "reload: nothing changed") })
		if !strings.Contains(s.Logs.String(), `msg="certificates reloaded"`) {
			t.Error("the missing configuration file prevented the certificate reload")
		}
		if _, err := s.BindTLS("test", cert); err == nil {
			t.Error("the old certificate is still used")
		}
		if _, err := s.BindTLS("test", next); err != nil {
			t.Errorf("bind with the new certificate: %v", err)
		}
		secure.MustSubmit(Phone, "private: on the old connection")
	})
}

func TestDistrustedCertificateIsAProblem(t *testing.T) {
	for _, port := range []string{"SMPP", "HTTP"} {
		InFakeTime(t, func(t *testing.T) {
			change, cert := WithTLS(t, t.TempDir())
			s := StartSystem(t, change, func(o *node.Options) {
				o.API.Listen, o.API.TLS = "127.0.0.1:0", configs.HTTPTLS{CertFile: o.SMPP.TLS.CertFile, KeyFile: o.SMPP.TLS.KeyFile}
			})
			listed := func() bool { return ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "LoginsFail", "test") }
			s.Bind("test", smpp.Transmitter)
			s.Eventually("the address is stored", func() bool { return s.Store.RecordCount("login-addresses") > 0 })
			s.Restart()
			time.Sleep(2 * time.Second)

			addr := map[string]net.Addr{"SMPP": s.SMPPTLSAddr, "HTTP": s.APIAddr}[port].String()
			hangUp := func(conn net.Conn, err error) {
				if err == nil {
					conn.Close()
				}
			}
			distrusting := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost"}
			for range 9 {
				hangUp(DialTLS(addr, distrusting))
			}
			// Health checks do not count.
			hangUp(Dial("tcp", addr))
			hangUp(DialTLS(addr, &tls.Config{InsecureSkipVerify: true}))
			time.Sleep(15 * time.Second)
			Want(t, port+": a problem after nine failures", listed(), false)

			hangUp(DialTLS(addr, distrusting))
			s.Eventually(port+": the problem", listed)
			UserAt(t, s.HTTPAddr.String()).With("Accept-Language", "zh").Browse(200, "/accounts/test").Shows("TLS 握手失败")
			_, err := s.BindTLS("test", cert)
			Want(t, "error of the bind", err, nil)
			s.Eventually(port+": the recovery", func() bool { return !listed() })
		})
	}
}

func TestTLSListenerAlone(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		change, cert := WithTLS(t, t.TempDir())
		s := StartSystem(t, change, func(o *node.Options) { o.SMPP.Listen = "" })
		if s.SMPPAddr != nil {
			t.Errorf("unexpected plain listener on %s", s.SMPPAddr)
		}
		c, err := s.BindTLS("test", cert)
		if err != nil {
			t.Fatal(err)
		}
		c.MustSubmit(Phone, "private")
		if status := Decoded[map[string]any](s, "/v1/status"); status["smpp"] != "none" {
			t.Errorf("/v1/status: smpp = %v, want none", status["smpp"])
		}
	})
}

// If the node cannot open the TLS listener, its error must name the cause. It must not leave
// the plain listener open.
func TestInvalidListeners(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		busy, err := Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer busy.Close()
		dir := t.TempDir()
		for _, tt := range []struct {
			name   string
			change func(*node.Options)
			want   string
		}{
			{"no certificate", func(o *node.Options) { o.SMPP.TLS.CertFile += "x" }, "smpp.tls: read TLS certificate: open .*certx: no such file"},
			{"mismatched key", func(o *node.Options) {
				o.SMPP.TLS.KeyFile += "2"
				WritePair(t, filepath.Join(dir, "cert2"), o.SMPP.TLS.KeyFile)
			}, "smpp.tls: TLS certificate .*cert and key .*key2: .*does not match"},
			{"a port that is taken", func(o *node.Options) { o.SMPP.TLS.Listen = busy.Addr().String() }, busy.Addr().String() + ".*address already in use"},
			{"none", func(o *node.Options) { o.SMPP.Listen, o.SMPP.TLS.Listen = "", "" }, "neither smpp.listen nor smpp.tls.listen"},
		} {
			sim, addr := NewSimulator(t)
			plain := FreeAddr(t)
			change, _ := WithTLS(t, dir)
			err := NewSystem(t, sim, addr, func(o *node.Options) { o.SMPP.Listen = plain }, change, tt.change).TryStart()
			if err == nil || !regexp.MustCompile(tt.want).MatchString(err.Error()) {
				t.Errorf("%s: error = %v, want a match for %s", tt.name, err, tt.want)
			}
			if conn, err := Dial("tcp", plain); err == nil {
				conn.Close()
				t.Errorf("%s: %s is still open", tt.name, plain)
			}
		}
	})
}

// Behind a load balancer, the node must log the ESME address given in the PROXY protocol
// header.
func TestPROXYHeadersOfALoadBalancer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		change, _ := WithTLS(t, t.TempDir())
		s := StartSystem(t, change, func(o *node.Options) { o.SMPP.Proxy = configs.Proxy{From: []string{"127.0.0.1"}} })
		for i, addr := range []net.Addr{s.SMPPAddr, s.SMPPTLSAddr} {
			conn, err := Dial("tcp", addr.String())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := fmt.Fprintf(conn, "PROXY TCP4 198.51.100.%d 127.0.0.1 4711 2775\r\n", i); err != nil {
				t.Fatal(err)
			}
			if addr == s.SMPPTLSAddr {
				conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true})
			}
			smpptest.New(t, conn).MustBind(smpp.Transmitter, "test", Password)
			// Poll the log, because the node may send the bind_resp before it logs the session.
			want := fmt.Sprintf("remote=198.51.100.%d:4711", i)
			s.Eventually(want+" in the log", func() bool { return strings.Contains(s.Logs.String(), want) })
		}
	})
}
