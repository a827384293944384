package cmppadapter

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
	"smppbridge/store"
)

const (
	// maxHeld limits the responses that wait for an earlier one. They no longer count towards the
	// session's window.
	maxHeld    = 1000
	keptBuffer = 8 << 10 // A larger buffer is not reused, so that idle sessions stay small.
	reportTime = "0601021504"
)

var errHeld = errors.New("too many SUBMITs wait behind one with the same sequence number")

// Write takes any piece of the server's output. It writes the complete PDUs to the socket before
// it returns, so that a report cannot overtake its response.
func (c *conn) Write(p []byte) (int, error) {
	in, out := p, c.out[:0]
	if len(c.partial) > 0 {
		in = append(c.partial, p...)
	}
	var err error
	c.mu.Lock()
	for err == nil && len(in) >= smpp.HeaderLen && len(in) >= int(binary.BigEndian.Uint32(in)) {
		word := func(i int) uint32 { return binary.BigEndian.Uint32(in[4*i:]) }
		h := smpp.Header{Length: word(0), ID: smpp.CommandID(word(1)), Status: smpp.Status(word(2)), Sequence: word(3)}
		out, err = c.toCMPP(out, h, in[smpp.HeaderLen:h.Length])
		in = in[h.Length:]
	}
	c.mu.Unlock()
	c.partial = append([]byte(nil), in...)
	if cap(out) <= keptBuffer {
		c.out = out
	}
	if len(out) > 0 {
		_, broken := c.Conn.Write(out)
		err = cmp.Or(broken, err)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

// toCMPP appends the translation of a PDU to b.
func (c *conn) toCMPP(b []byte, h smpp.Header, body []byte) ([]byte, error) {
	switch h.ID {
	case smpp.DeliverSMID:
		return c.deliver(b, h.Sequence, body)
	case smpp.EnquireLinkID:
		return cmpp.Append(b, c.version, cmpp.Header{Command: cmpp.ActiveTestID, Sequence: h.Sequence}, nil), nil
	}
	r := c.requests[h.Sequence]
	if r == nil { // CMPP has no generic_nack.
		return b, nil
	}
	delete(c.requests, h.Sequence)
	var answer cmpp.Body
	switch r.Command {
	case cmpp.SubmitID:
		return c.answerSubmit(b, r, h, body)
	case cmpp.DeliverID | cmpp.Resp:
		return c.sendRejected(b, c.account.Window), nil
	case cmpp.TerminateID:
		b = c.sendRejected(b, noWindow)
	case cmpp.ConnectID:
		resp := &cmpp.ConnectResp{Status: cmp.Or(r.result, connectStatus(h.Status)), Version: c.version}
		if resp.Status == 0 {
			resp.Authenticator = c.proof
		}
		answer = resp
	case cmpp.CancelID:
		answer = &cmpp.CancelResp{Failed: uint32(min(h.Status, 1))}
	case cmpp.ActiveTestID:
		answer = cmpp.Raw("\x00")
	case cmpp.QueryID:
		answer = r.answer
	}
	return c.respond(b, r, answer), nil
}

func (c *conn) respond(b []byte, r *request, answer cmpp.Body) []byte {
	return cmpp.Append(b, c.version, cmpp.Header{Command: r.Command | cmpp.Resp, Sequence: r.Sequence}, answer)
}

func connectStatus(st smpp.Status) uint32 {
	switch st {
	case smpp.StatusOK:
		return 0
	case smpp.StatusInvSysID:
		return cmpp.StatusAccount
	case smpp.StatusInvPaswd:
		return cmpp.StatusSecret
	}
	return cmpp.StatusOther
}

func submitResult(st smpp.Status) uint32 {
	switch st {
	case smpp.StatusOK:
		return 0
	case smpp.StatusThrottled, smpp.StatusMsgQFul, smpp.StatusSysErr: // Clients repeat the SUBMIT after this Result.
		return cmpp.ResultLater
	case smpp.StatusInvMsgLen:
		return cmpp.ResultTooLong
	case smpp.StatusInvSrcAdr:
		return cmpp.ResultSource
	case smpp.StatusInvDstAdr:
		return cmpp.ResultDestination
	case smpp.StatusInvDftMsgID:
		return cmpp.ResultNoTemplate
	case smpp.StatusInvDCS:
		return cmpp.ResultFormat
	case smpp.StatusInvSched:
		return cmpp.ResultSendAt
	case smpp.StatusInvExpiry:
		return cmpp.ResultValidUntil
	}
	return cmpp.ResultOther
}

// answerSubmit appends the response to r, and the responses that have waited for it. If r itself
// must wait, its response is held.
func (c *conn) answerSubmit(b []byte, r *request, h smpp.Header, body []byte) ([]byte, error) {
	resp, failed, err := readResponse(h, body)
	if err != nil {
		return b, err
	}
	resp.Result, r.id, r.failed = cmp.Or(r.result, resp.Result), resp.ID, failed
	if r.waits {
		r.out, c.held[r] = c.respond(nil, r, &resp), true
		if len(c.held) > maxHeld {
			return b, errHeld
		}
		return b, nil
	}
	b = c.reject(c.respond(b, r, &resp), r)
	for c.held[r.next] {
		r = r.next
		b = c.reject(append(b, r.out...), r)
		delete(c.held, r)
	}
	if r.next == nil {
		delete(c.newest, r.Sequence)
	} else {
		r.next.waits = false
	}
	return b, nil
}

// readResponse reads a submit_sm_resp or a submit_multi_resp.
func readResponse(h smpp.Header, body []byte) (resp cmpp.Response, failed []smpp.Unsuccess, err error) {
	if h.Status != smpp.StatusOK {
		return cmpp.Response{Result: submitResult(h.Status)}, nil, nil
	}
	var id string
	p, err := smpp.Decode(h, body)
	switch p := p.(type) {
	case *smpp.SubmitSMResp:
		id = p.MessageID
	case *smpp.SubmitMultiResp:
		id, failed = p.MessageID, p.Failed
	}
	n, bad := store.ParseNumber(id)
	return cmpp.Response{ID: cmpp.NewMsgID(n, 0)}, failed, cmp.Or(err, bad)
}

// deliver appends the DELIVER for a receipt or an incoming message.
func (c *conn) deliver(b []byte, seq uint32, body []byte) ([]byte, error) {
	var m smpp.DeliverSM
	if err := m.Decode(body); err != nil {
		return b, fmt.Errorf("translate deliver_sm: %w", err)
	}
	d := &cmpp.Deliver{Dest: m.DestinationAddr, Phone: m.SourceAddr}
	if m.ESMClass&smpp.ESMClassReceipt == 0 {
		if d.Format, d.Text = m.DataCoding, m.ShortMessage; m.ESMClass&smpp.ESMClassUDHI != 0 {
			d.UDHI = 1
		}
		return c.appendDeliver(b, seq, d), nil
	}
	receipt, err := smpp.ParseReceipt(m.ShortMessage, time.UTC) // The times are only copied.
	n, bad := store.ParseNumber(receipt.MessageID)
	if err = cmp.Or(err, bad); err != nil {
		return b, fmt.Errorf("translate receipt: %w", err)
	}
	position := 0
	if v, _ := m.TLVs.Get(smpp.TagUserMessageReference); len(v) == 2 && v[1] < cmpp.MaxNumbers {
		position = int(v[1])
	}
	code, _ := strconv.ParseUint(receipt.Err, 10, 32) // An err with letters gives 0.
	d.Report = &cmpp.Report{
		ID: cmpp.NewMsgID(n, position), Stat: receipt.State.String(), Phone: m.SourceAddr, Err: uint32(code),
		Submitted: receipt.SubmitDate.Format(reportTime), Done: receipt.DoneDate.Format(reportTime),
	}
	for r := range c.held {
		if r.id.Number() == n {
			r.out = c.appendDeliver(r.out, seq, d)
			return b, nil
		}
	}
	return c.appendDeliver(b, seq, d), nil
}

// appendDeliver gives d a Msg_Id that no submit has, and that is positive as a signed number.
func (c *conn) appendDeliver(b []byte, seq uint32, d *cmpp.Deliver) []byte {
	d.ID = cmpp.MsgID(1<<62 | rand.Uint64()>>2)
	return cmpp.Append(b, c.version, cmpp.Header{Command: cmpp.DeliverID, Sequence: seq}, d)
}
