package upstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// If the client has no bind to the upstream message centre, Send tells the caller to retry.
// Answer.Code names the cause.
func TestNotBound(t *testing.T) {
	refuse := func(st smpp.Status) func(*centre) {
		return func(c *centre) {
			c.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
				_, ok := p.(*smpp.Bind)
				if ok {
					w.send(st, h.Sequence, &smpp.BindResp{Type: smpp.Transceiver})
				}
				return ok
			})
		}
	}
	for _, tt := range []struct {
		name    string
		centre  func(*centre)
		code    string
		account bool
	}{
		{"unreachable", func(c *centre) { c.refuse = errors.New("connection refused") }, codeUnreachable, false},
		{"wrong password", refuse(smpp.StatusInvPaswd), codeRefused, true},
		{"bound already", refuse(smpp.StatusAlyBnd), codeNotBound, false},
		{"nothing is answered", func(c *centre) {
			c.does(func(*wire, smpp.Header, smpp.PDU) bool { return true })
		}, codeNotBound, false}, // Send gives up before the bind times out
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRigAfter(t, tt.centre, func(t *testing.T, r *rig) {
				start := time.Now()
				a := r.submit("o", testText)
				if a.Kind != store.OutcomeRetry || a.Code != tt.code || a.Account != tt.account || a.Outage == tt.account {
					t.Errorf("answer = %+v, want a retry with code %s", a, tt.code)
				}
				if took := time.Since(start); took > time.Second {
					t.Errorf("Send took %v, want at most 1s", took)
				}
				if r.Bound("up") {
					t.Error("Bound = true, want false")
				}
			})
		})
	}
}

// The client backs off while a message centre is down, and binds again when the centre is back.
func TestRebindBacksOff(t *testing.T) {
	away := func(c *centre) { c.refuse = errors.New("connection refused") }
	inRigAfter(t, away, func(t *testing.T, r *rig) {
		pass(10 * time.Minute)
		dials := r.centre.connections()
		if dials < 10 || dials > 25 {
			t.Errorf("got %d connection attempts in ten minutes, want 10 to 25", dials)
		}
		r.centre.set(func(c *centre) { c.refuse = nil })
		pass(time.Minute + time.Second)
		if !r.Bound("up") {
			t.Error("the route is not bound one minute after the centre recovered")
		}
	})
}

// The client sends enquire_link on an idle connection, and reconnects if there is no response.
func TestSilentCentre(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(5 * time.Minute)
		if n, dials := r.centre.count(smpp.EnquireLinkID), r.centre.connections(); n < 8 || n > 11 || dials != 1 {
			t.Fatalf("after five idle minutes: enquire_link count = %d, connections = %d; want 8 to 11 and 1", n, dials)
		}
		r.centre.does(func(_ *wire, _ smpp.Header, p smpp.PDU) bool {
			_, ok := p.(*smpp.EnquireLink)
			return ok
		})
		pass(45 * time.Second)
		if dials := r.centre.connections(); dials != 2 {
			t.Errorf("got %d connections after an unanswered enquire_link, want 2", dials)
		}
	})
}

func TestEnquireLinkAnswered(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.last().send(smpp.StatusOK, 77, new(smpp.EnquireLink))
		r.centre.last().send(smpp.StatusOK, 78, new(smpp.QuerySM)) // not allowed from a message centre
		pass(time.Second)
		if n := r.centre.count(smpp.EnquireLinkRespID); n != 1 {
			t.Errorf("%d enquire_link_resp, want 1", n)
		}
		if n := r.centre.count(smpp.GenericNackID); n != 1 {
			t.Errorf("%d generic_nack for query_sm, want 1", n)
		}
	})
}

// During shutdown, the client sends no new submit_sm. It waits for all outstanding
// submit_sm_resp PDUs and then unbinds.
func TestEndsInOrder(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		var answer func()
		r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
			_, ok := p.(*smpp.SubmitSM)
			if ok {
				answer = func() { w.send(smpp.StatusOK, h.Sequence, &smpp.SubmitSMResp{MessageID: "9"}) }
			}
			return ok
		})
		answers := make(chan provider.Answer, 1)
		go func() { answers <- r.submit("o1", testText) }()
		synctest.Wait()
		go r.stop()
		pass(time.Second)
		if n := r.centre.count(smpp.UnbindID); n != 0 {
			t.Fatal("the client sent unbind while a submit_sm was unanswered")
		}
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		if a := r.Send(ctx, call("o2", testText)); a.Kind != store.OutcomeRetry || a.Outage {
			t.Errorf("Send after shutdown = %+v, want a retry with Outage false", a)
		}
		answer()
		if a := <-answers; a.BizID != "acct/9" {
			t.Errorf("the Send that began before shutdown returned %+v, want accepted", a)
		}
		pass(2 * time.Second)
		if n := r.centre.count(smpp.UnbindID); n != 1 {
			t.Errorf("%d unbinds, want 1", n)
		}
	})
}

