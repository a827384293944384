package sendcmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	gosmpp "github.com/fiorix/go-smpp/smpp"
	"github.com/fiorix/go-smpp/smpp/encoding"
	"github.com/fiorix/go-smpp/smpp/pdu"
	"github.com/fiorix/go-smpp/smpp/pdu/pdufield"
	"github.com/fiorix/go-smpp/smpp/pdu/pdutext"
	"github.com/fiorix/go-smpp/smpp/pdu/pdutlv"

	"smppbridge/bridge/session"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs/i18n"
	"smppbridge/smpp"
)

// An esme is an SMPP client that is bound as a transceiver. It uses the PDUs of the third-party
// library go-smpp, so `smppctl send` tests the node with an independent encoder. It cannot use that
// library's client, which acknowledges every deliver_sm.
type esme struct {
	conn net.Conn
	in   *bufio.Reader
	stop func() bool // ends the watch of the context

	own      []string  // the message_ids of this session's submits
	receipts []receipt // receipts for these messages that await has not seen yet

	textRefused bool // set when a receipt suggests that the node refused the text
}

// responseTimeout is the timeout for a submit_sm_resp. It is long because even a late response
// tells the user whether the node accepted the message.
const responseTimeout = time.Minute

// bindESME connects and binds. The end of ctx interrupts all later reads. The client never
// reconnects, because it could miss receipts between two connections.
func bindESME(ctx context.Context, addr, systemID, password string) (*esme, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, i18n.Errorf("bind to %s: %w; %v", addr, err, bindAdvice(err, systemID))
	}
	e := &esme{conn: conn, in: bufio.NewReader(conn)}
	e.stop = context.AfterFunc(ctx, e.interrupt)
	bind := pdu.NewBindTransceiver()
	setFields(bind, map[pdufield.Name]any{
		pdufield.SystemID: systemID, pdufield.Password: password,
		pdufield.SystemType: session.TestSystemType, pdufield.InterfaceVersion: 0x34,
	})
	if _, err = e.call(bind); err == nil {
		return e, nil
	}
	e.stop()
	conn.Close()
	if ctx.Err() != nil {
		return nil, i18n.Errorf("bind to %s: %w", addr, ctx.Err())
	}
	return nil, i18n.Errorf("bind to %s: %w; %v", addr, err, bindAdvice(err, systemID))
}

func setFields(p pdu.Body, values map[pdufield.Name]any) {
	for name, value := range values {
		cli.Must(p.Fields().Set(name, value))
	}
}

// bindAdvice returns the next step after a failed bind.
func bindAdvice(err error, systemID string) error {
	switch status, refused := errors.AsType[pdu.Status](err); {
	case !refused:
		return i18n.Errorf("check that the node is running and that --addr is its SMPP listener")
	case smpp.Status(status) == smpp.StatusInvSysID:
		return i18n.Errorf("check --account; smppctl accounts lists the accounts")
	}
	return i18n.Errorf("for the reason, run smppctl accounts %s", systemID)
}

// interrupt ends a waiting read. The error is ignored, because a closed connection has no such read.
func (e *esme) interrupt() { _ = e.conn.SetReadDeadline(time.Now()) }

// close unbinds. It ignores errors, which only mean that the connection is already closed.
func (e *esme) close() {
	e.stop()
	if e.conn.SetDeadline(time.Now().Add(time.Second)) == nil {
		_, _ = e.call(pdu.NewUnbind())
	}
	e.conn.Close()
}

func (e *esme) write(p pdu.Body) error {
	var b bytes.Buffer
	if err := p.SerializeTo(&b); err != nil {
		return err
	}
	_, err := e.conn.Write(b.Bytes())
	return err
}

// call sends a request and returns its response. A refusal gives a pdu.Status as the error.
func (e *esme) call(request pdu.Body) (pdu.Body, error) {
	const responseBit = 0x80000000
	if err := e.write(request); err != nil {
		return nil, err
	}
	defer time.AfterFunc(responseTimeout, e.interrupt).Stop()
	for {
		p, err := e.next()
		if err != nil {
			return nil, err
		}
		switch h := p.Header(); {
		case h.ID&responseBit == 0:
		case h.Status != 0:
			return nil, h.Status
		case h.ID == request.Header().ID|responseBit: // Only one request is open at a time.
			return p, nil
		}
	}
}

// next reads one PDU, and answers it if it is a request.
func (e *esme) next() (pdu.Body, error) {
	p, err := pdu.Decode(e.in)
	if err != nil {
		return nil, err
	}
	switch h := p.Header(); h.ID {
	case pdu.EnquireLinkID:
		err = e.write(pdu.NewEnquireLinkRespSeq(h.Seq))
	case pdu.UnbindID:
		resp := pdu.NewUnbindResp()
		resp.Header().Seq = h.Seq
		err = errors.Join(i18n.Errorf("the node has unbound"), e.write(resp))
	case pdu.DeliverSMID:
		resp := pdu.NewDeliverSMRespSeq(h.Seq)
		if r := parseReceipt(p); r.id != "" && slices.Contains(e.own, r.id) {
			e.receipts = append(e.receipts, r)
		} else { // The node must keep what is meant for the account's client.
			resp.Header().Status = tryLater
		}
		err = e.write(resp)
	}
	return p, err
}

