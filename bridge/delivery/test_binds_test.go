package delivery

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/session"
	"smppbridge/smpp"
	"smppbridge/store"
)

// bindTest opens a test bind, and returns the origin of its messages.
func (r *rig) bindTest() (*esme, store.Origin) {
	r.t.Helper()
	conn, frames := r.bind(&smpp.Bind{Type: smpp.Transceiver, SystemID: "any", Password: rigPassword, SystemType: session.TestSystemType, InterfaceVersion: 0x34})
	e := &esme{t: r.t, conn: conn, heard: make(map[string]int)}
	go e.read(frames) // The goroutine ends when the connection closes.
	origin := store.Origin{Node: r.node.ID, Incarnation: r.node.Incarnation.Load()}
	for _, s := range r.sessions.All() {
		origin.Session = max(origin.Session, s.ID())
	}
	return e, origin
}

func (r *rig) counted(result string) float64 {
	return testutil.ToFloat64(r.metrics.receipts.WithLabelValues(result))
}

func TestTestBindGetsOnlyItsOwnReceipt(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const backlog = mailboxCapacity + 10
		r.queue("any", backlog)
		test, origin := r.bindTest()
		r.queueFrom(origin, "any", 1)
		pass(time.Second)
		if got, left := test.receipts(), len(r.outbox("any")); got != 1 || left != backlog {
			t.Errorf("the test bind got %d receipts and %d still wait, want 1 and %d", got, left, backlog)
		}
		if got := r.counted("delivered"); got != 1 {
			t.Errorf("%v receipts count as delivered, want 1", got)
		}
		if len(candidates(r.node.Store.Binds("any"))) > 0 {
			t.Error("the test bind makes its node an owner of the client's entries")
		}
	})
}

func TestClientGetsNoReceiptOfATest(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		client := r.receive("any", 0)
		test, origin := r.bindTest()
		ref := sessionRef{origin.Incarnation, origin.Session}
		if written, _ := r.writtenBySession(ref, 0); written != 0 {
			t.Error("another node may deliver the receipt of an open test bind")
		}
		test.conn.Close()
		pass(time.Minute)
		r.queueFrom(origin, "any", 1)
		pass(time.Second)
		if got, left := client.receipts(), len(r.outbox("any")); got != 0 || left != 0 {
			t.Errorf("the client got %d receipts and %d still wait, want none", got, left)
		}
		if refused, delivered := r.counted("refused"), r.counted("delivered"); refused+delivered != 0 {
			t.Errorf("%v receipts count as refused and %v as delivered, want none", refused, delivered)
		}
		if written, _ := r.writtenBySession(ref, 0); written != 1 {
			t.Error("other nodes still wait for an ended test bind")
		}
		first := store.Receipt{Origin: origin, Number: 7, Seq: 7}
		again := first
		again.Seq++
		if r.tests.claim(&first) == nil || r.tests.claim(&again) != nil {
			t.Error("want the first receipt of a message for the test, and a redelivered one for the client")
		}
	})
}

// Each process counts its sessions from the start, so a client's session can have had the id of
// a test bind.
func TestTestBindClaimsOnlyReceiptsOfThisProcess(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		_, own := r.bindTest()
		pass(0)
		otherNode, beforeRestart := own, own
		otherNode.Node = "n2"
		beforeRestart.Incarnation--
		for _, tt := range []struct {
			name   string
			origin store.Origin
			want   bool
		}{
			{"the test bind", own, true},
			{"another node", otherNode, false},
			{"this node before a restart", beforeRestart, false},
			{"a phone", store.Origin{}, false},
		} {
			if got := r.tests.claim(&store.Receipt{Origin: tt.origin}) != nil; got != tt.want {
				t.Errorf("a message from %s: claimed = %t, want %t", tt.name, got, tt.want)
			}
		}
	})
}

func TestOtherNodesWaitBrieflyAfterATestBindEnds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		test, origin := r.bindTest()
		test.conn.Close()
		pass(holdOtherNodesFor - time.Second)
		if !r.tests.holdsOtherNodes(origin.Session) {
			t.Error("other nodes may deliver the receipts of a test bind that has just ended")
		}
		if r.tests.holdsOtherNodes(origin.Session + 1) {
			t.Error("other nodes must wait for a session that is no test bind")
		}
	})
}
