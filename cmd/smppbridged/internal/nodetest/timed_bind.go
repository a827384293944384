package nodetest

import (
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/smpp"
)

// A TimedBind submits without waiting for responses, and records when receipts arrive.
type TimedBind struct {
	t    *testing.T
	conn net.Conn

	mu                  sync.Mutex
	submitted, received map[string]time.Time // by phone, guarded by mu
}

func bindTimed(s *System) *TimedBind {
	b := &TimedBind{t: s.T, conn: s.Bind("app", smpp.Transceiver).Conn(), submitted: map[string]time.Time{}, received: map[string]time.Time{}}
	if err := b.conn.SetDeadline(time.Time{}); err != nil {
		s.T.Fatal(err)
	}
	go b.read() // It ends when the test closes the connection.
	return b
}

func (b *TimedBind) read() {
	frames := smpp.NewReader(b.conn, smpp.MaxPDU)
	for {
		h, body, err := frames.Next()
		if err != nil {
			return
		}
		p, err := smpp.Decode(h, body)
		if err != nil || h.Status != smpp.StatusOK {
			b.t.Errorf("%v: status = %v, err = %v", h.ID, h.Status, err)
			return
		}
		if receipt, ok := p.(*smpp.DeliverSM); ok {
			b.mu.Lock()
			b.received[receipt.SourceAddr] = time.Now()
			b.mu.Unlock()
			_, _ = b.conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.DeliverSMResp{})) // The next read fails too.
		}
	}
}

// Submit requests a receipt, and does not wait for the response.
func (b *TimedBind) Submit(phone, text string) {
	coding := smpp.ChooseDataCoding(smpp.AlphabetGSM7, text)
	octets, err := smpp.EncodeText(coding, smpp.AlphabetGSM7, text)
	if err != nil {
		b.t.Error(err)
	}
	b.mu.Lock()
	b.submitted[phone] = time.Now()
	seq := uint32(len(b.submitted))
	b.mu.Unlock()
	m := &smpp.SubmitSM{DestinationAddr: phone, DataCoding: coding, ShortMessage: octets, RegisteredDelivery: smpp.RegisteredDeliveryAlways}
	if _, err := b.conn.Write(smpp.Append(nil, smpp.StatusOK, seq, m)); err != nil {
		b.t.Error(err)
	}
}

// Waiting returns the number of messages without a receipt.
func (b *TimedBind) Waiting() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.submitted) - len(b.received)
}

// Submitted returns the number of submitted messages.
func (b *TimedBind) Submitted() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.submitted)
}

// SlowestReceipt returns the longest time from a submit to its receipt.
func (b *TimedBind) SlowestReceipt() time.Duration { return b.Slowest(b.received) }

// Slowest returns the longest time from a submit to its event. The events are indexed by phone.
func (b *TimedBind) Slowest(events map[string]time.Time) (longest time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for phone, at := range b.submitted {
		longest = max(longest, events[phone].Sub(at))
	}
	return longest
}

// Span returns the time from the first submit to the last receipt.
func (b *TimedBind) Span() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := slices.MinFunc(slices.Collect(maps.Values(b.submitted)), time.Time.Compare)
	last := slices.MaxFunc(slices.Collect(maps.Values(b.received)), time.Time.Compare)
	return last.Sub(first)
}
