package delivery

import (
	"testing"

	"smppbridge/store"
)

// BenchmarkMailbox measures an account's delivery queue (mailbox). Each iteration queues one
// receipt or incoming message, checks that it may be delivered, and builds the deliver_sm.
func BenchmarkMailbox(b *testing.B) {
	for _, kind := range []string{"receipt", "incoming"} {
		b.Run(kind, func(b *testing.B) {
			c, _ := newCourier(b)
			m := newMailbox(c, "any")
			m.ownership.phase, m.ownership.nodes = owning, []candidate{{node: "n1"}}
			now := c.node.Now()
			e := store.Receipt{Account: "any", Number: 7, Ending: store.EndDelivered, Err: "000", QueuedAt: now.UnixMilli(),
				AcceptedAt: now.UnixMilli(), DoneAt: now.UnixMilli(), Source: store.Address{Addr: "1069"}, Dest: store.Address{Addr: upPhone}}
			if kind == "incoming" {
				e = store.Receipt{Account: "any", Incoming: true, Text: "回复内容", QueuedAt: e.QueuedAt, Source: e.Dest, Dest: e.Source}
			}
			form := m.courier.forms(m.account)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				e.Seq = uint64(i + 1)
				m.addEntry(&e)
				p := m.held[0]
				m.held = m.held[:0]
				p.responseWritten, p.epoch = true, m.ownership.epoch
				if t := m.decide(p, c.node.Now()); t != deliverNow {
					b.Fatalf("decision is %d, want deliverNow", t)
				}
				if p.pinned(nil) || form.deliverSM(p, 0) == nil {
					b.Fatal("pinned returned true, or deliverSM returned nil")
				}
				delete(m.known, e.Seq)
			}
		})
	}
}
