package upstream

import (
	"context"
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/internal/fault"
	"smppbridge/bridge/internal/smpptext"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// partsTimeout is the time that a multipart message gets beyond the route's Timeout and the
// intervals between its parts. It must be below the 10 s that the bridge allows for an attempt.
const partsTimeout = 8 * time.Second

// throttledPause is the wait before a throttled later part is submitted again.
const throttledPause = time.Second

// These are values for the type of number (TON) and the numbering plan (NPI) of an address
// (SMPP 3.4, 5.2.5 and 5.2.6).
const (
	tonInternational = 1
	tonAlphanumeric  = 5
	npiISDN          = 1
)

// send submits a message to the upstream message centre. Each part waits until the previous
// part has been accepted. So if the first part is rejected, nothing has been sent. Only the
// last part requests a receipt. That part's message_id identifies the whole message.
func (r *route) send(ctx context.Context, call *provider.Call) provider.Answer {
	if len(call.Recipients) != 1 || call.Recipients[0].Original == nil {
		return answers[codeUnsupported]
	}
	parts, err := r.parts(&call.Recipients[0])
	if err != nil {
		return answers[codeUnsupported]
	}
	l, no := r.acquireLink(ctx, call.Before)
	if l == nil {
		return no
	}
	defer l.release()
	start := time.Now()
	defer func() { r.c.metrics.observe(r.Name, time.Since(start)) }()
	if len(parts) == 1 {
		return r.sendSingle(l, parts[0], call)
	}
	return r.sendParts(l, parts, call)
}

// sendSingle submits a message that fits into one submit_sm.
func (r *route) sendSingle(l *link, m *smpp.SubmitSM, call *provider.Call) provider.Answer {
	resp, code := l.exchange(m, request{before: call.Before, within: r.Timeout, late: l.lateResponseHandler(call.OutID, r.toAnswer)})
	if code != "" {
		return answers[code]
	}
	return r.toAnswer(resp)
}

// sendParts submits a long message in several parts, at the route's rate. Once the first part is
// accepted, a retry of the message would duplicate that part. A throttled later part is therefore
// repeated alone until the deadline, and any other rejection fails the message permanently.
func (r *route) sendParts(l *link, parts []*smpp.SubmitSM, call *provider.Call) provider.Answer {
	sentAt := time.Now()
	interval := smpptext.Interval(r.QPS)
	until := sentAt.Add(r.Timeout + partsTimeout + time.Duration(len(parts)-1)*interval)
	resp, code := l.exchange(parts[0], request{before: call.Before, within: r.Timeout, late: l.lateResponseHandler(call.OutID, r.firstPartAnswer)})
	if code != "" {
		return answers[code]
	}
	if resp.status != smpp.StatusOK {
		return refusal(resp.status)
	}
	next := sentAt.Add(interval)
	for rest := parts[1:]; len(rest) > 0; {
		if !next.Before(until) {
			return r.unfinishedAnswer(resp)
		}
		l.pause(time.Until(next))
		sentAt = time.Now()
		q := request{before: until, within: min(r.Timeout, time.Until(until))}
		if len(rest) == 1 {
			q.late = l.lateResponseHandler(call.OutID, r.laterPartAnswer)
		}
		resp, code = l.exchange(rest[0], q)
		switch {
		case code == codeLost, code == codeTimeout:
			return answers[code]
		case code != "":
			return answers[codePartial]
		case resp.status == smpp.StatusOK:
			rest = rest[1:]
			next = sentAt.Add(interval)
		case statuses[resp.status].Throttled:
			if call.PartThrottled != nil {
				call.PartThrottled()
			}
			next = time.Now().Add(throttledPause)
		default:
			return r.laterPartAnswer(resp)
		}
	}
	return r.toAnswer(resp)
}

// unfinishedAnswer returns the Answer for a message that has no time left for its next part.
func (r *route) unfinishedAnswer(last response) provider.Answer {
	if last.status == smpp.StatusOK {
		return answers[codePartial]
	}
	return r.laterPartAnswer(last)
}

// pause waits for d, or until the connection closes.
func (l *link) pause(d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-l.ended:
	}
}

// toAnswer converts the response for a whole message to an Answer.
func (r *route) toAnswer(resp response) provider.Answer {
	if resp.status != smpp.StatusOK {
		return refusal(resp.status)
	}
	return accepted(r.bizID(resp.id, r.answerBase()))
}

// firstPartAnswer converts a late response for the first part to an Answer. After the timeout,
// sendParts did not send the other parts. So the message fails even if the status is ESME_ROK.
func (r *route) firstPartAnswer(resp response) provider.Answer {
	if resp.status != smpp.StatusOK {
		return refusal(resp.status)
	}
	return answers[codePartial]
}

// laterPartAnswer converts the response for any part but the first to an Answer. A temporary
// error becomes permanent, because a retry would send the earlier parts twice.
func (r *route) laterPartAnswer(resp response) provider.Answer {
	a := r.toAnswer(resp)
	if a.Kind == store.OutcomeRetry {
		a = rejected(a.Code, a.Err)
	}
	if a.Kind == store.OutcomeRejected {
		a.Cause = fmt.Errorf("a part was sent, so %w", fault.ErrStays)
	}
	return a
}

// parts builds the submit_sm PDUs for a message.
func (r *route) parts(to *provider.Recipient) ([]*smpp.SubmitSM, error) {
	o := to.Original
	text, err := smpptext.Encode(&r.SMPP, to)
	if err != nil {
		return nil, err
	}
	head := smpp.SubmitSM{
		ServiceType: o.ServiceType, SourceAddrTON: o.Source.TON, SourceAddrNPI: o.Source.NPI, SourceAddr: o.Source.Addr,
		DestAddrTON: tonInternational, DestAddrNPI: npiISDN, DestinationAddr: o.International,
		ProtocolID: o.ProtocolID, PriorityFlag: o.Priority, DataCoding: text.DataCoding,
		RegisteredDelivery: smpp.RegisteredDeliveryAlways,
	}
	if addr := r.SMPP.SourceAddr; addr != "" {
		head.SourceAddr = addr
		head.SourceAddrTON, head.SourceAddrNPI = typeOf(addr)
	}
	if !o.Expires.IsZero() {
		head.ValidityPeriod = smpp.FormatTime(o.Expires)
	}
	return r.cut(&head, text)
}

// typeOf returns the TON and NPI for a configured source address.
func typeOf(addr string) (ton, npi byte) {
	if strings.Trim(addr, "0123456789") != "" {
		return tonAlphanumeric, 0
	}
	return 0, npiISDN
}
