package upstream

import (
	"context"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/smpp"
)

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

// toAnswer converts the response for a whole message to an Answer.
func (r *route) toAnswer(resp response) provider.Answer {
	if resp.status != smpp.StatusOK {
		return refusal(resp.status)
	}
	return accepted(r.bizID(resp.id, r.answerBase()))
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
		head.ValidityPeriod = smpp.FormatTime(o.Expires.UTC())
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
