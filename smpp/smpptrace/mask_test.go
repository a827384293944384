package smpptrace

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// ucs2 encodes text for data_coding 8.
func ucs2(text string) string {
	octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
	if err != nil {
		panic(err) // The test data is always valid.
	}
	return octets
}

const udh = "\x05\x00\x03\x07\x02\x01"

// receiptOf returns the short_message of a receipt that quotes the given text.
func receiptOf(text string) string {
	r := smpp.Receipt{MessageID: "000000002a", Sub: 1, State: smpp.StateUndeliverable, Err: "123", Text: text,
		SubmitDate: time.Unix(1e9, 0).UTC(), DoneDate: time.Unix(1e9, 0).UTC()}
	return r.ShortMessage()
}

// maskCases returns PDUs that have private data in various fields, together with the expected
// result of masking.
func maskCases() []struct {
	name string
	sent bool
	pdu  smpp.PDU
	want smpp.PDU
} {
	stars := strings.Repeat("*", len(secretText))
	stars2 := strings.Repeat("\x00*", len(secretText))
	tlvs := func(tag smpp.Tag, value string) smpp.TLVs { return smpp.TLVs("").With(tag, value) }
	submit := func(change func(*smpp.SubmitSM)) *smpp.SubmitSM {
		m := &smpp.SubmitSM{ServiceType: "otp", SourceAddr: "10690000", DestinationAddr: secretPhone,
			ValidityPeriod: "000000001000000R", RegisteredDelivery: 1}
		change(m)
		return m
	}
	hidden := func(change func(*smpp.SubmitSM)) *smpp.SubmitSM {
		m := submit(change)
		m.SourceAddr, m.DestinationAddr = "********", "139****5678"
		return m
	}
	deliver := func(change func(*smpp.SubmitSM)) *smpp.DeliverSM { return (*smpp.DeliverSM)(submit(change)) }
	hiddenDeliver := func(change func(*smpp.SubmitSM)) *smpp.DeliverSM { return (*smpp.DeliverSM)(hidden(change)) }
	type set = func(*smpp.SubmitSM)
	withText := func(class, coding byte, text string) set {
		return func(m *smpp.SubmitSM) { m.ESMClass, m.DataCoding, m.ShortMessage = class, coding, text }
	}
	withTLVs := func(t smpp.TLVs) set { return func(m *smpp.SubmitSM) { m.TLVs = t } }
	return []struct {
		name string
		sent bool
		pdu  smpp.PDU
		want smpp.PDU
	}{
		{"bind", false,
			&smpp.Bind{Type: smpp.Receiver, SystemID: "bank", Password: secretPassword, SystemType: "SMPP", InterfaceVersion: 0x34, AddressRange: secretPhone},
			&smpp.Bind{Type: smpp.Receiver, SystemID: "bank", Password: "********", SystemType: "SMPP", InterfaceVersion: 0x34, AddressRange: "139****5678"}},
		{"outbind", false, &smpp.Outbind{SystemID: "bank", Password: secretPassword}, &smpp.Outbind{SystemID: "bank", Password: "********"}},
		{"text", false, submit(withText(0, 0, secretText)), hidden(withText(0, 0, stars))},
		{"UCS-2", false, submit(withText(0, 8, ucs2(secretText))), hidden(withText(0, 8, stars2))},
		{"UCS-2 with a message class", false, submit(withText(0, 0x18, ucs2(secretText))), hidden(withText(0, 0x18, stars2))},
		{"GBK", false, submit(withText(0, 15, secretText)), hidden(withText(0, 15, stars))},
		{"part", false, submit(withText(0x40, 8, udh+ucs2(secretText))), hidden(withText(0x40, 8, udh+stars2))},
		{"broken user data header", false, submit(withText(0x40, 0, "\x7F"+secretText)), hidden(withText(0x40, 0, "*"+stars))},
		{"text in a user data header", false, submit(withText(0x40, 0, "\x16\x99\x14"+secretText)), hidden(withText(0x40, 0, "\x16\x99\x14"+stars))},
		{"submit_sm marked as a receipt", false, submit(withText(4, 0, receiptOf(secretText))),
			hidden(withText(4, 0, strings.Repeat("*", len(receiptOf(secretText)))))},
		{"message_payload", false, submit(withTLVs(tlvs(smpp.TagMessagePayload, secretText))), hidden(withTLVs(tlvs(smpp.TagMessagePayload, stars)))},
		{"template parameters", false, submit(withTLVs(tlvs(0x1400, "SMS_1").With(0x1401, secretText))),
			hidden(withTLVs(tlvs(0x1400, "SMS_1").With(0x1401, stars)))},
		{"unknown parameter", false, submit(withTLVs(tlvs(0x3FFF, secretText))), hidden(withTLVs(tlvs(0x3FFF, stars)))},
		{"short unknown parameter", false, submit(withTLVs(tlvs(0x1499, "4711"))), hidden(withTLVs(tlvs(0x1499, "****")))},
		{"text in a numeric parameter", false, submit(withTLVs(tlvs(smpp.TagUserMessageReference, secretText))),
			hidden(withTLVs(tlvs(smpp.TagUserMessageReference, stars)))},
		{"numeric parameter", false, submit(withTLVs(tlvs(smpp.TagUserMessageReference, "\x12\x34"))),
			hidden(withTLVs(tlvs(smpp.TagUserMessageReference, "\x12\x34")))},
		{"callback_num", false, submit(withTLVs(tlvs(smpp.TagCallbackNum, "\x01\x01\x01"+secretPhone))),
			hidden(withTLVs(tlvs(smpp.TagCallbackNum, "\x01\x01\x01139****5678")))},
		{"receipted_message_id sent by an ESME", false, submit(withTLVs(tlvs(smpp.TagReceiptedMessageID, secretPhone+"\x00"))),
			hidden(withTLVs(tlvs(smpp.TagReceiptedMessageID, strings.Repeat("*", 12))))},
		{"receipt", true, deliver(withText(4, 0, receiptOf(secretText))),
			hiddenDeliver(withText(4, 0, receiptOf(strings.Repeat("*", len(secretText)))))},
		{"malformed receipt", true, deliver(withText(4, 0, secretText)), hiddenDeliver(withText(4, 0, stars))},
		{"incoming message", true, deliver(withText(0, 0, receiptOf(secretText))),
			hiddenDeliver(withText(0, 0, strings.Repeat("*", len(receiptOf(secretText)))))},
		{"receipted_message_id", true, deliver(withTLVs(tlvs(smpp.TagReceiptedMessageID, "000000002a\x00"))),
			hiddenDeliver(withTLVs(tlvs(smpp.TagReceiptedMessageID, "000000002a\x00")))},
		{"data_sm", false, &smpp.DataSM{SourceAddr: secretPhone, DestinationAddr: "+86" + secretPhone, DataCoding: 8, TLVs: tlvs(smpp.TagMessagePayload, ucs2(secretText))},
			&smpp.DataSM{SourceAddr: "139****5678", DestinationAddr: "+86*******5678", DataCoding: 8, TLVs: tlvs(smpp.TagMessagePayload, stars2)}},
		{"submit_multi", false,
			&smpp.SubmitMulti{Message: smpp.SubmitSM{ShortMessage: secretText}, Destinations: []smpp.Destination{{Addr: secretPhone}, {List: "staff"}}},
			&smpp.SubmitMulti{Message: smpp.SubmitSM{ShortMessage: stars}, Destinations: []smpp.Destination{{Addr: "139****5678"}, {List: "*****"}}}},
		{"submit_multi_resp", true,
			&smpp.SubmitMultiResp{MessageID: "000000002a", Failed: []smpp.Unsuccess{{Addr: secretPhone, Status: 0x0B}}},
			&smpp.SubmitMultiResp{MessageID: "000000002a", Failed: []smpp.Unsuccess{{Addr: "139****5678", Status: 0x0B}}}},
		{"query_sm", false, &smpp.QuerySM{MessageID: "000000002a", SourceAddr: secretPhone}, &smpp.QuerySM{MessageID: "000000002a", SourceAddr: "139****5678"}},
		{"phone number as message_id", false, &smpp.QuerySM{MessageID: secretPhone}, &smpp.QuerySM{MessageID: "139****5678"}},
		{"query_sm_resp", true, &smpp.QuerySMResp{MessageID: "000000002a", MessageState: 2}, &smpp.QuerySMResp{MessageID: "000000002a", MessageState: 2}},
		{"cancel_sm", false, &smpp.CancelSM{SourceAddr: "10690000", DestinationAddr: secretPhone}, &smpp.CancelSM{SourceAddr: "********", DestinationAddr: "139****5678"}},
		{"replace_sm", false, &smpp.ReplaceSM{MessageID: "2a", ShortMessage: secretText}, &smpp.ReplaceSM{MessageID: "2a", ShortMessage: stars}},
		{"submit_sm_resp", true, &smpp.SubmitSMResp{MessageID: "000000002a"}, &smpp.SubmitSMResp{MessageID: "000000002a"}},
		{"deliver_sm_resp", false, &smpp.DeliverSMResp{MessageID: secretText}, &smpp.DeliverSMResp{MessageID: "pri" + stars[7:] + "1153"}},
		{"alert_notification", true, &smpp.AlertNotification{SourceAddr: secretPhone, ESMEAddr: "10690000"},
			&smpp.AlertNotification{SourceAddr: "139****5678", ESMEAddr: "********"}},
		{"enquire_link", false, &smpp.EnquireLink{}, &smpp.EnquireLink{}},
	}
}

