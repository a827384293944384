package providertest

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// "smppctl send --list" prints this preview.
func TestPreviewAbroadIsWhatTheProviderGets(t *testing.T) {
	const (
		// This text fills one segment in the GSM alphabet, and two in UCS-2.
		wording = "Your code is ${code}. It is valid for five minutes. Do not share it with anybody."
		values  = `"phone":"+85291230002","params":{"code":"4829"}`
	)
	whole := strings.Replace(wording, "${code}", "4829", 1)
	signed := "【阿里云测试】" + whole
	InFakeTime(t, func(t *testing.T) {
		s := startIntlSystem(t, 20*time.Second, "")
		policy := strings.Replace(string(s.Opts.Policy), "templates:\n", "templates:\n  - {code: SMS_2, class: otp, text: \""+wording+"\"}\n", 1)
		request, _ := json.Marshal(adminapi.PolicyRequest{Document: policy})
		root := RootOf(s)
		root.Expect(200, "POST /v1/policy "+string(request))

		check := func(message string, index int, want string, segments int) {
			t.Helper()
			var preview adminapi.Preview
			body := root.Expect(200, `POST /v1/explain {"account":"otp",`+message+`}`).Body
			if err := json.Unmarshal([]byte(body), &preview); err != nil {
				t.Fatal(err)
			}
			got := preview.Messages[0]
			Want(t, "shown text", cmp.Or(got.ApprovedText, got.Text), want)
			Want(t, "segments", got.Segments, segments)
			Want(t, "text from which a list derives its refs", got.Text, signed)
			s.Eventually("the SMS", func() bool { return len(s.Sim.Ledger()) > index })
			Want(t, "sent text", s.Sim.Ledger()[index].Params, `{"text":"`+want+`"}`)
		}
		s.Bind("otp", smpp.Transceiver).MustSubmit("+85291230001", whole)
		check(`"messages":[{"phone":"+85291230001","text":"`+whole+`"}]`, 0, whole, 1)

		root.Expect(200, `POST /v1/accounts/otp/test {"template":"SMS_2","ref":"a",`+values+`}`)
		check(`"template":"SMS_2","messages":[{`+values+`}]`, 1, signed, 2)
	})
}
