package nodetest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The tests in this file are about things that several accounts share.

const labText = "您的检验报告已出，请到窗口领取。"

// startDepartments starts a node with the accounts "lab" and "desk". Both may use SMS_200, and
// "desk" has a fallback template that is not in its list. 150 other templates resemble markedText.
func startDepartments(t *testing.T) *markedSite {
	s := &markedSite{marks: []string{"SMS_100000001", "SMS_9"}, System: StartSystem(t, func(o *node.Options) {
		templates := fmt.Sprintf("\ntemplates:\n  - {code: SMS_200, class: notice, text: %s}\n", labText)
		for i := range 150 {
			templates += fmt.Sprintf("  - {code: SMS_9%d, class: otp, text: \"您的验证码是${code}，%d天内有效，请勿泄露。\"}\n", i, i)
		}
		o.Policy = bytes.Replace(o.Policy, []byte("\ntemplates:\n"), []byte(templates), 1)
		o.Policy = fmt.Appendf(o.Policy, `  - {system_id: lab, password_hash: %[1]q, sign_name: 阿里云测试, templates: [SMS_200]}
  - {system_id: desk, password_hash: %[1]q, sign_name: 阿里云测试, templates: [SMS_200], fallback_template: SMS_100000003}
sync: {every: 0}
`, hashOf(t, password))
	})}
	s.root = rootOf(s.System)
	s.root.add("boss", "admin", true)
	return s
}

func TestRefusalsNameNoTemplateOfAnotherAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startDepartments(t)
		s.Bind("lab", smpp.Transmitter).submit(Phone, markedText)
		s.Bind("desk", smpp.Transmitter).submit(Phone, markedText)
		limited, owner := s.user("li", "view", "lab", "desk"), s.user("wang", "view", "lab", "desk", "otp")
		for _, line := range []string{
			"POST /v1/messages/refused {}", "GET /v1/accounts/lab", "GET /v1/accounts/desk", "GET /accounts/lab/refused",
			`POST /v1/explain {"account":"desk","text":"` + markedText + `"}`,
			`POST /v1/explain {"account":"desk","messages":[{"phone":"` + Phone + `","text":"` + markedText + `"}]}`,
		} {
			Want(t, "the template's owner sees its code in "+line, strings.Contains(owner.expect(200, line).body, "SMS_100000001"), true)
			answer := limited.expect(200, line).body
			s.wantNoMark(line, answer)
			Want(t, "the cause stays in "+line, strings.Contains(answer, "SMS_***"), true)
		}
		limited.with("Accept-Language", "zh").browse(200, "/accounts/lab/refused").shows("内容与模板 SMS_*** 匹配")

		var e adminapi.Explanation
		_ = json.Unmarshal([]byte(limited.expect(200, `POST /v1/explain {"account":"lab","candidates":1,"text":"`+markedText+`"}`).body), &e)
		Want(t, "candidates, although many hidden templates are more similar", len(e.Candidates), 1)
	})
}

func TestLimitedUserSeesTheFallbackTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startDepartments(t)
		c := s.user("li", "operate", "desk")
		s.root.expect(200, `POST /v1/brakes {"kind":"template","name":"SMS_100000003"}`)
		id := s.Bind("desk", smpp.Transmitter).MustSubmit(Phone, "private")
		s.importAll()
		c.browse(200, "/").shows("Template SMS_100000003 is paused")
		c.browse(200, "/templates/SMS_100000003")
		const link = `href="/templates/SMS_100000003"`
		Want(t, "the message links to its template", strings.Contains(c.expect(200, "GET /messages/"+id).body, link), true)
		Want(t, "a client may name the template", strings.Contains(c.expect(200, "GET /v1/accounts/desk/client").body, "SMS_100000003"), false)

		doc, _ := json.Marshal(strings.Replace(string(s.Opts.Policy), ", fallback_template: SMS_100000003", "", 1))
		s.root.expect(200, fmt.Sprintf(`POST /v1/policy {"document":%s,"base":1}`, doc))
		s.Eventually("the account has lost the template", func() bool { return c.try("GET /v1/templates/SMS_100000003").code == 404 })
		page := s.user("wang", "view", "desk").expect(200, "GET /messages/"+id).body // Another role has another cache.
		Want(t, "the message names its template", strings.Contains(page, "SMS_100000003"), true)
		Want(t, "the message links to a page that is gone", strings.Contains(page, link), false)
	})
}

