package providertest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/bridge/provider/upstream"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// upstreamPolicy sends messages through an upstream SMPP message centre. The Alibaba Cloud
// simulator is the fallback route.
const upstreamPolicy = `
signatures: [阿里云测试]
classes:
  notice: {validity: 1h, on_uncertain: resend, resend_after: 1s}
templates:
  - {code: SMS_100000003, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 1000}}}
routes:
  - {name: centre, kind: smpp, endpoint: "CENTRE", credentials: centre, qps: 1000, workers: 32, timeout: 5s, smpp: {tls: TLS, long: LONG}}
  - {name: sim, endpoint: "ENDPOINT", plain: true, qps: 1000, timeout: 5s, priority: 1}
accounts:
  - {system_id: test, password_hash: "HASH", binds: 5, sign_name: 阿里云测试}
  - {system_id: bound, password_hash: "HASH", sign_name: 阿里云测试, route: centre}
`

// A chain holds two nodes. The first node uses the second node as its upstream message centre.
type chain struct{ node, centre *System }

// startChain starts both nodes. The first node binds to the message centre with the given
// account.
func startChain(t *testing.T, account string, secure bool, long string) *chain {
	t.Helper()
	dir := t.TempDir()
	change, _ := WithTLS(t, dir)
	centre := StartSystem(t, change, func(o *node.Options) { o.SMPP.Listen = FreeAddr(t) }) // Choose a port that stays free while the centre restarts.
	addr, ca := centre.SMPPAddr.String(), ""
	if secure {
		addr = strings.Replace(centre.SMPPTLSAddr.String(), "127.0.0.1", "localhost", 1)
		ca = filepath.Join(dir, "cert")
	}
	file := filepath.Join(dir, "login")
	Write(t, file, "system_id: "+account+"\npassword: "+Password+"\n")
	login, err := upstream.FromFile(file, ca)
	if err != nil {
		t.Fatal(err)
	}
	sim, api := NewSimulator(t)
	front := NewSystem(t, sim, api, func(o *node.Options) {
		o.Logins = map[string]*upstream.Credentials{"centre": login}
		o.Policy = []byte(strings.NewReplacer("CENTRE", addr, "ENDPOINT", api, "HASH", HashOf(t, Password),
			"TLS", fmt.Sprint(secure), "LONG", long).Replace(upstreamPolicy))
	})
	front.Start()
	front.EndWithTest()
	return &chain{front, centre}
}

// The node sends messages through an upstream message centre, which assigns its own ids. The
// ESME's receipts must still have the message_id that the node assigned.
func TestByAnotherCentre(t *testing.T) {
	for _, tt := range []struct {
		secure bool
		long   string
	}{{false, configs.LongParts}, {true, configs.LongPayload}} {
		RunInFakeTime(t, fmt.Sprintf("tls %v, long texts in %s", tt.secure, tt.long), func(t *testing.T) {
			c := startChain(t, "test", tt.secure, tt.long)
			e := c.node.Bind("test", smpp.Transceiver)
			for _, text := range []string{"private hello", "您的快递已到", strings.Repeat("很长的通知", 60)} {
				var ids []string
				if len(text) < 200 {
					ids = append(ids, e.MustSubmit("13912345678", text))
				} else {
					ids = append(ids, e.MustSubmit("13912345678", "", WithPayload(t, text)))
				}
				for _, id := range ids {
					r := e.Receipt(id)
					Want(t, "receipt state", r.State, smpp.StateDelivered)
					Want(t, "source_addr", r.PDU.SourceAddr, "13912345678")
				}
			}
			Want(t, "SMS sent through the message centre", c.centre.SMSCount(Phone), 3)
			Want(t, "SMS sent through the fallback route", c.node.SMSCount(Phone), 0)
		})
	}
}

