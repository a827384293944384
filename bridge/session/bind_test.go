package session

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// clientCert returns a TLS connection state with a client certificate for these names.
func clientCert(verified bool, cn string, dns ...string) *tls.ConnectionState {
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: cn}, DNSNames: dns}
	state := &tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	if verified {
		state.VerifiedChains = [][]*x509.Certificate{{leaf}}
	}
	return state
}

// TestWhoMayBind covers the reasons for refusing a bind. For each reason, it checks the
// command_status and the metric label.
func TestWhoMayBind(t *testing.T) {
	const near, far = "192.0.2.7", "198.51.100.7"
	tests := []struct {
		name, account, from string
		typ                 smpp.BindType
		tls                 *tls.ConnectionState
		password            string
		want                smpp.Status
		reason              string
	}{
		{"any", "any", far, smpp.Transceiver, nil, rigPassword, smpp.StatusOK, ""},
		{"unknown", "nobody", far, smpp.Transceiver, nil, rigPassword, smpp.StatusInvSysID, "unknown_account"},
		{"wrong password", "any", far, smpp.Transceiver, nil, "wrong", smpp.StatusInvPaswd, "password"},
		{"near", "near", near, smpp.Transceiver, nil, rigPassword, smpp.StatusOK, ""},
		{"allowed address, IPv4-mapped IPv6", "near", "::ffff:192.0.2.9", smpp.Transceiver, nil, rigPassword, smpp.StatusOK, ""},
		{"allowed address, IPv6", "near", "2001:db8:1:2::3", smpp.Transceiver, nil, rigPassword, smpp.StatusOK, ""},
		{"far", "near", far, smpp.Transceiver, nil, rigPassword, smpp.StatusBindFail, "address"},
		{"forbidden address, IPv6", "near", "2001:db8:2::3", smpp.Transceiver, nil, rigPassword, smpp.StatusBindFail, "address"},
		{"address is checked before the password", "near", far, smpp.Transceiver, nil, "wrong", smpp.StatusBindFail, "address"},
		{"allowed type", "receiver", far, smpp.Receiver, nil, rigPassword, smpp.StatusOK, ""},
		{"other type", "receiver", far, smpp.Transceiver, nil, rigPassword, smpp.StatusBindFail, "type"},
		{"TLS", "tls", far, smpp.Transmitter, &tls.ConnectionState{}, rigPassword, smpp.StatusOK, ""},
		{"no TLS", "tls", far, smpp.Transmitter, nil, rigPassword, smpp.StatusBindFail, "tls"},
		{"certificate wanted, no TLS", "cert", far, smpp.Transmitter, nil, rigPassword, smpp.StatusBindFail, "tls"},
		{"no certificate", "cert", far, smpp.Transmitter, &tls.ConnectionState{}, rigPassword, smpp.StatusBindFail, "certificate"},
		{"certificate not verified", "cert", far, smpp.Transmitter, clientCert(false, "x"), rigPassword, smpp.StatusBindFail, "certificate"},
		{"any certificate", "cert", far, smpp.Transmitter, clientCert(true, "x"), rigPassword, smpp.StatusOK, ""},
		{"certificate by CN", "named", far, smpp.Transmitter, clientCert(true, "Bank Core"), rigPassword, smpp.StatusOK, ""},
		{"certificate by DNS name", "named", far, smpp.Transmitter, clientCert(true, "", "x", "CORE.bank.example"), rigPassword, smpp.StatusOK, ""},
		{"other certificate", "named", far, smpp.Transmitter, clientCert(true, "x", "bank.example"), rigPassword, smpp.StatusBindFail, "certificate"},
	}
	inRig(t, func(t *testing.T, r *rig) {
		for _, tt := range tests {
			before := r.refusals(tt.reason)
			e := r.fromTLS(tt.from, tt.tls)
			if got := e.Bind(tt.typ, tt.account, tt.password); got != tt.want {
				t.Errorf("%s: bind status = %v, want %v", tt.name, got, tt.want)
			}
			if tt.reason != "" && r.refusals(tt.reason) != before+1 {
				t.Errorf("%s: the refusal counter for reason %s did not increase by 1", tt.name, tt.reason)
			}
			e.Close()
		}
		none := policy.NewCurrent(statetest.NewNode(t), policy.Hooks{}, nil)
		if err := none.Reload(); err != nil {
			t.Fatal(err)
		}
		r.Registry.policy = none
		if got := r.from(far).Bind(smpp.Receiver, "any", rigPassword); got != smpp.StatusSysErr || r.refusals("no_policy") != 1 {
			t.Errorf("without a policy: got %v, want ESME_RSYSERR", got)
		}
	})
}

