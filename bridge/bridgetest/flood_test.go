package bridgetest

import (
	"testing"

	"smppbridge/smpp"
)

// TestReceiptsFlowBesideSubmits checks that a transceiver still gets receipts while submitting
// at full speed.
func TestReceiptsFlowBesideSubmits(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const receipts, most = 300, 6000 // all 300 receipts must arrive within the first 6000 responses
		r.reported("any", receipts)
		r.Pause()
		e := r.bind("any", smpp.Transceiver)
		next := make(chan []byte, 4*receipts)
		written := make(chan struct{})
		go func() {
			defer close(written)
			for b := range next {
				if _, err := e.Conn().Write(b); err != nil {
					t.Errorf("write: %v", err)
					return
				}
			}
		}()
		defer func() {
			close(next)
			go func() { // Keep reading until the connection ends, so that no writer blocks.
				frames := smpp.NewReader(e.Conn(), smpp.MaxPDU)
				for {
					if _, _, err := frames.Next(); err != nil {
						return
					}
				}
			}()
			<-written
		}()
		// Start above the sequence number 4711. If the log contains 4711, the test fixture
		// reports a leaked one-time code.
		seq := uint32(48000)
		submit := func() {
			seq++
			next <- smpp.Append(nil, smpp.StatusOK, seq, submitSM("hello"))
		}
		for range 200 { // Keep 200 submits in flight.
			submit()
		}
		got, answered := 0, 0
		for got < receipts {
			h, _ := e.Next()
			switch h.ID {
			case smpp.SubmitSMRespID:
				if answered++; answered > most {
					t.Fatalf("%d submits were answered, but only %d of %d receipts arrived", answered, got, receipts)
				}
				submit()
			case smpp.DeliverSMID:
				got++
				next <- smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.DeliverSMResp{})
			}
		}
	})
}
