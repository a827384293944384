package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	gosmpp "github.com/fiorix/go-smpp/smpp"
	"github.com/fiorix/go-smpp/smpp/encoding"
	"github.com/fiorix/go-smpp/smpp/pdu"
	"github.com/fiorix/go-smpp/smpp/pdu/pdufield"
	"github.com/fiorix/go-smpp/smpp/pdu/pdutext"
	"github.com/fiorix/go-smpp/smpp/pdu/pdutlv"

	"smppbridge/smpp"
)

// An esme is an SMPP client that is bound as a transceiver. It uses the third-party library
// go-smpp, so `smppctl send` tests the node with an independent SMPP implementation.
type esme struct {
	tc       *gosmpp.Transceiver
	receipts chan receipt
	lost     chan error // receives one error when the connection is lost

	textRefused bool // set when a receipt suggests that the node refused the text
}

// responseTimeout is the timeout for a submit_sm_resp. It is long because even a late response
// tells the user whether the node accepted the message.
const responseTimeout = time.Minute

// bindESME connects and binds. The client never reconnects, because it could miss receipts
// between two connections.
func bindESME(ctx context.Context, addr, systemID, password string) (*esme, error) {
	e := &esme{receipts: make(chan receipt, 1024), lost: make(chan error, 1)}
	e.tc = &gosmpp.Transceiver{Addr: addr, User: systemID, Passwd: password, RespTimeout: responseTimeout, Handler: e.handle}
	status := e.tc.Bind()
	select {
	case s := <-status:
		if s.Status() != gosmpp.Connected {
			e.close()
			return nil, fmt.Errorf("bind to %s: %w; %s", addr, s.Error(), bindAdvice(s.Error(), systemID))
		}
	case <-ctx.Done():
		e.close()
		return nil, fmt.Errorf("bind to %s: %w", addr, ctx.Err())
	}
	go e.watch(status)
	return e, nil
}

// bindAdvice returns the next step after a failed bind.
func bindAdvice(err error, systemID string) string {
	switch status, refused := errors.AsType[pdu.Status](err); {
	case !refused:
		return "check that the node is running and that --addr is its SMPP listener"
	case smpp.Status(status) == smpp.StatusInvSysID:
		return "check --account; smppctl accounts lists the accounts"
	}
	return "for the reason, run smppctl accounts " + systemID
}

// watch waits until the connection ends. Then it closes the client and sends the error to
// e.lost.
func (e *esme) watch(status <-chan gosmpp.ConnStatus) {
	s, ok := <-status
	e.close()
	if ok && s.Error() != nil {
		e.lost <- s.Error()
	}
}

// close unbinds. It ignores the error, which only means that the connection is already closed.
func (e *esme) close() { _ = e.tc.Close() }

// newMessage builds the message and encodes its text. It assumes that the node decodes
// data_coding 0 as GSM 7-bit. This assumption is wrong if the account sets "default_alphabet"
// to another alphabet.
func newMessage(f sendFlags) (*gosmpp.ShortMessage, error) {
	_, err := encoding.GSM7(false).NewEncoder().String(f.text)
	gsm := err == nil
	var text pdutext.Codec
	switch {
	case f.text == "":
		return nil, errors.New("the text is empty")
	case f.ucs2 == "always" || f.ucs2 == "auto" && !gsm:
		text = pdutext.UCS2(f.text)
	case f.ucs2 != "auto" && f.ucs2 != "never":
		return nil, fmt.Errorf("--ucs2 %s: want auto, always or never", f.ucs2)
	case !gsm:
		return nil, errors.New("the text has characters that GSM 7-bit does not have; use --ucs2 auto")
	default:
		text = pdutext.GSM7(f.text)
	}
	m := &gosmpp.ShortMessage{Src: f.from, Dst: f.to, Text: text, Register: pdufield.FinalDeliveryReceipt}
	if f.wait == 0 {
		m.Register = pdufield.NoDeliveryReceipt
	}
	return m, nil
}

// These are the maximum lengths, in octets, of a message that needs no splitting. They equal
// 160 unpacked GSM 7-bit characters and 70 UCS-2 characters.
const (
	singleGSM  = 160
	singleUCS2 = 140
)