const tryLater pdu.Status = 0x64 // ESME_RX_T_APPN

// newMessage builds the message and encodes its text. It assumes that the node decodes
// data_coding 0 as GSM 7-bit. This assumption is wrong if the account sets "default_alphabet"
// to another alphabet.
func newMessage(f sendFlags) (*gosmpp.ShortMessage, error) {
	_, err := encoding.GSM7(false).NewEncoder().String(f.text)
	gsm := err == nil
	var text pdutext.Codec
	switch {
	case f.text == "":
		return nil, i18n.Errorf("the text is empty")
	case f.ucs2 == "always" || f.ucs2 == "auto" && !gsm:
		text = pdutext.UCS2(f.text)
	case f.ucs2 != "auto" && f.ucs2 != "never":
		return nil, i18n.Errorf("--ucs2 %s: want auto, always or never", f.ucs2)
	case !gsm:
		return nil, i18n.Errorf("the text has characters that GSM 7-bit does not have; use --ucs2 auto")
	default:
		text = pdutext.GSM7(f.text)
	}
	m := &gosmpp.ShortMessage{Src: f.from, Dst: f.to, Text: text, Register: pdufield.FinalDeliveryReceipt}
	if f.wait == 0 {
		m.Register = pdufield.NoDeliveryReceipt
	}
	return m, nil
}

// These are the maximum lengths, in octets, of a message that needs no splitting, and of a part. A
// single message has 160 unpacked GSM 7-bit characters or 70 UCS-2 characters.
const (
	singleGSM, partGSM   = 160, 152
	singleUCS2, partUCS2 = 140, 132
)

// splitText returns the short_message of each submit_sm. Parts have a header with a 16-bit reference.
func splitText(text pdutext.Codec) [][]byte {
	octets, single, size := text.Encode(), singleGSM, partGSM
	if text.Type() == pdutext.UCS2Type {
		single, size = singleUCS2, partUCS2
	}
	if len(octets) <= single {
		return [][]byte{octets}
	}
	parts, ref := slices.Collect(slices.Chunk(octets, size)), rand.Uint32()
	for i, part := range parts {
		parts[i] = append([]byte{6, 8, 4, byte(ref >> 8), byte(ref), byte(len(parts)), byte(i + 1)}, part...)
	}
	return parts
}

// submit sends the message, in parts if necessary, and prints the responses.
func (e *esme) submit(out io.Writer, m *gosmpp.ShortMessage) error {
	fmt.Fprintf(out, "submit_sm       data_coding=%d octets=%d\n", m.Text.Type(), len(m.Text.Encode()))
	parts := splitText(m.Text)
	for i, part := range parts {
		esmClass, label := uint8(0), ""
		if len(parts) > 1 {
			esmClass, label = smpp.ESMClassUDHI, fmt.Sprintf(" part=%d", i+1)
		}
		p := pdu.NewSubmitSM(nil)
		setFields(p, map[pdufield.Name]any{
			pdufield.SourceAddr: m.Src, pdufield.DestinationAddr: m.Dst, pdufield.ShortMessage: pdutext.Raw(part),
			pdufield.ESMClass: esmClass, pdufield.RegisteredDelivery: uint8(m.Register),
		})
		cli.Must(p.Fields().Set(pdufield.DataCoding, uint8(m.Text.Type()))) // The text has set it to 0.
		resp, err := e.call(p)
		if err != nil {
			return refusalError(out, err)
		}
		id := resp.Fields()[pdufield.MessageID]
		if id == nil {
			return i18n.Errorf("submit: the response has no message_id")
		}
		e.own = append(e.own, id.String())
		if err := printID(out, id.String(), label); err != nil {
			return err
		}
	}
	return nil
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
		return i18n.Errorf("submit: status 0x%08X: %w", uint32(status), err)
	}
	return i18n.Errorf("submit: %w", err)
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
	return fmt.Sprintf("id=%s stat=%s err=%s", r.id, r.stat, r.err)
}

// receiptField matches one field in the text of a receipt (SMPP 3.4, Appendix B).
var receiptField = regexp.MustCompile(`(?i)\b(id|stat|err):(\S+)`)

// receiptText matches the start of a receipt's last field, which quotes the original message.
var receiptText = regexp.MustCompile(`(?i) text:`)

// messageType has the bits of esm_class that mark a receipt (SMPP 3.4, 5.2.12).
const messageType = 0x3C

// parseReceipt reads the fields from the receipt's text. Some accounts get receipts without
// text, so the TLVs serve as a fallback.
func parseReceipt(p pdu.Body) receipt {
	var r receipt
	if class := p.Fields()[pdufield.ESMClass]; class == nil || class.Bytes()[0]&messageType == 0 {
		return r // A phone's reply can quote a receipt.
	}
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
