package hostile

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/smpp"
)

// healthySubmitEvery is the interval between the healthy ESME's submits.
const healthySubmitEvery = 10 * time.Millisecond

// A healthyESME is a well-behaved client that runs while other connections attack the node. It
// submits at a steady rate without waiting for responses, and acknowledges every receipt.
// Latency is measured from the planned time of each submit.
type healthyESME struct {
	conn    net.Conn
	halt    chan struct{}  // closing this channel stops the submits
	done    sync.WaitGroup // waits for the submit and read goroutines
	writing sync.Mutex     // serializes writes to conn

	mu       sync.Mutex
	due      map[uint32]time.Time // planned time of each unanswered submit (guarded by mu)
	took     []time.Duration      // latencies in response order (guarded by mu)
	accepted map[string]bool      // message_id -> receipt has arrived (guarded by mu)
	owed     int                  // number of missing receipts (guarded by mu)
	faults   []string             // guarded by mu
	closing  bool                 // true while the test closes the connection (guarded by mu)
}

func startHealthyESME(t *testing.T, addr string) *healthyESME {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	p := &healthyESME{conn: conn, halt: make(chan struct{}), due: make(map[uint32]time.Time), accepted: make(map[string]bool)}
	r := smpp.NewReader(conn, smpp.MaxPDU)
	p.send(0, 1, &smpp.Bind{Type: smpp.Transceiver, SystemID: "healthy", Password: password, InterfaceVersion: 0x34})
	if h, _, err := r.Next(); err != nil || h.Status != smpp.StatusOK {
		t.Fatalf("bind failed: status = %v, error = %v", h.Status, err)
	}
	p.done.Go(p.submit)
	p.done.Go(func() { p.read(r) })
	t.Cleanup(p.end)
	return p
}

func (p *healthyESME) send(st smpp.Status, seq uint32, pdu smpp.PDU) {
	p.writing.Lock()
	defer p.writing.Unlock()
	if _, err := p.conn.Write(smpp.Append(nil, st, seq, pdu)); err != nil {
		p.fault(fmt.Sprintf("write: %v", err))
	}
}

func (p *healthyESME) fault(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closing {
		p.faults = append(p.faults, what)
	}
}

func (p *healthyESME) submit() {
	ticker := time.NewTicker(healthySubmitEvery)
	defer ticker.Stop()
	due, seq := time.Now(), uint32(1)
	for {
		select {
		case <-ticker.C:
		case <-p.halt:
			return
		}
		// If this loop was delayed, send all overdue submits now. Otherwise the measured
		// latencies would not show the delay.
		for ; !due.After(time.Now()); due = due.Add(healthySubmitEvery) {
			seq++
			p.mu.Lock()
			p.due[seq] = due
			p.mu.Unlock()
			p.send(0, seq, &smpp.SubmitSM{
				SourceAddr: "1069", DestinationAddr: fmt.Sprintf("138%08d", seq), ShortMessage: "private pulse",
				RegisteredDelivery: smpp.RegisteredDeliveryAlways,
			})
		}
	}
}

func (p *healthyESME) read(r *smpp.Reader) {
	for {
		h, body, err := r.Next()
		if err != nil {
			p.fault(fmt.Sprintf("read: %v", err))
			return
		}
		switch h.ID {
		case smpp.SubmitSMRespID:
			p.answered(h, strings.TrimRight(string(body), "\x00"))
		case smpp.DeliverSMID:
			p.receipt(body)
			p.send(0, h.Sequence, &smpp.DeliverSMResp{})
		case smpp.EnquireLinkID:
			p.send(0, h.Sequence, &smpp.EnquireLinkResp{})
		default:
			p.fault("got " + h.ID.String())
		}
	}
}

func (p *healthyESME) answered(h smpp.Header, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	due, ok := p.due[h.Sequence]
	if !ok || h.Status != smpp.StatusOK {
		p.faults = append(p.faults, fmt.Sprintf("submit_sm_resp: status = %v, known sequence_number = %v; want ESME_ROK and true", h.Status, ok))
		return
	}
	delete(p.due, h.Sequence)
	p.took = append(p.took, time.Since(due))
	p.accepted[id] = false
	p.owed++
}

func (p *healthyESME) receipt(body []byte) {
	var m smpp.DeliverSM
	r, err := smpp.Receipt{}, m.Decode(body)
	if err == nil {
		r, err = smpp.ParseReceipt(m.ShortMessage, time.UTC)
	}
	if err != nil || r.State != smpp.StateDelivered {
		p.fault(fmt.Sprintf("receipt state = %v, error = %v; want delivered", r.State, err))
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	came, ok := p.accepted[r.MessageID]
	switch {
	case !ok:
		p.faults = append(p.faults, "a receipt came before its submit_sm_resp")
	case !came: // Duplicate receipts are allowed and ignored.
		p.accepted[r.MessageID] = true
		p.owed--
	}
}

// stop stops submitting and waits for all responses and receipts. It gives up after 20 seconds
// without progress, or after five minutes in total. The limits are long because some tests
// flood the node and leave a backlog.
func (p *healthyESME) stop(t *testing.T) {
	t.Helper()
	close(p.halt)
	open := func() int {
		p.mu.Lock()
		defer p.mu.Unlock()
		return len(p.due) + p.owed
	}
	left, moved := open(), time.Now()
	deadline := moved.Add(5 * time.Minute)
	for left > 0 && time.Since(moved) < 20*time.Second && time.Now().Before(deadline) {
		daemontest.Sleep(t, t.Context(), 10*time.Millisecond)
		if n := open(); n < left {
			left, moved = n, time.Now()
		}
	}
	if n := open(); n > 0 {
		t.Errorf("healthy session: %d responses or receipts are missing", n)
	}
	p.end()
	p.check(t)
}

// end closes the connection and waits for the goroutines.
func (p *healthyESME) end() {
	p.mu.Lock()
	p.closing = true
	p.mu.Unlock()
	select {
	case <-p.halt:
	default:
		close(p.halt)
	}
	p.conn.Close()
	p.done.Wait()
}

// check fails the test if the healthy session saw an error. It does not check latency.
func (p *healthyESME) check(t *testing.T) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.faults) > 0 {
		t.Errorf("the healthy session had %d errors; the first was: %s", len(p.faults), p.faults[0])
	}
	p.faults = nil
}

// count returns the number of responses so far.
func (p *healthyESME) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.took)
}

// await waits for n more responses.
func (p *healthyESME) await(t *testing.T, n int) {
	t.Helper()
	for from := p.count(); p.count() < from+n; {
		daemontest.Sleep(t, t.Context(), healthySubmitEvery)
		p.check(t)
		if t.Failed() {
			t.FailNow()
		}
	}
}

// latencies returns the sorted latencies, skipping the first "from" responses. The latency of
// an unanswered submit is its waiting time so far.
func (p *healthyESME) latencies(from int) []time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := slices.Clone(p.took[from:])
	for _, due := range p.due {
		list = append(list, time.Since(due))
	}
	slices.Sort(list)
	return list
}

func (p *healthyESME) p99(from int) time.Duration {
	list := p.latencies(from)
	if len(list) == 0 {
		return 0
	}
	return list[min(len(list)*99/100, len(list)-1)]
}

func (p *healthyESME) slowest(from int) time.Duration {
	list := p.latencies(from)
	if len(list) == 0 {
		return 0
	}
	return list[len(list)-1]
}
