package bridgetest

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"smppbridge/smpp"
)

// This file has the client of TestLawsOfContent.

// A contentValue is a value as the client writes it, and as its variable converts or shortens it.
type contentValue struct{ written, converted string }

// amountMark ends an amount in a variable of the default kind. Only Alibaba Cloud's China site gets it without commas.
const amountMark = ".75"

func (v contentValue) sentBy(route string) string {
	isChinaSite := !slices.Contains([]string{"tencent", "smsc", "intl"}, route)
	if isChinaSite && strings.HasSuffix(v.converted, amountMark) {
		return strings.ReplaceAll(v.converted, ",", "")
	}
	return v.converted
}

// A contentSubmit is what the client has asked for one phone.
type contentSubmit struct {
	sceneStep
	kind     string
	values   map[string]contentValue // by label
	sentence string                  // the submitted text, or "" if the client has submitted only values
	ownSign  bool                    // whether the client names the signature 药房
	isLong   bool
	site     contentSite // at the time of the submit, or of the last resend

	wasCalled bool
}

// oddValues could be mistaken for the syntax of a template or of a call.
var oddValues = []string{"", "${name}", "{1}", `"q"`, `a\`, "a\nb", "a,b", `","dept":"x`, "{10}", "<&>"}

// valueFor returns a value for a slot. The serial number has six digits, and makes the value unique.
func valueFor(step sceneStep, kind string, place slot, serial int) contentValue {
	digits := fmt.Sprint(serial)
	switch {
	case place.name == "sum":
		return contentValue{digits[:3] + "," + digits[3:] + ".50", digits + ".50"}
	case place.name == "tel":
		return contentValue{"+86 138 00" + digits[:2] + " " + digits[2:], "13800" + digits}
	case place.name == "detail":
		return contentValue{digits + "号磁盘的剩余空间已经低于阈值", digits + "号磁盘的剩…"}
	case kind == "code" && step.has("wide"):
		return contentValue{strings.Map(func(digit rune) rune { return digit - '0' + '０' }, digits), digits}
	case kind == "transfer" && step.has("wide"):
		amount := digits[:3] + "," + digits[3:] + amountMark
		return contentValue{amount, amount}
	case kind == "visit", kind == "many":
		// The choice depends only on the step and the slot, so that a shrunk scene repeats it.
		odd := oddValues[(len(strings.Join(step, ""))+int([]rune(place.label)[0]))%len(oddValues)]
		return contentValue{odd + digits, odd + digits}
	}
	return contentValue{digits, digits}
}

// A contentRequest is a message for one phone or for a list, before the client chooses its form.
type contentRequest struct {
	contentSubmit
	phones []string
	text   string
	params map[string]string
	sendAt time.Time // zero = at once
}

func (s *contentStage) newRequest(step sceneStep) *contentRequest {
	r := &contentRequest{phones: []string{s.newPhone(step)}, params: map[string]string{}}
	if step.has("list") {
		r.phones = append(r.phones, s.newPhone(step), s.newPhone(nil))
	}
	r.contentSubmit = contentSubmit{
		sceneStep: step, kind: step.oneOf(contentKinds...), values: map[string]contentValue{}, ownSign: step.has("signed"), site: s.site,
	}
	r.text = s.site.clientText(r.kind, func(place slot) string {
		s.serial++
		value := valueFor(step, r.kind, place, 100_000+s.serial)
		r.values[place.label] = value
		r.params[place.name] = value.written
		return value.written
	})
	if r.ownSign {
		r.text = "【药房】" + r.text
	}
	if step.has("ascii") {
		r.makeASCII(s.serial)
	}
	if step.has("ascii") && step.has("abroad") && s.site.has("named-gsm") {
		r.makeGSM(s.serial)
	}
	if step.has("later") || step.has("replaced") {
		r.sendAt = s.node.Now().Add(3 * time.Minute)
	}
	return r
}

func (s *contentStage) newPhone(step sceneStep) string {
	s.serial++
	if step.has("abroad") {
		return fmt.Sprintf("8529%07d", s.serial)
	}
	return fmt.Sprintf("139%08d", s.serial)
}

// send submits a message in the form that the step asks for. A form that does not suit the message or the
// site gives way to a plain text. A refusal breaks no law.
func (s *contentStage) send(step sceneStep) {
	r := s.newRequest(step)
	isBareValue := step.has("value") && len(r.params) == 1
	hasLabels := r.kind != "transfer" // Without them, the judge cannot read the client's filled wording.
	switch {
	case isBareValue && r.kind == "code":
		s.sendByNumber(r)
	case isBareValue && s.site.has("tlvs"):
		s.sendByTLV(r, r.params["code"], nil)
	case step.has("tlv") && hasLabels && s.site.has("tlvs"):
		s.sendByTLV(r, "", r.params)
	case step.has("params") && hasLabels:
		s.post(r, url.Values{"template": {s.site.code(r.kind)}, "params": {encodeParams(r.params)}})
	case step.has("http"):
		r.sentence = r.text
		s.post(r, url.Values{"content": {r.text}})
	case step.has("parts"):
		s.sendInParts(r)
	case step.has("replaced") && r.kind != "many": // A replace_sm has no message_payload.
		s.sendAsReplacement(r)
	default:
		r.sentence = r.text
		s.submit(r, r.text, r.coding(r.text))
	}
}

func encodeParams(params map[string]string) string {
	encoded, _ := json.Marshal(params) // Strings always encode.
	return string(encoded)
}

func (s *contentStage) sendByNumber(r *contentRequest) {
	text := r.params["code"]
	if r.ownSign {
		text += "【药房】"
	}
	s.submit(r, text, func(m *smpp.SubmitSM) { m.SMDefaultMsgID = 1 })
}

func (s *contentStage) sendByTLV(r *contentRequest, text string, params map[string]string) {
	s.submit(r, text, func(m *smpp.SubmitSM) {
		m.TLVs = m.TLVs.With(0x1400, s.site.code(r.kind))
		if params != nil {
			m.TLVs = m.TLVs.With(0x1401, encodeParams(params))
		}
		if r.ownSign {
			m.TLVs = m.TLVs.With(0x1402, "药房")
		}
	})
}

// sendInParts submits two parts. With the option "open", the one that comes last follows the next edit.
func (s *contentStage) sendInParts(r *contentRequest) {
	r.sentence = r.text
	r.isLong = true
	r.phones = r.phones[:1]
	characters := []rune(r.text)
	half := len(characters) / 2
	s.reference++
	part := func(text []rune, number uint8) func() {
		header := udh8(s.reference, 2, number)
		return func() { s.client.answer(string(text), r.coding(string(text)), header, r.address) }
	}
	first, last := part(characters[:half], 1), part(characters[half:], 2)
	if r.has("reversed") {
		first, last = last, first
	}
	s.expect(r)
	first()
	if r.has("open") {
		s.lastParts = append(s.lastParts, last)
		return
	}
	last()
}

func (s *contentStage) sendLastParts() {
	for _, send := range s.lastParts {
		send()
	}
	s.lastParts = nil
}

// sendAsReplacement submits a scheduled code, and replaces its text.
func (s *contentStage) sendAsReplacement(r *contentRequest) {
	const first = "【药房】验证码999999；"
	r.phones = r.phones[:1]
	n := s.client.accepted(first, r.address)
	s.client.Send(&smpp.ReplaceSM{MessageID: n.String(), ShortMessage: submitSM(r.text).ShortMessage})
	response, _ := s.client.Expect(smpp.ReplaceSMRespID)
	r.sentence = r.text
	if response.Status != smpp.StatusOK {
		r.kind = "code"
		r.sentence = first
		r.ownSign = true
		r.values = map[string]contentValue{"验证码": {"999999", "999999"}}
	}
	s.expect(r)
}

// submit sends a submit_sm, or a submit_multi for a list.
func (s *contentStage) submit(r *contentRequest, text string, change func(*smpp.SubmitSM)) {
	s.expect(r)
	if len(r.phones) == 1 {
		s.client.answer(text, change, r.address)
		return
	}
	multi := &smpp.SubmitMulti{Message: *submitSM(text)}
	change(&multi.Message)
	r.address(&multi.Message)
	multi.Message.DestinationAddr = ""
	for _, phone := range r.phones {
		multi.Destinations = append(multi.Destinations, smpp.Destination{Addr: dialled(phone)})
	}
	s.client.Send(multi)
	s.client.Expect(smpp.SubmitMultiRespID)
}

// address completes a submit_sm for the request's first phone.
func (r *contentRequest) address(m *smpp.SubmitSM) {
	const maxShortMessage = 254
	m.DestinationAddr = dialled(r.phones[0])
	m.RegisteredDelivery = 0
	if len(m.ShortMessage) > maxShortMessage {
		m.TLVs = m.TLVs.With(smpp.TagMessagePayload, m.ShortMessage)
		m.ShortMessage = ""
	}
	if !r.sendAt.IsZero() {
		scheduled(r.sendAt)(m)
	}
}

func isAbroad(phone string) bool { return strings.HasPrefix(phone, "852") }

func dialled(phone string) string {
	if isAbroad(phone) {
		return "+" + phone
	}
	return phone
}

func (s *contentStage) post(r *contentRequest, form url.Values) {
	s.expect(r)
	phones := slices.Clone(r.phones)
	for i := range phones {
		phones[i] = dialled(phones[i])
	}
	form.Set("phone", strings.Join(phones, ","))
	if r.ownSign {
		form.Set("sign", "药房")
	}
	if !r.sendAt.IsZero() {
		form.Set("send_at", r.sendAt.Format(time.RFC3339))
	}
	s.postForm("a", form)
}

// expect tells the judge what the request's phones should get.
func (s *contentStage) expect(r *contentRequest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, phone := range r.phones {
		own := r.contentSubmit
		s.submits[phone] = &own
	}
}
