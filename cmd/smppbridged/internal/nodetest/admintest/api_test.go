package admintest

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/httpapi"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

// readyOverTLS requests /readyz from the HTTP API, trusting only cert. It reports whether the
// request succeeds.
func readyOverTLS(s *System, cert *x509.Certificate) bool {
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	client := http.Client{Transport: &http.Transport{DialContext: DialContext, DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: "localhost"}}}
	resp, err := client.Get("https://" + s.APIAddr.String() + httpapi.PathReady)
	return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
}

func TestAPIListenerExplainsPlainHTTP(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		files := configs.HTTPTLS{CertFile: filepath.Join(t.TempDir(), "cert"), KeyFile: filepath.Join(t.TempDir(), "key")}
		WritePair(t, files.CertFile, files.KeyFile)
		s := StartSystem(t, func(o *node.Options) { o.API = configs.API{Listen: "127.0.0.1:0", TLS: files} })
		address := s.APIAddr.String() + httpapi.PathSend
		for method, body := range map[string]string{http.MethodGet: "", http.MethodPost: PlainSMS} {
			status, page := Request(t, method, "http://"+address, body)
			Want(t, "status of "+method, status, http.StatusBadRequest)
			for _, part := range []string{"https://" + address, "只接受 HTTPS", "HTTP request to an HTTPS server"} {
				Want(t, "the response to "+method+" has "+part, strings.Contains(page, part), true)
			}
		}
		_, page := Request(t, http.MethodGet, "http://"+s.APIAddr.String()+"/v1/sms/send.json", "")
		Want(t, "a dialect's path with the admin API's prefix is explained", strings.Contains(page, "只接受 HTTPS"), true)
	})
}

func TestAPIListenerReloadsCertificate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		files := configs.HTTPTLS{CertFile: filepath.Join(t.TempDir(), "cert"), KeyFile: filepath.Join(t.TempDir(), "key")}
		api := configs.API{Listen: "127.0.0.1:0", TLS: files}
		if _, err := nodefiles.Check(&configs.Node{API: api}); err == nil || !strings.HasPrefix(err.Error(), "api.tls: ") {
			t.Errorf("Check with missing certificate files: error = %v, want an api.tls error", err)
		}
		first := WritePair(t, files.CertFile, files.KeyFile)
		s := StartSystem(t, func(o *node.Options) { o.API = api })
		s.Eventually("/readyz succeeds over TLS", func() bool { return readyOverTLS(s, first) })
		second := WritePair(t, files.CertFile, files.KeyFile)
		s.ReloadCertificates(t.Context())
		if readyOverTLS(s, first) || !readyOverTLS(s, second) {
			t.Error("the new certificate has not replaced the old one")
		}
		if len(node.ExpiringCertificates(s.Node, second.NotAfter.Add(-time.Minute))) == 0 {
			t.Error("the node gives no warning although the certificate expires in one minute")
		}
		_, metrics := s.Admin(http.MethodGet, "/metrics")
		for _, name := range []string{`requests_total{code="200"} 2`, "request_seconds_count", "connections ", "certificate_expiry_timestamp_seconds"} {
			if !strings.Contains(metrics, "\nsmppbridge_api_"+name) {
				t.Errorf("the metric smppbridge_api_%s is missing", name)
			}
		}
		if problems, err := testutil.GatherAndLint(s.Registry); err != nil || len(problems) > 0 {
			t.Errorf("metric lint problems = %v, error = %v; want none", problems, err)
		}
	})
}

func TestAPIListenerFinishesRequestsAtStop(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.API.Listen, o.DrainTime = "127.0.0.1:0", configs.Duration(WaitTimeout) })
		conn, err := Dial("tcp", s.APIAddr.String())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		answers := bufio.NewReader(conn)
		expect := func(status int) {
			t.Helper()
			if resp, err := http.ReadResponse(answers, nil); err != nil || resp.StatusCode != status {
				t.Fatalf("response = %v, error = %v; want status %d", resp, err, status)
			}
		}
		const body = "content=private&phone=" + Phone
		fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: node\r\nAuthorization: Basic %s\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n",
			httpapi.PathSend, base64.StdEncoding.EncodeToString([]byte("test:"+Password)), len(body))
		expect(http.StatusContinue)
		go s.Stop()
		s.Eventually("the end of the SMPP drain", func() bool { return strings.Contains(s.Logs.String(), `step="SMPP drain"`) })
		fmt.Fprint(conn, body)
		expect(http.StatusOK)
	})
}

func TestBothListenersServeTheManual(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		for address, title := range map[string]string{
			s.APIAddr.String() + "/api/":                       "Send over HTTP",
			s.APIAddr.String() + "/api/manual/zh/words.md":     "术语",
			s.HTTPAddr.String() + "/manual/configs/RUNBOOK.md": "Runbook",
		} {
			if status, body := Request(t, http.MethodGet, "http://"+address, ""); status != http.StatusOK || !strings.Contains(body, "<h1>"+title+"</h1>") {
				t.Errorf("%s: status = %d, want 200 and the title %q", address, status, title)
			}
		}
	})
}

func TestAdminListenerNamesAPIPort(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		on, off := StartSystem(t, DevAccounts(t)), StartSystem(t)
		_, port, _ := net.SplitHostPort(on.APIAddr.String())
		for s, advice := range map[*System]string{on: "listens on port " + port, off: "is off"} {
			for path, method := range map[string]string{SMSSend: http.MethodPost, SMSMessages + "1": http.MethodGet} {
				status, body := Request(t, method, "http://"+s.HTTPAddr.String()+path, "")
				if status != http.StatusNotFound || !strings.Contains(body, `"code":3`) || !strings.Contains(body, advice) {
					t.Errorf("%s %s: response = %d %s; want 404 with code 3 and %q", method, path, status, body, advice)
				}
			}
		}
	})
}