// An opt-out without an owner applies to all accounts, but its phone can be any account's customer.
func TestLimitedUserListsOnlyOwnOptOuts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("binds: 5,"), []byte("binds: 5, opt_out: {classes: [notice]},"), 1)
		})
		site := &markedSite{System: s, root: rootOf(s)}
		site.root.add("boss", "admin", true)
		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsup")
		if _, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: markedPhone, Content: "TD"}); err != nil {
			t.Fatal(err)
		}
		const list = "GET /v1/optouts?account=test&full=true"
		s.Eventually("the opt-out", func() bool { return strings.Contains(site.root.try(list).body, markedPhone) })
		c := site.user("li", "operate", "test")
		c.expect(200, `POST /v1/optouts {"account":"test","add":["13600000000","13900000000"]}`)
		var pages []string
		for after, more := "", true; more; more = after != "" {
			var page adminapi.OptOuts
			_ = json.Unmarshal([]byte(c.expect(200, list+"&limit=1&after="+after).body), &page)
			for _, o := range page.OptOuts {
				pages = append(pages, o.Phone)
			}
			pages, after = append(pages, "|"), page.Next
		}
		Want(t, "pages", strings.Join(pages, " "), "13600000000 | 13900000000 |")
		blocks := c.expect(200, `POST /v1/phones/blocks {"phone":"`+markedPhone+`"}`).body
		Want(t, "a search for the phone explains its refusals", strings.Contains(blocks, adminapi.BlockOptOut), true)
	})
}

// A group can outlive its first message, which otherwise tells whose group it is.
func TestAnotherAccountsGroupDoesNotExist(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.API.Listen = "127.0.0.1:0" })
		site := &markedSite{System: s, root: rootOf(s)}
		site.root.expect(200, `POST /v1/brakes {"kind":"prefix","name":"slow:+86137"}`, "GET /v1/brakes")
		overHTTP := userAt(t, s.APIAddr.String()).with("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte("slow:"+password)))
		overHTTP.expect(200, `POST /api/sms/send {"phone":"`+Phone+`,`+markedPhone+`","content":"private"}`)
		s.Eventually("the purge of the first message", func() bool {
			_, _ = s.Cluster.Propose(t.Context(), &store.Purge{Before: time.Now().Add(time.Hour).UnixMilli(), Limit: 100}) // The loop repeats it.
			_, _, err := s.Store.Lookup(1)
			return errors.Is(err, store.ErrNotFound)
		})
		site.root.add("boss", "admin", true)
		const ofGroup, unknown = "GET /v1/messages/cmpp:133", "GET /v1/messages/cmpp:12805" // position 5 of the messages 1 and 100
		Want(t, "the owner finds the group", strings.Contains(site.user("wang", "view", "slow").expect(404, ofGroup).body, "the group"), true)
		c := site.user("li", "view", "test")
		Want(t, "error", c.expect(404, ofGroup).field("error"), c.expect(404, unknown).field("error"))
	})
}

func TestLimitedUserSeesThatAllSendingIsPaused(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startDepartments(t)
		s.root.expect(200, "POST /v1/pause?reason=desk", `POST /v1/brakes {"kind":"route","name":"sim"}`)
		c := s.user("li", "view", "lab")
		c.browse(200, "/").shows("All sending is paused", "!no known problems", "!Route sim")
		if body := c.expect(200, "GET /v1/brakes").body; !strings.Contains(body, `"all"`) || strings.Contains(body, "desk") {
			t.Errorf("pauses = %s, want the pause of all sending without its reason", body)
		}
		Want(t, "the problem links to the routes", strings.Contains(c.expect(200, "GET /").body, `href="/routes"`), false)
	})
}

func TestProblemOfATemplateCountsNoOtherMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startDepartments(t) // The simulator does not know SMS_200.
		c := s.user("li", "view", "lab")
		c.expect(200, "GET /v1/problems") // The node samples its counters.
		other := s.Bind("desk", smpp.Transceiver)
		other.Receipt(other.MustSubmit(Phone, labText))
		value := func(c userClient) float64 {
			var list adminapi.Problems
			_ = json.Unmarshal([]byte(c.expect(200, "GET /v1/problems").body), &list)
			for _, p := range list.Problems {
				if p.Name == "SmppbridgeTemplateBlocked" {
					return p.Value
				}
			}
			return -1
		}
		s.Eventually("the problem counts the message", func() bool { return value(s.root) > 0 })
		Want(t, "the value for a limited user", value(c), 0.0)
	})
}
