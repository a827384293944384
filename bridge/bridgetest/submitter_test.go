package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/store"
)

// bindAs binds with a system_type.
func (r *rig) bindAs(account, systemType string, typ smpp.BindType) *esme {
	r.t.Helper()
	e := r.dial()
	e.Send(&smpp.Bind{Type: typ, SystemID: account, Password: rigPassword, SystemType: systemType, InterfaceVersion: 0x34})
	if h, _ := e.Next(); h.Status != smpp.StatusOK {
		r.t.Fatalf("bind status = %v, want ESME_ROK", h.Status)
	}
	return e
}

// sentMany submits n messages and waits until they are sent.
func (e *esme) sentMany(n int) (list []store.Number) {
	for i := range n {
		list = append(list, e.accepted(fmt.Sprint("hello ", i)))
	}
	pass(time.Second)
	return list
}

func (r *rig) reportEach(list []store.Number) {
	for _, n := range list {
		r.report(n)
	}
}

// takesExactly reads and acknowledges the receipts for the given messages. The receipts must
// arrive in order and within 5 s. A longer delay would mean that the node tried another bind
// first.
func (e *esme) takesExactly(list []store.Number) {
	e.r.t.Helper()
	began := time.Now()
	for _, n := range list {
		if got := e.take(smpp.StatusOK).MessageID; got != n.String() || time.Since(began) > 5*time.Second {
			e.r.t.Fatalf("got the receipt for %s after %v, want %s within 5 s", got, time.Since(began), n)
		}
	}
}

// TestReceiptGoesToItsBind checks that a receipt goes to the bind that submitted the message.
// If that bind's window is full, the receipt waits. Receipts for other binds are not delayed.
func TestReceiptGoesToItsBind(t *testing.T) {
	for _, nodes := range [][2]int{{1, 1}, {2, 3}} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			inFleet(t, nodes[1], func(t *testing.T, f *fleet) {
				a, b := f.at(nodes[0]).bind("one", smpp.Transceiver), f.at(nodes[1]).bind("one", smpp.Transceiver)
				ofA, ofB := a.sentMany(8), b.sentMany(8)
				f.at(1).reportEach(ofA)
				f.at(1).reportEach(ofB)
				b.takesExactly(ofB)
				a.takesExactly(ofA)
			})
		})
	}
}

// Two clients share an ESME account, and the bridge tells them apart by system_type. If a
// client submits on a transmitter, the receipts must go to that client's receiver. If a
// transceiver reconnects, the receipts must go to the new session.
func TestReceiptGoesToItsClient(t *testing.T) {
	for from, to := range map[smpp.BindType]smpp.BindType{smpp.Transmitter: smpp.Receiver, smpp.Transceiver: smpp.Transceiver} {
		t.Run(fmt.Sprint(from), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.bindAs("one", "shop", to)
				e := r.bindAs("one", "bank", from)
				list := e.sentMany(6)
				if from == to {
					e.Close()
					pass(time.Second)
				}
				e = r.bindAs("one", "bank", to)
				r.reportEach(list)
				e.takesExactly(list)
			})
		})
	}
}

// The parts of a long message are submitted on two binds. Each part's receipt must go to the
// bind that submitted that part.
func TestReceiptsOfPartsGoToTheirBinds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		a, b := r.bind("any", smpp.Transceiver), r.bind("any", smpp.Transceiver)
		var parts []store.Number
		for i, e := range []*esme{a, a, b, b} {
			parts = append(parts, e.accepted("hello", func(m *smpp.SubmitSM) {
				m.ESMClass = smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 4, Seq: uint8(i + 1)}.AppendUDH(nil)) + m.ShortMessage
			}))
		}
		pass(time.Second)
		r.report(r.status(parts[0]).Whole)
		a.takesExactly(parts[:2])
		b.takesExactly(parts[2:])
	})
}

// An ESME submits messages but does not acknowledge the receipts. These receipts must then go
// to another bind, which may be on another node. Once the ESME responds again, it must get the
// receipts for its new messages.
func TestReceiptsLeaveASilentBind(t *testing.T) {
	for _, node := range []int{1, 3} {
		t.Run(fmt.Sprint(node), func(t *testing.T) {
			inLedger(t, node, func(t *testing.T, f *fleet, l *ledger) {
				const n = 6
				e := f.at(1).bind("any", smpp.Transceiver)
				l.terminal(f.at(node), "any", takesAll)
				f.at(1).reportEach(e.sentMany(n))
				for range n {
					e.receipt()
				}
				pass(smpp.DefaultResponseTimeout + 3*time.Second)
				l.once(n)
				pass(70 * time.Second) // wait until the node retries the first bind
				for range n {
					e.takesExactly([]store.Number{e.delivered("hello")})
				}
			}, func(c *bridge.Config) { c.Session.EnquireLink = time.Hour })
		})
	}
}

// A receipt normally goes to the bind that submitted the message. With the setting
// receipt.any_bind, receipts are spread over the account's binds on all nodes. Turning the
// setting on must also affect sessions that are already bound.
func TestAnyBindTakesTurns(t *testing.T) {
	inLedger(t, 2, func(t *testing.T, f *fleet, l *ledger) {
		const n = 40
		e := f.at(1).bind("any", smpp.Transceiver)
		l.terminal(f.at(1), "any", takesAll)
		l.terminal(f.at(2), "any", takesAll)
		list := e.sentMany(n)
		f.putPolicy(strings.Replace(promisePolicy, "system_id: any,", "system_id: any, receipt: {any_bind: true},", 1))
		pass(time.Second)
		f.at(1).reportEach(list)
		pass(time.Second)
		if here, there := l.at(f.at(1)), l.at(f.at(2)); here < n/8 || there < n/4 {
			t.Errorf("the receivers on n1 and n2 got %d and %d of %d receipts, want about 25%% and 50%%", here, there, n)
		}
	})
}
