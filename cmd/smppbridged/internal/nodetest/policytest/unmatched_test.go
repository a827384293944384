package policytest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestUnmatchedTextsOfThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, DevAccounts(t, "shop, learn: 24h"), func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, learn: 24h,"), 1)
		})
		wrongCode := strings.Replace(CodeText, "471153", "private", 1)
		for _, account := range []string{"otp", "shop", "bank"} {
			c := f.Nodes[0].Bind(account, smpp.Transmitter)
			for _, text := range []string{CodeText, wrongCode, "private SMPP"} {
				c.Submit(Phone, text)
			}
			c = f.Nodes[1].Bind(account, smpp.Transmitter)
			for i, part := range []string{"private ", "long"} {
				c.Submit(Phone, part, func(m *smpp.SubmitSM) {
					m.ESMClass, m.ShortMessage = 0x40, string([]byte{5, 0, 3, 7, 2, byte(i + 1)})+part
				})
			}
			NewApplication(f.Nodes[2], account).Send(PlainSMS)
		}
		s := f.Nodes[0]
		texts := func(account string) []string {
			sample, err := adminapi.ListUnmatchedTexts.Call(t.Context(), adminapi.Client{Addr: s.HTTPAddr.String()}, adminapi.Empty{}, url.Values{"account": {account}})
			if err != nil {
				t.Fatal(err)
			}
			return slices.Sorted(slices.Values(sample.Texts))
		}
		s.Eventually("eight texts are sampled", func() bool { return len(texts("")) >= 8 })
		s.Restart()
		s.Eventually("eight texts remain after a restart", func() bool { return len(texts("")) >= 8 })
		for _, account := range []string{"otp", "shop"} {
			Want(t, "texts of "+account, fmt.Sprint(texts(account)), fmt.Sprint([]string{"private", "private SMPP", "private long", wrongCode}))
		}
		status, _ := s.Admin(http.MethodGet, "/v1/unmatched?account=bank")
		Want(t, "status for an account without the option \"learn\"", status, http.StatusNotFound)
		s.Eventually("the download is in the audit log", func() bool {
			_, body := s.Admin(http.MethodGet, "/v1/audit")
			return strings.Contains(body, "GET unmatched")
		})
	})
}
