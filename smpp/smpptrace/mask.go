package smpptrace

import (
	"bytes"
	"encoding/binary"
	"strings"
	"time"

	"smppbridge/smpp"
)

// These vendor-specific parameters hold the template code and the SMS signature (sender name),
// which are not private. All other vendor-specific parameters are masked, including the
// template's variables in tag 0x1401.
const (
	tagTemplateCode smpp.Tag = 0x1400
	tagSignName     smpp.Tag = 0x1402

	firstVendorTag smpp.Tag = 0x1400 // SMPP 3.4, 5.3.1
)

// mask overwrites the private data of a PDU in place and returns the PDU. If it cannot locate
// that data, it returns only the header.
//
// Passwords are always masked. Unless passwordsOnly is true, mask also overwrites texts, the
// middle digits of addresses, and optional parameters that could be private. User data headers
// and the status fields of receipts stay readable.
func mask(pdu []byte, sent, passwordsOnly bool) []byte {
	h := headerOf(pdu)
	body := pdu[smpp.HeaderLen:]
	layout := layoutOf(h.ID)
	if passwordsOnly && !isBind(h.ID) && h.ID != smpp.OutbindID {
		return pdu
	}
	if _, err := smpp.Decode(h, body); err != nil || layout == nil {
		return headerOnly(pdu)
	}
	nothing := func(kind, []byte) {}
	if isBind(h.ID) && !walk(layout, body, nothing) {
		layout = bodyBindShort
	}
	m := masker{id: h.ID, sent: sent, passwordsOnly: passwordsOnly}
	if !walk(layout, body, nothing) || !walk(layout, body, m.field) {
		return headerOnly(pdu)
	}
	return pdu
}

// headerOnly removes the body of a PDU. It corrects command_length, so that Wireshark finds
// the next PDU.
func headerOnly(pdu []byte) []byte {
	binary.BigEndian.PutUint32(pdu, smpp.HeaderLen)
	return pdu[:smpp.HeaderLen]
}

// headerOf reads a PDU's header.
func headerOf(pdu []byte) smpp.Header {
	return smpp.Header{
		Length:   binary.BigEndian.Uint32(pdu),
		ID:       smpp.CommandID(binary.BigEndian.Uint32(pdu[4:])),
		Status:   smpp.Status(binary.BigEndian.Uint32(pdu[8:])),
		Sequence: binary.BigEndian.Uint32(pdu[12:]),
	}
}

// A masker masks the fields of one PDU.
type masker struct {
	id                  smpp.CommandID
	sent, passwordsOnly bool
	esmClass            byte
	dataCoding          byte
	tag                 smpp.Tag
}

func (m *masker) field(k kind, b []byte) {
	if m.passwordsOnly {
		if k == secret {
			fill(b, '*')
		}
		return
	}
	switch k {
	case secret:
		fill(b, '*')
	case address:
		maskAddress(b)
	case messageID:
		if !m.sent && !hasServerIDFormat(b) {
			maskAddress(b)
		}
	case esmClass:
		m.esmClass = b[0]
	case dataCoding:
		m.dataCoding = b[0]
	case message:
		m.text(b)
	case parameterHead:
		m.tag = parameterTag(b)
	case parameters:
		m.parameter(b)
	case rest:
		fill(b, 0)
	}
}

// hasServerIDFormat reports whether a message_id from an ESME has the server's format: at most 10
// hexadecimal digits. Any other value could be private data. A mobile number in mainland China
// has 11 digits, so it never matches.
func hasServerIDFormat(id []byte) bool {
	for _, c := range id {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') && (c < 'A' || c > 'F') {
			return false
		}
	}
	return len(id) <= 10
}

// text masks a short_message or message_payload.
func (m *masker) text(b []byte) {
	if m.id == smpp.DeliverSMID && m.sent && m.esmClass&smpp.ESMClassReceipt != 0 {
		maskReceipt(b)
		return
	}
	if m.esmClass&smpp.ESMClassUDHI != 0 {
		_, after, err := smpp.ParseUDH(m.esmClass, string(b))
		if err != nil {
			fill(b, '*') // The header is malformed, so the text could start anywhere.
			return
		}
		n := len(b) - len(after)
		maskUDH(b[1:n])
		b = b[n:]
	}
	if !isUCS2(m.dataCoding) {
		fill(b, '*')
		return
	}
	for i := range b {
		b[i] = "\x00*"[i%2]
	}
}

// isUCS2 reports whether a data_coding means UCS-2. It recognizes both the SMPP value and the
// GSM values that include a message class (3GPP TS 23.038, 4).
func isUCS2(dataCoding byte) bool {
	return dataCoding == smpp.DataCodingUCS2 || dataCoding>>4 == 1 && dataCoding>>2&3 == 2
}

// maskUDH overwrites the elements of a user data header, because they could hold private data.
// It keeps the elements for concatenation, ports and languages (3GPP TS 23.040, 9.2.3.24). The
// header must be valid.
func maskUDH(header []byte) {
	for len(header) >= 2 {
		id, value := header[0], header[2:2+int(header[1])]
		switch id {
		case 0x00, 0x04, 0x05, 0x08, 0x24, 0x25:
		default:
			fill(value, '*')
		}
		header = header[2+len(value):]
	}
}

// maskReceipt overwrites the text field of a receipt. It overwrites all of b if b is not a
// valid receipt.
func maskReceipt(b []byte) {
	receipt := string(b)
	r, err := smpp.ParseReceipt(receipt, time.UTC)
	if err != nil || !strings.HasSuffix(receipt, r.Text) {
		fill(b, '*')
		return
	}
	fill(b[len(b)-len(r.Text):], '*')
}

func parameterTag(head []byte) smpp.Tag { return smpp.Tag(binary.BigEndian.Uint16(head)) }

// maxNumericSize is the maximum size of a numeric optional parameter, in octets.
const maxNumericSize = 4

// parameter masks the value of an optional parameter. It keeps only integers, flags, ids, and
// the names of templates and signatures.
func (m *masker) parameter(b []byte) {
	switch m.tag {
	case smpp.TagMessagePayload:
		m.text(b)
	case smpp.TagCallbackNum: // The digits follow three octets: digit mode, TON and NPI (SMPP 3.4, 5.3.2.36).
		maskAddress(b[min(3, len(b)):])
	case smpp.TagReceiptedMessageID:
		if !m.sent && !hasServerIDFormat(bytes.TrimSuffix(b, []byte{0})) {
			fill(b, '*')
		}
	case tagTemplateCode, tagSignName:
	default:
		if m.tag >= firstVendorTag || len(b) > maxNumericSize || !isNumber(m.tag) {
			fill(b, '*')
		}
	}
}

// isNumber reports whether the standard defines a parameter as an integer or flags.
func isNumber(tag smpp.Tag) bool {
	switch tag {
	case smpp.TagAdditionalStatusInfoText, smpp.TagCallbackNumAtag, smpp.TagSourceSubaddress, smpp.TagDestSubaddress:
		return false
	}
	return !strings.HasPrefix(tag.String(), "0x") // Tag.String returns a hexadecimal number for non-standard tags.
}