// Masking overwrites only the private data in a PDU. Every field keeps its length.
func TestMaskedPDUsKeepTheirForm(t *testing.T) {
	for _, tt := range maskCases() {
		t.Run(tt.name, func(t *testing.T) {
			pdu := smpp.Append(nil, smpp.StatusOK, 7, tt.pdu)
			want := smpp.Append(nil, smpp.StatusOK, 7, tt.want)
			if got := mask(bytes.Clone(pdu), tt.sent, false); !bytes.Equal(got, want) {
				t.Errorf("got  %q\nwant %q", got, want)
			}
		})
	}
}

// Even with masking turned off, a trace hides passwords. It changes nothing else.
func TestUnmaskedHidesPasswords(t *testing.T) {
	for _, tt := range maskCases() {
		pdu := smpp.Append(nil, smpp.StatusOK, 7, tt.pdu)
		want := bytes.ReplaceAll(bytes.Clone(pdu), []byte(secretPassword), []byte("********"))
		if got := mask(pdu, tt.sent, true); !bytes.Equal(got, want) {
			t.Errorf("%s: got  %q\nwant %q", tt.name, got, want)
		}
	}
}

// Some clients send binds that omit fields or have trailing bytes. Masking must work for these
// binds too.
func TestOddBinds(t *testing.T) {
	for name, tt := range map[string]struct{ body, want string }{
		"no fields after the password": {"bank\x00" + secretPassword + "\x00", "bank\x00********\x00"},
		"no system_type":               {"bank\x00" + secretPassword + "\x00\x34\x01\x01" + secretPhone + "\x00", "bank\x00********\x00\x34\x01\x01139****5678\x00"},
		"trailing bytes":               {"bank\x00" + secretPassword + "\x00\x00\x34\x01\x01\x00" + secretPassword, "bank\x00********\x00\x00\x34\x01\x01\x00" + strings.Repeat("\x00", len(secretPassword))},
	} {
		for _, whole := range []bool{false, true} {
			if whole && name != "no fields after the password" {
				continue
			}
			pdu := withBody(smpp.BindTransceiverID, tt.body)
			if got := mask(pdu, false, whole)[smpp.HeaderLen:]; string(got) != tt.want {
				t.Errorf("%s (mask only passwords: %v): body = %q, want %q", name, whole, got, tt.want)
			}
		}
	}
}

