package clienttest

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

// An attempt is what a client does on a new connection.
type attempt func(net.Conn)

func sends(data string) attempt {
	return func(conn net.Conn) { _, _ = io.WriteString(conn, data) } // The node may close first.
}

func shakesHands(config *tls.Config) attempt {
	return func(conn net.Conn) { _ = tls.Client(conn, config).Handshake() } // The node's log is the result.
}

// wantHandshakeLine makes an attempt three times. It expects one line that matches the cause, or none for "".
func wantHandshakeLine(t *testing.T, s *System, setting string, addr net.Addr, try attempt, cause string) {
	t.Helper()
	before := len(s.Logs.String())
	for range 3 {
		conn, err := Dial("tcp", addr.String())
		if err != nil {
			t.Fatal(err)
		}
		try(conn)
		time.Sleep(10 * time.Millisecond)
		conn.Close()
	}
	time.Sleep(10 * time.Millisecond)
	got := regexp.MustCompile(`WARN msg="TLS handshake failed".*`).FindAllString(s.Logs.String()[before:], -1)
	want := regexp.MustCompile(`listener=` + setting + ` remote=127.0.0.1:\d+ err=".*` + cause)
	if len(got) != min(len(cause), 1) || len(got) == 1 && !want.MatchString(got[0]) {
		t.Errorf("%s: logged %q, want one line for the cause %q, or none without a cause", setting, got, cause)
	}
}

func TestFailedHandshakesAreLoggedOnEveryTLSPort(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		change, _ := WithTLS(t, t.TempDir())
		s := StartSystem(t, change, func(o *node.Options) {
			files := configs.HTTPTLS{CertFile: o.SMPP.TLS.CertFile, KeyFile: o.SMPP.TLS.KeyFile}
			o.API.Listen, o.API.TLS, o.HTTP.TLS = "127.0.0.1:0", files, files
			o.SMPP.BindTimeout = configs.Duration(2 * time.Second)
		})
		const helloStart = "\x16\x03\x01\x02\x00\x01"
		stalls := func(conn net.Conn) {
			sends(helloStart)(conn)
			_, _ = io.Copy(io.Discard, conn) // This ends when the node gives up.
		}
		for _, c := range []struct {
			try   attempt
			cause string
		}{
			{func(net.Conn) {}, ""},
			{shakesHands(&tls.Config{InsecureSkipVerify: true}), ""},
			{shakesHands(&tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS10}), "unsupported versions"},
			{shakesHands(&tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost", MaxVersion: tls.VersionTLS12}), "bad certificate"},
			{sends("\x80\x2e\x01\x03\x01\x00"), "SSLv2"},
			{sends("\x00\x00\x00\x10\x00\x00\x00\x15"), "does not use TLS"},
			{sends(helloStart), "did not finish the handshake: unexpected EOF"},
			{nil, ""},
			{sends("GET / HTTP/1.1\r\n\r\n"), "does not use TLS"},
			{sends("PROXY UNKNOWN\r\n"), "PROXY protocol"},
			{stalls, "did not finish the handshake: i/o timeout"},
		} {
			if c.try == nil { // The limit of lines begins anew.
				time.Sleep(time.Minute)
				continue
			}
			for setting, addr := range map[string]net.Addr{"smpp.tls.listen": s.SMPPTLSAddr, "api.listen": s.APIAddr, "http.listen": s.HTTPAddr} {
				wantHandshakeLine(t, s, setting, addr, c.try, c.cause)
			}
		}
	})
}

func TestTLSIsRecognisedOnEveryPlainPort(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.API.Listen, o.CMPP.Listen = "127.0.0.1:0", "127.0.0.1:0" })
		for setting, addr := range map[string]net.Addr{
			"smpp.listen": s.SMPPAddr, "cmpp.listen": s.CMPPAddr, "api.listen": s.APIAddr, "http.listen": s.HTTPAddr, "callback.listen": s.CallbackAddr,
		} {
			wantHandshakeLine(t, s, setting, addr, sends("GET / HTTP/1.0\r\n\r\n"), "")
			wantHandshakeLine(t, s, setting, addr, shakesHands(&tls.Config{InsecureSkipVerify: true}), "this port is plain")
		}
	})
}

func TestHandshakeBehindALoadBalancer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		change, _ := WithTLS(t, t.TempDir())
		s := StartSystem(t, change, func(o *node.Options) { o.SMPP.Proxy = configs.Proxy{From: []string{"127.0.0.1"}} })
		const header, helloStart = "PROXY TCP4 127.0.0.1 127.0.0.1 4711 3550\r\n", "\x16\x03\x01\x02\x00\x01"
		wantHandshakeLine(t, s, "smpp.tls.listen", s.SMPPTLSAddr, sends(header), "")
		wantHandshakeLine(t, s, "smpp.tls.listen", s.SMPPTLSAddr, sends("PROXY UNKNOWN\r\n"+helloStart), "")
		wantHandshakeLine(t, s, "smpp.tls.listen", s.SMPPTLSAddr, sends(header+helloStart), "did not finish")
		WantTexts(t, s.Logs.String(), "listener=smpp.tls.listen remote=127.0.0.1:4711")
	})
}

func TestDamagedRenewalIsAProblem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var file string
		change, cert := WithTLS(t, t.TempDir())
		s := StartSystem(t, change, func(o *node.Options) { file = o.SMPP.TLS.CertFile })
		listed := func() bool {
			return ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "CertificateDamaged", "n1")
		}
		Want(t, "a problem with a whole file", listed(), false)
		whole, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		Write(t, file, string(whole)+string(whole[:200]))
		time.Sleep(35 * time.Second)
		s.Eventually("the problem", listed)
		WantTexts(t, Decoded[map[string]string](s, "/readyz")["warning"], file+", line ")
		Want(t, "log lines", strings.Count(s.Logs.String(), "certificate file is damaged"), 1)
		_, err = s.BindTLS("test", cert)
		Want(t, "error of the bind", err, nil)

		Write(t, file, string(whole))
		time.Sleep(25 * time.Second)
		s.Eventually("the recovery", func() bool { return !listed() })
	})
}
