package policy

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// cutPart returns a function that turns a message into one part of a long message. That
// function truncates the text to the given length and prepends the header.
func cutPart(header string, cut int) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, header+m.ShortMessage[:cut] }
}

// otherMessages lists changes that make a submit_sm a different SMS.
var otherMessages = map[string]func(*smpp.SubmitSM){
	"source":         func(m *smpp.SubmitSM) { m.SourceAddr = "1068" },
	"source's TON":   func(m *smpp.SubmitSM) { m.SourceAddrTON = 1 },
	"destination":    func(m *smpp.SubmitSM) { m.DestinationAddr = "13800138001" },
	"text":           func(m *smpp.SubmitSM) { *m = *submitSM("hello!"); m.SourceAddr = "1069" },
	"data_coding":    func(m *smpp.SubmitSM) { m.DataCoding, m.ShortMessage = 0, "hello" },
	"signature":      func(m *smpp.SubmitSM) { *m = *submitSM("【别的】hello"); m.SourceAddr = "1069" },
	"schedule":       func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000010000000R" },
	"a part":         cutPart("\x05\x00\x03\x01\x02\x01", 4),
	"another part":   cutPart("\x05\x00\x03\x01\x02\x02", 4),
	"part reference": cutPart("\x05\x00\x03\x02\x02\x01", 4),
	"parts in total": cutPart("\x05\x00\x03\x01\x03\x01", 4),
	"part content":   cutPart("\x05\x00\x03\x01\x02\x01", 6),
}

// The bridge detects duplicate submits by comparing digests (content hashes). A repeated
// submit_sm must have the same digest. A different SMS must have a different digest.
func TestDigest(t *testing.T) {
	acct := compile1(t, fieldPolicy, "once")
	of := func(change func(*smpp.SubmitSM), later time.Duration) [16]byte {
		t.Helper()
		m := submitSM("hello")
		m.SourceAddr = "1069"
		change(m)
		got, err := acct.NewMessage(m, fieldNow.Add(later))
		if err != nil {
			t.Fatal(err)
		}
		if got.DedupeFor != 60_000 || got.Digest == [16]byte{} {
			t.Fatalf("DedupeFor = %d, Digest = %x; want 60000 and a non-zero digest", got.DedupeFor, got.Digest)
		}
		return got.Digest
	}
	first := of(func(*smpp.SubmitSM) {}, 0)
	for name, change := range map[string]func(*smpp.SubmitSM){
		"again":                            func(*smpp.SubmitSM) {},
		"different registered_delivery":    func(m *smpp.SubmitSM) { m.RegisteredDelivery = 1 },
		"the number with +86":              func(m *smpp.SubmitSM) { m.DestinationAddr = "+8613800138000" },
		"different user_message_reference": func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(smpp.TagUserMessageReference, "ab") },
	} {
		if of(change, 10*time.Second) != first {
			t.Errorf("%s: the digest changed", name)
		}
	}
	seen := map[[16]byte]string{first: "first"}
	for name, change := range otherMessages {
		d := of(change, 0)
		if other, ok := seen[d]; ok {
			t.Errorf("%s and %s have the same digest", name, other)
		}
		seen[d] = name
	}
	if got, err := compile1(t, fieldPolicy, "any").NewMessage(submitSM("hello"), fieldNow); err != nil || got.DedupeFor != 0 || got.Digest != [16]byte{} {
		t.Errorf("dedupe disabled: DedupeFor = %d, Digest = %x, err = %v; want zero values", got.DedupeFor, got.Digest, err)
	}
}

// With "ack: submitted", a repetition waits for the provider once its schedule has passed, although
// the original did not. It is still a duplicate.
func TestDigestSurvivesTheSchedule(t *testing.T) {
	acct := compile1(t, fieldPolicy, "once")
	acct.Ack = AckSubmitted
	m := submitSM("hello")
	m.ScheduleDeliveryTime = smpp.FormatTime(fieldNow.Add(5 * time.Second))
	first, err := acct.NewMessage(m, fieldNow)
	if err != nil || first.AnswerBy != 0 {
		t.Fatalf("the original: AnswerBy = %d, err = %v; want neither", first.AnswerBy, err)
	}
	again, err := acct.NewMessage(m, fieldNow.Add(10*time.Second))
	if err != nil || again.AnswerBy == 0 {
		t.Fatalf("the repetition: AnswerBy = %d, err = %v; want it to wait", again.AnswerBy, err)
	}
	if again.Digest != first.Digest {
		t.Error("the digest changed")
	}
}

// Instead of a text, a submit_sm can carry three vendor TLVs: a template code, template
// parameters and an SMS signature (sender name). Changing any of the three must change the
// digest.
func TestNamedMessagesAreNotDuplicates(t *testing.T) {
	acct := compile1(t, replaceOne(t, fieldPolicy, "dedupe: 60s", "dedupe: 60s, vendor_tlvs: true"), "once")
	of := func(code, params, sign string) [16]byte {
		t.Helper()
		m := submitSM("")
		m.TLVs = smpp.TLVs("").With(tagTemplateCode, code).With(tagTemplateParam, params).With(tagSignName, sign)
		got, err := acct.NewMessage(m, fieldNow)
		if err != nil || got.Digest == [16]byte{} {
			t.Fatalf("digest = %x, err = %v; want a non-zero digest", got.Digest, err)
		}
		return got.Digest
	}
	first := of("SMS_4", `{"name":"a","amount":"5"}`, "测试")
	if of("SMS_4", `{"name":"a","amount":5}`, "测试") != first {
		t.Error("equal parameters in different JSON notation have different digests")
	}
	for what, other := range map[string][16]byte{
		"parameter": of("SMS_4", `{"name":"a","amount":"6"}`, "测试"),
		"template":  of("SMS_3", `{}`, "测试"),
		"signature": of("SMS_4", `{"name":"a","amount":"5"}`, "别的"),
	} {
		if other == first {
			t.Errorf("a message with a different %s has the same digest", what)
		}
	}
}