// A message centre may send an unbind and only then answer a pending submit_sm. The client
// accepts that response, and binds again afterwards.
func TestCentreUnbinds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
			_, ok := p.(*smpp.SubmitSM)
			if ok {
				w.send(smpp.StatusOK, 5, new(smpp.Unbind))
				w.send(smpp.StatusOK, h.Sequence, &smpp.SubmitSMResp{MessageID: "8"})
			}
			return ok
		})
		if a := r.submit("o1", testText); a.BizID != "acct/8" {
			t.Errorf("got %+v, want accepted", a)
		}
		r.centre.does(nil)
		pass(5 * time.Second)
		if n := r.centre.count(smpp.UnbindRespID); n != 1 || r.centre.connections() != 2 || !r.Bound("up") {
			t.Errorf("%d unbind_resp and %d connections, want 1 and 2", n, r.centre.connections())
		}
	})
}

// After SetRoutes, an unchanged route keeps its bind, a removed route unbinds, and a new route
// binds.
func TestRoutesChange(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		other := r.route
		other.Name = "other"
		if err := r.SetRoutes([]Route{r.route, other}); err != nil {
			t.Fatal(err)
		}
		pass(time.Second)
		if r.centre.connections() != 2 || (*r.routes.Load())["up"] == nil || !r.Bound("other") {
			t.Errorf("%d connections after adding a route, want 2", r.centre.connections())
		}
		if err := r.SetRoutes([]Route{other}); err != nil {
			t.Fatal(err)
		}
		pass(2 * time.Second)
		if n := r.centre.count(smpp.UnbindID); n != 1 || (*r.routes.Load())["up"] != nil || r.centre.connections() != 2 {
			t.Errorf("%d unbinds, %d connections after removing a route, want 1 and 2", n, r.centre.connections())
		}
		if a := r.submit("o", testText); a.Code != codeNoRoute || a.Kind != store.OutcomeRetry {
			t.Errorf("removed route: answer = %+v, want a retry with no_route", a)
		}
		bad := other
		bad.SMPP.Alphabet = "ebcdic"
		if err := r.SetRoutes([]Route{bad}); err == nil || !r.Bound("other") {
			t.Errorf("invalid route: got %v, want an error and unchanged routes", err)
		}
		if err := r.SetRoutes([]Route{other, other}); err == nil {
			t.Error("two routes with the same name were accepted")
		}
	})
}

// Concurrent Send calls share a connection, and each gets its own response.
func TestManyAtOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.does(func(w *wire, h smpp.Header, p smpp.PDU) bool {
			m, ok := p.(*smpp.SubmitSM)
			if ok {
				w.send(smpp.StatusOK, h.Sequence, &smpp.SubmitSMResp{MessageID: m.ShortMessage})
			}
			return ok
		})
		const n = 200
		errs := make(chan error, n)
		for i := range n {
			go func() {
				text := fmt.Sprintf("text %d", i)
				if a := r.submit(text, text); a.BizID != "acct/"+text {
					errs <- fmt.Errorf("%s: answer = %+v, want a BizID that ends in this text", text, a)
					return
				}
				errs <- nil
			}()
		}
		for range n {
			if err := <-errs; err != nil {
				t.Error(err)
			}
		}
		l := (*r.routes.Load())["up"].link
		if len(l.pending) != 0 || l.users != 0 {
			t.Errorf("pending requests = %d, calls in flight = %d; want 0 and 0", len(l.pending), l.users)
		}
	})
}

// The link remembers timed-out requests, because a late response may still arrive. The limit
// maxLateResponses bounds the memory use if a message centre never responds.
func TestLateAnswersAreBounded(t *testing.T) {
	l := &link{pending: make(map[uint32]*pending), late: maxLateResponses}
	wait := &pending{answered: make(chan response, 1)}
	seq := l.expect(wait)
	if _, code := l.giveUp(seq, wait, request{late: func(response) {}}, codeTimeout); code != codeTimeout || len(l.pending) != 0 {
		t.Errorf("code = %q, pending requests = %d; want timeout and 0", code, len(l.pending))
	}
}

// Sequence numbers stay within the standard's range and skip numbers that are in use.
func TestSequenceNumbers(t *testing.T) {
	l := &link{seq: lastSequence - 1, pending: map[uint32]*pending{1: {}, 2: {}}}
	if got := []uint32{l.next(), l.next(), l.next()}; !slices.Equal(got, []uint32{lastSequence, 3, 4}) {
		t.Errorf("got %v", got)
	}
}
