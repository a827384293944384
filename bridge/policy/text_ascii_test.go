package policy

import (
	"errors"
	"testing"

	"smppbridge/bridge/state/statetest"
	"smppbridge/bridge/template"
	"smppbridge/smpp"
	"smppbridge/store"
)

const asciiPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "Your code is ${code}.\nValid for 5 minutes.", vars: {code: {kind: digits}}}
  - {code: SMS_2, class: notice, text: "Welcome to ${place}"}
  - {code: SMS_3, class: notice, text: "${content}", vars: {content: {kind: free}}}
  - {code: SMS_4, class: notice, text: "Note: ${content}", vars: {content: {kind: free}}}
  - {code: SMS_5, class: notice, text: "Job [${id}]: ${state}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: own, password_hash: "HASH", sign_name: 测试, templates: [SMS_1, SMS_2]}
  - {system_id: ascii, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], default_alphabet: ascii}
  - {system_id: all, password_hash: "HASH", sign_name: 测试}
  - {system_id: fallback, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], fallback_template: SMS_4, fallback_any_text: true}
`

func TestTemplateShowsThatAnOctetIsABreak(t *testing.T) {
	const (
		softBreak = "Your code is 4711.\vValid for 5 minutes."
		code      = `SMS_1 {"code":"4711"}`
	)
	for _, tt := range []struct {
		account      string
		coding       byte
		octets, want string
	}{
		{"own", smpp.DataCodingASCII, softBreak, code},
		{"own", smpp.DataCodingASCII, "\fYour code is 4711.\r\n\fValid for 5 minutes.\f\f", code},
		{"ascii", smpp.DataCodingDefault, softBreak, code},
		{"all", smpp.DataCodingASCII, "Job [12]: a\fb", `SMS_5 {"id":"12","state":"a\u000cb"}`},
		{"fallback", smpp.DataCodingASCII, softBreak, code},

		// Here the octets are GSM's letters.
		{"own", smpp.DataCodingASCII, "Welcome to Troms\f", `SMS_2 {"place":"Tromsø"}`},
		{"all", smpp.DataCodingASCII, "Hei S\fren", `SMS_3 {"content":"Hei Søren"}`},
		{"fallback", smpp.DataCodingASCII, "Hei S\fren", `SMS_4 {"content":"Hei Søren"}`},
		{"own", smpp.DataCodingDefault, softBreak, "refused"},
		{"own", smpp.DataCodingASCII, "\fWelcome to caf\x05", "refused"},
	} {
		a := compile1(t, asciiPolicy, tt.account)
		check := func(form string, m *store.Message, err error) {
			got := m.TemplateCode + " " + m.Params
			if err != nil {
				got = "refused"
			}
			if got != tt.want {
				t.Errorf("account %s, %s text %q: result = %s, want %s", tt.account, form, tt.octets, got, tt.want)
			}
		}
		whole, err := a.NewMessage(&smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: tt.coding, ShortMessage: tt.octets}, fieldNow)
		check("whole", &whole, err)
		joined := store.Message{Phone: "13800138000", DataCoding: tt.coding, Text: tt.octets}
		_, err = a.MatchJoined(&joined)
		check("joined", &joined, err)
	}
}

const gsmOrASCIIPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "${text}", numbers: any, vars: {text: {kind: free}}}
  - {code: SMS_2, class: notice, text: "See § 5: ${text}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
  - {name: smsc, kind: smpp, endpoint: "127.0.0.1:2", credentials: centre, only_named: true}
accounts:
  - {system_id: cloud, password_hash: "HASH", sign_name: 测试}
  - {system_id: both, password_hash: "HASH", sign_name: 测试, routes: [main, smsc]}
  - {system_id: gsm, password_hash: "HASH", sign_name: 测试, default_alphabet: gsm}
`

