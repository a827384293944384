package smpp_test

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// largestSubmitMulti returns a submit_multi with the maximum number of destinations. The test
// backend refuses all destinations except the last one.
func largestSubmitMulti() *smpp.SubmitMulti {
	m := &smpp.SubmitMulti{Message: smpp.SubmitSM{SourceAddr: "1069", ShortMessage: "hello"}}
	for range smpp.MaxDestinations - 1 {
		m.Destinations = append(m.Destinations, smpp.Destination{TON: 1, NPI: 1, List: "a_name_of_20_octets_"})
	}
	m.Destinations = append(m.Destinations, smpp.Destination{TON: 1, NPI: 1, Addr: "8613900000000"})
	return m
}

func TestSubmitMultiTo254(t *testing.T) {
	_, addr := startTCP(t, smpp.Config{}, newBackend())
	e := smpptest.Dial(t, addr)
	e.MustBind(smpp.Transmitter, "test", "secret")
	e.Send(largestSubmitMulti())
	h, p := e.Expect(smpp.SubmitMultiRespID)
	resp := p.(*smpp.SubmitMultiResp)
	if h.Status != smpp.StatusOK || resp.MessageID != "00000001" || len(resp.Failed) != smpp.MaxDestinations-1 {
		t.Fatalf("status = %s, message_id = %q, failed destinations = %d; want ESME_ROK, 00000001 and 253", h.Status, resp.MessageID, len(resp.Failed))
	}
	for i, f := range resp.Failed {
		if want := (smpp.Unsuccess{Addr: "a_name_of_20_octets_", Status: smpp.StatusCntSubDL}); f != want {
			t.Fatalf("failed destination %d = %+v, want %+v", i, f, want)
		}
	}
}

// A burst of long responses fills the server's output buffer. The ESME is still reading, so the
// server must not disconnect it.
func TestBurstOfLongResponsesKeepsTheSession(t *testing.T) {
	inMemory(t, smpp.Config{}, func(t *testing.T, _ *smpp.Server, b *backend, dial func() *smpptest.ESME) {
		b.hold = true
		e := dial()
		e.MustBind(smpp.Transmitter, "test", "secret")
		multi := largestSubmitMulti()
		const requests = 300
		for range requests {
			e.Send(multi)
		}
		if err := b.waitForPending(requests); err != nil {
			t.Fatal(err)
		}
		if err := b.answer(requests); err != nil {
			t.Fatal(err)
		}
		for i := range requests {
			_, p := e.Expect(smpp.SubmitMultiRespID)
			if n := len(p.(*smpp.SubmitMultiResp).Failed); n != smpp.MaxDestinations-1 {
				t.Fatalf("response %d: failed destinations = %d, want 253", i, n)
			}
		}
	})
}
