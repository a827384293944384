package smpp_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// An eagerBackend sends a deliver_sm before it has accepted the bind.
type eagerBackend struct {
	timeout time.Duration
	ended   chan error
}

func (b eagerBackend) Bind(_ context.Context, s *smpp.Session, _ *smpp.Bind) (smpp.Options, error) {
	err := s.DeliverSM(&smpp.DeliverSM{}, func(_ smpp.Status, err error) { b.ended <- err })
	return smpp.Options{ResponseTimeout: b.timeout}, err
}

func (eagerBackend) SubmitSM(*smpp.Session, smpp.Request, *smpp.SubmitSM) {}
func (eagerBackend) Handle(*smpp.Session, smpp.Request, smpp.PDU)         {}
func (eagerBackend) Closed(*smpp.Session)                                 {}

func TestDeliverSMDuringTheBindHasTheAccountsTimeout(t *testing.T) {
	for _, timeout := range []time.Duration{3 * time.Second, 20 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			backend := eagerBackend{timeout, make(chan error, 1)}
			server := smpp.NewServer(smpp.Config{SystemID: "test", Log: slog.New(slog.DiscardHandler)}, backend)
			listener := smpptest.NewListener()
			ctx, stop := context.WithCancel(t.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer stop()
			running.Go(func() { _ = server.Serve(ctx, listener) })
			conn, err := listener.Dial()
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			running.Go(func() { _, _ = io.Copy(io.Discard, conn) })

			began := time.Now()
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, &smpp.Bind{Type: smpp.Receiver, SystemID: "any"})); err != nil {
				t.Fatal(err)
			}
			err = <-backend.ended
			if took := time.Since(began); !errors.Is(err, smpp.ErrTimeout) || took.Round(time.Second) != timeout {
				t.Errorf("got %v after %v, want ErrTimeout after %v", err, took, timeout)
			}
		})
	}
}
