package policytest

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func signaturesOf(s *System, account string) string {
	return Decoded[adminapi.AccountSettings](s, "/v1/accounts/"+account+"/settings").Settings["signatures"]
}

func TestForbiddenSignatureIsNamedAndAllowed(t *testing.T) {
	allow := "/signatures/add?account=otp&signature=" + url.QueryEscape("速通银行")
	for name, submit := range map[string]func(c *Client) (smpp.Status, string){
		"in the text": func(c *Client) (smpp.Status, string) { return c.Submit(Phone, "【速通银行】"+plainAlarm) },
		"in a parameter": func(c *Client) (smpp.Status, string) {
			return c.Submit(Phone, plainAlarm, func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(0x1402, "速通银行") })
		},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s, user := startTemplateWork(t)
			user.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"vendor_tlvs":"true","sign_name":"阿里云测试","signatures":"阿里云测试"}}`)
			c := s.Bind("otp", smpp.Transceiver)
			link := strings.ReplaceAll(allow, "&", "&amp;")
			for _, count := range []int{1, 20} { // The second round raises problems.
				for range count {
					submit(c)
					Wait(t, t.Context(), 5*time.Second)
				}
				for _, path := range []string{"/", "/accounts", "/accounts/otp", "/accounts/otp/refused"} {
					user.Browse(200, path).Shows("not allowed to use the signature 【速通银行】", link, "!template missing", "!Add the templates")
				}
			}
			WantTexts(t, user.Expect(200, "GET /v1/accounts/otp").Body, "smppctl signature add 速通银行 --account otp", "!matches no template", "!malformed")
			user.Browse(200, "/templates", "account", "otp", "text", "【速通银行】"+plainAlarm).Shows("signature 【速通银行】", link)

			user.Browse(200, allow).Submit(200, "Add the signature")
			status, _ := submit(c)
			Want(t, "status", status, smpp.StatusOK)
		})
	}
}

func TestOneBadNumberIsNotTheMainReasonOfManyLongTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		user.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"rate":"","daily_quota":""}}`)
		c := s.Bind("otp", smpp.Transmitter)
		c.Submit("123", plainAlarm)
		for i := range 30 {
			submitLong(c, keptPhone(i), fmt.Sprintf("明日%d号楼停水，请提前储水。", i))
			Wait(t, t.Context(), 10*time.Second)
		}
		user.Browse(200, "/accounts/otp").Shows("Main reason: Accepted messages", "Another reason: Not a mobile number", "!Main reason: Not a mobile number")
	})
}

func TestSignatureIsOnlyForTheNamedAccounts(t *testing.T) {
	for request, wantOfOthers := range map[string]string{
		`POST /v1/signatures {"signature":"速通银行","accounts":["otp"]}`:                                        "阿里云测试",
		`POST /v1/templates {"template":"SMS_100000002","signatures":["速通银行"],"accounts":["otp"]}`:           "阿里云测试",
		`POST /v1/accounts/otp/templates {"templates":[{"template":"SMS_100000002"}],"signatures":["速通银行"]}`: "阿里云测试",
		`POST /v1/signatures {"signature":"速通银行"}`:                                                           "",
	} {
		InFakeTime(t, func(t *testing.T) {
			s := StartSystem(t, func(o *node.Options) {
				o.Policy = []byte(strings.NewReplacer(", 速通银行]", "]", "速通银行", "阿里云测试").Replace(string(o.Policy)))
			})
			RootOf(s).Expect(200, request)
			Want(t, "signatures of another account after "+request, signaturesOf(s, "test"), wantOfOthers)
			Want(t, "signatures of the named account after "+request, signaturesOf(s, "otp"), "")
		})
	}
}

func TestNewAccountGetsNoSignatureOfAnother(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Expect(200, `POST /v1/accounts {"account":"bank","settings":{"signatures":"速通银行"}}`)
		Want(t, "cause", root.Expect(400, `POST /v1/accounts {"account":"vendor"}`).Field("cause"), "sign_needed")
		form := root.Browse(200, "/accounts/new/form").Submit(400, "Add the account", "account", "vendor")
		form.Shows("Other accounts already use all of them", "Choose…")
		form.Submit(200, "Add the account", "set.sign_name", "速通银行")
		Want(t, "signatures", signaturesOf(s, "vendor"), "速通银行")
	})
}
