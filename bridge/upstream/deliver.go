package upstream

import (
	"context"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

const (
	deliveriesMost = 1024            // deliver_sm of one link that wait to be committed
	commitMost     = 128             // of them, committed together
	commitWithin   = 5 * time.Second // a centre waits for about ten
)

// Kinds of deliveries, in metrics.
const (
	kindReceipt    = "receipt"
	kindIncoming   = "incoming"
	kindUnreadable = "unreadable"

	kindLate = "late" // not a deliver_sm: the answer to a submit_sm, after its time
)

// delivery is a deliver_sm that is answered when it is committed, or the late answer to a call.
type delivery struct {
	header   smpp.Header
	kind     string
	report   provider.IncomingReport
	incoming provider.IncomingMessage
	outID    string
	answer   provider.Answer
}

// delivered takes a deliver_sm or data_sm. An unreadable one is refused for good. If there is no room, it comes again.
func (l *link) delivered(h smpp.Header, body []byte) error {
	m, err := smpp.DecodeDelivery(h, body)
	d, ok := delivery{header: h, kind: kindUnreadable}, false
	switch {
	case m == nil:
	case isReceipt(m): // it may be complete without a parameter that was cut off
		d.kind = kindReceipt
		d.report, ok = l.r.readReceipt(m)
	case err == nil:
		d.kind = kindIncoming
		d.report, _ = l.r.readReceipt(m) // recognise decides whether it is a receipt
		if d.incoming, ok = l.r.readIncoming(m); !ok && d.report.BizID != "" {
			d.kind, ok = kindUnreadable, true
			if m.SourceAddr == "" { // no phone has written it
				d.kind = kindReceipt
			}
		}
	}
	if !ok {
		st := smpp.StatusXPAppn
		if err != nil {
			st = smpp.StatusOf(err, st)
		}
		return l.unreadable(&d, st)
	}
	select {
	case l.deliveries <- d:
		return nil
	default:
		return l.answer(&d, smpp.StatusMsgQFul)
	}
}

// unreadable logs, counts and refuses a delivery.
func (l *link) unreadable(d *delivery, st smpp.Status) error {
	l.r.c.log.Warn("deliver_sm not understood", "route", l.r.Name, "kind", d.kind, "octets", d.header.Length, "status", st)
	d.kind = kindUnreadable
	return l.answer(d, st)
}

// answer counts a delivery and writes its response.
func (l *link) answer(d *delivery, st smpp.Status) error {
	l.r.c.metrics.delivery(l.r.Name, d.kind, st == smpp.StatusOK)
	id, _ := d.header.ID.Response()
	return l.respond(d.header, st, smpp.NewPDU(id))
}

// recognise finds the receipts that the centre did not mark as such. A phone can write the same text, so it counts as a
// receipt only if it has the id of a message to that very phone.
func recognise(ctx context.Context, sink Sink, batch []delivery) {
	matcher, ok := sink.(provider.ReportMatcher)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, commitWithin/2)
	defer cancel()
	for i := range batch {
		if d := &batch[i]; d.kind != kindReceipt && d.report.BizID != "" && matcher.Matches(ctx, d.report) {
			d.kind = kindReceipt
		}
	}
}

// deliver commits what was delivered, many together, and answers it, until deliveries is closed.
func (l *link) deliver(ctx context.Context) {
	for first := range l.deliveries {
		batch := []delivery{first}
		for more := true; more && len(batch) < commitMost; {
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

// commit commits a batch and answers it. What could not be committed is refused for the moment: the centre sends it again.
func (l *link) commit(ctx context.Context, batch []delivery) {
	ctx, cancel := context.WithTimeout(ctx, commitWithin)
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
			l.r.c.log.Warn("deliveries not committed; they come again", "route", l.r.Name, "kind", kind, "err", err)
		}
	}
	for i := range batch {
		// An error ends the link, and the centre sends again what was not answered.
		switch d := &batch[i]; {
		case d.kind == kindLate:
		case d.kind == kindUnreadable:
			_ = l.unreadable(d, smpp.StatusXPAppn)
		case failed[d.kind] != nil:
			_ = l.answer(d, smpp.StatusXTAppn)
		default:
			_ = l.answer(d, smpp.StatusOK)
		}
	}
}

// lateness takes the answer to a call that was given up, as judge reads it. It is called by the reader. Where there is no
// room the call stays uncertain.
func (l *link) lateness(outID string, judge func(response) provider.Answer) func(response) {
	return func(resp response) {
		l.r.c.metrics.late.WithLabelValues(l.r.Name).Inc()
		select {
		case l.deliveries <- delivery{kind: kindLate, outID: outID, answer: judge(resp)}:
		default:
		}
	}
}

// settle commits the late answers of a batch.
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
