package configs

import (
	"strings"
	"testing"
)

func TestProviderKeysAreValidated(t *testing.T) {
	const template = `templates: [{code: SMS_1, class: otp, text: "Code ${code}", `
	for doc, want := range map[string]string{
		`routes: [{name: a, kind: tencent}]`:               "tencent.app_id: ",
		`routes: [{name: a, kind: tencent, plain: true}]`:  "plain: would send",
		`routes: [{name: a, kind: tencent}, {name: b}]`:    "is also the account",
		`routes: [{name: a, tencent: {pull: true}}]`:       "is for kind: tencent",
		`routes: [{name: a, aliyun_intl: {sender_id: B}}]`: "is for kind: aliyun-intl",
		`routes: [{name: a, countries: [HK]}]`:             "is not a country code",
		`accounts: [{quality: best}]`:                      "quality: ",
		`accounts: [{second_way: 1h}]`:                     "second_way: ",
		`accounts: [{pumping: stop}]`:                      "pumping: ",
		`accounts: [{dead_numbers: drop}]`:                 "dead_numbers: ",
		template + `tencent: {id: SMS_1}}]`:                "is not a template id",
		template + `tencent: {id: 1, vars: [pin]}}]`:       "is not a variable",
		template + `aliyun_intl: {id: A, vars: [code]}}]`:  "is only for Tencent",
	} {
		if _, err := ParsePolicy("policy", []byte(doc)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want it to contain %q", doc, err, want)
		}
	}
}

func TestCredentialsSuitOnlyTheirProvider(t *testing.T) {
	for kind, want := range map[string]string{KindDysmsapi: "file", KindAliyunIntl: "file", KindTencent: SourceTencent, KindSMPP: SourceSMPP} {
		for _, source := range []string{"file", SourceTencent, SourceSMPP} {
			if got := (&Credential{Source: source}).Suits(kind); got != (source == want) {
				t.Errorf("source %s: Suits(%s) = %v, want %v", source, kind, got, !got)
			}
		}
	}
}
