package operationtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log/slog"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster/testdata/memnet"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// These tests check that the node passes each configuration setting to the right component. The
// detailed behaviour is tested in each component's package.

// smppCounter returns the value of an SMPP counter metric with the given "reason" label.
func smppCounter(s *System, name, reason string) (n float64) {
	s.T.Helper()
	families, err := s.Registry.Gather()
	if err != nil {
		s.T.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "smppbridge_smpp_"+name && len(m.GetLabel()) == 1 && m.GetLabel()[0].GetValue() == reason {
				n += m.GetCounter().GetValue()
			}
		}
	}
	return n
}

// This test covers smpp.max_sessions, max_unbound and max_unbound_per_address.
func TestNodeLimitsConnections(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.SMPP.MaxSessions, o.SMPP.MaxUnbound, o.SMPP.MaxUnboundPerAddress = 4, 3, 2
		})
		admitted := func(addr string) *smpptest.ESME {
			t.Helper()
			e := smpptest.New(t, s.ConnectFrom(addr))
			e.Send(&smpp.EnquireLink{})
			e.Expect(smpp.EnquireLinkRespID)
			return e
		}
		refused := func(addr, reason string) {
			t.Helper()
			smpptest.New(t, s.ConnectFrom(addr)).ExpectClosed()
			if got := smppCounter(s, "refused_connections_total", reason); got != 1 {
				t.Errorf("after connecting from %s: got %v refused connections with the reason %s, want 1", addr, got, reason)
			}
		}
		one, two := admitted("127.0.0.1"), admitted("127.0.0.1")
		refused("127.0.0.1", "max_unbound_per_address")
		admitted("127.0.0.2")
		refused("127.0.0.3", "max_unbound")
		one.MustBind(smpp.Transmitter, "test", Password)
		two.MustBind(smpp.Transmitter, "test", Password)
		admitted("127.0.0.3")
		refused("127.0.0.4", "max_sessions")
	})
}

// This test covers smpp.max_buffered, which limits the total buffer size of all sessions, in
// MiB.
func TestNodeBoundsWhatSessionsHold(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.SMPP.MaxBuffered = 1 })
		// This PDU lacks its last octet, so the node must keep the PDU in a buffer.
		begun := make([]byte, smpp.MaxPDU-1)
		copy(begun, smpp.AppendHeader(nil, smpp.EnquireLinkID, smpp.StatusOK, 5))
		begun[1], begun[2], begun[3] = byte(smpp.MaxPDU>>16), byte(smpp.MaxPDU>>8&0xFF), byte(smpp.MaxPDU&0xFF)
		for range 5 {
			s.Bind("test", smpp.Transmitter).SendRaw(begun)
		}
		// Give the node time to check the limit. It must close no session, because five buffers of
		// 128 KiB total less than 1 MiB.
		Wait(t, t.Context(), time.Second)
		if got := smppCounter(s, "session_ends_total", "buffer_limit"); got != 0 {
			t.Fatalf("closed sessions = %v of 5, want 0", got)
		}
		for range 5 {
			s.Bind("otp", smpp.Transmitter).SendRaw(begun)
		}
		s.Eventually("the node closes one of the 10 sessions", func() bool { return smppCounter(s, "session_ends_total", "buffer_limit") > 0 })
	})
}

// This test covers smpp.bind_timeout, enquire_link, response_timeout and write_timeout.
func TestNodeSetsTimers(t *testing.T) {
	const short = configs.Duration(200 * time.Millisecond)
	// The default timeouts are all longer than this limit. So the test fails if the node
	// ignores a setting.
	const most = 9 * time.Second
	for _, tt := range []struct {
		name, reason string
		set          func(*configs.SMPP)
		attack       func(*System) (silent time.Time)
	}{
		{"bind_timeout", "bind_timeout", func(c *configs.SMPP) { c.BindTimeout = short },
			func(s *System) time.Time { s.ConnectFrom("127.0.0.1"); return time.Now() }},
		{"enquire_link and response_timeout", "enquire_link_timeout",
			func(c *configs.SMPP) { c.EnquireLink, c.ResponseTimeout = short, short },
			func(s *System) time.Time { s.Bind("test", smpp.Receiver); return time.Now() }},
		{"write_timeout", "slow_reader", func(c *configs.SMPP) { c.WriteTimeout = short }, neverRead},
	} {
		RunInFakeTime(t, tt.name, func(t *testing.T) {
			s := StartSystem(t, func(o *node.Options) {
				tt.set(&o.SMPP)
				o.Log = slog.New(slog.DiscardHandler) // Logging each PDU would slow down the test.
			})
			silent := tt.attack(s)
			s.Eventually("the node closes the session", func() bool { return smppCounter(s, "session_ends_total", tt.reason) == 1 })
			if took := time.Since(silent); took > most {
				t.Errorf("session closed after %v, want about %v", took, short.Std())
			}
		})
	}
}

