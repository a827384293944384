package upstream

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// These are message types in the esm_class of a deliver_sm (SMPP 3.4, 5.2.12).
const (
	typeMask    byte = 0x3C
	typeAck     byte = 0x08 // delivery acknowledgement, used for receipts by some message centres
	typeInterim byte = 0x20 // an intermediate notification
)

// maxID is the maximum length of a message_id in octets. It is more tolerant than SMPP 3.4,
// which allows 64.
const maxID = 128

const maxCodeLength = 64 // maximum length of IncomingReport.Code, in bytes

// isReceipt reports whether m is a receipt. Some message centres do not set the receipt type in
// esm_class. Their receipts are recognised by the receipted_message_id TLV.
func isReceipt(m *smpp.DeliverSM) bool {
	switch m.ESMClass & typeMask {
	case smpp.ESMClassReceipt, typeInterim:
		return true
	case 0, typeAck:
		_, ok := m.TLVs.Get(smpp.TagReceiptedMessageID)
		return ok
	}
	return false
}

// readReceipt parses a receipt. It takes the ID and the state from the TLVs if possible, and
// otherwise from the text (SMPP 3.4, Appendix B). It returns false if the ID is missing or the
// state is not recognised. The dates are ignored, because the centre's time zone is unknown.
func (r *route) readReceipt(m *smpp.DeliverSM) (report provider.IncomingReport, ok bool) {
	fields := receiptFields(m)
	report = provider.IncomingReport{Phone: r.receiptPhone(m), DoneAt: r.c.cfg.Now()}
	id, _ := m.TLVs.Get(smpp.TagReceiptedMessageID)
	report.BizID, report.OtherBizID = r.receiptIDs(strings.TrimRight(id, "\x00"), fields["id"])
	report.Ending, ok = endingOf(fields["stat"])
	if v, _ := m.TLVs.Get(smpp.TagMessageState); len(v) == 1 {
		if state := smpp.MessageState(v[0]); state >= smpp.StateEnroute && state <= smpp.StateRejected {
			report.Ending, ok = endings[state], true
		}
	}
	if m.ESMClass&typeMask == typeInterim {
		report.Ending, ok = 0, true
	}
	if !ok || report.BizID == "" {
		return provider.IncomingReport{}, false
	}
	report.Code = codeText(fields["stat"], fields["err"])
	report.Err = errOf(m, fields["err"], report.Ending)
	switch report.Err {
	case errcode.None:
	case "":
		report.Err = errcode.Other
	default:
		report.Code = errcode.MarkForeign(report.Err, report.Code)
	}
	return report, true
}

// receiptIDs converts a receipt's message_ids to BizIDs (see route.bizID). A receipt can have
// one id in a TLV and one in its text. The second result is set only if these ids refer to
// different messages.
func (r *route) receiptIDs(param, text string) (first, second string) {
	if len(param) > maxID || len(text) > maxID {
		return "", ""
	}
	first, second = r.bizID(param, r.receiptBase()), r.bizID(text, r.receiptBase())
	// The TLV and the text may hold the same id in different bases, for example hexadecimal and
	// decimal.
	if first == "" || first == second || r.bizID(param, r.answerBase()) == second {
		return second, ""
	}
	return first, second
}

// codeText returns the centre's own result code, such as UNDELIV:034.
func codeText(stat, err string) string {
	if err != "" {
		stat += ":" + err
	}
	if len(stat) > maxCodeLength {
		return ""
	}
	return printable(stat)
}

// receiptField matches a field of a receipt's text.
var receiptField = regexp.MustCompile(`(?i)(?:^|[\s,;])(id|stat|err|text):([^\s,;\x00]*)`)

// spacedField matches an "id" or "stat" field with spaces after the colon, as in "id: 123". It
// does not match "id: sub:001", where the id is empty.
var spacedField = regexp.MustCompile(`(?i)\b(id:|stat:) +([\w-]+(?:[\s\x00]|$))`)

// receiptFields parses the fields of a receipt's text. The fields and their order vary between
// centres.
func receiptFields(m *smpp.DeliverSM) map[string]string {
	text := m.ShortMessage
	if payload, ok := m.TLVs.Get(smpp.TagMessagePayload); ok && text == "" {
		text = payload
	}
	if strings.HasPrefix(text, "\x00") {
		// The text is in UCS-2. Removing the zero bytes converts its fields to ASCII.
		text = strings.ReplaceAll(text, "\x00", "")
	}
	text = spacedField.ReplaceAllString(strings.ReplaceAll(text, " date:", "_date:"), "$1$2")
	fields := make(map[string]string)
	for _, match := range receiptField.FindAllStringSubmatch(text, -1) {
		name := strings.ToLower(match[1])
		if name == "text" { // the rest is a quote from the original SMS
			break
		}
		if fields[name] == "" {
			fields[name] = match[2]
		}
	}
	return fields
}

