package bridgetest

import (
	"fmt"
	"slices"
	"strings"
)

// This file has the policies of TestLawsOfContent. An approved text is a row of slots, such as
// "患者${name}；科室${dept}；", so an SMS shows whether each value follows the label of its meaning.

// A slot is a variable, with the label that gives its meaning.
type slot struct{ label, name string }

// contentKinds has the kinds of messages. The index of a kind is the last digit of its template's code,
// at every provider.
var contentKinds = []string{"visit", "many", "code", "pickup", "bill", "alarm", "transfer"}

// fallbackDigit is the last digit of the fallback template's code.
const fallbackDigit = 9

var contentVars = map[string]string{
	"code":  "code: {kind: digits}",
	"bill":  "sum: {kind: decimal}, tel: {kind: phone}",
	"alarm": "detail: {shorten: true, max: 12}",
}

var contentRoutes = []string{"alibaba", "tencent", "smsc", "intl"}

var contentRouteSettings = map[string]string{
	"alibaba": `endpoint: "127.0.0.1:1"`,
	"tencent": `kind: tencent, credentials: qq, tencent: {app_id: 14}`,
	"smsc":    `kind: smpp, endpoint: "127.0.0.1:3", credentials: centre`,
	"intl":    `kind: aliyun-intl, credentials: intl`,
}

// A contentSite is a policy. Its words are the preferred route, and the edits that are in force:
//
//	renamed, swapped, extended  change the variables of "visit", in the policy and at the providers
//	reworded                    reverses the slots in the client's wording of "visit"
//	turned                      swaps the values in the client's wording of "transfer", which has no labels
//	moved                       does so too, and gives the template another code
//	remapped                    reverses the slots at Tencent Cloud
//	successor, successor2       replace the template of "visit"
//	switched, rolled-back       see content_switch_test.go
//	resigned, resigned2         replace the signature
//	no-pickup                   removes that template
//	clouds                      keeps "visit" and "transfer" from the SMSC, which takes any text
type contentSite struct{ sceneStep }

// toggled returns the site with an edit made or undone.
func (s contentSite) toggled(edit string) contentSite {
	words := slices.Clone(s.sceneStep)
	if at := slices.Index(words, edit); at >= 0 {
		if edit == "switched" {
			words = append(words, "rolled-back")
		}
		return contentSite{slices.Delete(words, at, at+1)}
	}
	return contentSite{append(words, edit)}
}

// differsIn reports whether one of the edits is in force at only one of the sites.
func (s contentSite) differsIn(other contentSite, edits ...string) bool {
	return slices.ContainsFunc(edits, func(edit string) bool { return s.has(edit) != other.has(edit) })
}

// slots returns the slots of a template in the approved order.
func (s contentSite) slots(kind string) []slot {
	switch kind {
	case "visit":
		return s.visitSlots()
	case "many":
		return manySlots()
	case "code":
		return []slot{{"验证码", "code"}}
	case "pickup":
		return []slot{{"取件码", "code"}}
	case "bill":
		return []slot{{"金额", "sum"}, {"电话", "tel"}}
	case "alarm":
		return []slot{{"故障", "detail"}, {"主机", "host"}}
	}
	return []slot{{"付款", "payer"}, {"收款", "payee"}}
}

func (s contentSite) visitSlots() []slot {
	patient, place := "name", "dept"
	if s.has("renamed") {
		place = "room"
	}
	if s.has("swapped") {
		patient, place = place, patient
	}
	slots := []slot{{"患者", patient}, {"科室", place}}
	if s.has("extended") {
		slots = append(slots, slot{"医生", "doctor"})
	}
	return slots
}

// manySlots returns twelve slots, whose names differ only in case, and sort in another order.
func manySlots() (slots []slot) {
	for i, label := range []rune("甲乙丙丁戊己庚辛壬癸子丑") {
		name := fmt.Sprintf("%c%d", "vV"[i%2], 12-i/2)
		slots = append(slots, slot{string(label), name})
	}
	return slots
}

func (s contentSite) tencentSlots(kind string) []slot {
	slots := s.slots(kind)
	if s.has("remapped") {
		slices.Reverse(slots)
	}
	return slots
}

// clientText returns the client's wording, with the values that fill returns.
func (s contentSite) clientText(kind string, fill func(slot) string) string {
	slots := s.slots(kind)
	isTurned := s.has("turned") != s.has("moved")
	isReversed := kind == "visit" && s.has("reworded") || kind == "transfer" && isTurned
	if isReversed {
		slices.Reverse(slots)
	}
	if kind == "transfer" {
		return "转账提醒：" + fill(slots[0]) + "、" + fill(slots[1]) + "已完成"
	}
	return labelledText(slots, fill)
}