// TestBindsSayWhoReceives checks the flag Receives in the stored record of a bind. It must be
// true only for receivers and transceivers. The cluster uses the flag to choose the node that
// delivers receipts.
func TestBindsSayWhoReceives(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for typ, want := range map[smpp.BindType]bool{smpp.Transmitter: false, smpp.Receiver: true, smpp.Transceiver: true} {
			e := r.bind("192.0.2.7", "any", typ)
			binds := r.node.Store.Binds("any")
			if len(binds) != 1 || binds[0].Receives != want {
				t.Errorf("%v: bind records = %+v, want one record with Receives = %v", typ, binds, want)
			}
			e.Close()
			pass(time.Second)
		}
	})
}

// A session must follow the settings of its ESME account. The test covers the enquire_link
// timers and error_body, which controls whether an error response has a body.
func TestSessionAsThePolicySays(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.from("192.0.2.7")
		e.MustBind(smpp.Transceiver, "quirks", rigPassword)
		began := time.Now()
		e.Expect(smpp.EnquireLinkID)
		if took := time.Since(began); took < 2*time.Second || took > 3*time.Second {
			t.Errorf("the first enquire_link came after %v, want 2 s", took)
		}
		e.Expect(smpp.EnquireLinkID)
		if took := time.Since(began); took < 5*time.Second || took > 6*time.Second {
			t.Errorf("the second enquire_link came after %v, want 5 s", took)
		}
		e.submit("")
		h, _ := e.Expect(smpp.SubmitSMRespID)
		if h.Status == smpp.StatusOK || h.Length != smpp.HeaderLen {
			t.Errorf("response status = %v, length = %d; want an error status and length 16", h.Status, h.Length)
		}
	})
}

// TestNewPolicyEndsSessions changes the account settings so that some existing sessions are no
// longer allowed. Only those sessions must get an unbind.
func TestNewPolicyEndsSessions(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		removed := r.bind("192.0.2.7", "any", smpp.Transceiver)
		moved := r.bind("192.0.2.7", "near", smpp.Transceiver)
		stays := r.bind("192.0.2.200", "near", smpp.Transceiver)
		typed := r.bind("192.0.2.7", "two", smpp.Transmitter)
		plain := r.bind("192.0.2.7", "quirks", smpp.Transceiver)
		r.putPolicy(strings.NewReplacer(
			"system_id: any", "system_id: other",
			"192.0.2.0/24", "192.0.2.128/25",
			"binds: 2", "binds: 2, bind: {types: [receiver]}",
			"error_body: none", "bind: {tls: required}",
		).Replace(rigPolicy))
		for name, e := range map[string]*esme{"removed": removed, "moved": moved, "type": typed, "plain": plain} {
			h, _ := e.Expect(smpp.UnbindID)
			e.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
			e.ExpectClosed()
			t.Log(name, "ended")
		}
		pass(time.Second)
		stays.accepted("hello")
		if got := r.node.Store.Figures().Binds; got != 1 {
			t.Errorf("%d binds are left, want 1", got)
		}
	})
}

