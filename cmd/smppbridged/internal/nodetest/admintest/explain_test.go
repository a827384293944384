package admintest

import (
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestExplainAgreesWithSubmit(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, node := s.Bind("otp", smpp.Transmitter), adminapi.Client{Addr: s.HTTPAddr.String()}
		for text, reason := range map[string]string{
			"您的验证码是471100，5分钟内有效，请勿泄露。": "",
			"您的验证码是47x，5分钟内有效，请勿泄露。":    "variable_refused",
			"您的验证码为471100，5分钟内有效，请勿泄露。": "no_template",
		} {
			// The request has no "candidates", so the default applies.
			partial := adminapi.Operation[map[string]string, adminapi.Explanation](adminapi.ExplainText)
			e, err := partial.Call(t.Context(), node, map[string]string{"account": "otp", "text": text}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if status, _ := c.Submit(Phone, text); (status == smpp.StatusOK) != (e.Match != nil) || (reason == "") != (e.Refusal == nil) {
				t.Fatalf("%q: the submit status %v does not agree with the explanation %+v", text, status, e)
			}
			if r := e.Refusal; r != nil && (r.Reason != reason || r.Template != "SMS_100000001" || e.Candidates[0].Difference == "") {
				t.Errorf("%q: refusal = %+v, candidates = %+v; want the reason %s, the most similar template and its first difference", text, r, e.Candidates, reason)
			}
		}
		for i, tt := range []struct {
			body any
			want int
		}{
			{adminapi.ExplainRequest{Account: "nobody", Text: "private"}, http.StatusNotFound},
			{adminapi.ExplainRequest{Text: strings.Repeat("private", 10000)}, http.StatusRequestEntityTooLarge},
			{map[string]string{"private": "x"}, http.StatusBadRequest},
			{nil, http.StatusBadRequest},
		} {
			_, err := node.Exchange(t.Context(), adminapi.ExplainText.Spec, "/v1/explain", tt.body)
			if err == nil || !strings.Contains(err.Error(), http.StatusText(tt.want)) || strings.Contains(err.Error(), "private") {
				t.Errorf("request %d: error = %v, want status %d and no SMS text in the error", i, err, tt.want)
			}
		}
	})
}
