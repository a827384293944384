package bridgetest

import (
	"errors"
	"testing"
	"time"

	"smppbridge/smpp"
)

// TestDeadSessionOfAnotherNodeIsReplaced sends a third bind for an account with a limit of two.
// Both existing sessions are on other nodes. One session is dead: it does not answer
// enquire_link. The new bind must replace the dead session within two seconds. The live session
// must stay open.
func TestDeadSessionOfAnotherNodeIsReplaced(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		asked := f.at(2).bind("single", smpp.Transceiver).answering()
		dead := f.at(3).bind("single", smpp.Transceiver)
		pass(5 * time.Second)
		began := time.Now()
		f.at(1).bind("single", smpp.Transceiver)
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("the bind took %v, want at most 2 s", took)
		}
		if got := asked(); got != 1 {
			t.Errorf("the live session was probed %d times, want 1", got)
		}
		pass(time.Second)
		if binds := f.book.Binds("single"); len(binds) != 2 || binds[0].Node != "n1" || binds[1].Node != "n2" {
			t.Errorf("bind records = %+v, want one on n1 and one on n2", binds)
		}
		dead.ExpectClosed()
	})
}

// In TestBindOnALaggingNodeReplacesADeadSession, dead sessions on node n3 use up an account's
// bind limit. A new bind arrives at n2, so n3 closes a dead session. The store on n2 lags and
// shows the closure only later. The new bind must still succeed.
func TestBindOnALaggingNodeReplacesADeadSession(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		for range 2 {
			f.at(3).bind("single", smpp.Transceiver)
		}
		pass(5 * time.Second)
		f.at(1).bind("any", smpp.Receiver) // n1 is the leader, and n2 will lag
		f.at(2).hold()
		bound := make(chan smpp.Status, 1)
		go func() { bound <- f.at(2).dial().Bind(smpp.Transceiver, "single", rigPassword) }()
		pass(time.Second + 300*time.Millisecond)
		f.at(2).release()
		if got := <-bound; got != smpp.StatusOK {
			t.Errorf("bind status = %v, want ESME_ROK", got)
		}
	})
}

// In TestUnreachableNodeDoesNotHoldUpABind, an account is at its bind limit. At least one of
// its sessions is on an unreachable node. A new bind must still get a response within two
// seconds. The bind succeeds only if a reachable node has a dead session to close.
func TestUnreachableNodeDoesNotHoldUpABind(t *testing.T) {
	tests := []struct {
		name  string
		after time.Duration
		err   error
	}{
		{"no response", time.Hour, nil},
		{"refuses", 0, errors.New("connection refused")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				f.links(func(_, to *member, _ string) (time.Duration, error) {
					if to == f.at(3) {
						return tt.after, tt.err
					}
					return 0, nil
				})
				for range 2 {
					f.at(3).bind("single", smpp.Receiver)
				}
				pass(5 * time.Second)
				began := time.Now()
				if got := f.at(1).dial().Bind(smpp.Transceiver, "single", rigPassword); got != smpp.StatusBindFail {
					t.Errorf("bind status = %v, want ESME_RBINDFAIL", got)
				}
				if took := time.Since(began); took > 2*time.Second {
					t.Errorf("the refusal took %v, want at most 2 s", took)
				}
			})
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				f.links(func(_, to *member, _ string) (time.Duration, error) {
					if to == f.at(3) {
						return tt.after, tt.err
					}
					return 0, nil
				})
				f.at(2).bind("single", smpp.Receiver)
				f.at(3).bind("single", smpp.Receiver)
				pass(5 * time.Second)
				began := time.Now()
				f.at(1).bind("single", smpp.Receiver)
				if took := time.Since(began); took > 2*time.Second {
					t.Errorf("the bind took %v, want at most 2 s", took)
				}
			})
		})
	}
}

// TestProbesOfAllNodesAreOneASecond sends binds to all nodes while the account is at its bind
// limit. Each such bind asks the cluster to probe the existing sessions with enquire_link. Even
// so, a session must be probed at most once per second.
func TestProbesOfAllNodesAreOneASecond(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		var asked []func() int
		for range 2 {
			asked = append(asked, f.at(3).bind("single", smpp.Receiver).answering())
		}
		pass(2 * time.Second)
		began := time.Now()
		for range 20 {
			for i := range 3 {
				go f.at(i+1).dial().Bind(smpp.Receiver, "single", rigPassword)
			}
			pass(200 * time.Millisecond)
		}
		rounds := int(time.Since(began)/time.Second) + 1
		for _, n := range asked {
			if n() == 0 || n() > rounds {
				t.Errorf("probed %d times in %v, want at most once a second", n(), time.Since(began))
			}
		}
		pass(5 * time.Second)
	})
}
