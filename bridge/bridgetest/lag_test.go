package bridgetest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestOperationsWaitForTheLeader checks that a lagging node catches up before it handles
// query_sm, cancel_sm or replace_sm.
func TestOperationsWaitForTheLeader(t *testing.T) {
	text := "good bye"
	tests := []struct {
		name string
		ask  func(store.Number) smpp.PDU
		want smpp.Status
	}{
		{"query_sm", func(n store.Number) smpp.PDU { return &smpp.QuerySM{MessageID: n.String()} }, smpp.StatusOK},
		{"cancel_sm", func(n store.Number) smpp.PDU { return &smpp.CancelSM{MessageID: n.String()} }, smpp.StatusOK},
		{"cancel_sm by address", func(store.Number) smpp.PDU {
			return &smpp.CancelSM{SourceAddr: submitSM("").SourceAddr, DestinationAddr: submitSM("").DestinationAddr}
		}, smpp.StatusOK},
		{"replace_sm", func(n store.Number) smpp.PDU {
			return &smpp.ReplaceSM{MessageID: n.String(), SourceAddr: submitSM("").SourceAddr, ShortMessage: text}
		}, smpp.StatusOK},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				lags := f.at(3).bind("any", smpp.Transmitter)
				f.at(3).hold()
				n := f.at(2).bind("any", smpp.Transmitter).accepted("hello", inAnHour)
				p := tt.ask(n)
				lags.Send(p)
				pass(time.Second)
				f.at(3).release()
				id, _ := p.CommandID().Response()
				if h, _ := lags.Expect(id); h.Status != tt.want {
					t.Errorf("response status = %v, want %v", h.Status, tt.want)
				}
			})
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				cut := f.at(3).bind("any", smpp.Transmitter)
				n := cut.accepted("hello", inAnHour)
				f.at(3).cut(refused)
				if got, _ := cut.ask(tt.ask(n)); got != smpp.StatusSysErr {
					t.Errorf("on a node that is cut off: response status = %v, want ESME_RSYSERR", got)
				}
			})
		})
	}
}

// In TestLaggingNodeWaitsForTheOperationResult, the cluster commits the command for a cancel_sm or
// replace_sm. The proposing node does not get the result, and its store lags. The node retries
// once. It must then stop proposing and wait for its store to catch up.
func TestLaggingNodeWaitsForTheOperationResult(t *testing.T) {
	for _, p := range []smpp.PDU{
		&smpp.CancelSM{MessageID: store.Number(1).String()},
		&smpp.ReplaceSM{MessageID: store.Number(1).String(), SourceAddr: submitSM("").SourceAddr, ShortMessage: "good bye"},
	} {
		t.Run(p.CommandID().String(), func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				e := f.at(3).bind("any", smpp.Transmitter)
				e.accepted("hello", inAnHour)
				f.decide(func(_ *member, c store.Command) fate {
					switch c.(type) {
					case *store.Close, *store.Replace:
						f.at(3).hold()
						f.decide(nil)
						return hidden
					}
					return applied
				})
				e.Send(p)
				pass(time.Second)
				f.at(3).release()
				id, _ := p.CommandID().Response()
				if h, _ := e.Expect(id); h.Status != smpp.StatusOK {
					t.Errorf("response status = %v, want ESME_ROK", h.Status)
				}
				if got := proposals[*store.Close](f) + proposals[*store.Replace](f); got != 2 {
					t.Errorf("%d proposals, want 2: the original and one retry", got)
				}
			})
		})
	}
}

// In TestQueryOnALaggingNodeIsCurrent, one node commits the final state of a message while
// another node lags. A query_sm on the lagging node must return that final state.
func TestQueryOnALaggingNodeIsCurrent(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(3).bind("any", smpp.Transmitter)
		n := e.accepted("hello")
		pass(time.Second)
		f.at(3).hold()
		f.at(2).report(n)
		e.Send(&smpp.QuerySM{MessageID: n.String()})
		pass(time.Second)
		f.at(3).release()
		if _, p := e.Expect(smpp.QuerySMRespID); p.(*smpp.QuerySMResp).MessageState != smpp.StateDelivered {
			t.Errorf("message state = %v, want delivered", p.(*smpp.QuerySMResp).MessageState)
		}
	})
}

