package policy

import (
	"errors"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

func TestNewMessage(t *testing.T) {
	now := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	m := submitSM("您的验证码是4711。")
	m.SourceAddr, m.SourceAddrTON, m.RegisteredDelivery = "1069", 3, smpp.RegisteredDeliveryAlways
	got, err := compiled(t).Accounts["otp"].NewMessage(m, now)
	if err != nil {
		t.Fatal(err)
	}
	want := store.Message{
		Account: "otp", Source: store.Address{TON: 3, Addr: "1069"}, Dest: store.Address{Addr: "13800138000"},
		DataCoding: smpp.DataCodingUCS2, RegisteredDelivery: 1, Phone: "13800138000", Class: "otp", SignName: "测试",
		TemplateCode: "SMS_1", Params: `{"code":"4711"}`, Text: "您的验证码是4711。",
		Wants: store.WantsSuccess | store.WantsFailure, PolicyVersion: 3,
		Expires: now.Add(5 * time.Minute).UnixMilli(),
	}
	if got.Parts != nil || !equalMessage(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

// equalMessage compares the fields that these tests are about.
func equalMessage(a, b store.Message) bool {
	if len(a.Parts) != len(b.Parts) {
		return false
	}
	a.Parts, b.Parts = nil, nil
	return a.Account == b.Account && a.Source == b.Source && a.Dest == b.Dest && a.DataCoding == b.DataCoding &&
		a.RegisteredDelivery == b.RegisteredDelivery && a.Phone == b.Phone && a.Class == b.Class &&
		a.SignName == b.SignName && a.TemplateCode == b.TemplateCode && a.Params == b.Params && a.Text == b.Text &&
		a.Wants == b.Wants && a.PolicyVersion == b.PolicyVersion && a.Expires == b.Expires && a.SendAt == b.SendAt &&
		a.Segment == b.Segment
}

func TestNewMessageFallback(t *testing.T) {
	got, err := compiled(t).Accounts["any"].NewMessage(submitSM("hello"), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if got.TemplateCode != "SMS_2" || got.Params != `{"content":"hello"}` {
		t.Errorf("template = %s, Params = %s; want the fallback template SMS_2", got.TemplateCode, got.Params)
	}
}

func TestNewMessageRefused(t *testing.T) {
	tests := []struct {
		name   string
		change func(*smpp.SubmitSM)
		want   smpp.Status
	}{
		{"no template", func(m *smpp.SubmitSM) { *m = *submitSM("hello") }, smpp.StatusInvDftMsgID},
		{"empty text", func(m *smpp.SubmitSM) { m.ShortMessage = "" }, smpp.StatusInvDftMsgID},
		{"variable too long", func(m *smpp.SubmitSM) { *m = *submitSM("您的验证码是47110815。") }, smpp.StatusInvDftMsgID},
		{"unknown signature", func(m *smpp.SubmitSM) { *m = *submitSM("【别人】您的验证码是4711。") }, smpp.StatusInvDftMsgID},
		{"bad number", func(m *smpp.SubmitSM) { m.DestinationAddr = "abc" }, smpp.StatusInvDstAdr},
		{"binary", func(m *smpp.SubmitSM) { m.DataCoding = 4 }, smpp.StatusInvDCS},
		{"binary part", func(m *smpp.SubmitSM) {
			m.DataCoding, m.ESMClass, m.ShortMessage = 4, smpp.ESMClassUDHI, "\x05\x00\x03\x01\x02\x01ab"
		}, smpp.StatusInvDCS},
		{"validity over", func(m *smpp.SubmitSM) { m.ValidityPeriod = "200101000000000+" }, smpp.StatusInvExpiry},
		{"bad validity", func(m *smpp.SubmitSM) { m.ValidityPeriod = "soon" }, smpp.StatusInvExpiry},
		{"bad schedule", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "never" }, smpp.StatusInvSched},
	}
	acct := compiled(t).Accounts["otp"]
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := submitSM("您的验证码是4711。")
			tt.change(m)
			_, err := acct.NewMessage(m, time.Now())
			var se *smpp.StatusError
			if !errors.As(err, &se) || se.Status != tt.want {
				t.Errorf("err = %v, want status %v", err, tt.want)
			}
		})
	}
}

