package aliyunsim

import (
	"context"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// timeFormat is the API's time layout. All API timestamps use UTC+8.
const timeFormat = "2006-01-02 15:04:05"

// beijing shifts t, so that Format prints the time in UTC+8.
func beijing(t time.Time) time.Time { return t.UTC().Add(8 * time.Hour) }

// A report is the delivery report of one message.
type report struct {
	*record
	seq     int64 // sequence number in the ledger, the list of sent messages
	noOutID bool
}

// A batch holds the reports of one POST.
type batch struct {
	reports []report
	tries   int
}

// A pusher posts delivery reports to the callback URL when they are due. One goroutine groups
// the reports into batches, and worker goroutines post the batches. A failed batch is queued
// for a retry.
type pusher struct {
	*callback
	cfg    ReportConfig
	ledger *ledger
	log    *slog.Logger
	wake   chan struct{} // wakes pusher.run when the next due time changes
	// enqueue puts a delivery report into the account's message queue. It returns false if the
	// account has no queue. The report is then posted instead.
	enqueue func(report) bool
	encode  func([]byte, []report) []byte // appends the encoded reports to a buffer
	counts  pushCounts

	mu       sync.Mutex
	pending  queue[report] // guarded by mu
	retries  queue[batch]  // guarded by mu
	withheld []report      // guarded by mu
}

type pushCounts struct{ pushed, posts, failed, retried, lost atomic.Int64 }

func newPusher(cfg Config, l *ledger) *pusher {
	return &pusher{cfg: cfg.Reports, ledger: l, log: cfg.Log, wake: make(chan struct{}, 1),
		encode: appendReports, callback: newCallback(cfg, cfg.ReportURL, cfg.Reports.Timeout)}
}

// enabled reports whether a report URL is set.
func (p *pusher) enabled() bool { return *p.url.Load() != "" }

// add schedules a report to be pushed after the delay.
func (p *pusher) add(r report, delay time.Duration) {
	p.mu.Lock()
	first := p.pending.push(time.Now().Add(delay), r)
	p.mu.Unlock()
	if first {
		p.wakeUp()
	}
}

func (p *pusher) wakeUp() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// withhold stores r until p.release is called.
func (p *pusher) withhold(r report) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.withheld = append(p.withheld, r)
}

// release schedules all withheld reports for an immediate push, and returns their count.
func (p *pusher) release() int {
	p.mu.Lock()
	released := p.withheld
	p.withheld = nil
	p.mu.Unlock()
	for i := range released {
		// The state must be set before p.add. Afterwards, a worker may set StatePushed at any
		// time.
		p.ledger.setState(released[i].seq, StatePending)
		p.add(released[i], 0)
	}
	return len(released)
}

// waiting counts the reports that have not been pushed yet.
func (p *pusher) waiting() (pending, withheld int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pending = len(p.pending.items)
	for i := range p.retries.items {
		pending += len(p.retries.items[i].it.reports)
	}
	return pending, len(p.withheld)
}

// run pushes reports until ctx ends. It then waits for its workers.
func (p *pusher) run(ctx context.Context) {
	out := make(chan batch)
	var workers sync.WaitGroup
	for range p.cfg.Workers {
		workers.Go(func() {
			for b := range out {
				p.post(ctx, b)
			}
		})
	}
	p.gather(ctx, out)
	close(out)
	workers.Wait()
	p.client.CloseIdleConnections()
}

// gather sends batches to the out channel until ctx ends. A new batch is sent when it is full
// or ReportConfig.Window has passed. A failed batch is sent when its retry is due.
func (p *pusher) gather(ctx context.Context, out chan<- batch) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	var open batch
	var flushAt time.Time
	for {
		now := time.Now()
		ready, next := p.collect(&open, now)
		switch {
		case len(open.reports) == 0:
			flushAt = time.Time{}
		case flushAt.IsZero():
			flushAt = now.Add(p.cfg.Window)
		}
		if len(open.reports) >= p.cfg.Batch || !flushAt.IsZero() && !flushAt.After(now) {
			ready = append(ready, open)
			open, flushAt = batch{}, time.Time{}
			next = now // more reports may be due already
		}
		for _, b := range ready {
			select {
			case out <- b:
			case <-ctx.Done():
				return
			}
		}
		timer.Reset(pause(now, next, flushAt))
		select {
		case <-timer.C:
		case <-p.wake:
		case <-ctx.Done():
			return
		}
	}
}