// While the message centre is down, messages use the fallback route. The account "bound" may
// use only the centre, so its messages wait. When the centre is back, both accounts use it
// again.
func TestCentreIsAway(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		c := startChain(t, "test", false, configs.LongParts)
		e, only := c.node.Bind("test", smpp.Transceiver), c.node.Bind("bound", smpp.Transceiver)
		Want(t, "receipt state before the outage", e.Receipt(e.MustSubmit("13912345678", "one")).State, smpp.StateDelivered)
		Want(t, "SMS sent through the message centre", c.centre.SMSCount(Phone), 1)
		addr := c.centre.SMPPAddr.String()
		c.centre.HangUp()
		c.centre.Stop()
		for range 3 {
			Want(t, "receipt state during the outage", e.Receipt(e.MustSubmit("13912345678", "two")).State, smpp.StateDelivered)
		}
		Want(t, "SMS sent through the fallback route", c.node.SMSCount(Phone), 3)
		waits := only.MustSubmit("13912345678", "three")
		c.centre.Opts.SMPP.Listen = addr
		c.centre.Start()
		Want(t, "receipt state after the outage", only.Receipt(waits).State, smpp.StateDelivered)
		c.node.Eventually("messages use the message centre again", func() bool {
			before := c.centre.SMSCount(Phone)
			e.Receipt(e.MustSubmit("13912345678", "four"))
			return c.centre.SMSCount(Phone) > before
		})
	})
}

// If the message centre returns a permanent error, the node rejects the message and tries no
// other route.
func TestCentreRefuses(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		c := startChain(t, "otp", false, configs.LongParts)
		e := c.node.Bind("test", smpp.Transceiver)
		// The node binds to the centre as "otp". That account may send only one-time codes.
		id := e.MustSubmit("13912345678", "private hello")
		r := e.Receipt(id)
		Want(t, "receipt state", r.State, smpp.StateRejected)
		Want(t, "err field of the receipt", r.Err, "031")
		Want(t, "SMS sent", c.centre.SMSCount(Phone)+c.node.SMSCount(Phone), 0)
	})
}

// Only the leader binds to the message centre. After a leader change, the new leader sends the
// messages and receives their receipts.
func TestBindsWithTheLeader(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		change, _ := WithTLS(t, t.TempDir())
		centre := StartSystem(t, change)
		file := filepath.Join(t.TempDir(), "login")
		Write(t, file, "test\n"+Password+"\n")
		login, err := upstream.FromFile(file, "")
		if err != nil {
			t.Fatal(err)
		}
		f := StartThree(t, func(o *node.Options) {
			o.Logins = map[string]*upstream.Credentials{"centre": login}
			o.Policy = []byte(strings.NewReplacer("CENTRE", centre.SMPPAddr.String(), "ENDPOINT", "127.0.0.1:1", "HASH", HashOf(t, Password),
				"TLS", "false", "LONG", "parts").Replace(upstreamPolicy))
		})
		leader, other := f.Leader()
		e := other.Bind("bound", smpp.Transceiver)
		Want(t, "state of the message before the handover", e.Receipt(e.MustSubmit("13912345678", "one")).State, smpp.StateDelivered)
		bound := func() int { return len(centre.Store.Binds("test")) }
		Want(t, "binds", bound(), 1)
		f.HandOver()
		leader.Eventually("the new leader is bound, and the old one is not", func() bool {
			next, _ := f.Leader() // The centre's count alone can still be that of the old bind.
			return next.Upstream.Bound("centre") && !leader.Upstream.Bound("centre") && bound() == 1
		})
		id := e.MustSubmit("13912345678", "two")
		Want(t, "state of the message after the handover", e.Receipt(id).State, smpp.StateDelivered)
		n, err := store.ParseNumber(id)
		if err != nil {
			t.Fatal(err)
		}
		if _, st, err := other.Store.Lookup(n); err != nil || st.Tries != 1 {
			t.Errorf("attempts = %d, error = %v; want 1", st.Tries, err)
		}
		Want(t, "SMS sent", centre.SMSCount(Phone), 2)
	})
}