// The policy can set a validity period for an ESME account and for a class of templates. The
// shorter period applies. The PDU's validity_period can shorten it further, but cannot extend
// it.
func TestNewMessageValidity(t *testing.T) {
	now := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	tests := []struct {
		name, account, text, validity, schedule string
		expires, sendAt                         time.Duration // offsets from the submit time, or 0 for unset
	}{
		{"class", "otp", "您的验证码是4711。", "", "", 5 * time.Minute, 0},
		{"shorter", "otp", "您的验证码是4711。", "000000000100000R", "", time.Minute, 0},
		{"a longer validity is capped", "otp", "您的验证码是4711。", "000001000000000R", "", 5 * time.Minute, 0},
		{"account validity is shorter", "any", "hello", "", "", time.Hour, 0},
		{"class validity is shorter", "any", "您的验证码是4711。", "", "", 5 * time.Minute, 0},
		{"scheduled", "any", "hello", "", "000000020000000R", 3 * time.Hour, 2 * time.Hour},
	}
	p := compiled(t)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := submitSM(tt.text)
			m.ValidityPeriod, m.ScheduleDeliveryTime = tt.validity, tt.schedule
			got, err := p.Accounts[tt.account].NewMessage(m, now)
			if err != nil {
				t.Fatal(err)
			}
			if want := now.Add(tt.expires).UnixMilli(); got.Expires != want {
				t.Errorf("expires after %v, want %v", store.FromMillis(got.Expires).Sub(now), tt.expires)
			}
			want := int64(0)
			if tt.sendAt != 0 {
				want = now.Add(tt.sendAt).UnixMilli()
			}
			if got.SendAt != want {
				t.Errorf("SendAt = %d, want %d", got.SendAt, want)
			}
		})
	}
}

func TestWantedReceipts(t *testing.T) {
	both := store.WantsSuccess | store.WantsFailure
	for rd, want := range map[uint8]store.Wants{0: 0, 1: both, 2: store.WantsFailure, 3: store.WantsSuccess, 0x10: 0, 0x11: both} {
		if got := wantedReceipts(rd); got != want {
			t.Errorf("wantedReceipts(%#x) = %v, want %v", rd, got, want)
		}
	}
}

func TestReceiptsNeedAWayToTheClient(t *testing.T) {
	for settings, want := range map[string]store.Wants{
		`bind: {types: []}`:                      store.WantsFailure,
		`bind: {types: [transceiver]}`:           store.WantsFailure,
		`bind: {types: [transmitter, receiver]}`: store.WantsFailure,
		`bind: {types: [transmitter]}`:           0,
		`bind: {types: [transmitter, http]}`:     0,

		`bind: {types: [transmitter]}, webhook: "http://127.0.0.1:1/"`: store.WantsSuccess | store.WantsFailure,
	} {
		account := compile1(t, replaceOne(t, testPolicy, "rate: 5", "rate: 5, "+settings), "otp")
		m := submitSM("您的验证码是4711。")
		m.RegisteredDelivery = smpp.RegisteredDeliveryFailure
		got, err := account.NewMessage(m, time.Now())
		if err != nil || got.Wants != want {
			t.Errorf("%s: Wants = %v, %v; want %v", settings, got.Wants, err, want)
		}
	}
}

