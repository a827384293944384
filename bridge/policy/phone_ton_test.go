package policy

import (
	"fmt"
	"testing"

	"smppbridge/configs"
	"smppbridge/store"
)

func TestAcceptedNumberKeepsItsCountry(t *testing.T) {
	const doc = `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, numbers: any, text: "hello ${name}"}
  - {code: SMS_2, class: international, text: "bye ${name}"}
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: a, password_hash: "HASH", sign_name: 测试, country_code: "%s"}]
`
	accounts := map[string]*Account{}
	for _, code := range []string{"86", "1", "44", "852", "65"} {
		accounts[code] = compile1(t, fmt.Sprintf(doc, code), "a")
	}
	for _, tt := range []struct {
		country, template, addr string
		ton                     uint8
		want                    string
	}{
		{"86", "SMS_1", "13105550123", 0, "8613105550123"},
		{"86", "SMS_1", "13800138000", 1, "8613800138000"},
		{"86", "SMS_1", "8613105550123", 0, "8613105550123"},
		{"86", "SMS_2", "0013105550123", 0, "13105550123"},
		{"86", "SMS_2", "13105550123", 1, "13105550123"},
		{"1", "SMS_2", "310 555 0123", 0, "13105550123"},
		{"44", "SMS_1", "13105550123", 0, "4413105550123"},
		{"852", "SMS_2", "+13105550123", 0, "13105550123"},
		{"852", "SMS_2", "13105550123", 1, "13105550123"},
		{"852", "SMS_1", "8613105550123", 0, "8613105550123"},
		{"852", "SMS_1", "91234567", 0, "85291234567"},
		// The next two cases are parts of a long message. Parts are stored without a template.
		{"86", "", "8613105550123", 0, "8613105550123"},
		{"44", "", "13105550123", 0, "4413105550123"},
	} {
		m := store.Message{TemplateCode: tt.template}
		if err := accounts[tt.country].setDestination(&m, store.Address{TON: tt.ton, Addr: tt.addr}, submittedSchedule{}); err != nil {
			t.Fatalf("%+v: %v", tt, err)
		}
		for code, changed := range accounts {
			if got := changed.InternationalNumber(&m); got != tt.want {
				t.Errorf("case %+v: after country_code changed to %s, InternationalNumber = %s; want it unchanged", tt, code, got)
			}
		}
	}
}

func TestNumberIsNotSentIfItsCountryIsInDoubt(t *testing.T) {
	route, template := newRoute(&configs.Route{Kind: configs.KindAliyunIntl}), &Template{AllowedNumbers: numbersInternational}
	m := &store.Message{Phone: "13105550123", Dest: store.Address{Addr: "13105550123"}}
	for code, want := range map[string]bool{"852": true, "86": false} {
		a := &Account{templateByCode: map[string]*Template{m.TemplateCode: template}}
		a.CountryCode = code
		if got := route.Reaches(a, template, m); got != want {
			t.Errorf("country_code %s: Reaches = %v, want %v", code, got, want)
		}
	}
}

// Only a submit is refused for a number of two countries. A message that was accepted under another
// policy or release keeps the country that it had, also if its template is chosen only now.
func TestAcceptedNumberOfTwoCountriesStaysAbroad(t *testing.T) {
	const doc = `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "hello ${name}"}
  - {code: SMS_2, class: international, text: "hello ${name}"}
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: a, password_hash: "HASH", sign_name: 测试, country_code: "852", ton_1: national}]
`
	a := compile1(t, doc, "a")
	for _, ton := range []uint8{0, TONInternational} {
		m := &store.Message{Phone: "13105550123", Dest: store.Address{TON: ton, Addr: "13105550123"}}
		if err := a.setDestination(new(store.Message), m.Dest, submittedSchedule{}); !IsAmbiguousNumber(err) {
			t.Errorf("TON %d: error of a submit = %v, want the ambiguous number", ton, err)
		}
		for code, want := range map[string]bool{"SMS_1": false, "SMS_2": true} {
			template := a.templateByCode[code]
			isChosen := a.storedDestination(m).allows(template)
			isSent := a.checkNumber(template, m) == nil
			if isChosen != want || isSent != want {
				t.Errorf("TON %d, %s: may be chosen = %v, may be sent = %v; want %v", ton, code, isChosen, isSent, want)
			}
		}
	}
}
