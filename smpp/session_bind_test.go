package smpp_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

func TestDeliverSMWaitsAfterTheBindResponse(t *testing.T) {
	for name, tt := range map[string]struct {
		sends smpp.PDU // after 100 ms
		want  time.Duration
	}{
		"silent client":     {nil, 250 * time.Millisecond},
		"client that sends": {&smpp.EnquireLink{}, 100 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := smpp.NewServer(smpp.Config{SystemID: "test", Log: slog.New(slog.DiscardHandler)}, eagerBackend{ended: make(chan error, 1)})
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
				client := smpptest.New(t, conn)

				began := time.Now()
				client.Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "any"})
				if tt.sends != nil {
					running.Go(func() {
						time.Sleep(100 * time.Millisecond) // in fake time
						client.Send(tt.sends)
					})
				}
				frames := smpp.NewReader(conn, smpp.MaxPDU)
				for _, want := range []smpp.CommandID{smpp.BindReceiverRespID, smpp.DeliverSMID} {
					if h, _, err := frames.Next(); err != nil || h.ID != want {
						t.Fatalf("got %v and %v, want %v", h.ID, err, want)
					}
				}
				if took := time.Since(began); took != tt.want {
					t.Errorf("deliver_sm after %v, want %v", took, tt.want)
				}
			})
		})
	}
}
