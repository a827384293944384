package bridgetest

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The helper "answering" starts a goroutine that responds to enquire_link until the connection
// ends. The returned function counts these requests.
func (e *esme) answering() (asked func() int) {
	var mu sync.Mutex
	n := 0
	conn := e.Conn()
	go func() {
		for frames := smpp.NewReader(conn, smpp.MaxPDU); ; {
			h, _, err := frames.Next()
			if err != nil {
				return
			}
			if h.ID != smpp.EnquireLinkID {
				continue
			}
			mu.Lock()
			n++
			mu.Unlock()
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{})); err != nil {
				return
			}
		}
	}()
	return func() int { mu.Lock(); defer mu.Unlock(); return n }
}

// TestChurn lets two ESMEs bind, submit and disconnect 200 times each. Their account is limited
// to two binds. A closed session counts against that limit until the node removes its bind
// record from the store. A new bind must wait for that removal instead of being refused.
func TestChurn(t *testing.T) {
	for name, unbinds := range map[string]bool{"unbind": true, "hang up": false} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(func(store.Command) fate {
					time.Sleep(3 * time.Millisecond) // a slow commit, in fake time
					return applied
				})
				before := statetest.Proposed[*store.BindOpen](r.node)
				began := time.Now()
				var both sync.WaitGroup
				var problems sync.Map
				for w := range 2 {
					both.Go(func() {
						for i := range 200 {
							if err := r.visit(unbinds); err != nil {
								problems.Store(fmt.Sprint(w, " ", i), err)
							}
						}
					})
				}
				both.Wait()
				problems.Range(func(k, v any) bool { t.Errorf("%v: %v", k, v); return true })
				if took := time.Since(began); took > 10*time.Second {
					t.Errorf("400 sessions took %v, want at most 10 s", took)
				}
				if got := statetest.Proposed[*store.BindOpen](r.node) - before; got > 2*400 {
					t.Errorf("400 binds needed %d BindOpen commands, want at most 800", got)
				}
				pass(time.Second)
				wantValue(t, "remaining bind records", r.state.Store.Figures().Binds, 0)
			})
		})
	}
}

// visit binds, submits one message and disconnects.
func (r *rig) visit(unbinds bool) error {
	e := r.dial()
	defer e.Close()
	if st := e.Bind(smpp.Transceiver, "single", rigPassword); st != smpp.StatusOK {
		return fmt.Errorf("bind status = %v, want ESME_ROK", st)
	}
	e.Send(submitSM("hello"))
	if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusOK {
		return fmt.Errorf("submit_sm status = %v, want ESME_ROK", h.Status)
	}
	if unbinds {
		e.Send(&smpp.Unbind{})
		e.Expect(smpp.UnbindRespID)
	}
	return nil
}

// TestNewPolicyReachesSessions checks that a session gets an unbind when its account is removed
// from the policy.
func TestNewPolicyReachesSessions(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		r.putPolicy(replaceOne(t, promisePolicy, "system_id: any,", "system_id: other,"))
		h, _ := e.Expect(smpp.UnbindID)
		e.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		e.ExpectClosed()
	})
}