// A non-zero priority_flag makes a message "preferred". Preferred messages go before normal
// ones, but after urgent ones such as one-time codes. The account "flat" is configured to
// ignore the flag.
func TestPreferred(t *testing.T) {
	tests := []struct {
		account, text     string
		flag              uint8
		urgent, preferred bool
	}{
		{"any", "hello", 0, false, false},
		{"any", "hello", 1, false, true},
		{"any", "hello", 3, false, true},
		{"any", "您的验证码是4711。", 0, true, false},
		{"any", "您的验证码是4711。", 3, true, false},
		{"flat", "hello", 3, false, false},
	}
	for _, tt := range tests {
		m := submitSM(tt.text)
		m.PriorityFlag = tt.flag
		got, err := compile1(t, fieldPolicy, tt.account).NewMessage(m, fieldNow)
		if err != nil || got.Urgent != tt.urgent || got.Preferred != tt.preferred || got.Priority != tt.flag {
			t.Errorf("account %s, priority_flag %d: unexpected result: Urgent = %v, Preferred = %v, Priority = %d, err = %v", tt.account, tt.flag,
				got.Urgent, got.Preferred, got.Priority, err)
		}
	}
}

// With the account setting "ack: submitted", the node delays the submit_sm_resp until the
// provider has answered. Scheduled messages and parts of long messages get their response
// without this delay.
func TestAnswerBy(t *testing.T) {
	part := func(m *smpp.SubmitSM) {
		m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, "\x05\x00\x03\x01\x02\x01"+m.ShortMessage
	}
	tests := []struct {
		name, account string
		change        func(*smpp.SubmitSM)
		waits         bool
	}{
		{"stored", "any", func(*smpp.SubmitSM) {}, false},
		{"submitted", "strict", func(*smpp.SubmitSM) {}, true},
		{"a part", "strict", part, false},
		{"sent later", "strict", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000000100000R" }, false},
	}
	for _, tt := range tests {
		m := submitSM("hello")
		tt.change(m)
		got, err := compile1(t, fieldPolicy, tt.account).NewMessage(m, fieldNow)
		want := int64(0)
		if tt.waits {
			want = fieldNow.Add(7 * time.Second).UnixMilli()
		}
		if err != nil || got.AnswerBy != want {
			t.Errorf("%s: AnswerBy = %d, err = %v; want %d", tt.name, got.AnswerBy, err, want)
		}
	}
}

// NewMessage copies two account settings into each message. Shape is the message_id format.
// OneReceipt limits a long message to a single receipt.
func TestQuirks(t *testing.T) {
	m := submitSM("hello")
	m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, "\x06\x08\x04\x12\x34\x02\x01"+m.ShortMessage
	got, err := compile1(t, fieldPolicy, "quirks").NewMessage(m, fieldNow)
	if err != nil {
		t.Fatal(err)
	}
	if got.Shape != store.ShapeDec10 || !got.OneReceipt || got.Segment != (store.Segment{Ref: 0x1234, Total: 2, Seq: 1}) {
		t.Errorf("Shape = %d, OneReceipt = %v, Segment = %+v; want ShapeDec10, true, part 1 of 2", got.Shape, got.OneReceipt, got.Segment)
	}
	if got, err = compile1(t, fieldPolicy, "any").NewMessage(m, fieldNow); err != nil || got.Shape != store.ShapeHex10 || got.OneReceipt {
		t.Errorf("default: Shape = %d, OneReceipt = %v, err = %v; want ShapeHex10, false, nil", got.Shape, got.OneReceipt, err)
	}
}

// BenchmarkNewMessage measures how long it takes to turn a decoded submit_sm into a
// store.Message.
func BenchmarkNewMessage(b *testing.B) {
	now := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	p := compiled(b)
	code, gsm := submitSM("您的验证码是4711。"), &smpp.SubmitSM{DestinationAddr: "+8613800138000", ShortMessage: "hello"}
	for _, bm := range []struct {
		name, account string
		pdu           *smpp.SubmitSM
	}{
		{"matched", "otp", code},
		{"fallback", "any", gsm},
	} {
		b.Run(bm.name, func(b *testing.B) {
			acct := p.Accounts[bm.account]
			b.ReportAllocs()
			for b.Loop() {
				if _, err := acct.NewMessage(bm.pdu, now); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