// submit sends the message, in parts if necessary, and prints the responses. It returns the
// message_ids.
func (e *esme) submit(out io.Writer, m *gosmpp.ShortMessage) ([]string, error) {
	single := singleGSM
	if m.Text.Type() == pdutext.UCS2Type {
		single = singleUCS2
	}
	octets := len(m.Text.Encode())
	fmt.Fprintf(out, "submit_sm       data_coding=%d octets=%d\n", m.Text.Type(), octets)
	if octets <= single {
		if _, err := e.tc.Submit(m); err != nil {
			return nil, refusalError(out, err)
		}
		return []string{m.RespID()}, printID(out, m.RespID(), "")
	}
	parts, err := e.tc.SubmitLongMsg(m)
	ids := make([]string, len(parts))
	for i := range parts {
		ids[i] = parts[i].RespID()
		if err := printID(out, ids[i], fmt.Sprintf(" part=%d", i+1)); err != nil {
			return nil, err
		}
	}
	if err != nil {
		return nil, refusalError(out, err)
	}
	return ids, nil
}

func printID(out io.Writer, id, part string) error {
	_, err := fmt.Fprintf(out, "submit_sm_resp  status=0x00000000 message_id=%s%s\n", id, part)
	return err
}

// refusalError wraps the error of a failed submit. If the error has an SMPP status,
// refusalError prints that status.
func refusalError(out io.Writer, err error) error {
	if status := pdu.Status(0); errors.As(err, &status) {
		fmt.Fprintf(out, "submit_sm_resp  status=0x%08X (%v)\n", uint32(status), status)
		return fmt.Errorf("submit: status 0x%08X: %w", uint32(status), err)
	}
	return fmt.Errorf("submit: %w", err)
}

// A receipt holds the status fields of a deliver_sm. It omits the text of the original message.
type receipt struct {
	id   string // empty for a deliver_sm that is not a receipt
	stat string
	err  string
}

const statDelivered = "DELIVRD"

// final reports whether the receipt has a final state (SMPP 3.4, Appendix B).
func (r receipt) final() bool { return r.stat != "ENROUTE" && r.stat != "ACCEPTD" }

func (r receipt) String() string {
	if r.id == "" {
		return "not a receipt"
	}
	return fmt.Sprintf("id=%s stat=%s err=%s", r.id, r.stat, r.err)
}

// receiptField matches one field in the text of a receipt (SMPP 3.4, Appendix B).
var receiptField = regexp.MustCompile(`(?i)\b(id|stat|err):(\S+)`)

// receiptText matches the start of a receipt's last field, which quotes the original message.
var receiptText = regexp.MustCompile(`(?i) text:`)

// handle parses each deliver_sm and sends the result to e.receipts. The library sends the
// deliver_sm_resp after handle returns.
func (e *esme) handle(p pdu.Body) {
	if p.Header().ID == pdu.DeliverSMID {
		e.receipts <- parseReceipt(p)
	}
}

// parseReceipt reads the fields from the receipt's text. Some accounts get receipts without
// text, so the TLVs serve as a fallback.
func parseReceipt(p pdu.Body) receipt {
	var r receipt
	if sm := p.Fields()[pdufield.ShortMessage]; sm != nil {
		head := receiptText.Split(sm.String(), 2)[0]
		for _, m := range receiptField.FindAllStringSubmatch(head, -1) {
			switch strings.ToLower(m[1]) {
			case "id":
				r.id = m[2]
			case "stat":
				r.stat = strings.ToUpper(m[2])
			case "err":
				r.err = m[2]
			}
		}
	}
	tlvs := p.TLVFields()
	if v := tlvs[pdutlv.TagReceiptedMessageID]; v != nil && r.id == "" {
		r.id = strings.TrimRight(string(v.Bytes()), "\x00")
	}
	if v := tlvs[pdutlv.TagMessageStateOption]; v != nil && r.stat == "" && len(v.Bytes()) == 1 {
		r.stat = stateName(v.Bytes()[0])
	}
	return r
}

// stateName converts a message_state to the value of a receipt's "stat" field (SMPP 3.4, 5.2.28
// and Appendix B).
func stateName(state byte) string {
	names := [...]string{1: "ENROUTE", 2: statDelivered, 3: "EXPIRED", 4: "DELETED", 5: "UNDELIV", 6: "ACCEPTD", 7: "UNKNOWN", 8: "REJECTD"}
	if int(state) < len(names) && names[state] != "" {
		return names[state]
	}
	return fmt.Sprintf("state %d", state)
}
