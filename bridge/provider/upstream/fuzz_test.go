package upstream

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"smppbridge/smpp"
)

// FuzzDelivery reads a series of deliver_sm bodies, each behind its length. The reader goroutine
// has no recovery, so a panic in it would stop the node.
func FuzzDelivery(f *testing.F) {
	frames := func(list ...*smpp.DeliverSM) (b []byte) {
		for _, m := range list {
			body := smpp.Append(nil, 0, 1, m)[smpp.HeaderLen:]
			b = append(binary.BigEndian.AppendUint16(b, uint16(len(body))), body...)
		}
		return b
	}
	part := func(seq uint8, coding byte, octets string) *smpp.DeliverSM {
		udh := smpp.Concat{Ref: 7, Total: 2, Seq: seq}.AppendUDH(nil)
		return &smpp.DeliverSM{SourceAddr: testPhone, ESMClass: smpp.ESMClassUDHI, DataCoding: coding, ShortMessage: string(udh) + octets}
	}
	id := smpp.TLVs("").With(smpp.TagReceiptedMessageID, "1f\x00").With(smpp.TagNetworkErrorCode, "\x03\x00\x22").WithByte(smpp.TagMessageState, 5)
	f.Add(uint8(0), frames(&smpp.DeliverSM{SourceAddr: testPhone, ESMClass: smpp.ESMClassReceipt, ShortMessage: receiptOf("UNDELIV", "034"), TLVs: id}))
	f.Add(uint8(0), frames(part(1, smpp.DataCodingUCS2, "\x4f\x60\xd8\x3d"), part(2, smpp.DataCodingUCS2, "\xde\x00")))
	f.Add(uint8(smpp.AlphabetGBK), frames(part(1, 0, "a\xc4"), part(2, 0, "\xe3b")))
	f.Fuzz(func(t *testing.T, alphabet uint8, data []byte) {
		r := &route{Route: testRoute(nil), c: &Client{cfg: Config{Now: time.Now}}, alphabet: smpp.Alphabet(alphabet % 5)}
		for len(data) >= 2 {
			end := min(len(data), 2+int(binary.BigEndian.Uint16(data)))
			m, _ := smpp.DecodeDelivery(smpp.Header{ID: smpp.DeliverSMID, Length: uint32(smpp.HeaderLen + end - 2)}, data[2:end])
			data = data[end:]
			if m == nil {
				continue
			}
			unprintable := func(c rune) bool { return c < ' ' || c > '~' }
			if report, ok := r.readReceipt(m); ok && (len(report.Err) != 3 || strings.ContainsFunc(report.Code+report.Phone, unprintable)) {
				t.Errorf("report = %+v, want an err of 3 characters and a printable code", report)
			}
			if in, ok := r.readIncoming(m); ok && !utf8.ValidString(in.Text) {
				t.Errorf("text = %q, want UTF-8", in.Text)
			}
		}
	})
}
