package upstream

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Send passes the ESME's original text and fields to the upstream message centre. The centre's
// message_id is returned as part of Answer.BizID.
func TestOriginalText(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		c := call("o1", testText)
		o := c.Recipients[0].Original
		o.ServiceType, o.Priority, o.ProtocolID = "VMN", 2, 0x40
		o.Expires = time.Date(2030, 1, 2, 3, 4, 5, 0, time.FixedZone("", 8*3600))
		a := r.Send(context.Background(), c)
		if a.Kind != store.OutcomeAccepted || a.BizID != "acct/m1" || a.Code != codeOK {
			t.Fatalf("answer = %+v, want accepted with BizID acct/m1", a)
		}
		want := smpp.SubmitSM{
			ServiceType: "VMN", SourceAddrTON: 3, SourceAddrNPI: 1, SourceAddr: "10690001",
			DestAddrTON: 1, DestAddrNPI: 1, DestinationAddr: "8613912345678", ProtocolID: 0x40, PriorityFlag: 2,
			ValidityPeriod: "300101190405000+", RegisteredDelivery: 1, ShortMessage: testText,
		}
		if got := r.centre.got(); len(got) != 1 || *got[0] != want {
			t.Errorf("got  %+v\nwant %+v", got[0], want)
		}
		b := r.centre.binds[0]
		if b.Type != smpp.Transceiver || b.SystemID != "esme" || b.Password != testPassword || b.InterfaceVersion != 0x34 {
			t.Errorf("unexpected bind: type = %v, system_id = %q, version = %#x", b.Type, b.SystemID, b.InterfaceVersion)
		}
	})
}

// An error status proves that the message centre did not accept the message. So the outcome
// must be OutcomeRetry or OutcomeRejected, never OutcomeUncertain.
func TestStatuses(t *testing.T) {
	tests := []struct {
		status    smpp.Status
		kind      store.OutcomeKind
		code, err string
		blames    string
	}{
		{smpp.StatusThrottled, store.OutcomeRetry, "ESME_RTHROTTLED", "096", "throttled"},
		{smpp.StatusMsgQFul, store.OutcomeRetry, "ESME_RMSGQFUL", "096", "throttled"},
		{smpp.StatusSysErr, store.OutcomeRetry, "ESME_RSYSERR", "021", "declined"},
		{smpp.StatusInvBndSts, store.OutcomeRetry, "ESME_RINVBNDSTS", "021", "declined"},
		{smpp.StatusProhibited, store.OutcomeRetry, "ESME_RPROHIBITED", "055", "account"},
		{smpp.StatusInvDstAdr, store.OutcomeRejected, "ESME_RINVDSTADR", "033", ""},
		{smpp.StatusInvSrcAdr, store.OutcomeRejected, "ESME_RINVSRCADR", "053", ""},
		{smpp.StatusInvMsgLen, store.OutcomeRejected, "ESME_RINVMSGLEN", "044", ""},
		{smpp.StatusSubmitFail, store.OutcomeRejected, "ESME_RSUBMITFAIL", "199", ""},
		{smpp.StatusUnknownErr, store.OutcomeRejected, "ESME_RUNKNOWNERR", "199", ""},
		{0x0452, store.OutcomeRejected, "other", "199", ""},
	}
	inRig(t, func(t *testing.T, r *rig) {
		for _, tt := range tests {
			r.centre.answersSubmits(func(int) (smpp.Status, string, bool) { return tt.status, "", true })
			a := r.submit("o", testText)
			blames := ""
			switch {
			case a.Throttled:
				blames = "throttled"
			case a.Outage && a.Declined:
				blames = "declined"
			case a.Outage:
				blames = "outage"
			case a.Account:
				blames = "account"
			}
			if a.Kind != tt.kind || a.Code != tt.code || a.Err != tt.err || blames != tt.blames || !a.Whole {
				t.Errorf("%s: answer = %+v, want kind %d, code %s, err %s, flag %q", tt.status, a, tt.kind, tt.code, tt.err, tt.blames)
			}
			if a.Said != tt.status.String() {
				t.Errorf("%s: Answer.Said = %q, want the name of the status", tt.status, a.Said)
			}
		}
	})
}

// A generic_nack counts as the response to a submit_sm.
func TestNackIsAnAnswer(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
			_, ok := p.(*smpp.SubmitSM)
			if ok {
				w.send(smpp.StatusThrottled, h.Sequence, new(smpp.GenericNack))
			}
			return ok
		})
		if a := r.submit("o", testText); a.Kind != store.OutcomeRetry || !a.Throttled {
			t.Errorf("answer = %+v, want a retry with Throttled set", a)
		}
	})
}

// If a submit_sm times out, its outcome is reported as uncertain. A late response then provides
// the real outcome.
func TestUnansweredIsUncertain(t *testing.T) {
	for _, tt := range []struct {
		name   string
		status smpp.Status
		want   store.OutcomeKind
	}{
		{"accepted late", smpp.StatusOK, store.OutcomeAccepted},
		{"throttled late", smpp.StatusThrottled, store.OutcomeRetry},
		{"refused late", smpp.StatusInvDstAdr, store.OutcomeRejected},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				var late func()
				r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
					_, ok := p.(*smpp.SubmitSM)
					if ok {
						late = func() { w.send(tt.status, h.Sequence, &smpp.SubmitSMResp{MessageID: "17"}) }
					}
					return ok
				})
				start := time.Now()
				a := r.submit("out-1", testText)
				if a.Kind != store.OutcomeUncertain || a.Code != codeTimeout || !a.Outage || time.Since(start) != 3*time.Second {
					t.Fatalf("duration = %v, answer = %+v; want 3s and an uncertain timeout", time.Since(start), a)
				}
				if len(r.centre.got()) != 1 {
					t.Fatalf("%d submits, want 1", len(r.centre.got()))
				}
				synctest.Wait()
				late()
				pass(time.Second)
				got, ok := r.sink.settled["out-1"]
				if !ok || got.Kind != tt.want || tt.want == store.OutcomeAccepted && got.BizID != "acct/17" {
					t.Errorf("late answer = %+v, found = %v; want kind %d", got, ok, tt.want)
				}
			})
		})
	}
}