func labelledText(slots []slot, fill func(slot) string) (text string) {
	for _, s := range slots {
		text += s.label + fill(s) + "；"
	}
	return text
}

func asVariable(s slot) string { return "${" + s.name + "}" }

// replacements returns how often an edit, such as "resigned", has replaced a name.
func (s contentSite) replacements(edit string) int {
	switch {
	case s.has(edit + "2"):
		return 2
	case s.has(edit):
		return 1
	}
	return 0
}

// signatures returns the account's signatures, from the first to the current one.
func (s contentSite) signatures() []string {
	return []string{"医院A", "医院B", "医院C"}[:s.replacements("resigned")+1]
}

func (s contentSite) signature() string { return lastName(s.signatures()) }

// codes returns the codes of a kind's template, from the first to the current one.
func (s contentSite) codes(kind string) []string {
	if kind == "visit" {
		return s.withSwitch(kind, []string{"SMS_0", "SMS_10", "SMS_20"}[:s.replacements("successor")+1]...)
	}
	if kind == "transfer" && s.has("moved") {
		return s.withSwitch(kind, "SMS_16")
	}
	return s.withSwitch(kind, fmt.Sprint("SMS_", slices.Index(contentKinds, kind)))
}

func (s contentSite) code(kind string) string { return lastName(s.codes(kind)) }

func lastName(names []string) string { return names[len(names)-1] }

// formerEntries returns the entries that lead from each earlier name to the last one.
func formerEntries(key string, names []string) string {
	var entries []string
	for _, name := range names[:len(names)-1] {
		entries = append(entries, fmt.Sprintf("{%s: %s, use: %s}", key, name, lastName(names)))
	}
	return strings.Join(entries, ", ")
}

func (s contentSite) policy() string {
	var doc strings.Builder
	fmt.Fprintf(&doc, "signatures: [%s, 药房]\n", s.signature())
	fmt.Fprintf(&doc, "former_signatures: [%s]\n", formerEntries("name", s.signatures()))
	fmt.Fprintf(&doc, "former_templates: [%s]\n", s.formerTemplates())
	doc.WriteString("templates:\n")
	for _, kind := range contentKinds {
		if !s.has("no-" + kind) {
			doc.WriteString(s.templateEntry(kind))
		}
	}
	fmt.Fprintf(&doc, "  - {code: SMS_%d, class: notice, text: \"告警：${text}\", vars: {text: {kind: free}}}\n", fallbackDigit)
	doc.WriteString("routes:\n")
	preferred := slices.Index(contentRoutes, s.oneOf(contentRoutes...))
	for i, name := range contentRoutes {
		priority := (i - preferred + len(contentRoutes)) % len(contentRoutes)
		settings := contentRouteSettings[name]
		if name == "smsc" && s.has("clouds") {
			settings += ", templates: [SMS_1, SMS_2, SMS_4, SMS_5, SMS_9]"
		}
		fmt.Fprintf(&doc, "  - {name: %s, %s, workers: 1, priority: %d}\n", name, settings, priority)
	}
	doc.WriteString("accounts:\n" + s.accountEntry())
	return doc.String()
}

func (s contentSite) templateEntry(kind string) string {
	class := "notice"
	if kind == "code" {
		class = "otp"
	}
	text, approved := s.clientText(kind, asVariable), labelledText(s.approvedSlots(kind), asVariable)
	var order []string
	if s.has("remapped") || s.isSwitched(kind) { // Otherwise the default order is right.
		for _, slot := range s.tencentSlots(kind) {
			order = append(order, slot.name)
		}
	}
	number := 0
	numbered := labelledText(s.tencentSlots(kind), func(slot) string { number++; return fmt.Sprintf("{%d}", number) })
	id := 100 + slices.Index(contentKinds, kind)
	return fmt.Sprintf(`  - {code: %s, class: %s, text: %q, approved_text: %q, vars: {%s}, numbers: any, phone_limit: false,
     tencent: {id: %d, text: %q, vars: [%s]}, aliyun_intl: {id: SMS_%d}, approved_names: %s}
`, s.code(kind), class, text, approved, contentVars[kind], id, numbered, strings.Join(order, ", "), id, s.approvedNames(kind))
}

func (s contentSite) accountEntry() string {
	var fallback string
	if s.has("fallback") {
		fallback = fmt.Sprint("SMS_", fallbackDigit)
	}
	var alphabet string
	if s.has("named-gsm") {
		alphabet = ", default_alphabet: gsm"
	}
	return fmt.Sprintf(`  - {system_id: a, password_hash: "HASH", sign_name: %s, keep_unmatched: true, second_way: 20s,
     default_msg_ids: {1: SMS_2}, vendor_tlvs: %t, fallback_template: %q%s}
`, s.signature(), s.has("tlvs"), fallback, alphabet)
}