func withBody(id smpp.CommandID, body string) []byte {
	pdu := append(smpp.AppendHeader(nil, id, smpp.StatusOK, 7), body...)
	binary.BigEndian.PutUint32(pdu, uint32(len(pdu)))
	return pdu
}

// The trace keeps only the header of a malformed PDU, because mask cannot locate the private
// fields in the body.
func TestUndecodableIsAHeader(t *testing.T) {
	sm := string((&smpp.SubmitSM{DestinationAddr: secretPhone, ShortMessage: secretText}).AppendBody(nil))
	for name, tt := range map[string]struct {
		id    smpp.CommandID
		body  string
		whole bool // Even an unmasked trace must drop the body.
	}{
		"unterminated password":        {smpp.BindTransmitterID, "bank\x00" + secretPassword, true},
		"unterminated outbind":         {smpp.OutbindID, "bank\x00" + secretPassword, true},
		"unknown command":              {0x00010203, secretText, false},
		"truncated submit_sm":          {smpp.SubmitSMID, sm[:len(sm)-3], false},
		"message text in service_type": {smpp.SubmitSMID, secretText + "\x00" + sm, false},
		"truncated parameter":          {smpp.SubmitSMID, sm + "\x04\x24\x00\xFF" + secretText, false},
		"unknown response":             {0x80010203, secretText, false},
		"submit_sm without body":       {smpp.SubmitSMID, "", false},
	} {
		header := smpp.AppendHeader(nil, tt.id, smpp.StatusOK, 7)
		if got := mask(withBody(tt.id, tt.body), false, false); !bytes.Equal(got, header) {
			t.Errorf("%s: masked PDU = %q, want only the header", name, got)
		}
		want := withBody(tt.id, tt.body)
		if tt.whole {
			want = header
		}
		if got := mask(withBody(tt.id, tt.body), false, true); !bytes.Equal(got, want) {
			t.Errorf("%s: PDU in an unmasked trace = %q, want %q", name, got, want)
		}
	}
}

// FuzzMask checks the result of masking: either a bare header, or a valid PDU of the original
// length. Masking that result again must change nothing.
func FuzzMask(f *testing.F) {
	for _, tt := range maskCases() {
		f.Add(uint32(tt.pdu.CommandID()), tt.sent, tt.pdu.AppendBody(nil))
	}
	f.Fuzz(func(t *testing.T, id uint32, sent bool, body []byte) {
		pdu := withBody(smpp.CommandID(id), string(body))
		got := mask(bytes.Clone(pdu), sent, false)
		switch h := headerOf(got); {
		case int(h.Length) != len(got):
			t.Fatalf("command_length = %d, want the PDU size %d", h.Length, len(got))
		case len(got) == smpp.HeaderLen:
			return
		case len(got) != len(pdu):
			t.Fatalf("masking changed the PDU size from %d to %d", len(pdu), len(got))
		default:
			if _, err := smpp.Decode(h, got[smpp.HeaderLen:]); err != nil {
				t.Fatalf("cannot decode the masked PDU: %v", err)
			}
		}
		if again := mask(bytes.Clone(got), sent, false); !bytes.Equal(again, got) {
			t.Fatalf("PDU masked twice:\n%q\nwant the same as masked once:\n%q", again, got)
		}
	})
}