// TestLostOperationResultIsReadFromTheStore covers a cancel_sm or replace_sm whose Raft commit
// never returns a result. The node then reads the stored message to choose the response.
// ESME_RSYSERR is correct only if the operation could still take effect later.
func TestLostOperationResultIsReadFromTheStore(t *testing.T) {
	cancel := func(n store.Number) smpp.PDU { return &smpp.CancelSM{MessageID: n.String()} }
	replace := func(n store.Number) smpp.PDU {
		return &smpp.ReplaceSM{MessageID: n.String(), SourceAddr: submitSM("").SourceAddr, ShortMessage: "good bye"}
	}
	const (
		nothing = iota
		sent
	)
	tests := []struct {
		name string
		ask  func(store.Number) smpp.PDU
		what fate
		then int // what happens to the message while the operation is pending
		want smpp.Status
	}{
		{"cancelled", cancel, hidden, nothing, smpp.StatusOK},
		{"not cancelled", cancel, lost, nothing, smpp.StatusSysErr},
		{"sent", cancel, lost, sent, smpp.StatusCancelFail},
		{"replaced", replace, hidden, nothing, smpp.StatusOK},
		{"not replaced", replace, lost, nothing, smpp.StatusSysErr},
		{"replaced and sent", replace, hidden, sent, smpp.StatusOK},
		{"sent unchanged", replace, lost, sent, smpp.StatusReplaceFail},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				e := f.at(3).bind("keep", smpp.Transmitter)
				f.at(1).Pause()
				n := e.accepted("hello")
				f.decide(func(m *member, c store.Command) fate {
					switch c.(type) {
					case *store.Close, *store.Replace:
						if m == f.at(3) {
							return tt.what
						}
					}
					return applied
				})
				p := tt.ask(n)
				e.Send(p)
				pass(2 * time.Second)
				if tt.then == sent {
					f.at(1).Resume()
				}
				id, _ := p.CommandID().Response()
				if h, _ := e.Expect(id); h.Status != tt.want {
					t.Errorf("response status = %v, want %v", h.Status, tt.want)
				}
			})
		})
	}
}

// TestWhereOnANodeThatIsCutOff looks up messages with Bridge.Where on a disconnected node. The
// result must come from the local store, and AsOf must show when that store was last updated.
// Where must never return ErrNotFound on this node, because another node may have accepted the
// message.
func TestWhereOnANodeThatIsCutOff(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(2).bind("any", smpp.Transmitter)
		n := e.accepted("hello", inAnHour)
		n3 := f.at(3)
		if w, err := n3.Where(t.Context(), n.String()); err != nil || !w.AsOf.IsZero() {
			t.Errorf("Where on a connected node = %+v, %v; want a zero AsOf", w, err)
		}
		if _, err := n3.Where(t.Context(), "00000fffff"); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("Where for an unknown message: error = %v, want ErrNotFound", err)
		}
		n3.cut(lost)
		clock := n3.state.Store.Clock()
		pass(time.Minute)
		later := f.at(2).bind("any", smpp.Transmitter).accepted("hello", inAnHour)
		if w, err := n3.Where(t.Context(), n.String()); err != nil || w.AsOf.UnixMilli() != clock || w.State != "accepted" {
			t.Errorf("Where on the disconnected node = %+v, %v; want state accepted and AsOf %v", w, err, time.UnixMilli(clock))
		}
		_, err := n3.Where(t.Context(), later.String())
		if err == nil || !strings.Contains(err.Error(), "cannot reach the leader") || errors.Is(err, store.ErrNotFound) {
			t.Errorf("got error %v for a message accepted after the disconnect, want that the leader is unreachable", err)
		}
		n3.heal()
		if w, err := n3.Where(t.Context(), later.String()); err != nil || !w.AsOf.IsZero() {
			t.Errorf("Where after reconnecting = %+v, %v; want a zero AsOf", w, err)
		}
	})
}

// The option "ack: submitted" delays the submit_sm_resp until the SMS API has answered. In
// TestAnswerOfTheAPIOnANodeThatLags, the node lags, so its store does not have the new message
// yet. The node must keep waiting instead of treating the message as deleted.
func TestAnswerOfTheAPIOnANodeThatLags(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		e := n3.bind("acked", smpp.Transmitter)
		n3.hold()
		e.submit("hello")
		pass(time.Second)
		n3.release()
		e.number()

		f.api.send = func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndUndeliverable, Err: "027"}
		}
		n3.hold()
		e.submit("hello")
		pass(time.Second)
		n3.release()
		if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusSubmitFail {
			t.Errorf("got status %v after the API rejected the message, want ESME_RSUBMITFAIL", h.Status)
		}
	})
}

// TestLaggingNodeRevalidatesWithTheNewPolicy submits a message to a lagging node that still has
// the old policy. When the new policy arrives, the node must validate the message again. If the
// new policy does not arrive in time, the node must refuse the message.
func TestLaggingNodeRevalidatesWithTheNewPolicy(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		e := n3.bind("any", smpp.Transmitter)
		n3.hold()
		f.putPolicy(promisePolicy)
		e.submit("hello")
		pass(3 * time.Second)
		n3.release()
		n := e.number()
		if m, _, err := n3.state.Store.Lookup(n); err != nil || m.PolicyVersion != 2 {
			t.Errorf("PolicyVersion = %d (%v), want 2", m.PolicyVersion, err)
		}
		n3.hold()
		f.putPolicy(promisePolicy)
		for range 3 {
			e.submit("hello")
		}
		began := time.Now()
		for range 3 {
			if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusSysErr {
				t.Errorf("response status = %v, want ESME_RSYSERR", h.Status)
			}
		}
		if took := time.Since(began); took > 2*state.AcceptTimeout {
			t.Errorf("response time = %v, want at most 2 * AcceptTimeout", took)
		}
		if last := f.book.LastNumber(); last != n {
			t.Errorf("the last message number is %d, want %d", last, n)
		}
	})
}
