package dispatch

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// segmentsPolicy has templates for international numbers, for all numbers and for the mainland.
const segmentsPolicy = `
signatures: [测试]
classes:
  notice: {phone_limits: []}
templates:
  - {code: SMS_2, class: international, text: "to ${v}", vars: {v: {kind: free}}}
  - {code: SMS_3, class: notice, numbers: any, text: "哪${v}", vars: {v: {kind: free}}}
  - {code: SMS_4, class: notice, numbers: any, text: "at ${v}", vars: {v: {kind: free}}}
  - {code: SMS_5, class: notice, text: "in ${v}", vars: {v: {kind: free}}}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
`

// The expected numbers of SMS segments follow Alibaba Cloud's documented billing rules.
func TestSegments(t *testing.T) {
	pol := newRig(t, segmentsPolicy).current.Load()
	acct := pol.Accounts["any"]
	of := func(code, phone, sign, value string) int {
		t.Helper()
		params, err := acct.TemplateSet.Params(code, map[string]string{"v": value})
		if err != nil {
			t.Fatal(err)
		}
		x := plannedMessage{template: pol.Templates[code], routes: policy.RouteChoice{Account: acct}}
		x.Message = store.Message{SignName: sign, TemplateCode: code, Params: params, Phone: phone}
		return x.segments(pol.Routes["main"])
	}
	const home, abroad = "13800138000", "85291234567"
	for _, tt := range []struct {
		code, phone, sign, unit string
		n, want                 int
	}{
		{"SMS_3", home, "测试", "x", 65, 1}, {"SMS_3", home, "测试", "x", 66, 2}, // the template's 哪 and the sender name 【测试】 add 5 characters
		{"SMS_3", home, "测试", "x", 129, 2}, {"SMS_3", home, "测试", "x", 130, 3},
		{"SMS_3", abroad, "测试", "中", 65, 1}, {"SMS_3", abroad, "测试", "中", 66, 2},
		{"SMS_3", home, "测试", "🙂", 65, 1},
		{"SMS_2", home, "Bank", "x", 149, 1},                                     // a North American number can look like a mainland one
		{"SMS_2", abroad, "测试", "x", 63, 1}, {"SMS_2", abroad, "测试", "x", 64, 2}, // the Chinese sender name requires UCS-2
		{"SMS_2", abroad, "Bank", "x", 149, 1}, {"SMS_2", abroad, "Bank", "x", 150, 2}, // "[Bank]" takes 8 septets, including 2 per bracket
		{"SMS_2", abroad, "Bank", "x", 295, 2}, {"SMS_2", abroad, "Bank", "x", 296, 3},
		{"SMS_2", abroad, "Bank", "€", 74, 1}, {"SMS_2", abroad, "Bank", "€", 75, 2}, // each € needs two septets
		{"SMS_2", abroad, "Bank", "中", 61, 1}, {"SMS_2", abroad, "Bank", "中", 62, 2},
		{"SMS_2", abroad, "Bank", "🙂", 30, 1}, {"SMS_2", abroad, "Bank", "🙂", 31, 2},
		{"SMS_2", abroad, "", "x", 157, 1}, {"SMS_2", abroad, "", "x", 158, 2},
		{"SMS_4", home, "Bank", "x", 100, 2}, {"SMS_4", abroad, "Bank", "x", 100, 1}, // the number decides between characters and septets
		{"SMS_5", abroad, "Bank", "x", 100, 2}, // the template decides
	} {
		if got := of(tt.code, tt.phone, tt.sign, strings.Repeat(tt.unit, tt.n)); got != tt.want {
			t.Errorf("template %s, signature %q, value of %d copies of %q: segments = %d, want %d", tt.code, tt.sign, tt.n, tt.unit, got, tt.want)
		}
	}
}