// In this test, a new policy forbids the client's IP address while the cluster is still storing
// the bind. The bind must fail.
func TestPolicyChangesWhileBinding(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		passed, open := r.gate()
		r.hold(passed)
		e := r.from("192.0.2.7")
		e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "near", Password: rigPassword, InterfaceVersion: 0x34})
		pass(time.Second)
		r.cluster.Decide(nil)
		r.putPolicy(strings.Replace(rigPolicy, "192.0.2.0/24", "192.0.2.128/25", 1))
		pass(time.Second)
		open()
		if h, _ := e.Expect(smpp.BindTransceiverRespID); h.Status == smpp.StatusOK {
			t.Error("the bind succeeded from a forbidden address")
		}
		e.ExpectClosed()
		pass(time.Second)
		if got := r.node.Store.Figures().Binds; got != 0 {
			t.Errorf("%d binds are left, want 0", got)
		}
	})
}

// hold delays the store command BindOpen, which records a bind, until the given channel is
// closed.
func (r *rig) hold(passed <-chan struct{}) {
	r.cluster.Decide(func(c store.Command) statetest.Fate {
		if _, ok := c.(*store.BindOpen); ok {
			<-passed
		}
		return statetest.Applied
	})
}

// TestRefusedBindAndLockoutMetrics checks the metrics for refused binds and lockouts. Each time
// series must be well formed, and must exist even while its value is 0.
func TestRefusedBindAndLockoutMetrics(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for i := range 5 {
			r.from("192.0.2.7").Bind(smpp.Receiver, "any", wrongPassword(i))
		}
		problems, err := testutil.GatherAndLint(r.gatherer)
		if err != nil || len(problems) > 0 {
			t.Errorf("metric lint problems: %v (%v)", problems, err)
		}
		want := `
# HELP smppbridge_bridge_lockouts Active lockouts caused by wrong passwords on this node.
# TYPE smppbridge_bridge_lockouts gauge
smppbridge_bridge_lockouts{by="account"} 0
smppbridge_bridge_lockouts{by="address"} 0
smppbridge_bridge_lockouts{by="pair"} 1
# HELP smppbridge_bridge_sessions_replaced_total Unresponsive sessions that were closed to make room for a new bind of the same account.
# TYPE smppbridge_bridge_sessions_replaced_total counter
smppbridge_bridge_sessions_replaced_total 0
`
		if err := testutil.GatherAndCompare(r.gatherer, strings.NewReader(want), "smppbridge_bridge_lockouts",
			"smppbridge_bridge_sessions_replaced_total"); err != nil {
			t.Error(err)
		}
		if got, err := testutil.GatherAndCount(r.gatherer, "smppbridge_bridge_binds_refused_total"); err != nil || got != len(policy.RefusalReasons) {
			t.Errorf("binds_refused_total has %d time series, want %d", got, len(policy.RefusalReasons))
		}
	})
}

// TestRefusedBindsAreLoggedOnce sends the same invalid binds many times. The node logs the
// first refusal of each kind. After that, it logs only the number of repeats, once a minute.
func TestRefusedBindsAreLoggedOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for range 30 {
			r.bindFrom("192.0.2.7", "near", "wrong")
			r.bindFrom("198.51.100.7", "near", "wrong")
			r.bindFrom("198.51.100.8", "4711", "wrong")
		}
		pass(2 * time.Minute)
		var lines []string
		for line := range strings.Lines(r.logs.String()) {
			if strings.Contains(line, "bind refused\"") && !strings.Contains(line, "level=DEBUG") {
				_, line, _ = strings.Cut(strings.TrimSpace(line), "msg=")
				lines = append(lines, line)
			}
		}
		for _, want := range []string{
			`"account's bind refused" system_id=near remote=192.0.2.7 reason=password err=`,
			`"account's bind refused" system_id=near remote=192.0.2.7 reason=password more=29`,
			`"account's bind refused" system_id=near remote=198.51.100.7 reason=address more=29`,
			`"unknown account's bind refused" remote=198.51.100.8 reason=unknown_account more=24`,
			`"unknown account's bind refused" remote=198.51.100.8 reason=address_locked more=4`,
		} {
			if !strings.Contains(strings.Join(lines, "\n"), want) {
				t.Errorf("not logged: %s", want)
			}
		}
		if len(lines) != 8 {
			t.Errorf("log lines = %d, want 8:\n%s", len(lines), strings.Join(lines, "\n"))
		}
	})
}
