package main

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"smppbridge/smpp"
)

// An esmeGroup records the responses and receipts for all ESMEs of one account. The records are
// shared, because one ESME may get the receipt for another ESME's message.
type esmeGroup struct {
	addr, account string
	window        int
	text          func(n int) string // returns the text of message n
	dest          func(n int) string

	mu       sync.Mutex
	stopped  bool                // tells the ESMEs to stop submitting (guarded by mu)
	next     int                 // guarded by mu; number of the next message
	accepted map[int]string      // guarded by mu; message number -> message_id
	byID     map[string]*esme    // guarded by mu; message_id -> submitting ESME
	refused  map[int]smpp.Status // guarded by mu
	unknown  map[int]bool        // guarded by mu; messages whose connection ended before the response
	receipts map[string]int      // guarded by mu; message_id -> number of receipts
	stats    map[string]string   // guarded by mu; message_id -> "stat" field of the last receipt
	// early holds the receipts that arrived before their submit_sm_resp. It maps the message_id
	// to the receiving ESME, and is guarded by mu.
	early map[string]*esme
}

func newESMEGroup(addr, account string, window int) *esmeGroup {
	return &esmeGroup{
		addr: addr, account: account, window: window,
		text:     func(n int) string { return fmt.Sprintf("message %06d", n) },
		dest:     func(n int) string { return fmt.Sprintf("139%08d", n) },
		accepted: make(map[int]string), byID: make(map[string]*esme), refused: make(map[int]smpp.Status),
		unknown: make(map[int]bool), receipts: make(map[string]int), stats: make(map[string]string),
		early: make(map[string]*esme),
	}
}

// stop makes the ESMEs stop submitting. They still acknowledge receipts.
func (f *esmeGroup) stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stopped = true
}

// missing returns the message_ids of the accepted messages that have no receipt yet.
func (f *esmeGroup) missing() (list []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range f.accepted {
		if f.receipts[id] == 0 {
			list = append(list, id)
		}
	}
	return list
}

// An esme is a test client that rebinds whenever its connection ends. It submits numbered
// messages and records their results.
type esme struct{ *esmeGroup }

// run starts one session after another until ctx ends.
func (e *esme) run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := e.session(ctx); err != nil && ctx.Err() == nil {
			select {
			case <-time.After(10 * time.Millisecond): // Give the node time to restart.
			case <-ctx.Done():
			}
		}
	}
}

// session connects, binds, and submits messages until the connection ends.
func (e *esme) session(ctx context.Context) error {
	conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", e.addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	bind := &smpp.Bind{Type: smpp.Transceiver, SystemID: e.account, Password: "secret", InterfaceVersion: 0x34}
	if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, bind)); err != nil {
		return err
	}
	r := smpp.NewReader(conn, smpp.MaxPDU)
	h, _, err := r.Next()
	if err != nil || h.Status != smpp.StatusOK {
		return fmt.Errorf("bind failed: status = %v, error = %w", h.Status, err)
	}
	pending := make(map[uint32]int) // sequence_number -> message number
	defer func() {
		e.mu.Lock()
		for _, n := range pending {
			e.unknown[n] = true
		}
		e.mu.Unlock()
	}()
	seq := uint32(1)
	out := e.fill(nil, &seq, pending)
	for {
		if len(out) > 0 {
			if _, err := conn.Write(out); err != nil {
				return err
			}
			out = out[:0]
		}
		// Read all buffered responses and receipts before the next write.
		for first := true; first || r.Buffered() > 0; first = false {
			h, body, err := r.Next()
			if err != nil {
				return err
			}
			out = e.handle(out, h, body, pending)
		}
		out = e.fill(out, &seq, pending)
	}
}

// fill appends submit_sm PDUs to out until the window is full.
func (e *esme) fill(out []byte, seq *uint32, pending map[uint32]int) []byte {
	e.mu.Lock()
	defer e.mu.Unlock()
	for !e.stopped && len(pending) < e.window {
		*seq++
		pending[*seq] = e.next
		out = smpp.Append(out, smpp.StatusOK, *seq, &smpp.SubmitSM{
			SourceAddr: "1069", DestinationAddr: e.dest(e.next),
			RegisteredDelivery: smpp.RegisteredDeliveryAlways, ShortMessage: e.text(e.next),
		})
		e.next++
	}
	return out
}

func (e *esme) handle(out []byte, h smpp.Header, body []byte, pending map[uint32]int) []byte {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch h.ID {
	case smpp.SubmitSMRespID:
		n := pending[h.Sequence]
		delete(pending, h.Sequence)
		if h.Status != smpp.StatusOK {
			e.refused[n] = h.Status
			break
		}
		id := strings.TrimRight(string(body), "\x00")
		e.accepted[n], e.byID[id] = id, e
	case smpp.DeliverSMID:
		var m smpp.DeliverSM
		if m.Decode(body) == nil {
			if r, err := smpp.ParseReceipt(m.ShortMessage, time.UTC); err == nil {
				e.receipts[r.MessageID]++
				e.stats[r.MessageID] = r.State.String()
				if _, ok := e.byID[r.MessageID]; !ok {
					e.early[r.MessageID] = e
				}
			}
		}
		out = smpp.Append(out, smpp.StatusOK, h.Sequence, &smpp.DeliverSMResp{})
	case smpp.EnquireLinkID:
		out = smpp.Append(out, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{})
	}
	return out
}