func TestSegmentsFollowTheSentWording(t *testing.T) {
	pol := newRig(t, strings.NewReplacer(
		`text: "哪${v}"`, `text: "哪${v}和${omitted}", approved_text: "${v}`+strings.Repeat("长", 65)+`"`,
		"routes:", "routes:\n  - {name: old, kind: smpp, endpoint: \"127.0.0.1:2\", credentials: old}").Replace(segmentsPolicy)).current.Load()
	for _, phone := range []string{"13800138000", "85291234567"} {
		for value, want := range map[string]int{"x": 1, "xx": 2} {
			p := plannedMessage{template: pol.Templates["SMS_3"], routes: policy.RouteChoice{Account: pol.Accounts["any"]}}
			p.Message = store.Message{SignName: "测试", Phone: phone, Params: `{"v":"` + value + `","omitted":"y"}`}
			if api, centre := p.segments(pol.Routes["main"]), p.segments(pol.Routes["old"]); api != want || centre != 1 {
				t.Errorf("value %q, phone %s: segments = %d on the API route and %d on the SMPP route, want %d and 1", value, phone, api, centre, want)
			}
		}
	}
}

func TestSegmentsAtAnSMSC(t *testing.T) {
	pol := newRig(t, segmentsPolicy).current.Load()
	const home, abroad = "+8613800138000", "+85291234567"
	const signature = "【测试】"
	many := strings.Repeat
	front := configs.RouteSMPP{Signature: configs.SignatureFront}
	payload := configs.RouteSMPP{Long: configs.LongPayload}
	for _, tt := range []struct {
		name     string
		route    configs.RouteSMPP
		coding   byte
		to, text string
		want     int
	}{
		{name: "room for the SMSC's signature", to: home, text: many("中", 66), want: 1},
		{name: "no room for the SMSC's signature", to: home, text: many("中", 67), want: 2},
		{name: "the SMSC's signature needs UCS-2", to: home, text: many("x", 67), want: 2},
		{name: "signed at the start", to: home, text: signature + many("中", 66), want: 1},
		{name: "signed at the end", to: home, text: many("中", 66) + signature, want: 1},
		{name: "signed by the route", route: front, to: home, text: many("中", 66), want: 1},
		{name: "five parts", to: home, text: many("中", 300), want: 5},
		{name: "no signature abroad", to: abroad, text: many("x", 160), want: 1},
		{name: "two septets for each character", to: abroad, text: many("€", 81), want: 2},
		{name: "the route's signature abroad", route: front, to: abroad, text: many("x", 150), want: 3},
		{name: "English in UCS-2", coding: smpp.DataCodingUCS2, to: abroad, text: many("x", 150), want: 3},
		{name: "payload", route: payload, to: home, text: many("中", 150), want: 3},
		{name: "payload of over 255 segments", route: payload, to: home, text: many("中", 20000), want: 299},
		{name: "English payload", route: payload, to: abroad, text: many("x", 161), want: 2},
		{name: "English payload in UCS-2", route: payload, coding: smpp.DataCodingUCS2, to: abroad, text: many("x", 150), want: 3},
		{name: "one submit_sm in GBK", route: configs.RouteSMPP{Alphabet: "gbk"}, to: home, text: signature + many("1", 100), want: 2},
		{name: "two submit_sm in UTF-8", route: configs.RouteSMPP{Alphabet: "utf8"}, to: home, text: signature + many("中", 60), want: 2},
		{name: "payload in UTF-8", route: configs.RouteSMPP{Alphabet: "utf8", Long: configs.LongPayload}, to: home, text: signature + many("中", 60), want: 1},
	} {
		p := plannedMessage{template: pol.Templates["SMS_3"], routes: policy.RouteChoice{Account: pol.Accounts["any"]}}
		p.Message = store.Message{SignName: "测试", Phone: strings.TrimPrefix(tt.to[1:], "86"), Text: tt.text, DataCoding: tt.coding}
		p.Message.Dest.Addr = tt.to
		tt.route.Alphabet = cmp.Or(tt.route.Alphabet, "gsm")
		if got := p.segments(&policy.Route{Route: configs.Route{Kind: configs.KindSMPP, SMPP: tt.route}}); got != tt.want {
			t.Errorf("%s: segments = %d, want %d", tt.name, got, tt.want)
		}
	}
}

