package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// randomAPI is a fake SMS API. Its latency, its answers and the timing of its delivery reports
// are random.
type randomAPI struct {
	r       *rig
	retries bool // allows API calls to return OutcomeRetry
	mu      sync.Mutex
	*rand.Rand
}

func (f *randomAPI) roll(n int) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.IntN(n)
}

func (f *randomAPI) send(c provider.Call) provider.Answer {
	// A submit_sm_resp waits at most 5 s for the API (setting ack_within). This delay is
	// sometimes longer.
	time.Sleep(time.Duration(f.roll(7000)) * time.Millisecond)
	// In one third of the API calls, a delivery report arrives before the call returns.
	if f.roll(3) == 0 {
		f.report(c.OutID)
	}
	switch f.roll(4) {
	case 0:
		return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
	case 1:
		if !f.retries {
			break
		}
		return provider.Answer{Kind: store.OutcomeRetry, After: time.Duration(f.roll(2000)) * time.Millisecond}
	case 2:
		return provider.Answer{Kind: store.OutcomeUncertain}
	}
	out := c.OutID
	time.AfterFunc(time.Duration(1+f.roll(3000))*time.Millisecond, func() { f.report(out) })
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^" + out}
}

func (f *randomAPI) report(outID string) {
	end, err := store.EndDelivered, "000"
	if f.roll(2) == 0 {
		end, err = store.EndUndeliverable, "101"
	}
	in := []provider.IncomingReport{{OutID: outID, Ending: end, Err: err, DoneAt: f.r.node.Now()}}
	if err := f.r.Report(f.r.t.Context(), in); err != nil {
		f.r.t.Errorf("report: %v", err)
	}
}

// In TestAckOrReceipt, each submit_sm_resp waits for an SMS API that behaves randomly. Each
// submit must get exactly one response. A receipt must follow each ESME_ROK. No receipt may
// follow an error response. The test runs with and without skew between the node's clock and
// the store's clock.
func TestAckOrReceipt(t *testing.T) {
	for _, ahead := range []time.Duration{-1200 * time.Millisecond, 0, 1200 * time.Millisecond} {
		t.Run(fmt.Sprint("ahead ", ahead), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				// Batches would leave so few calls that none might be rejected in time.
				r.putPolicy(replaceOne(t, promisePolicy, "validity: 24h,", "validity: 24h, batch: 1,"))
				pass(time.Second)
				seed := rand.Uint64()
				t.Logf("seed %d", seed)
				// Retries are disabled when the node's clock is ahead. The node would otherwise
				// start a retry before the store considers it due. In production this cannot
				// happen, because the store uses the leader's clock.
				r.api.send = (&randomAPI{r: r, retries: ahead <= 0, Rand: rand.New(rand.NewPCG(seed, 0))}).send
				r.api.find = func(string) (provider.Found, error) {
					return provider.Found{Known: true, Final: true, Ending: store.EndUnknown, Err: "099"}, nil
				}
				const n = 100
				e := r.bind("acked", smpp.Transceiver)
				go func() {
					for i := range n {
						time.Sleep(time.Duration(i%4*100) * time.Millisecond)
						m := submitSM(fmt.Sprintf("hello %d", i))
						to(i)(m)
						m.RegisteredDelivery = smpp.RegisteredDeliveryAlways
						if _, err := e.Conn().Write(smpp.Append(nil, smpp.StatusOK, uint32(i+10), m)); err != nil {
							t.Errorf("submit: %v", err)
							return
						}
					}
				}()
				ackOrReceipt(t, e, n)
				wantValue(t, "receipts in the outbox", r.waiting(), 0)
			}, statusOf033, func(c *bridge.Config) {
				now := c.Now
				c.Now = func() time.Time { return now().Add(ahead) }
			})
		})
	}
}

// ackOrReceipt reads PDUs for three minutes. It expects n responses, and one receipt for each
// response with ESME_ROK.
func ackOrReceipt(t *testing.T, e *esme, n int) {
	t.Helper()
	answered, receipts, refused := make(map[string]bool), make(map[string]int), 0
	for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); {
		h, p := e.Next()
		switch p := p.(type) {
		case *smpp.SubmitSMResp:
			if h.Status != smpp.StatusOK {
				refused++
			} else {
				answered[p.MessageID] = true
			}
		case *smpp.DeliverSM:
			rcpt, err := smpp.ParseReceipt(p.ShortMessage, time.UTC)
			if err != nil {
				t.Fatal(err)
			}
			if receipts[rcpt.MessageID]++; !answered[rcpt.MessageID] {
				t.Errorf("the receipt for message %s arrived before the submit_sm_resp", rcpt.MessageID)
			}
			e.Respond(h.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
		case *smpp.EnquireLink:
			e.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		}
	}
	if len(answered)+refused != n || refused == 0 || refused == n {
		t.Errorf("got %d ESME_ROK responses and %d error responses, want a total of %d and at least 1 of each", len(answered), refused, n)
	}
	for id := range answered {
		if receipts[id] != 1 {
			t.Errorf("%d receipts for %s, want 1", receipts[id], id)
		}
	}
	if len(receipts) != len(answered) {
		t.Errorf("%d messages got a receipt, want %d", len(receipts), len(answered))
	}
}