// pause returns the duration until the earlier of two times. It ignores zero times.
func pause(now, a, b time.Time) time.Duration {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		a = b
	}
	if a.IsZero() {
		return time.Hour
	}
	return a.Sub(now)
}

// collect adds the due reports to the unfinished batch *open. It returns the failed batches
// that must be retried now. It also returns the next time at which any work is due.
func (p *pusher) collect(open *batch, now time.Time) (again []batch, next time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(open.reports) < p.cfg.Batch {
		r, at, ok := p.pending.due(now)
		if !ok {
			next = at
			break
		}
		if p.enqueue(r) {
			continue
		}
		open.reports = append(open.reports, r)
	}
	for {
		b, at, ok := p.retries.due(now)
		if !ok {
			if next.IsZero() || !at.IsZero() && at.Before(next) {
				next = at
			}
			return again, next
		}
		again = append(again, b)
	}
}

// post pushes b once. It then updates the states of the reports or schedules a retry.
func (p *pusher) post(ctx context.Context, b batch) {
	url := *p.url.Load()
	if url == "" {
		p.mark(b, StateNone)
		return
	}
	p.counts.posts.Add(1)
	err := p.deliver(ctx, url, p.encode(nil, b.reports))
	switch {
	case err == nil:
		p.counts.pushed.Add(int64(len(b.reports)))
		p.mark(b, StatePushed)
	case ctx.Err() != nil: // The Server is stopping. The reports keep StatePending.
	case b.tries >= len(p.cfg.Retries):
		p.counts.failed.Add(1)
		p.counts.lost.Add(int64(len(b.reports)))
		p.mark(b, StateLost)
		p.log.WarnContext(ctx, "reports dropped after the last retry", "count", len(b.reports), "err", err)
	default:
		p.counts.failed.Add(1)
		p.counts.retried.Add(1)
		wait := p.cfg.Retries[b.tries]
		b.tries++
		p.mu.Lock()
		p.retries.push(time.Now().Add(wait), b)
		p.mu.Unlock()
		p.wakeUp()
	}
}

func (p *pusher) mark(b batch, state State) {
	for i := range b.reports {
		p.ledger.setState(b.reports[i].seq, state)
	}
}

// appendReports appends the JSON array that the API pushes.
func appendReports(b []byte, list []report) []byte {
	b = append(b, '[')
	for i := range list {
		r := &list[i]
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"phone_number":"`...)
		b = strconv.AppendUint(b, uint64(r.phone), 10)
		b = append(b, `","send_time":"`...)
		b = beijing(time.UnixMilli(r.at)).AppendFormat(b, timeFormat)
		b = append(b, `","report_time":"`...)
		b = beijing(time.UnixMilli(r.due)).AppendFormat(b, timeFormat)
		b = append(b, `","success":`...)
		b = strconv.AppendBool(b, r.errCode == codeDelivered)
		b = append(b, `,"err_code":`...)
		b = appendJSON(b, r.errCode)
		b = append(b, `,"err_msg":`...)
		b = appendJSON(b, errMessage(r.errCode))
		b = append(b, `,"sms_size":"`...)
		b = strconv.AppendUint(b, uint64(r.parts), 10)
		b = append(b, `","biz_id":"`...)
		b = strconv.AppendInt(b, r.biz, 10)
		b = append(b, `^0"`...)
		if r.outID != "" && !r.noOutID {
			b = append(b, `,"out_id":`...)
			b = appendJSON(b, r.outID)
		}
		b = append(b, '}')
	}
	return append(b, ']')
}