// The values, TextOf and a copy have one reading, whole or in parts, and an SMSC gets the client's octets.
func TestEachReaderGetsWhatTheClientMeant(t *testing.T) {
	const mainland, abroad = "13800138000", "+34612345678"
	type example struct{ to, octets, want string }
	examples := []example{
		{mainland, "Dr. L~, M~ller, \\zil, M^LLER, Name:\\zil", "Dr. Lü, Müller, Özil, MÜLLER, Name:Özil"},
		{mainland, "his\x11db _ 5", "his_db § 5"},
		{mainland, "See _ 5: closed", "See § 5: closed"},
		{mainland, "`Qui? `Como?", "¿Qui? ¿Como?"},
		{mainland, "a|b", "aöb"},
		{abroad, "@Hola!", "¡Hola!"},
		{mainland, "@Hola! `Ma}ana?", "¡Hola! ¿Mañana?"},
		{mainland, "Hyv{{ p{iv{{, _ 12", "Hyvää päivää, § 12"},
		{mainland, "@2x1! @Gratis! _29a", "¡2x1! ¡Gratis! §29a"},
		{abroad, "@100GB gratis, se}or!", "¡100GB gratis, señor!"},
		{abroad, "Laut _1631d BGB f~r Sie", "Laut §1631d BGB für Sie"},
	}
	for _, text := range []string{"[DOWN] his", "his_db", "P@ss", "$12", "No {id}", `D:\Data`, "9~17", "up | down", "x^2", "disk\t95%", "run `ls`", "HK$120", "Xk2^Lq9p", "A|B|C"} {
		examples = append(examples, example{mainland, text, text}, example{abroad, text, text})
	}
	for _, password := range []string{"@Abc1!", "Use #@9qwer today!", "PIN _123456", "@123456!"} {
		examples = append(examples, example{mainland, password, password})
	}
	for _, account := range []string{"cloud", "both"} {
		a := compile1(t, gsmOrASCIIPolicy, account)
		for _, tt := range examples {
			whole, err := a.NewMessage(&smpp.SubmitSM{DestinationAddr: tt.to, ShortMessage: tt.octets}, fieldNow)
			if err != nil {
				t.Fatal(err)
			}
			joined := store.Message{Dest: whole.Dest, Phone: whole.Phone, Text: tt.octets, Parts: []store.Number{1, 2}}
			matched := joined
			var copyOfWhole, copyOfJoined store.Message
			_, err = a.MatchJoined(&matched)
			err = errors.Join(err, copyMessage(a, &copyOfWhole, &whole), copyMessage(a, &copyOfJoined, &joined))
			if err != nil {
				t.Fatal(err)
			}
			for form, m := range map[string]*store.Message{"whole": &whole, "joined": &joined, "matched": &matched, "copied": &copyOfWhole, "joined and copied": &copyOfJoined} {
				if got, err := a.TextOf(m); got != tt.want {
					t.Errorf("account %s, %s %q: TextOf = %q, %v; want %q", account, form, tt.octets, got, err, tt.want)
				}
				if m == &joined {
					continue
				}
				if got := template.Filled(a.templateByCode[m.TemplateCode].Text, m.Params); got != tt.want {
					t.Errorf("account %s, %s %q: the phone gets %q, want %q", account, form, tt.octets, got, tt.want)
				}
				if got, _ := smpp.EncodeText(smpp.DataCodingDefault, smpp.AlphabetGSM7, m.Text); account == "both" && got != tt.octets {
					t.Errorf("%s %q: the SMSC gets %q", form, tt.octets, got)
				}
			}
		}
	}
}

func TestNamedAlphabetIsNotGuessed(t *testing.T) {
	const octets = "re\tu, D~zce"
	for account, want := range map[string]string{"gsm": "reÇu, Düzce", "cloud": octets} {
		a := compile1(t, gsmOrASCIIPolicy, account)
		whole, err := a.NewMessage(&smpp.SubmitSM{DestinationAddr: "+34612345678", ShortMessage: octets}, fieldNow)
		joined := store.Message{Dest: whole.Dest, Phone: whole.Phone, Text: octets, Parts: []store.Number{1, 2}}
		_, joinErr := a.MatchJoined(&joined)
		for _, m := range []*store.Message{&whole, &joined} {
			if got := template.Filled("${text}", m.Params); got != want {
				t.Errorf("account %s: the phone gets %q, error %v; want %q", account, got, errors.Join(err, joinErr), want)
			}
		}
	}
}

func copyMessage(a *Account, msg, original *store.Message) error {
	d := Draft{Dest: original.Dest, DataCoding: original.DataCoding, Original: original}
	if err := a.fillDraft(msg, &d, a.destinationOf(d.Dest), fieldNow); err != nil {
		return err
	}
	return a.setDestination(msg, d.Dest, submittedSchedule{})
}

func TestTextOverHTTPIsNotReadAgain(t *testing.T) {
	const text = "Fee under § 7, or 5 ¤"
	x := Explainer{account: *compile1(t, gsmOrASCIIPolicy, "both")}
	m, _, err := x.Preview(&Draft{Dest: store.Address{Addr: "13800138000"}, Text: text}, fieldNow)
	if got, _ := x.account.TextOf(m); got != text || err != nil {
		t.Errorf("TextOf = %q, error %v; want %q", got, err, text)
	}
}

