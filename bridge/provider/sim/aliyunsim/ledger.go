package aliyunsim

import (
	"sync"
	"time"
)

// A State is the progress of a push. A push posts a delivery report or an incoming message to
// the callback URL.
type State uint8

// These are the values of State.
const (
	StateNone     State = iota // There is no callback URL, or nothing to push.
	StatePending               // The report is waiting to be pushed or retried.
	StateWithheld              // FaultReportWithhold delays the report until ReleaseReports is called.
	StatePushed                // The receiver has acknowledged the report.
	StateLost                  // The last retry failed, or FaultReportLose dropped the report.
)

// String returns the state in lower case.
func (s State) String() string {
	return [...]string{"none", "pending", "withheld", "pushed", "lost"}[s]
}

// MarshalText returns the same text as String.
func (s State) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// An Entry records one sent message. An API call that sends to several phone numbers has one
// Entry for each number.
type Entry struct {
	Seq      int64     `json:"seq"` // sequence number, starting at 1
	Time     time.Time `json:"time"`
	Account  string    `json:"account"`
	API      string    `json:"api"`
	Sign     string    `json:"sign"`
	Template string    `json:"template"`
	Params   string    `json:"params"` // unchanged JSON from the request
	Phone    string    `json:"phone"`  // phone number in the format of delivery reports
	OutID    string    `json:"out_id"`
	BizID    string    `json:"biz_id"`
	ErrCode  string    `json:"err_code"` // err_code of the delivery report, or "" without a report
	State    State     `json:"state"`    // whether the delivery report has been pushed
}

// A record is the internal form of an Entry.
type record struct {
	at, due  int64 // times of the API call and the delivery result (Unix ms)
	listed   int64 // when the record appears in QuerySendDetails, in Unix ms
	biz      int64
	prev     int64 // sequence number of the previous record for this phone number
	phone    phone
	account  *account
	template *template
	api      string
	sign     string
	params   string
	outID    string
	errCode  string
	parts    uint8
	state    State
}

// A ledger records the messages that the real API would have sent.
type ledger struct {
	limit int // maximum number of records; 0 means no limit

	mu      sync.Mutex
	chunks  []*chunk        // guarded by mu; only the last chunk has free space
	first   int64           // guarded by mu; sequence number of the oldest record
	next    int64           // guarded by mu; sequence number of the next record
	byPhone map[phone]int64 // guarded by mu; sequence number of each phone's newest record
	// byID maps a MessageId to a sequence number. It exists only with Config.International, and
	// is guarded by mu.
	byID map[int64]int64
}

func newLedger(limit int) *ledger {
	return &ledger{limit: limit, first: 1, next: 1, byPhone: map[phone]int64{}}
}

// add records a sent message. It returns a copy of the record and its sequence number.
func (l *ledger) add(r record) (*record, int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := len(l.chunks)
	if n == 0 || l.chunks[n-1].full() {
		l.chunks = append(l.chunks, newChunk(r.at))
		n++
	}
	seq := l.next
	l.next++
	r.prev = l.byPhone[r.phone]
	l.byPhone[r.phone] = seq
	if l.byID != nil {
		l.byID[r.biz] = seq
	}
	l.chunks[n-1].add(&r)
	if l.limit > 0 && l.next-l.first > int64(l.limit) && n > 1 {
		l.forget()
	}
	return &r, seq
}

// forget drops the oldest chunk. The caller holds mu.
func (l *ledger) forget() {
	for i := range int64(chunkSize) {
		seq := l.first + i
		r := l.chunks[0].record(i)
		delete(l.byID, r.biz)
		if l.byPhone[r.phone] == seq {
			delete(l.byPhone, r.phone)
		}
	}
	l.chunks[0] = nil
	l.chunks = l.chunks[1:]
	l.first += chunkSize
}

// at returns a copy of the record with the given sequence number, or nil. The caller holds mu.
func (l *ledger) at(seq int64) *record {
	if seq < l.first || seq >= l.next {
		return nil
	}
	i := seq - l.first
	return new(l.chunks[i/chunkSize].record(i % chunkSize))
}

// setState sets the report state of the record with the given sequence number.
func (l *ledger) setState(seq int64, state State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := seq - l.first; i >= 0 && seq < l.next {
		l.chunks[i/chunkSize].states[i%chunkSize] = state
	}
}

// reset drops all records. Sequence numbers do not restart.
func (l *ledger) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.chunks, l.first = nil, l.next
	clear(l.byPhone)
	clear(l.byID)
}

// withID returns a copy of the record with the given MessageId, or nil.
func (l *ledger) withID(id int64) *record {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.at(l.byID[id])
}

// ofPhone returns copies of a phone number's records, newest first. For each record, the
// callback reports whether to include it and whether to continue.
func (l *ledger) ofPhone(p phone, keep func(*record) (take, more bool)) []record {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []record
	for r := l.at(l.byPhone[p]); r != nil; r = l.at(r.prev) {
		take, more := keep(r)
		if take {
			out = append(out, *r)
		}
		if !more {
			break
		}
	}
	return out
}

// The method "since" returns copies of the records from sequence number seq onwards. The
// argument "limit" is the maximum number of records. The second result is the sequence number
// of the first returned record.
func (l *ledger) since(seq int64, limit int) ([]record, int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	seq = max(seq, l.first)
	n := min(l.next-seq, int64(limit))
	if n <= 0 {
		return nil, seq
	}
	out := make([]record, 0, n)
	for i := seq - l.first; int64(len(out)) < n; i++ {
		out = append(out, l.chunks[i/chunkSize].record(i%chunkSize))
	}
	return out, seq
}

// The method "each" calls f for every record. It releases the lock after copying each chunk, so
// that API calls are not blocked for long.
func (l *ledger) each(f func(seq int64, r *record)) {
	for seq := int64(1); ; {
		list, first := l.since(seq, chunkSize)
		if len(list) == 0 {
			return
		}
		for i := range list {
			f(first+int64(i), &list[i])
		}
		seq = first + int64(len(list))
	}
}

func (r *record) entry(seq int64) Entry {
	return Entry{Seq: seq, Time: time.UnixMilli(r.at).UTC(), Account: r.account.Name, API: r.api, Sign: r.sign,
		Template: r.template.Code, Params: r.params, Phone: r.phone.String(), OutID: r.outID, BizID: bizID(r.biz),
		ErrCode: r.errCode, State: r.state}
}

// text returns the message as the phone displays it.
func (r *record) text() string {
	params, _ := parseParams(r.params)
	return r.template.render(r.sign, params)
}