// If the connection ends before the submit_sm_resp, the outcome is uncertain. Later messages
// are sent over a new bind.
func TestLostConnection(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.centre.does(func(w *wire, _ smpp.Header, p smpp.PDU) bool {
			_, ok := p.(*smpp.SubmitSM)
			if ok {
				w.Close()
			}
			return ok
		})
		if a := r.submit("o1", testText); a.Kind != store.OutcomeUncertain || a.Code != codeLost || !a.Outage {
			t.Errorf("answer = %+v, want an uncertain outcome with code connection_lost", a)
		}
		if a := r.submit("o2", testText); a.Kind != store.OutcomeRetry || a.Code != codeNotBound || !a.Outage {
			t.Errorf("while there is no bind: got %+v, want a retry", a)
		}
		r.centre.does(nil)
		pass(time.Second)
		if a := r.submit("o3", testText); a.Kind != store.OutcomeAccepted {
			t.Errorf("after the connection is back: got %+v, want accepted", a)
		}
	})
}

// faultyConn fails while writing a submit_sm. Its field "after" says how many bytes to write
// before the error. The value -1 means the whole PDU.
type faultyConn struct {
	net.Conn
	after int
}

var errWire = errors.New("wire cut")

func (c *faultyConn) Write(b []byte) (int, error) {
	if len(b) < 8 || b[7] != byte(smpp.SubmitSMID) {
		return c.Conn.Write(b)
	}
	if c.after == 0 {
		return 0, errWire
	}
	if c.after > 0 {
		b = b[:c.after]
	}
	n, err := c.Conn.Write(b)
	if err == nil {
		err = errWire
	}
	return n, err
}

// After a write error, a partly written submit_sm can be retried. If the whole PDU was written,
// the outcome is uncertain.
func TestWriteFails(t *testing.T) {
	for _, tt := range []struct {
		name  string
		after int
		kind  store.OutcomeKind
		code  string
	}{
		{"fails", 0, store.OutcomeRetry, codeNotBound},
		{"fails half-way", 20, store.OutcomeRetry, codeNotBound},
		{"fails after the whole PDU", -1, store.OutcomeUncertain, codeLost},
	} {
		t.Run(tt.name, func(t *testing.T) {
			broken := func(c *centre) {
				c.answersSubmits(func(int) (smpp.Status, string, bool) { return 0, "", false })
				c.wrap = func(conn net.Conn) net.Conn { return &faultyConn{conn, tt.after} }
			}
			inRigAfter(t, broken, func(t *testing.T, r *rig) {
				if a := r.submit("o1", testText); a.Kind != tt.kind || a.Code != tt.code || !a.Outage {
					t.Errorf("got %+v, want kind %d, code %s", a, tt.kind, tt.code)
				}
			})
		})
	}
}

// Send submits nothing if the deadline Call.Before has passed.
func TestTooLate(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		c := call("o1", testText)
		c.Before = time.Now().Add(-time.Millisecond)
		if a := r.Send(context.Background(), c); a.Kind != store.OutcomeRetry || a.Code != codeTooLate || a.Outage {
			t.Errorf("answer = %+v, want a retry with code too_late", a)
		}
		if n := len(r.centre.got()); n != 0 {
			t.Errorf("%d messages were submitted, want 0", n)
		}
	})
}

// Responses may arrive in any order, and are matched to their submits by sequence_number.
func TestAnswersOutOfOrder(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		var first smpp.Header
		r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
			m, ok := p.(*smpp.SubmitSM)
			switch {
			case !ok:
				return false
			case m.ShortMessage == "first":
				first = h
			default:
				// This deliver_sm has the same sequence_number as the first submit_sm. The
				// client must not mistake the deliver_sm for a response.
				w.send(smpp.StatusOK, first.Sequence, &smpp.DeliverSM{ESMClass: smpp.ESMClassReceipt,
					ShortMessage: "id:x stat:DELIVRD err:000", SourceAddr: testPhone})
				w.send(smpp.StatusOK, h.Sequence, &smpp.SubmitSMResp{MessageID: "of second"})
				w.send(smpp.StatusOK, first.Sequence, &smpp.SubmitSMResp{MessageID: "of first"})
				w.send(smpp.StatusOK, first.Sequence, &smpp.SubmitSMResp{MessageID: "again"})
			}
			return true
		})
		answers := make(chan provider.Answer, 1)
		go func() { answers <- r.submit("o1", "first") }()
		synctest.Wait()
		if a := r.submit("o2", "second"); a.BizID != "acct/of second" {
			t.Errorf("second call: wrong BizID in %+v", a)
		}
		if a := <-answers; a.BizID != "acct/of first" {
			t.Errorf("first call: wrong BizID in %+v", a)
		}
		pass(time.Second)
		if n := len(r.sink.reports); n != 1 {
			t.Errorf("got %d delivery reports, want 1", n)
		}
	})
}
