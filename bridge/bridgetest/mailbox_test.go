package bridgetest

import (
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// A listener is an ESME that is bound as a receiver. It reads in the background and records
// each deliver_sm.
type listener struct {
	conn net.Conn

	mu     sync.Mutex
	answer func(id string) (smpp.Status, bool) // returns false to send no response (guarded by mu)
	got    []heard                             // guarded by mu
}

type heard struct {
	id string
	at time.Time
}

// listen binds a receiver that responds to every enquire_link. The function "answer" chooses
// the response to each deliver_sm. The id of an incoming message is "PHONE:TEXT".
func (r *rig) listen(account string, answer func(id string) (smpp.Status, bool)) *listener {
	r.t.Helper()
	conn, err := r.listener.Dial()
	if err != nil {
		r.t.Fatal(err)
	}
	l := &listener{conn: conn, answer: answer}
	bind := &smpp.Bind{Type: smpp.Receiver, SystemID: account, Password: rigPassword, InterfaceVersion: 0x34}
	if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, 1, bind)); err != nil {
		r.t.Fatal(err)
	}
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	if h, _, err := frames.Next(); err != nil || h.Status != smpp.StatusOK {
		r.t.Fatalf("bind: unexpected status %v, %v", h.Status, err)
	}
	go func() { // this goroutine exits when the connection closes
		for {
			h, body, err := frames.Next()
			if err != nil {
				return
			}
			if out := l.take(h, body); out != nil {
				if _, err := conn.Write(out); err != nil {
					return
				}
			}
		}
	}()
	return l
}

// take handles a PDU and returns the encoded response, if any.
func (l *listener) take(h smpp.Header, body []byte) []byte {
	switch h.ID {
	case smpp.EnquireLinkID:
		return smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{})
	case smpp.DeliverSMID:
		var m smpp.DeliverSM
		if m.Decode(body) != nil {
			return nil
		}
		id := m.SourceAddr + ":" + string(m.ShortMessage)
		if r, err := smpp.ParseReceipt(m.ShortMessage, time.UTC); err == nil {
			id = r.MessageID
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.got = append(l.got, heard{id, time.Now()})
		if st, ok := l.answer(id); ok {
			return smpp.Append(nil, st, h.Sequence, &smpp.DeliverSMResp{})
		}
	}
	return nil
}

func (l *listener) now(answer func(id string) (smpp.Status, bool)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answer = answer
}

// The method "since" returns the message_ids of the receipts that arrived after the given time.
func (l *listener) since(from time.Time) (ids []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, g := range l.got {
		if g.at.After(from) {
			ids = append(ids, g.id)
		}
	}
	return ids
}

func (l *listener) all() []string { return l.since(time.Time{}) }

func takes(string) (smpp.Status, bool)  { return smpp.StatusOK, true }
func silent(string) (smpp.Status, bool) { return 0, false }

// The helper "reported" submits n texts for the account and simulates a successful delivery
// report for each.
func (r *rig) reported(account string, n int) {
	r.t.Helper()
	e := r.bind(account, smpp.Transmitter)
	for i := range n {
		e.delivered(fmt.Sprintf("hello %d", i))
	}
	e.Close()
	pass(100 * time.Millisecond)
}

// An account has two receivers, and one never answers deliver_sm. After several timeouts, the
// bridge must prefer the working receiver for all new receipts. The working receiver must get
// every receipt exactly once.
func TestSilentReceiverIsServedLast(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		stuck := r.listen("any", silent)
		good := r.listen("any", takes)
		r.reported("any", 10)
		pass(30 * time.Second)
		if got := len(stuck.all()); got < 3 || got > 6 {
			t.Errorf("the unresponsive receiver got %d of the first 10 receipts, want 3 to 6", got)
		}
		later := time.Now()
		r.reported("any", 30)
		pass(30 * time.Second)
		if got := stuck.since(later); len(got) != 0 {
			t.Errorf("the unresponsive receiver got %d more receipts, want 0", len(got))
		}
		once(t, good.all(), 40)
		wantValue(t, "receipts in the outbox", r.waiting(), 0)
	})
}

// The helper "once" checks that ids contains each of the first n message_ids exactly one time.
func once(t *testing.T, ids []string, n int) {
	t.Helper()
	seen := make(map[string]int)
	for _, id := range ids {
		seen[id]++
	}
	for i := 1; i <= n; i++ {
		if id := store.Number(i).String(); seen[id] != 1 {
			t.Errorf("%d receipts for %s, want 1", seen[id], id)
		}
	}
	if len(ids) != n {
		t.Errorf("%d receipts, want %d", len(ids), n)
	}
}

// An account's only receiver does not answer deliver_sm. The bridge must slow down to one
// receipt per response timeout. When the receiver answers again, it must get all receipts.
func TestSilentReceiverIsProbed(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 50
		r.reported("any", n)
		only := r.listen("any", silent)
		pass(time.Minute) // each receipt is sent once and times out
		for minute := range 10 {
			from := time.Now()
			pass(time.Minute)
			if got := len(only.since(from)); got < 1 || got > 7 {
				t.Errorf("minute %d: deliver_sm count = %d, want one per response timeout", minute, got)
			}
		}
		if got := r.waiting(); got != n {
			t.Fatalf("receipts in the outbox = %d, want %d", got, n)
		}
		only.now(takes)
		from := time.Now()
		pass(6 * time.Minute) // longer than the maximum backoff
		once(t, only.since(from), n)
		wantValue(t, "receipts in the outbox", r.waiting(), 0)
	})
}

// If an ESME answers deliver_sm with temporary errors, the bridge retries at growing intervals.
// The ESME gets all receipts after the errors stop.
func TestTemporaryRefusalsBackOff(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 20
		r.reported("any", n)
		full := r.listen("any", func(string) (smpp.Status, bool) { return smpp.StatusMsgQFul, true })
		from := time.Now()
		pass(time.Minute)
		if got := len(full.since(from)); got < 4*n || got > 7*n {
			t.Errorf("%d attempts for %d receipts in the first minute, want about 6 per receipt", got, n)
		}
		pass(10 * time.Minute)
		from = time.Now()
		pass(10 * time.Minute)
		if got := len(full.since(from)); got < n || got > 3*n {
			t.Errorf("%d attempts for %d receipts in 10 minutes, want about 2 per receipt", got, n)
		}
		full.now(takes)
		pass(6 * time.Minute)
		wantValue(t, "receipts in the outbox", r.waiting(), 0)
	})
}

// A session closes without acknowledging its receipts. The next session must get these receipts
// immediately and in order.
func TestLostReceiptsKeepTheirOrder(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 30
		r.reported("any", n)
		lost := r.listen("any", silent)
		pass(untilWholeWindow)
		if got := len(lost.all()); got != n {
			t.Fatalf("%d deliver_sm to the first receiver, want %d", got, n)
		}
		lost.conn.Close()
		pass(100 * time.Millisecond)
		next := r.listen("any", takes)
		pass(time.Second)
		got := next.all()
		once(t, got, n)
		for i := 1; i < len(got); i++ {
			if got[i-1] > got[i] {
				t.Errorf("the receipt for %s arrived before the receipt for %s", got[i-1], got[i])
			}
		}
	})
}