// The bind response contains the configured smpp.system_id. For SMPP 5.0 clients, a
// submit_sm_resp also contains congestion_state.
func TestNodeSendsSystemIDAndCongestionState(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.SMPP.SystemID = "centre-7" })
		e := smpptest.New(t, s.ConnectFrom("127.0.0.1"))
		e.Send(&smpp.Bind{Type: smpp.Transmitter, SystemID: "test", Password: Password, InterfaceVersion: 0x50})
		if _, p := e.Expect(smpp.BindTransmitterRespID); p.(*smpp.BindResp).SystemID != "centre-7" {
			t.Errorf("system_id in the bind response = %q, want centre-7", p.(*smpp.BindResp).SystemID)
		}
		e.Send(&smpp.SubmitSM{DestinationAddr: Phone, ShortMessage: "private"})
		_, p := e.Expect(smpp.SubmitSMRespID)
		state, ok := p.(*smpp.SubmitSMResp).TLVs.Get(smpp.TagCongestionState)
		// congestion_state reflects both the session's window and the node's load. The window is
		// almost empty here, so a value above 0 must come from the node's load.
		if !ok || len(state) != 1 || state[0] == 0 {
			t.Errorf("congestion_state = %q, want a value above 0", state)
		}
	})
}

// This test covers smpp.proxy.required.
func TestNodeRequiresPROXYHeaders(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.SMPP.Proxy = configs.Proxy{From: []string{"127.0.0.1"}, Required: true} })
		e := smpptest.New(t, s.ConnectFrom("127.0.0.1"))
		e.Send(&smpp.EnquireLink{})
		e.ExpectClosed()
		s.Eventually("the session without a header is closed", func() bool { return smppCounter(s, "session_ends_total", "proxy_header") == 1 })
		conn := s.ConnectFrom("127.0.0.1")
		if _, err := fmt.Fprint(conn, "PROXY TCP4 198.51.100.1 127.0.0.1 4711 2775\r\n"); err != nil {
			t.Fatal(err)
		}
		smpptest.New(t, conn).MustBind(smpp.Transmitter, "test", Password)
	})
}

// writeClient creates a self-signed client certificate and writes it to the given file. It
// returns the certificate with its key.
func writeClient(t *testing.T, file, name string) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	Write(t, file, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// certifiedAccount defines an ESME account that can bind only with a client certificate.
const certifiedAccount = `
  - {system_id: certified, password_hash: "HASH", sign_name: 阿里云测试, templates: [SMS_100000003], bind: {tls: certificate, certificates: [core.bank.example]}}
`

// This test covers the settings client_ca, clients and minimum in smpp.tls. It includes an
// account that requires a client certificate.
func TestNodeAsksForCertificates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		own := writeClient(t, filepath.Join(dir, "ca"), "core.bank.example")
		foreign := writeClient(t, filepath.Join(dir, "other"), "core.bank.example")
		const none = -1 // placeholder status for a connection that fails before the bind response
		for _, tt := range []struct {
			name, clients, minimum string
			certificate            *tls.Certificate
			version                uint16
			account                string
			want                   int
		}{
			{"optional, trusted certificate", "optional", "1.2", &own, tls.VersionTLS13, "certified", int(smpp.StatusOK)},
			{"optional, no certificate", "optional", "1.2", nil, tls.VersionTLS13, "certified", int(smpp.StatusBindFail)},
			{"optional, no certificate, unrestricted account", "optional", "1.2", nil, tls.VersionTLS12, "test", int(smpp.StatusOK)},
			{"optional, untrusted certificate", "optional", "1.2", &foreign, tls.VersionTLS13, "certified", none},
			{"required, trusted certificate", "required", "1.2", &own, tls.VersionTLS12, "certified", int(smpp.StatusOK)},
			{"required, no certificate", "required", "1.2", nil, tls.VersionTLS13, "test", none},
			{"minimum TLS 1.3, client TLS 1.3", "optional", "1.3", nil, tls.VersionTLS13, "test", int(smpp.StatusOK)},
			{"minimum TLS 1.3, client TLS 1.2", "optional", "1.3", nil, tls.VersionTLS12, "test", none},
		} {
			Subtest(t, tt.name, func(t *testing.T) {
				change, cert := WithTLS(t, t.TempDir())
				s := StartSystem(t, change, func(o *node.Options) {
					o.SMPP.TLS.ClientCA, o.SMPP.TLS.Clients, o.SMPP.TLS.Minimum = filepath.Join(dir, "ca"), tt.clients, tt.minimum
					o.Policy = append(o.Policy, strings.ReplaceAll(certifiedAccount, "HASH", HashOf(t, Password))...)
				})
				roots := x509.NewCertPool()
				roots.AddCert(cert)
				config := &tls.Config{RootCAs: roots, ServerName: "localhost", MaxVersion: tt.version}
				if tt.certificate != nil {
					config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return tt.certificate, nil }
				}
				if got := bindOver(s, config, tt.account); got != tt.want {
					t.Errorf("bind status = %d, want %d", got, tt.want)
				}
			})
		}
	})
}

