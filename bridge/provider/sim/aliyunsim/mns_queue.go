package aliyunsim

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A QueueConfig says how the message queues behave.
type QueueConfig struct {
	// Visibility is how long a received message stays hidden before it is delivered again. The
	// default is 30 s.
	Visibility time.Duration
	// TokenFor is the lifetime of the credentials from QueryTokenForMnsQueue; 0 means one hour.
	TokenFor time.Duration
}

func (c QueueConfig) withDefaults() QueueConfig {
	if c.Visibility == 0 {
		c.Visibility = 30 * time.Second
	}
	if c.TokenFor == 0 {
		c.TokenFor = time.Hour
	}
	return c
}

// An mnsMessage is a message in a queue. It stays there until a client deletes it.
type mnsMessage struct {
	id       string
	body     string // wire format, normally base64
	seq      int64  // Entry.Seq of the SMS (only in a delivery report)
	enqueued time.Time
	first    time.Time // time of the first delivery
	next     time.Time // earliest time of the next delivery
	// handle is the "receipt handle", which a client needs to delete the message. Each delivery
	// creates a new handle.
	handle   string
	dequeued int
	gone     bool // deleted by a client
}

// An mnsQueue is a queue of Alibaba Cloud's message service. A received message is hidden for
// the visibility timeout. It is delivered again unless the client deletes it in that time.
type mnsQueue struct {
	name    string
	account *account
	kind    string // SmsReport or GlobeSmsReport (delivery reports), or SmsUp (incoming messages)
	visible time.Duration

	mu       sync.Mutex
	order    queue[*mnsMessage]     // ordered by mnsMessage.next (guarded by mu)
	received map[string]*mnsMessage // keyed by receipt handle (guarded by mu)
	last     int                    // counter for message IDs and handles (guarded by mu)
	counts   QueueCounts            // guarded by mu
	changed  chan struct{}          // closed when a message is added (guarded by mu)
}

// QueueCounts holds the message totals of a queue.
type QueueCounts struct {
	Put      int64 `json:"put"`
	Received int64 `json:"received"` // includes repeated deliveries
	Deleted  int64 `json:"deleted"`
	Left     int64 `json:"left"` // messages not yet deleted, including hidden ones
}

func newMNSQueue(name, kind string, a *account, visible time.Duration) *mnsQueue {
	return &mnsQueue{name: name, kind: kind, account: a, visible: visible,
		received: map[string]*mnsMessage{}, changed: make(chan struct{})}
}

// put appends a message whose body is already encoded.
func (q *mnsQueue) put(body string, seq int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	q.last++
	q.counts.Put++
	q.order.push(now, &mnsMessage{id: fmt.Sprintf("MSG-%016X", q.last), body: body, seq: seq, enqueued: now, next: now})
	close(q.changed)
	q.changed = make(chan struct{})
}

// take returns the visible messages, up to the given limit, and hides them. It does not wait,
// but tells the caller when to try again. At the time "next", a hidden message may reappear.
// That time is zero if the queue is empty. The channel "changed" is closed when a message is
// added.
func (q *mnsQueue) take(most int) (list []mnsMessage, next time.Time, changed <-chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	for len(list) < most {
		m, at, ok := q.order.due(now)
		if !ok {
			next = at
			break
		}
		if m.gone {
			continue
		}
		delete(q.received, m.handle)
		q.last++
		m.handle = m.id + "-" + strconv.Itoa(q.last)
		q.received[m.handle] = m
		if m.dequeued++; m.dequeued == 1 {
			m.first = now
		}
		m.next = now.Add(q.visible)
		q.order.push(m.next, m)
		q.counts.Received++
		list = append(list, *m)
	}
	return list, next, q.changed
}

// peek returns visible messages, up to the given limit, and leaves them visible.
func (q *mnsQueue) peek(most int) (list []mnsMessage) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, item := range q.order.items {
		if m := *item.it; len(list) < most && !m.gone && !m.next.After(time.Now()) {
			m.handle = ""
			list = append(list, m)
		}
	}
	return list
}

// errReceiptHandle means that a handle is unknown or has expired.
var errReceiptHandle = errors.New("the receipt handle is not valid")

