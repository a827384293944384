package policy

import (
	"strings"
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/smpp"
)

// compile1 compiles a policy and returns one of its accounts.
func compile1(t testing.TB, doc, account string) *Account {
	t.Helper()
	parsed, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(doc, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(3, parsed)
	if err != nil {
		t.Fatal(err)
	}
	return p.Accounts[account]
}

var fieldNow = time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)

// fieldPolicy has an account for each option that affects the handling of submit_sm fields.
const fieldPolicy = `
signatures: [测试, 别的, 第三]
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_2, class: notice, text: "${content}", vars: {content: {kind: free, max: 500}}}
  - {code: SMS_3, class: notice, text: "系统维护中。"}
  - {code: SMS_4, class: notice, text: "${name}，余额${amount}元。", vars: {amount: {kind: number}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: flat, password_hash: "HASH", sign_name: 测试, priority_flag: ignore}
  - {system_id: strict, password_hash: "HASH", sign_name: 测试, ack: submitted, ack_within: 7s}
  - {system_id: quirks, password_hash: "HASH", sign_name: 测试, message_id: dec10, receipt: {parts: last}}
  - {system_id: once, password_hash: "HASH", sign_name: 测试, dedupe: 60s}
  - system_id: named
    password_hash: "HASH"
    sign_name: 测试
    templates: [SMS_1, SMS_3, SMS_4]
    signatures: [测试, 别的]
    vendor_tlvs: true
    default_msg_ids: {1: SMS_3, 2: SMS_1, 3: SMS_4}
  - {system_id: unsigned, password_hash: "HASH", vendor_tlvs: true}
`

// incomingPolicy covers the rules that decide which ESME account receives an incoming SMS.
const incomingPolicy = `
signatures: [测试, 商店]
templates:
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
  - {code: SMS_3, class: promotion, text: "特价${item}。拒收请回复R", phone_limit: false, vars: {item: {kind: free, max: 500}}}
  - {code: SMS_4, class: notice, text: "通知${item}。", phone_limit: false, vars: {item: {kind: free, max: 500}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1", workers: 4, qps: 1000}
accounts:
  - {system_id: bank, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], signatures: [测试], incoming: {dest_codes: ["10690001", "10690002*"]}}
  - {system_id: deep, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], signatures: [测试], incoming: {dest_codes: ["1069*", "1069000277*"], long: payload}}
  - {system_id: shop, password_hash: "HASH", sign_name: 商店, templates: [SMS_3, SMS_4], signatures: [商店], session: {deliver_window: 1}, incoming: {keep: 1h}}
  - {system_id: none, password_hash: "HASH", sign_name: 测试, templates: [SMS_3], signatures: [测试], opt_out: {enabled: false}, country_code: "852", incoming: {dest_codes: ["20690009"]}}
`

// numbersPolicy has templates that allow different destinations: mainland China, international
// numbers, or both.
const numbersPolicy = `
signatures: [测试]
classes:
  notice: {phone_limits: [], cost: 0.5}
templates:
  - {code: SMS_1, class: notice, text: "家${v}"}
  - {code: SMS_2, class: international, text: "to ${v}", vars: {v: {kind: free}}}
  - {code: SMS_3, class: notice, numbers: any, text: "哪${v}", vars: {v: {kind: free}}}
  - {code: SMS_4, class: international, numbers: mainland, text: "内${v}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: hongkong, password_hash: "HASH", sign_name: 测试, country_code: "852"}
`

// replaceOne replaces old in the policy text doc. It fails the test unless old occurs exactly
// once.
func replaceOne(t *testing.T, doc, old, with string) string {
	t.Helper()
	if strings.Count(doc, old) != 1 {
		t.Fatalf("%q occurs %d times in the policy, want once", old, strings.Count(doc, old))
	}
	return strings.Replace(doc, old, with, 1)
}

// submitSM returns a submit_sm with a text in UCS-2.
func submitSM(text string) *smpp.SubmitSM {
	octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
	if err != nil {
		panic(err)
	}
	return &smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: smpp.DataCodingUCS2, ShortMessage: octets}
}

const testHash = "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0"

// testPolicy has one account with a single template, and one account with a fallback template.
const testPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: otp, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], rate: 5, burst: 7, window: 10, daily_quota: 100}
  - {system_id: any, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], fallback_template: SMS_2, validity: 1h}
`

// compiled returns testPolicy, compiled.
func compiled(t testing.TB) *Policy {
	t.Helper()
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(testPolicy, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(3, doc)
	if err != nil {
		t.Fatal(err)
	}
	return p
}