// bindOver binds over TLS and returns the status, or -1 if there is no response.
func bindOver(s *System, config *tls.Config, account string) int {
	s.T.Helper()
	conn, err := DialTLS(s.SMPPTLSAddr.String(), config)
	if err != nil {
		return -1
	}
	defer conn.Close()
	bind := &smpp.Bind{Type: smpp.Transceiver, SystemID: account, Password: Password, InterfaceVersion: 0x34}
	if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, bind)); err != nil {
		return -1
	}
	if err := conn.SetReadDeadline(time.Now().Add(WaitTimeout)); err != nil {
		s.T.Fatal(err)
	}
	h, _, err := smpp.NewReader(conn, smpp.MaxPDU).Next()
	switch {
	case err == nil:
		return int(h.Status)
	case strings.Contains(err.Error(), "timeout"):
		s.T.Fatal(err)
	}
	return -1
}

// The node checks its certificate files every ten seconds, and reloads changed files without
// SIGHUP.
func TestNodeFollowsCertificates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		change, _ := WithTLS(t, dir)
		s := StartSystem(t, change)
		next := WritePair(t, filepath.Join(dir, "cert"), filepath.Join(dir, "key"))
		s.Eventually("the new certificate is used", func() bool {
			c, err := s.BindTLS("test", next)
			if err == nil {
				c.Close()
			}
			return err == nil
		})
	})
}

// The node must use the same clock to set and to check a message's expiry time. Here the node's
// clock is two hours ahead of the machine's clock. If the node mixed the two clocks, the
// submitted one-time code would expire before it is sent.
func TestNodeHasOneClock(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api := NewDatedAPI(t)
		api.Set(2 * time.Hour)
		s := api.StartNode(t, api.Option)
		c := s.Bind("otp", smpp.Transceiver)
		id := c.MustSubmit(Phone, "您的验证码是4711，5分钟内有效，请勿泄露。")
		if r := c.Receipt(id); r.State != smpp.StateDelivered {
			t.Errorf("receipt state = %v, want delivered", r.State)
		}
	})
}

// neverRead sends requests without reading the responses, until the node closes the connection.
// It returns the start time of the last write. The caller measures write_timeout from that
// time. The earlier writes are excluded because filling the TCP buffers can be slow.
func neverRead(s *System) (silent time.Time) {
	conn := s.ConnectFrom("127.0.0.1")
	// Use a small receive buffer, which fills quickly.
	if err := conn.(*memnet.Conn).SetReadBuffer(64 << 10); err != nil {
		s.T.Fatal(err)
	}
	smpptest.New(s.T, conn).MustBind(smpp.Transmitter, "test", Password)
	link := smpp.AppendHeader(nil, smpp.EnquireLinkID, smpp.StatusOK, 5)
	many := []byte(strings.Repeat(string(link), 4096))
	if err := conn.SetWriteDeadline(time.Now().Add(WaitTimeout)); err != nil {
		s.T.Fatal(err)
	}
	for {
		silent = time.Now()
		if _, err := conn.Write(many); err != nil {
			return silent
		}
		time.Sleep(10 * time.Millisecond) // A write never blocks, so the node would get no time.
	}
}