func TestEachDestinationOfAListHasItsOwnReading(t *testing.T) {
	c := NewCurrent(statetest.NewNode(t), Hooks{}, nil)
	list, err := c.NewMulti(compile1(t, gsmOrASCIIPolicy, "cloud"), &smpp.SubmitMulti{Message: smpp.SubmitSM{ShortMessage: "@100GB!"}}, fieldNow)
	if err != nil {
		t.Fatal(err)
	}
	for to, want := range map[string]string{"13800138000": `{"text":"@100GB!"}`, "+34612345678": `{"text":"¡100GB!"}`} {
		var m store.Message
		if err := list.contentFor(&m, store.Address{Addr: to}); m.Params != want {
			t.Errorf("to %s: Params = %s, error %v; want %s", to, m.Params, err, want)
		}
	}
}

func TestASCIIPartBesideAChineseOne(t *testing.T) {
	const runs = "\x08\x04\x54\x4a\x8b\x66" + "\x00\x0d[DOWN] his_db"
	m := store.Message{Dest: store.Address{Addr: "13800138000"}, Phone: "13800138000", DataCoding: 0xA0, Text: runs, Parts: []store.Number{1, 2}}
	for _, account := range []string{"cloud", "both"} {
		matched := m
		if _, err := compile1(t, gsmOrASCIIPolicy, account).MatchJoined(&matched); matched.Text != "告警[DOWN] his_db" {
			t.Errorf("account %s: text = %q, error %v", account, matched.Text, err)
		}
	}
}

func TestNamedTemplateChoosesTheReading(t *testing.T) {
	a := compile1(t, gsmOrASCIIPolicy, "cloud")
	for octets, want := range map[string]string{"See _ 5: closed": `{"text":"closed"}`, "his_db": `{"text":"his_db"}`} {
		m := store.Message{Dest: store.Address{Addr: "13800138000"}, Phone: "13800138000", TemplateCode: "SMS_2", Text: octets}
		if _, err := a.MatchJoined(&m); m.Params != want {
			t.Errorf("%q: Params = %s, error %v; want %s", octets, m.Params, err, want)
		}
	}
}

const refusedValuePolicy = `
signatures: [测试, Lab]
templates:
  - {code: SMS_1, class: otp, text: "Code ${code} for ${place}"}
  - {code: SMS_2, class: notice, text: "Welcome, ${place}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
  - {name: smsc, kind: smpp, endpoint: "127.0.0.1:2", credentials: centre, only_named: true}
accounts:
  - {system_id: cloud, password_hash: "HASH", sign_name: 测试, keep_unmatched: true}
  - {system_id: smsc, password_hash: "HASH", sign_name: 测试, keep_unmatched: true, routes: [smsc]}
`

// As ASCII, [Lab] is a signature, which leaves the variable empty. Its GSM reading is a value.
func TestRefusedValueCostsNoCodeAndNoForwardedText(t *testing.T) {
	for _, tt := range []struct {
		account, octets string
		isSent          bool
	}{
		{"cloud", "Welcome, [Lab]", false},
		{"smsc", "Welcome, [Lab]", true},
		{"cloud", "Code 482913 for [Lab]", true},
	} {
		m, err := compile1(t, refusedValuePolicy, tt.account).NewMessage(&smpp.SubmitSM{DestinationAddr: "13800138000", ShortMessage: tt.octets}, fieldNow)
		if (err == nil) != tt.isSent {
			t.Errorf("%+v: Params = %s, error %v", tt, m.Params, err)
		}
	}
}

func TestKeptTextHasOneReading(t *testing.T) {
	to := store.Address{Addr: "13800138000"}
	for _, account := range []string{"cloud", "smsc"} {
		a := compile1(t, refusedValuePolicy, account)
		var byHTTP store.Message
		if err := a.fillDraft(&byHTTP, &Draft{Text: "Fee under § 7"}, destination{}, fieldNow); !isKeepable(err) {
			t.Fatalf("error = %v, want a kept text", err)
		}
		// An earlier release has stored it, or the account had an SMSC route then.
		asLabelled := store.Message{Text: "ÄDOWNÑ his§db"}
		for want, m := range map[string]store.Message{"Fee under § 7": byHTTP, "[DOWN] his_db": asLabelled} {
			m.Dest, m.Phone = to, to.Addr
			if got, err := a.TextOf(&m); got != want {
				t.Errorf("account %s: TextOf = %q, %v; want %q", account, got, err, want)
			}
		}
	}
}
