package smpp_test

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// A moveRig is a server with one bound ESME, just after a call to Server.MoveClients. That
// method unbinds the clients to make them reconnect.
type moveRig struct {
	*smpptest.ESME
	t       *testing.T
	backend *backend
	server  *smpp.Server
	// throttled counts the calls of Config.Throttled.
	throttled *atomic.Int32
}

func (r moveRig) submit() { r.Send(&smpp.SubmitSM{DestinationAddr: "13900000000", ShortMessage: "x"}) }

func (r moveRig) wantResponse(want smpp.Status) {
	r.t.Helper()
	if h, _ := r.Expect(smpp.SubmitSMRespID); h.Status != want {
		r.t.Errorf("status of submit_sm_resp = %v, want %v", h.Status, want)
	}
}

// submitAfterUnbind sends a submit_sm after the server has sent unbind. The server then sends
// enquire_link to check that the ESME is still reading. The method returns the header of that
// enquire_link.
func (r moveRig) submitAfterUnbind() (probe smpp.Header) {
	unbind, _ := r.Expect(smpp.UnbindID)
	r.submit()
	r.Respond(unbind.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
	probe, _ = r.Expect(smpp.EnquireLinkID)
	return probe
}

// testMove calls Server.MoveClients and then runs play. Afterwards, the server must have no
// sessions. The argument accepted is the expected number of accepted messages.
func testMove(t *testing.T, accepted int, play func(moveRig)) { testMoveOf(t, "test", accepted, play) }

func testMoveOf(t *testing.T, systemID string, accepted int, play func(moveRig)) {
	synctest.Test(t, func(t *testing.T) {
		b, l := newBackend(), smpptest.NewListener()
		throttled := new(atomic.Int32)
		count := func(*smpp.Session, smpp.PDU) { throttled.Add(1) }
		server := smpp.NewServer(smpp.Config{Log: slog.New(slog.DiscardHandler), Throttled: count}, b)
		go func() { _ = server.Serve(t.Context(), l) }()
		conn, err := l.Dial()
		if err != nil {
			t.Fatal(err)
		}
		r := moveRig{smpptest.New(t, conn), t, b, server, throttled}
		r.MustBind(smpp.Transceiver, systemID, "secret")
		server.MoveClients(true)
		play(r)
		time.Sleep(5 * time.Second)
		if got, _ := b.counts(); got != accepted || server.Sessions() != 0 {
			t.Errorf("accepted messages = %d, sessions = %d; want %d and 0", got, server.Sessions(), accepted)
		}
	})
}

func TestMoveAcceptsCrossingSubmit(t *testing.T) {
	testMove(t, 1, func(r moveRig) {
		r.Respond(r.submitAfterUnbind().Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		r.wantResponse(smpp.StatusOK)
	})
}

func TestMoveAcceptsNothingFromClosedESME(t *testing.T) {
	testMove(t, 0, func(r moveRig) {
		r.submitAfterUnbind()
		r.Close()
	})
}

// The ESME ignores the enquire_link, so the held requests are throttled in the end.
func TestMoveReportsAHeldSubmitOnce(t *testing.T) {
	testMove(t, 0, func(r moveRig) {
		r.submitAfterUnbind()
		r.Send(&smpp.CancelSM{MessageID: "1"})
		r.Timeout = time.Hour
		r.wantResponse(smpp.StatusThrottled)
		r.Expect(smpp.CancelSMRespID)
		if got := r.throttled.Load(); got != 1 {
			r.t.Errorf("calls of Config.Throttled = %d, want 1", got)
		}
	})
}

func TestMoveRefusesSubmitOfRevokedBind(t *testing.T) {
	testMove(t, 0, func(r moveRig) {
		probe := r.submitAfterUnbind()
		r.backend.session.Drain()
		r.Respond(probe.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		r.wantResponse(smpp.StatusThrottled)
	})
}

func TestMoveEndsSessionThatIsNeverIdle(t *testing.T) {
	testMove(t, 2, func(r moveRig) {
		answer := func() {
			synctest.Wait()
			if err := r.backend.answer(1); err != nil {
				r.t.Fatal(err)
			}
			r.wantResponse(smpp.StatusOK)
		}
		r.backend.hold = true
		r.submit()
		time.Sleep(3 * time.Second)
		r.submit()
		answer()
		unbind, _ := r.Expect(smpp.UnbindID)
		probe, _ := r.Expect(smpp.EnquireLinkID)
		r.Respond(unbind.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		r.Respond(probe.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		answer()
	})
}

// submitEvery submits count messages, each after a pause, and wants all of them accepted.
func (r moveRig) submitEvery(pause time.Duration, count int) {
	r.t.Helper()
	for range count {
		time.Sleep(pause)
		r.submit()
		r.wantResponse(smpp.StatusOK)
	}
}

func (r moveRig) wantClosedAfter(want time.Duration) {
	r.t.Helper()
	began := time.Now()
	r.ExpectClosed()
	if got := time.Since(began); got != want {
		r.t.Errorf("the connection was closed after %v, want %v", got, want)
	}
}

func TestMoveWithoutUnbindWaitsForAPause(t *testing.T) {
	testMoveOf(t, "nounbind", 20, func(r moveRig) {
		r.submitEvery(190*time.Millisecond, 20)
		r.wantClosedAfter(200 * time.Millisecond)
	})
}

func TestPauseOfAMoveBeginsWithTheResponse(t *testing.T) {
	testMoveOf(t, "nounbind", 2, func(r moveRig) {
		r.backend.hold = true
		for range 2 {
			r.submit()
			time.Sleep(2100 * time.Millisecond)
			if err := r.backend.answer(1); err != nil {
				r.t.Fatal(err)
			}
			r.wantResponse(smpp.StatusOK)
		}
		r.wantClosedAfter(200 * time.Millisecond)
	})
}

func TestMoveWithoutUnbindEndsAfterFiveSeconds(t *testing.T) {
	testMoveOf(t, "nounbind", 45, func(r moveRig) {
		r.submitEvery(110*time.Millisecond, 45)
		r.wantClosedAfter(50 * time.Millisecond)
	})
}

// The client submits every 25 ms, and a submit is open at each tick of the server.
func TestMoveOfABusyClientRefusesFewSubmits(t *testing.T) {
	const every = 25 * time.Millisecond
	for name, tt := range map[string]struct {
		commit            time.Duration
		accepted, refused int
	}{
		"short idle moments": {20 * time.Millisecond, 200, 0},
		"never idle":         {40 * time.Millisecond, 280, 1},
	} {
		t.Run(name, func(t *testing.T) {
			testMoveOf(t, "nounbind", tt.accepted, func(r moveRig) {
				r.backend.hold = true
				defer time.Sleep(time.Second) // The goroutine ends, also after a failure.
				defer r.Close()
				go func() {
					submit := &smpp.SubmitSM{DestinationAddr: "13900000000", ShortMessage: "x"}
					time.Sleep(every / 2)
					for seq := uint32(2); ; seq++ {
						if _, err := r.Conn().Write(smpp.Append(nil, smpp.StatusOK, seq, submit)); err != nil {
							return
						}
						time.AfterFunc(tt.commit, func() { _ = r.backend.answer(1) }) // A refused submit needs no answer.
						time.Sleep(every)
					}
				}()
				statuses := map[smpp.Status]int{}
				for range tt.accepted + tt.refused {
					h, _ := r.Expect(smpp.SubmitSMRespID)
					statuses[h.Status]++
				}
				if got := statuses[smpp.StatusThrottled]; got != tt.refused {
					r.t.Errorf("refused submits = %d, want %d", got, tt.refused)
				}
				r.wantClosedAfter(0)
			})
		})
	}
}

func TestSecondMoveWaitsForAPauseOfItsOwn(t *testing.T) {
	testMoveOf(t, "nounbind", 20, func(r moveRig) {
		r.submitEvery(190*time.Millisecond, 10)
		r.server.MoveClients(false)
		time.Sleep(3 * time.Second)
		r.server.MoveClients(true)
		time.Sleep(100 * time.Millisecond) // The ticker finds the move before the first submit.
		r.submitEvery(150*time.Millisecond, 10)
		r.wantClosedAfter(200 * time.Millisecond)
	})
}
