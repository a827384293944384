package main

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
	"smppbridge/smpp"
)

func TestUnmatchedTextsOfThreeNodes(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t, devAccounts(t, "shop, learn: 24h"), func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, learn: 24h,"), 1)
		})
		wrongCode := strings.Replace(codeText, "471153", "private", 1)
		for _, account := range []string{"otp", "shop", "bank"} {
			c := f.nodes[0].bind(account, smpp.Transmitter)
			for _, text := range []string{codeText, wrongCode, "private SMPP"} {
				c.submit(phone, text)
			}
			c = f.nodes[1].bind(account, smpp.Transmitter)
			for i, part := range []string{"private ", "long"} {
				c.submit(phone, part, func(m *smpp.SubmitSM) {
					m.ESMClass, m.ShortMessage = 0x40, string([]byte{5, 0, 3, 7, 2, byte(i + 1)})+part
				})
			}
			newApplication(f.nodes[2], account).send(plainSMS)
		}
		s := f.nodes[0]
		texts := func(account string) []string {
			sample, err := adminapi.ListUnmatchedTexts.Call(t.Context(), adminapi.Client{Addr: s.HTTPAddr.String()}, adminapi.Empty{}, url.Values{"account": {account}})
			if err != nil {
				t.Fatal(err)
			}
			return slices.Sorted(slices.Values(sample.Texts))
		}
		s.eventually("eight texts are sampled", func() bool { return len(texts("")) >= 8 })
		s.restart()
		s.eventually("eight texts remain after a restart", func() bool { return len(texts("")) >= 8 })
		for _, account := range []string{"otp", "shop"} {
			want(t, "texts of "+account, fmt.Sprint(texts(account)), fmt.Sprint([]string{"private", "private SMPP", "private long", wrongCode}))
		}
		status, _ := s.admin(http.MethodGet, "/v1/unmatched?account=bank")
		want(t, "status for an account without the option \"learn\"", status, http.StatusNotFound)
		s.eventually("the download is in the audit log", func() bool {
			_, body := s.admin(http.MethodGet, "/v1/audit")
			return strings.Contains(body, "GET unmatched")
		})
	})
}
