package aliyunsim

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"
)

// ownDestCode is the default dest_code, which identifies the number that a phone replied to. In
// the real service, Alibaba Cloud assigns the dest_code. The value is unrelated to the
// SmsUpExtendCode parameter of SendSms.
const ownDestCode = "7310482"

// An SmsUp is an incoming (mobile-originated) SMS.
type SmsUp struct {
	Phone    string `json:"phone_number"`
	Content  string `json:"content"`
	DestCode string `json:"dest_code"`           // empty means ownDestCode
	SignName string `json:"sign_name,omitempty"` // optional, and not documented by Alibaba Cloud
	SendTime string `json:"send_time,omitempty"` // in the API's time format (default: now)
	// If SequenceID is 0, the Server assigns the next ID. Reuse an ID to simulate a repeated
	// delivery.
	SequenceID int64 `json:"sequence_id,omitempty"`
	// Queue names the message queue that receives this SMS. If no queue is named, the SMS is
	// pushed to the callback URL.
	Queue string `json:"queue,omitempty"`
	// State is the delivery state, which the Server sets. A message gets StatePushed as soon as
	// it is put into a queue.
	State State `json:"state"`
}

// IncomingConfig says how incoming messages are pushed.
type IncomingConfig struct {
	Batch   int           // maximum number of messages per POST (default 100)
	Timeout time.Duration // timeout of one POST (default PushTimeout)
	// Retries lists the delay before each retry of a failed push. The default is 1, 5 and 10
	// minutes. If the last retry fails, the messages are dropped.
	Retries []time.Duration
}

func (c IncomingConfig) withDefaults() IncomingConfig {
	if c.Batch == 0 {
		c.Batch = 100
	}
	if c.Timeout == 0 {
		c.Timeout = PushTimeout
	}
	if c.Retries == nil {
		c.Retries = pushRetries()
	}
	return c
}

// ups stores incoming messages (SmsUp) and pushes them, one POST at a time.
type ups struct {
	*callback
	cfg  IncomingConfig
	now  func() time.Time
	log  *slog.Logger
	wake chan struct{} // wakes the run method when messages are added

	mu sync.Mutex
	// list holds all received messages. The list and each message's State are guarded by mu.
	list  []*SmsUp
	queue queue[upBatch] // guarded by mu
	next  int64          // the next SequenceID, guarded by mu
}

// An upBatch holds the messages of one POST.
type upBatch struct {
	list  []*SmsUp
	tries int
}

func newUps(cfg Config) *ups {
	return &ups{cfg: cfg.Incoming, now: cfg.Now, log: cfg.Log, wake: make(chan struct{}, 1), next: 1,
		callback: newCallback(cfg, cfg.IncomingURL, cfg.Incoming.Timeout)}
}

// add stores messages and schedules their push to the callback URL. A message that names a
// Queue is passed to enqueue instead.
func (u *ups) add(list []SmsUp, enqueue func(queue string, body []byte) error) ([]SmsUp, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	var all, pushed []*SmsUp
	for i := range list {
		m := list[i]
		m.State = StatePending
		if m.DestCode == "" {
			m.DestCode = ownDestCode
		}
		if m.SendTime == "" {
			m.SendTime = beijing(u.now()).Format(timeFormat)
		}
		if m.SequenceID == 0 {
			m.SequenceID = u.next
		}
		u.next = max(u.next, m.SequenceID+1)
		if m.Queue == "" {
			pushed = append(pushed, &m)
		} else if err := enqueue(m.Queue, m.appendJSON(nil)); err != nil {
			return nil, err
		} else {
			m.State = StatePushed
		}
		all = append(all, &m)
	}
	u.list = append(u.list, all...)
	for some := range slices.Chunk(pushed, u.cfg.Batch) {
		u.queue.push(time.Now(), upBatch{list: some})
	}
	u.notify()
	return u.copy(all), nil
}

// copy returns a deep copy of list. The caller holds mu.
func (u *ups) copy(list []*SmsUp) []SmsUp {
	out := make([]SmsUp, len(list))
	for i := range list {
		out[i] = *list[i]
	}
	return out
}

