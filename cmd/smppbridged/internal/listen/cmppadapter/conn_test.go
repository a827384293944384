package cmppadapter

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"testing/iotest"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

// A wire is a client that has sent all of its input.
type wire struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (w *wire) Read(p []byte) (int, error)  { return w.in.Read(p) }
func (w *wire) Write(p []byte) (int, error) { return w.out.Write(p) }

// translate returns the layer, and the SMPP PDUs that it makes of the input.
func translate(t *testing.T, input []byte) (c *conn, w *wire, pdus []smpp.Header) {
	w = &wire{in: iotest.OneByteReader(bytes.NewReader(input))}
	c = newConn(w, func(string) Account { return Account{BindType: smpp.Transceiver, Zone: time.UTC, Window: 2} })
	for frames := smpp.NewReader(c, smpp.MaxPDU); ; {
		h, _, err := frames.Next()
		if errors.Is(err, io.EOF) || errors.Is(err, smpp.ErrFrame) || errors.Is(err, io.ErrUnexpectedEOF) {
			return c, w, pdus
		}
		if err != nil || smpp.NewPDU(h.ID) == nil {
			t.Fatalf("the layer made the PDU %+v; error = %v", h, err)
		}
		pdus = append(pdus, h)
	}
}

// written describes the responses and reports that the client has got since the last call.
func (w *wire) written() (list []string) {
	c := cmpp.NewClient(&wire{in: &w.out}, cmpp.V2)
	for {
		switch seq, body, _ := c.Next(); m := body.(type) {
		case *cmpp.Response:
			list = append(list, fmt.Sprintf("%d: id %d result %d", seq, m.ID, m.Result))
		case *cmpp.Deliver:
			list = append(list, fmt.Sprint("report ", m.Report.ID))
		default:
			return list
		}
	}
}

func submits(seqs ...uint32) (b []byte) {
	for _, seq := range seqs {
		b = cmpp.Append(b, cmpp.V2, cmpp.Header{Command: cmpp.SubmitID, Sequence: seq}, &cmpp.Submit{Numbers: []string{"13900000001"}})
	}
	return b
}

// node-cmpp-3 gives all parts of a text one sequence number, and matches the responses in order.
func TestEqualNumbersAreAnsweredInOrder(t *testing.T) {
	t.Parallel()
	c, w, pdus := translate(t, submits(7, 7, 7, 7, 8))
	accept := func(i int) []byte {
		return smpp.Append(nil, smpp.StatusOK, pdus[i].Sequence, &smpp.SubmitSMResp{MessageID: fmt.Sprint(i + 1)})
	}
	receipt := smpp.Append(nil, smpp.StatusOK, maxSeq+1, &smpp.DeliverSM{ESMClass: smpp.ESMClassReceipt, ShortMessage: (&smpp.Receipt{MessageID: "3"}).ShortMessage()})
	refusal := smpp.AppendHeader(nil, smpp.SubmitSMRespID, smpp.StatusThrottled, pdus[1].Sequence)
	for _, step := range []struct {
		out  []byte
		want []string
	}{
		{slices.Concat(accept(2), receipt, refusal, accept(4)), []string{"8: id 640 result 0"}},
		{accept(0), []string{"7: id 128 result 0", "7: id 0 result 8", "7: id 384 result 0", "report 384"}},
		{accept(3), []string{"7: id 512 result 0"}},
	} {
		for piece := range slices.Chunk(step.out, 23) { // A write can end anywhere.
			if n, err := c.Write(piece); n != len(piece) || err != nil {
				t.Fatalf("Write = %d, %v", n, err)
			}
		}
		if got := w.written(); !slices.Equal(got, step.want) {
			t.Errorf("the client got %q, want %q", got, step.want)
		}
	}
	if n := len(c.requests) + len(c.newest) + len(c.held); n != 0 {
		t.Errorf("the layer still remembers %d requests", n)
	}
}

func TestHeldResponsesAreLimited(t *testing.T) {
	t.Parallel()
	c, _, pdus := translate(t, submits(make([]uint32, maxHeld+2)...))
	for i, h := range pdus[1:] {
		if _, err := c.Write(smpp.AppendHeader(nil, smpp.SubmitSMRespID, smpp.StatusThrottled, h.Sequence)); (err != nil) != (i == maxHeld) {
			t.Fatalf("response %d: error = %v", i, err)
		}
	}
}

func TestClientResponses(t *testing.T) {
	t.Parallel()
	const id = "any id.." // SMProxy repeats the Msg_Id inside the report.
	for _, c := range []struct {
		command cmpp.Command
		body    cmpp.Raw
		want    smpp.Status
	}{
		{cmpp.DeliverID, "", smpp.StatusOK},
		{cmpp.DeliverID, id, smpp.StatusOK},
		{cmpp.DeliverID, id + "\x00\x00\x00\x00", smpp.StatusOK},
		{cmpp.DeliverID, id + "\x08", smpp.StatusXTAppn},
		{cmpp.DeliverID, id + "\x00\x00\x00\x08", smpp.StatusXTAppn},
		{cmpp.DeliverID, id + "\x00\x09", smpp.StatusXPAppn},
		{cmpp.ActiveTestID, "", smpp.StatusOK}, // as node-cmpp-3 sends it
	} {
		_, _, got := translate(t, cmpp.Append(nil, cmpp.V3, cmpp.Header{Command: c.command | cmpp.Resp, Sequence: maxSeq + 9}, c.body))
		if len(got) != 1 || got[0].Status != c.want || got[0].Sequence != maxSeq+9 || !got[0].ID.IsResponse() {
			t.Errorf("response %d with %q = %+v, want %v", c.command, c.body, got, c.want)
		}
	}
}

// Any input gives whole SMPP PDUs, and each request gets one CMPP response.
func FuzzTranslate(f *testing.F) {
	for _, v := range []cmpp.Version{cmpp.V2, cmpp.V3} {
		b := cmpp.Append(nil, v, cmpp.Header{Command: cmpp.ConnectID}, &cmpp.Connect{Account: "901234", Version: v})
		b = cmpp.Append(b, v, cmpp.Header{Command: cmpp.SubmitID}, &cmpp.Submit{Registered: 1, ValidUntil: "x", Numbers: []string{"13900000001", "12"}, Text: "a"})
		for command := range cmpp.Command(10) {
			b = cmpp.Append(b, v, cmpp.Header{Command: command}, cmpp.Raw("12345678"))
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		c, w, pdus := translate(t, input[:min(len(input), 12*maxHeld)])
		requests := 0
		for _, h := range slices.Backward(pdus) {
			if id, ok := h.ID.Response(); ok {
				requests++
				if _, err := c.Write(smpp.AppendHeader(nil, id, smpp.StatusSysErr, h.Sequence)); err != nil {
					t.Fatal(err)
				}
			}
		}
		for in := cmpp.NewClient(&wire{in: &w.out}, c.version).In; ; requests-- {
			if _, _, err := cmpp.Read(in); err != nil {
				break
			}
		}
		if requests != 0 {
			t.Errorf("%d requests have no response", requests)
		}
	})
}