// remove deletes a message by its latest receipt handle, and returns its mnsMessage.seq.
func (q *mnsQueue) remove(handle string) (seq int64, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	m := q.received[handle]
	if m == nil || m.gone || !m.next.After(time.Now()) {
		return 0, errReceiptHandle
	}
	m.gone = true
	delete(q.received, handle)
	q.counts.Deleted++
	return m.seq, nil
}

func (q *mnsQueue) count() QueueCounts {
	q.mu.Lock()
	defer q.mu.Unlock()
	c := q.counts
	c.Left = c.Put - c.Deleted
	return c
}

// takeWithin is like mnsQueue.take, but waits for a message. It returns nil if the wait times
// out, ctx ends or Run stops.
func (s *Server) takeWithin(ctx context.Context, q *mnsQueue, most int, wait time.Duration) []mnsMessage {
	deadline := time.NewTimer(wait)
	defer deadline.Stop()
	for {
		list, next, changed := q.take(most)
		if len(list) > 0 || wait <= 0 {
			return list
		}
		if !s.pauseForMessage(ctx, next, changed, deadline.C) {
			return nil
		}
	}
}

// pauseForMessage waits until a message may be available. It returns false if the request must
// stop waiting.
func (s *Server) pauseForMessage(ctx context.Context, next time.Time, changed <-chan struct{}, deadline <-chan time.Time) bool {
	visible := time.NewTimer(time.Hour)
	defer visible.Stop()
	if !next.IsZero() {
		visible.Reset(time.Until(next))
	}
	select {
	case <-changed:
	case <-visible.C:
	case <-deadline:
		return false
	case <-ctx.Done():
		return false
	case <-s.calls.stop:
		return false
	}
	return true
}

// newQueues creates the queues that are configured for the accounts.
func newQueues(keys map[string]*credential, visible time.Duration) (map[string]*mnsQueue, error) {
	all := map[string]*mnsQueue{}
	seen := map[*account]bool{}
	for _, c := range keys {
		a := c.account
		if seen[a] {
			continue
		}
		seen[a] = true
		for kind, name := range map[string]string{kindReports: a.ReportQueue, kindGlobe: a.GlobeQueue, kindUp: a.UpQueue} {
			if name == "" {
				continue
			}
			if all[name] != nil {
				return nil, fmt.Errorf("account %q: duplicate queue %q", a.Name, name)
			}
			if strings.HasSuffix(name, kindGlobe) {
				kind = kindGlobe
			}
			all[name] = newMNSQueue(name, kind, a, visible)
		}
	}
	return all, nil
}

// Enqueue puts a message into a queue. The body is not validated, so tests can also enqueue
// invalid data.
func (s *Server) Enqueue(queue string, body []byte) error {
	q := s.queues[queue]
	if q == nil {
		return fmt.Errorf("no account has a queue %q", queue)
	}
	q.put(base64.StdEncoding.EncodeToString(body), 0)
	return nil
}

// Queues returns the message totals of each queue.
func (s *Server) Queues() map[string]QueueCounts {
	out := make(map[string]QueueCounts, len(s.queues))
	for name, q := range s.queues {
		out[name] = q.count()
	}
	return out
}

// reportQueue returns the queue that gets the report of a message, or nil.
func (s *Server) reportQueue(r *record) *mnsQueue {
	globe := !s.cfg.International && !r.phone.mainland()
	for _, name := range []string{r.account.GlobeQueue, r.account.ReportQueue} {
		if q := s.queues[name]; q != nil && (q.kind == kindGlobe) == globe {
			return q
		}
	}
	return nil
}

// enqueueReport puts a delivery report into its queue. It returns false if the account has no
// such queue. The two formats for numbers abroad lack the caller's id.
func (s *Server) enqueueReport(r report) bool {
	q := s.reportQueue(r.record)
	if q == nil {
		return false
	}
	r.noOutID = r.noOutID || s.cfg.International
	b := s.pusher.encode(nil, []report{r})
	if q.kind == kindGlobe {
		f := r.internationalFields(true)
		b, _ = json.Marshal([]map[string]string{{ // Encoding strings cannot fail.
			"to": f["To"], "status": f["Status"], "message_id": f["MessageId"], "send_date": f["SendDate"],
			"receive_date": f["ReceiveDate"], "error_code": f["ErrorCode"], "error_description": f["ErrorDescription"],
		}})
	}
	q.put(base64.StdEncoding.EncodeToString(b[1:len(b)-1]), r.seq) // strip the brackets of the JSON array
	return true
}
