package upstream

import (
	"context"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

const (
	maxDeliveries  = 1024 // maximum number of uncommitted PDUs per connection
	maxCommitBatch = 128  // maximum number of deliver_sm per commit
	// commitTimeout must be shorter than a message centre's response timeout, which is about 10
	// s.
	commitTimeout = 5 * time.Second
)

// These are the kinds of deliveries. They are also used as metric labels.
const (
	kindReceipt    = "receipt"
	kindIncoming   = "incoming"
	kindUnreadable = "unreadable"

	kindLate = "late" // a submit_sm_resp that arrived after its timeout
)

// A delivery is a deliver_sm or a late submit_sm_resp that waits to be committed.
type delivery struct {
	header   smpp.Header
	kind     string
	report   provider.IncomingReport
	incoming provider.IncomingMessage
	outID    string
	answer   provider.Answer
}

// queueDelivery queues a deliver_sm or data_sm. An unreadable PDU is refused with a permanent
// error. If the queue is full, the PDU is refused with a temporary error, and the message
// centre resends it.
func (l *link) queueDelivery(h smpp.Header, body []byte) error {
	m, err := smpp.DecodeDelivery(h, body)
	d, ok := delivery{header: h, kind: kindUnreadable}, false
	switch {
	case m == nil:
	// A receipt may be usable despite a truncated TLV, so err is ignored.
	case isReceipt(m):
		d.kind = kindReceipt
		d.report, ok = l.r.readReceipt(m)
	case err == nil:
		d.kind = kindIncoming
		// Some receipts are not marked in esm_class, so the PDU is also parsed as a receipt.
		// The function "recognise" chooses the kind later.
		d.report, _ = l.r.readReceipt(m)
		if d.incoming, ok = l.r.readIncoming(m); !ok && d.report.BizID != "" {
			d.kind, ok = kindUnreadable, true
			// A PDU without a sender cannot come from a phone, so it must be a receipt.
			if m.SourceAddr == "" {
				d.kind = kindReceipt
			}
		}
	}
	if !ok {
		st := smpp.StatusXPAppn
		if err != nil {
			st = smpp.StatusOf(err, st)
		}
		return l.refuseUnreadable(&d, st)
	}
	select {
	case l.deliveries <- d:
		return nil
	default:
		return l.answer(&d, smpp.StatusMsgQFul)
	}
}

// refuseUnreadable logs, counts and refuses a delivery that cannot be parsed.
func (l *link) refuseUnreadable(d *delivery, st smpp.Status) error {
	l.r.c.log.Warn("deliver_sm not understood", "route", l.r.Name, "kind", d.kind, "octets", d.header.Length, "status", st)
	d.kind = kindUnreadable
	return l.answer(d, st)
}

// answer updates the metrics and writes the response to a delivery.
func (l *link) answer(d *delivery, st smpp.Status) error {
	l.r.c.metrics.delivery(l.r.Name, d.kind, st == smpp.StatusOK)
	id, _ := d.header.ID.Response()
	return l.respond(d.header, st, smpp.NewPDU(id))
}

// recognise detects receipts that the message centre sent as ordinary incoming messages. A
// phone could also send a text that looks like a receipt. So the ID in the text must belong to
// a message that was sent to that phone.
func recognise(ctx context.Context, sink Sink, batch []delivery) {
	matcher, ok := sink.(provider.ReportMatcher)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout/2)
	defer cancel()
	for i := range batch {
		if d := &batch[i]; d.kind != kindReceipt && d.report.BizID != "" && matcher.Matches(ctx, d.report) {
			d.kind = kindReceipt
		}
	}
}

// deliver commits and answers deliveries in batches, until the channel is closed.
func (l *link) deliver(ctx context.Context) {
	for first := range l.deliveries {
		batch := []delivery{first}
		for more := true; more && len(batch) < maxCommitBatch; {
			select {
			case d, open := <-l.deliveries:
				if more = open; open {
					batch = append(batch, d)
				}
			default:
				more = false
			}
		}
		l.commit(ctx, batch)
	}
}

// commit commits a batch and answers its PDUs. If the commit fails, the responses carry a
// temporary error, and the centre resends the PDUs.
func (l *link) commit(ctx context.Context, batch []delivery) {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	sink := *l.r.c.sink.Load()
	l.settle(ctx, sink, batch)
	recognise(ctx, sink, batch)
	var reports []provider.IncomingReport
	var incoming []provider.IncomingMessage
	for i := range batch {
		switch batch[i].kind {
		case kindReceipt:
			reports = append(reports, batch[i].report)
		case kindIncoming:
			incoming = append(incoming, batch[i].incoming)
		}
	}
	failed := make(map[string]error, 2)
	if len(reports) > 0 {
		failed[kindReceipt] = sink.Report(ctx, reports)
	}
	if len(incoming) > 0 {
		failed[kindIncoming] = sink.Incoming(ctx, incoming)
	}
	for kind, err := range failed {
		if err != nil {
			l.r.c.log.Warn("cannot commit deliver_sm; the message centre will repeat them", "route", l.r.Name, "kind", kind, "err", err)
		}
	}
	for i := range batch {
		// Write errors can be ignored here. They close the link, and the centre resends the
		// unanswered PDUs.
		switch d := &batch[i]; {
		case d.kind == kindLate:
		case d.kind == kindUnreadable:
			_ = l.refuseUnreadable(d, smpp.StatusXPAppn)
		case failed[d.kind] != nil:
			_ = l.answer(d, smpp.StatusXTAppn)
		default:
			_ = l.answer(d, smpp.StatusOK)
		}
	}
}

// lateResponseHandler returns the callback for a submit_sm_resp that arrives after its timeout.
// The callback runs in the reader goroutine. It converts the response to a provider.Answer and
// queues it. If the queue is full, the response is dropped, and the outcome of the submit stays
// unknown.
func (l *link) lateResponseHandler(outID string, toAnswer func(response) provider.Answer) func(response) {
	return func(resp response) {
		l.r.c.metrics.late.WithLabelValues(l.r.Name).Inc()
		l.queueLate(outID, toAnswer(resp))
	}
}

// queueLate queues a late answer for its commit. Only the reader goroutine may call it.
func (l *link) queueLate(outID string, a provider.Answer) {
	select {
	case l.deliveries <- delivery{kind: kindLate, outID: outID, answer: a}:
	default:
	}
}

// settle commits the results of the batch's late submit_sm_resp PDUs.
func (l *link) settle(ctx context.Context, sink Sink, batch []delivery) {
	for i := range batch {
		d := &batch[i]
		if d.kind != kindLate {
			continue
		}
		if err := sink.Settle(ctx, d.outID, d.answer); err != nil {
			l.r.c.log.Warn("late answer not committed", "route", l.r.Name, "code", d.answer.Code, "err", err)
		}
	}
}