// endings maps the final message states to Endings (SMPP 3.4, 5.2.28).
var endings = map[smpp.MessageState]store.Ending{
	smpp.StateDelivered:     store.EndDelivered,
	smpp.StateExpired:       store.EndExpired,
	smpp.StateDeleted:       store.EndDeleted,
	smpp.StateUndeliverable: store.EndUndeliverable,
	smpp.StateUnknown:       store.EndUnknown,
	smpp.StateRejected:      store.EndRejected,
}

// carrierFailure matches the failure codes of Chinese carriers, such as MK:0001.
var carrierFailure = regexp.MustCompile(`^[A-Z]{2}:\d{4}$`)

// endingOf parses a receipt's stat field. It returns Ending 0 if the state is not final.
func endingOf(stat string) (ending store.Ending, known bool) {
	switch strings.ToUpper(stat) {
	case "DELIVRD", "DELIVERED":
		return store.EndDelivered, true
	case "UNDELIV", "UNDELIVERABLE", "UNDELIVERED", "FAILED":
		return store.EndUndeliverable, true
	case "REJECTD", "REJECTED":
		return store.EndRejected, true
	case "EXPIRED":
		return store.EndExpired, true
	case "DELETED":
		return store.EndDeleted, true
	case "UNKNOWN":
		return store.EndUnknown, true
	case "ENROUTE", "ACCEPTD", "ACCEPTED", "ACKED", "BUFFRED", "BUFFERED", "SCHEDULED":
		return 0, true
	}
	if carrierFailure.MatchString(stat) {
		return store.EndUndeliverable, true
	}
	return 0, false
}

// errOf returns a receipt's three-character error code. The code comes from the text or from
// network_error_code (SMPP 3.4, 5.3.2.31). It is empty if a failure has no usable code.
func errOf(m *smpp.DeliverSM, text string, ending store.Ending) string {
	if ending == store.EndDelivered || ending == 0 {
		return errcode.None
	}
	if isErr(text) {
		return text
	}
	if v, ok := m.TLVs.Get(smpp.TagNetworkErrorCode); ok && len(v) == 3 {
		if n := binary.BigEndian.Uint16([]byte(v[1:])); n <= 999 {
			return fmt.Sprintf("%03d", n)
		}
	}
	return ""
}

func isErr(s string) bool {
	for _, c := range []byte(s) {
		if (c < '0' || c > '9') && (c < 'A' || c > 'Z') && (c < 'a' || c > 'z') {
			return false
		}
	}
	return len(s) == 3 && s != errcode.None
}

// receiptPhone returns the recipient's phone number, which is normally the receipt's
// source_addr. Some centres swap the two addresses. So destination_addr is used if source_addr
// looks like a sender. That means the route's own address or a Chinese service number (prefix
// 106).
func (r *route) receiptPhone(m *smpp.DeliverSM) string {
	source := phoneOf(m.SourceAddr)
	if strings.HasPrefix(strings.TrimPrefix(source, "86"), "106") || source != "" && source == phoneOf(r.SMPP.SourceAddr) {
		return phoneOf(m.DestinationAddr)
	}
	return source
}

// phoneOf returns the digits of an address, or "" if it is not a phone number.
func phoneOf(addr string) string {
	addr = strings.TrimPrefix(addr, "+")
	if len(addr) < 7 || strings.Trim(addr, "0123456789") != "" {
		return ""
	}
	return addr
}

// bizID converts a centre's message_id to a BizID. The bridge uses BizIDs to match receipts to
// messages. Different centres may use the same ids, so a BizID begins with the route's provider
// account. If base is not 0, the id is converted from that base to hexadecimal.
func (r *route) bizID(id string, base int) string {
	if id == "" {
		return ""
	}
	if base != 0 {
		if n, err := strconv.ParseUint(id, base, 64); err == nil {
			id = strconv.FormatUint(n, 16)
		}
	}
	return r.Account + "/" + id
}

// answerBase returns the numeric base of message_ids in submit_sm_resp, or 0 if IDs are not
// converted.
func (r *route) answerBase() int {
	switch r.SMPP.ReceiptIDs {
	case configs.ReceiptDecimal:
		return 16
	case configs.ReceiptHex:
		return 10
	}
	return 0
}

// receiptBase returns the numeric base of message_ids in receipts, or 0 if IDs are not
// converted.
func (r *route) receiptBase() int {
	switch r.SMPP.ReceiptIDs {
	case configs.ReceiptDecimal:
		return 10
	case configs.ReceiptHex:
		return 16
	}
	return 0
}