func TestSegmentsFollowTheCounterpart(t *testing.T) {
	pol := newRig(t, strings.NewReplacer(
		`text: "哪${v}"`, `text: "哪${v}", aliyun_intl: {id: SMS_7, signature: 很长的签名}, tencent: {id: 7, text: "{1}`+strings.Repeat("长", 65)+`"}`,
		"routes:", "routes:\n  - {name: qq, kind: tencent, credentials: qq, tencent: {app_id: 14}}\n  - {name: globe, kind: aliyun-intl}",
	).Replace(segmentsPolicy)).current.Load()
	const home, abroad = "13800138000", "85291234567"
	for _, tt := range []struct {
		route, phone string
		// fits is the maximum length of the variable's value in a one-segment message.
		fits int
	}{
		{"main", home, 65}, {"qq", home, 1}, {"qq", abroad, 1}, {"globe", home, 62},
		{"globe", abroad, 69}, // abroad: the client's text, without a sender name
	} {
		for length, want := range map[int]int{tt.fits: 1, tt.fits + 1: 2} {
			value := strings.Repeat("x", length)
			p := plannedMessage{template: pol.Templates["SMS_3"], routes: policy.RouteChoice{Account: pol.Accounts["any"]}}
			p.Message = store.Message{SignName: "测试", Phone: tt.phone, Text: "哪" + value, Params: `{"v":"` + value + `"}`}
			p.Message.Dest.Addr = map[string]string{home: "+86", abroad: "+"}[tt.phone] + tt.phone
			if got := p.segments(pol.Routes[tt.route]); got != want {
				t.Errorf("%d characters to %s on route %s: segments = %d, want %d", length, tt.phone, tt.route, got, want)
			}
		}
	}
}

func TestPreviewFollowsTheMainRoute(t *testing.T) {
	const (
		home, abroad = "+8613800138000", "+85291234567"
		globe        = "{name: globe, kind: aliyun-intl}"
		centre       = `{name: centre, kind: smpp, credentials: centre, endpoint: "127.0.0.1:1"`
	)
	text := "at " + strings.Repeat("x", 100)
	signed := "【测试】" + text
	for _, tt := range []struct {
		route, to string
		want      string // "" if the message goes as a template
		segments  int
	}{
		{globe, abroad, text, 1},
		{globe, home, "", 0},
		{"{name: globe, kind: aliyun-intl, priority: 2}", abroad, "", 0},
		{`{name: globe, kind: aliyun-intl, countries: ["+44"]}`, abroad, "", 0},
		{centre + "}", abroad, text, 1},
		{centre + ", smpp: {signature: front}}", abroad, signed, 2},
		{centre + "}", home, signed, 2},
		{"{name: globe, kind: aliyun-intl, percent: 0}", abroad, "", 0},
		{"{name: globe, kind: aliyun-intl, percent: 10}", abroad, "", 0},
		{"{name: globe, kind: aliyun-intl, percent: 90, priority: 2}", abroad, text, 1},
	} {
		routes := strings.NewReplacer("routes:", "routes:\n  - "+tt.route, "name: main,", "name: main, priority: 1,")
		x, err := newRig(t, routes.Replace(segmentsPolicy)).current.Load().Explainer("any", "")
		if err != nil {
			t.Fatal(err)
		}
		m, matched, err := x.Preview(&policy.Draft{Dest: store.Address{Addr: tt.to}, Text: text}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		got, segments, ok := PreviewWholeText(x.Account(), matched, m)
		if got != tt.want || segments != tt.segments || ok != (tt.want != "") {
			t.Errorf("route %s to %s: got %q, %d segments, %v; want %q, %d", tt.route, tt.to, got, segments, ok, tt.want, tt.segments)
		}
	}
}