func (u *ups) notify() {
	select {
	case u.wake <- struct{}{}:
	default:
	}
}

// run posts each batch when it is due, until ctx ends.
func (u *ups) run(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	defer u.client.CloseIdleConnections()
	for {
		u.mu.Lock()
		b, next, ok := u.queue.due(time.Now())
		u.mu.Unlock()
		if ok {
			u.push(ctx, b)
			continue
		}
		timer.Reset(pause(time.Now(), next, time.Time{}))
		select {
		case <-timer.C:
		case <-u.wake:
		case <-ctx.Done():
			return
		}
	}
}

// push posts b once. It then updates the states of the messages or schedules a retry.
func (u *ups) push(ctx context.Context, b upBatch) {
	url, state := *u.url.Load(), StatePushed
	u.mu.Lock()
	body := appendUps(nil, b.list)
	u.mu.Unlock()
	var err error
	if url == "" {
		state = StateNone
	} else {
		err = u.deliver(ctx, url, body)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	switch {
	case ctx.Err() != nil: // the messages stay pending
		return
	case err != nil && b.tries < len(u.cfg.Retries):
		wait := u.cfg.Retries[b.tries]
		b.tries++
		u.queue.push(time.Now().Add(wait), b)
		return
	case err != nil:
		state = StateLost
		u.log.WarnContext(ctx, "incoming messages dropped after the last retry", "count", len(b.list), "err", err)
	}
	for _, m := range b.list {
		m.State = state
	}
}

// appendUps appends the JSON array that the API pushes.
func appendUps(b []byte, list []*SmsUp) []byte {
	b = append(b, '[')
	for i, m := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = m.appendJSON(b)
	}
	return append(b, ']')
}

// appendJSON appends m in the API's format. The field sequence_id is a JSON string in an HTTP
// callback, but a JSON number in a queue message.
func (m *SmsUp) appendJSON(b []byte) []byte {
	b = appendJSON(append(b, `{"phone_number":`...), m.Phone)
	b = appendJSON(append(b, `,"send_time":`...), m.SendTime)
	b = appendJSON(append(b, `,"content":`...), m.Content)
	if m.SignName != "" {
		b = appendJSON(append(b, `,"sign_name":`...), m.SignName)
	}
	b = appendJSON(append(b, `,"dest_code":`...), m.DestCode)
	id := strconv.FormatInt(m.SequenceID, 10)
	if m.Queue == "" {
		id = strconv.Quote(id)
	}
	b = append(append(b, `,"sequence_id":`...), id...)
	return append(b, '}')
}

var errNoUp = errors.New("an incoming message needs a phone_number")

// Receive simulates incoming messages from phones. It returns the messages with their defaults
// filled in. It stops at the first invalid message and returns an error.
func (s *Server) Receive(list ...SmsUp) ([]SmsUp, error) {
	for i := range list {
		if list[i].Phone == "" {
			return nil, errNoUp
		}
	}
	return s.ups.add(list, s.Enqueue)
}

// Incoming returns all received messages with their current states.
func (s *Server) Incoming() []SmsUp {
	s.ups.mu.Lock()
	defer s.ups.mu.Unlock()
	return s.ups.copy(s.ups.list)
}

// SetIncomingURL changes where incoming messages are pushed; "" stops pushing.
func (s *Server) SetIncomingURL(url string) { s.ups.setURL(url) }

// handleIncoming registers the /sim/incoming endpoints, which let tests create and list
// incoming messages.
func (s *Server) handleIncoming(mux *http.ServeMux) {
	mux.HandleFunc("GET /sim/incoming", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, s.Incoming()) })
	mux.HandleFunc("POST /sim/incoming", func(w http.ResponseWriter, r *http.Request) {
		var list []SmsUp
		if !decodeStrictly(w, r, &list) {
			return
		}
		list, err := s.Receive(list...)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		writeJSON(w, list)
	})
	mux.HandleFunc("PUT /sim/incoming/url", s.ups.putURL)
}
