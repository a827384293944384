package nodetest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store/journal"
)

const (
	markedAccount = "zzmark"
	markedPhone   = "13766659871"
	markedText    = "您的验证码是" + privateCode + "，5分钟内有效，请勿泄露。"
)

// A markedSite is a node on which the account "test" has one delivered message, and another
// account is full of data that the limited users must not see.
type markedSite struct {
	*System
	root            userClient
	own, sent, held string // message_ids: of "test", and two of the marked account
	bizID           string
	marks           []string
}

func startMarkedSite(t *testing.T) *markedSite {
	return fillWithMarks(StartSystem(t, withMarkedAccount(t)))
}

func withMarkedAccount(t *testing.T) func(*node.Options) {
	return func(o *node.Options) {
		o.Journal.Texts, o.API.Listen = true, "127.0.0.1:0"
		o.Policy = bytes.ReplaceAll(o.Policy, []byte("sign_name: 阿里云测试,"), []byte("sign_name: 阿里云测试, signatures: [阿里云测试],"))
		o.Policy = fmt.Appendf(o.Policy, `  - {system_id: %s, password_hash: %q, sign_name: 速通银行, templates: [SMS_100000001], message_id: dec10}
caps: [{name: zzmark-and-all, per: day, limit: 1000}, {name: only-test, account: test, per: day, limit: 1000}]
`, markedAccount, hashOf(t, password))
	}
}

// fillWithMarks needs a node with the option withMarkedAccount.
func fillWithMarks(node *System) *markedSite {
	s, t := &markedSite{System: node}, node.T
	s.root = rootOf(s.System)
	own, other := s.Bind("test", smpp.Transceiver), s.Bind(markedAccount, smpp.Transmitter)
	s.own = own.MustSubmit(Phone, "private")
	own.Receipt(s.own)
	s.sent = other.MustSubmit(markedPhone, markedText)
	awaitSteps(s.System, s.sent, "accepted call answer ended")
	s.bizID = s.root.expect(200, "GET /v1/messages/"+s.sent).field("biz_id")
	other.submit(markedPhone, "private")
	other.submit(Phone, "private")
	s.root.expect(200,
		`POST /v1/brakes {"kind":"account","name":"zzmark","reason":"zzmark owes money"}`,
		`POST /v1/brakes {"kind":"prefix","name":"zzmark:+234"}`,
		`POST /v1/brakes {"kind":"prefix","name":"test:+234"}`)
	overHTTP := userAt(t, s.APIAddr.String()).with("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(markedAccount+":"+password)))
	overHTTP.expect(200, `POST /api/sms/send {"phone":"`+markedPhone+`","content":"`+markedText+`","ref":"zzmark-ref"}`)
	s.held = other.MustSubmit(Phone, markedText)
	s.root.expect(200,
		`POST /v1/brakes {"kind":"template","name":"SMS_100000001"}`,
		`POST /v1/brakes {"kind":"template","name":"SMS_100000003","reason":"zzmark has abused it"}`,
		`POST /v1/optouts {"account":"zzmark","add":["`+Phone+`","`+markedPhone+`"]}`)
	s.importAll()
	s.marks = []string{markedAccount, markedPhone, "137****9871", "SMS_100000001", "您的验证码", "速通银行", s.sent, s.held, s.bizID}
	s.root.add("boss", "admin", true)
	return s
}

// user adds a user with a token. Without accounts, the user is not limited.
func (s *markedSite) user(name, role string, accounts ...string) userClient {
	body, _ := json.Marshal(adminapi.UserRequest{Name: name, Role: role, Token: true, Accounts: accounts})
	return userAt(s.T, s.HTTPAddr.String()).as(s.root.expect(200, "POST /v1/users "+string(body)).field("secret"))
}

// wantNoMark fails if the answer has a mark that the request did not have.
func (s *markedSite) wantNoMark(request, answer string) {
	s.T.Helper()
	request, _ = url.PathUnescape(request)
	for _, mark := range s.marks {
		typed := strings.Contains(request, mark) || mark == "137****9871" && strings.Contains(request, markedPhone)
		if at := strings.Index(answer, mark); at >= 0 && !typed {
			s.T.Errorf("the answer to %s reveals %q: %s", request, mark, answer[max(at-150, 0):min(at+150, len(answer))])
		}
	}
}

// neverForLimited deliberately repeats a part of the table in package adminapi.
var neverForLimited = regexp.MustCompile(`/(policy|settings|keys|cmpp-secret|trace|routes|cluster|status|audit|users|catalog|journal|days|debug)\b|}/password`)

func TestLimitedUsersFindNoMark(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		s := startMarkedSite(t)
		mux := s.AdminAPI().Routes()
		markedState := func() (state string) {
			for _, line := range []string{"GET /v1/optouts?account=zzmark", `POST /v1/messages/find {"account":"zzmark","steps":true}`} {
				state += regexp.MustCompile(`"(since|behind_seconds)": .*`).ReplaceAllString(s.root.expect(200, line).body, "")
			}
			return state + fmt.Sprint(strings.Count(s.root.expect(200, "GET /v1/brakes").body, markedAccount))
		}
		before := markedState()
		aims := map[string]*strings.Replacer{
			"own":    strings.NewReplacer("otp", "test", "MESSAGE", s.own, "PHONE", Phone, "SMS_100000001", "SMS_100000003"),
			"marked": strings.NewReplacer("/test/test", "/zzmark/test", "test", markedAccount, "otp", markedAccount, "MESSAGE", s.sent, "PHONE", markedPhone),
			"none":   strings.NewReplacer(`"account":"test"`, `"account":""`, `"account":"otp"`, `"account":""`, "account=test", "account=", "MESSAGE", s.held, "PHONE", Phone),
		}
		for _, role := range []string{"view", "operate"} {
			unlimited, limited := s.user(role+"-all", role), s.user(role+"-own", role, "test", "slow")
			s.crawl(unlimited, limited)
			untried := adminapi.Specs()
			for _, call := range adminCalls {
				for aim, replacer := range aims {
					line := replacer.Replace(call.request)
					words := strings.Fields(line)
					req, _ := http.NewRequest(words[0], words[1], nil)
					_, pattern := mux.Handler(req)
					op := adminapi.SpecOf(pattern)
					untried = slices.DeleteFunc(untried, func(other *adminapi.Spec) bool { return other == op })
					if op.Role == adminapi.None {
						continue
					}
					answer := limited.try(line)
					s.wantNoMark(line, answer.body)
					roleSuffices := slices.Index(rolesInOrder, role) >= slices.Index(rolesInOrder, call.role)
					closed := op.Limited == adminapi.Closed || neverForLimited.MatchString(pattern)
					switch refused := closed || !roleSuffices || strings.Contains(line, markedAccount); {
					case refused && answer.code != http.StatusForbidden:
						t.Errorf("%s as a limited %s: status %d, want 403", line, role, answer.code)
					case !refused && aim == "own" && answer.code == http.StatusForbidden:
						t.Errorf("%s as a limited %s: %s", line, role, answer.body)
					}
				}
			}
			for _, op := range untried {
				t.Errorf("adminCalls has no request for %s", op.Pattern)
			}
		}
		Want(t, "the marked account's data", markedState(), before)
	})
}

var (
	pageLink    = regexp.MustCompile(`href="([/?][^"#]*)`)
	pageForm    = regexp.MustCompile(`(?s)<form[^>]* method="post" action="([^"#]*)(.*?)</form>`)
	hiddenField = regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`)
	timeInURL   = regexp.MustCompile(`&?(since|before|period|from|to|updates)=[^&]*&?`)
)

// load requests a page. It posts the form, unless that is nil.
func (c userClient) load(target string, form url.Values) (status int, page string) {
	req, _ := http.NewRequest(http.MethodGet, c.url+target, strings.NewReader(form.Encode()))
	if form != nil {
		req.Method = http.MethodPost
	}
	req.Header = c.with("Content-Type", "application/x-www-form-urlencoded").header
	resp, err := (&http.Client{Transport: c.transport}).Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body)
}

// crawl loads each page that either user gets a link to. The unlimited user comes first, and so
// fills the cache. No link or form of the limited user may be refused.
func (s *markedSite) crawl(unlimited, limited userClient) {
	type visit struct {
		target  string
		offered bool // to the limited user
	}
	queue, seen := []visit{{"/", true}}, map[visit]bool{}
	follow := func(from, page string, offered bool) {
		for _, link := range pageLink.FindAllStringSubmatch(page, -1) {
			target := html.UnescapeString(link[1])
			if path, _, _ := strings.Cut(from, "?"); target[0] == '?' {
				target = path + target
			}
			key := visit{strings.TrimSuffix(timeInURL.ReplaceAllString(target, ""), "?"), offered}
			if !seen[key] && !strings.HasPrefix(target, "/manual/") && strings.Count(key.target, "=") < 2 {
				seen[key], queue = true, append(queue, visit{target, offered})
			}
		}
	}
	forms := map[string]url.Values{}
	for ; len(queue) > 0; queue = queue[1:] {
		v := queue[0]
		_, full := unlimited.load(v.target, nil)
		status, page := limited.load(v.target, nil)
		s.wantNoMark(v.target, page)
		if v.offered && status != http.StatusOK || strings.Contains(v.target, markedAccount) && status == http.StatusOK {
			s.T.Errorf("status of %s for a limited user = %d; offered: %t", v.target, status, v.offered)
		}
		follow(v.target, full, false)
		follow(v.target, page, status == http.StatusOK)
		for _, form := range pageForm.FindAllStringSubmatch(page, -1) {
			fields := url.Values{"account": {"test"}}
			for _, field := range hiddenField.FindAllStringSubmatch(form[2], -1) {
				fields.Set(field[1], html.UnescapeString(field[2]))
			}
			forms[html.UnescapeString(form[1])] = fields
		}
	}
	Want(s.T, "the crawl reaches the marked message", seen[visit{"/messages/" + s.sent, false}], true)
	Want(s.T, "the crawl reaches the own message", seen[visit{"/messages/" + s.own, true}], true)
	delete(forms, "/preferences") // It returns to the page that had it.
	for action, fields := range forms {
		status, page := limited.load(action, fields)
		s.wantNoMark(action, page)
		Want(s.T, "the form for "+action+" is refused", status == http.StatusForbidden, false)
	}
	for _, typed := range []string{Phone, markedPhone, "9871", s.sent, s.held, s.bizID, "zzmark-ref"} {
		_, full := unlimited.load("/messages", url.Values{"q": {typed}})
		Want(s.T, "an unlimited user finds "+typed, strings.Contains(full, "SMS_100000001"), true)
		_, page := limited.load("/messages", url.Values{"q": {typed}})
		s.wantNoMark(typed, page)
	}
}

func TestAnotherAccountsMessageDoesNotExist(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startMarkedSite(t)
		c := s.user("lab", "operate", "test")
		times := regexp.MustCompile(`\d{4}-\d\d-\d\dT[^"]*`)
		answer := func(line, id string) string {
			a := c.try(strings.ReplaceAll(line, "ID", id))
			return fmt.Sprint(a.code, times.ReplaceAllString(a.body, ""))
		}
		for marked, unknown := range map[string]string{
			s.sent: "0000000099", s.held: "0000000099", s.sent + ".2": "0000000099.99", "2": "9", s.bizID: "9" + s.bizID[1:], "cmpp:256": "cmpp:12800",
		} {
			for _, line := range []string{
				"GET /v1/messages/ID?explain=true", `POST /v1/messages/find {"id":"ID"}`, `POST /v1/messages/count {"id":"ID"}`,
				`POST /v1/messages/find {"same_phone":"ID"}`, `POST /v1/messages/refused {"same_phone":"ID"}`,
				`POST /v1/messages/resend {"id":"ID"}`, `POST /v1/messages/redeliver {"id":"ID"}`, `POST /v1/phones/blocks {"same_phone":"ID"}`,
				`POST /v1/phones/unblock {"same_phone":"ID","account":"test","kind":"opt_out"}`,
			} {
				Want(t, line+" for "+marked, answer(line, marked), answer(line, unknown))
			}
		}
		for _, query := range []string{`{}`, `{"by":["minute"]}`, `{"by":["template","hour"]}`, `{"by":["carrier","state"]}`, `{"phone":"` + Phone + `"}`} {
			var counts journal.Counts
			_ = json.Unmarshal([]byte(c.expect(200, "POST /v1/messages/count "+query).body), &counts)
			Want(t, "total of "+query, counts.Total.Accepted, int64(1))
		}
		for _, line := range []string{`POST /v1/messages/find {"receipt":"waiting"}`, `POST /v1/messages/find {"ref":"zzmark-ref"}`} {
			Want(t, line, c.expect(200, line).field("messages"), "[]")
		}
		s.wantNoMark("", c.expect(200, `POST /v1/explain {"account":"test","text":"您的验证","candidates":9}`).body)
		c.browse(200, "/").shows("Your accounts", "Template SMS_100000003 is paused")
		Want(t, "the account's own cap is shown", strings.Contains(c.expect(200, "GET /v1/accounts/test").body, "only-test"), true)

		// The decimal id of the marked account's tenth message is also a hexadecimal id.
		other, own := s.Bind(markedAccount, smpp.Transmitter), s.Bind("test", smpp.Transmitter)
		for id := ""; id < "0000000015"; {
			id = other.MustSubmit("13700000000", markedText)
		}
		shared := own.MustSubmit(Phone, "private")
		s.importAll()
		Want(t, "the shared id", shared, "0000000010")
		s.marks = []string{markedAccount}
		s.wantNoMark("", c.expect(200, "GET /v1/messages/"+shared+"?explain=true").body)
		s.wantNoMark("", c.expect(200, `POST /v1/messages/find {"same_phone":"`+shared+`"}`).body)
		c.expect(200, `POST /v1/messages/redeliver {"id":"`+shared+`","dry_run":true}`)
		older := s.user("other", "view", markedAccount).expect(200, "GET /v1/messages/"+shared)
		Want(t, "owner and state of the older message", older.field("system_id")+" "+older.field("progress"), "zzmark waiting")
	})
}

func TestLimitedUserEndsOnlyLimitedPauses(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startMarkedSite(t)
		c := s.user("lab", "operate", "test")
		const pause, resume = `POST /v1/brakes {"kind":"account","name":"test","mode":"refuse"}`, "DELETE /v1/brakes/account/test"
		submit := func() smpp.Status {
			s.Sync()
			c.expect(200, "GET /v1/brakes") // The node loads the pauses.
			status, _ := s.clients[0].submit(Phone, "private")
			return status
		}
		c.expect(200, pause)
		Want(t, "status while paused", submit(), smpp.StatusThrottled)
		c.browse(200, "/accounts/test").submit(303, "Resume test")
		Want(t, "status after the pause", submit(), smpp.StatusOK)
		c.expect(404, resume)

		c.expect(200, pause)
		s.root.expect(200, `POST /v1/brakes {"kind":"account","name":"test","mode":"hold"}`)
		Want(t, "status under the operator's pause", submit(), smpp.StatusOK)
		c.expect(403, resume, pause, "DELETE /v1/brakes/prefix/test:+234", "DELETE /v1/brakes/prefix/test:+234?expect=1h",
			"DELETE /v1/brakes/template/SMS_100000003", "DELETE /v1/brakes/limited_account/zzmark", `POST /v1/brakes {"kind":"route","name":"sim"}`)
		c.browse(200, "/accounts/test").shows("Only an operator of all accounts", "!/resume")
		s.root.expect(200, resume)
		s.root.expect(404, resume)
		c.expect(200, pause)
		s.root.expect(200, resume)
		Want(t, "status after the operator has ended both", submit(), smpp.StatusOK)
	})
}

func TestOnlyAllAccountsLiftsALimit(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startMarkedSite(t)
		c := s.user("lab", "view", "quota", "slow", "slow")
		change := func(status int, body string) string {
			return s.root.expect(status, "POST /v1/users/lab "+body).field("accounts")
		}
		for _, body := range []string{`{"accounts":[]}`, `{"accounts":[""]}`, `{"accounts":["test",""]}`, `{"accounts":["tset"]}`, `{"role":"admin"}`, `{"accounts":["test"],"all_accounts":true}`} {
			change(400, body)
		}
		s.root.expect(400, `POST /v1/users {"name":"a","role":"admin","accounts":["test"]}`, `POST /v1/users {"name":"a","role":"view","accounts":[]}`,
			`POST /v1/users/boss {"accounts":["test"]}`)
		Want(t, "after a new role", change(200, `{"role":"operate","accounts":null}`), "[quota slow]")
		Want(t, "after a new token", change(200, `{"token":true}`), "[quota slow]")
		Want(t, "after a new list", change(200, `{"accounts":["quota"]}`), "[quota]")
		c.expect(403, "GET /v1/accounts/slow")

		doc, _ := json.Marshal(strings.Replace(string(s.Opts.Policy), "system_id: quota", "system_id: renamed", 1))
		s.root.expect(200, fmt.Sprintf(`POST /v1/policy {"document":%s,"base":1}`, doc))
		s.Eventually("the account is removed", func() bool { return c.try("GET /v1/accounts").field("accounts") == "[]" })
		Want(t, "messages", c.expect(200, "POST /v1/messages/find {}").field("messages"), "[]")
		Want(t, "templates", c.expect(200, "GET /v1/templates").field("templates"), "[]")
		c.browse(200, "/").shows("no longer in the policy", "!zzmark")
		Want(t, "a removed account may stay", change(200, `{"accounts":["quota","test"]}`), "[quota test]")
		Want(t, "after all_accounts", change(200, `{"role":"admin","all_accounts":true}`), "<nil>")
		c.expect(200, "GET /v1/accounts/zzmark")
	})
}

func TestLimitedLoginsWithOpenIDConnect(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var up atomic.Bool
		up.Store(true)
		cfg := startIssuer(t, &up)
		maps.Copy(*cfg.Roles, map[string]string{"lab": "operate", "xray": "operate", "desk": "view"})
		cfg.Accounts = &map[string][]string{"lab": {"test"}, "xray": {"slow"}, "desk": {"otp"}}
		s := StartSystem(t, func(o *node.Options) { o.HTTP.OIDC = cfg })
		guest := userAt(t, s.HTTPAddr.String())
		rootOf(s).add("boss", "admin", true)
		for groups, accounts := range map[string]string{
			"lab desk all": "[test]", "lab xray": "[test slow]", "desk": "[otp]", "desk all": "[test otp slow narrow quota]", "lab ops": "[test otp slow narrow quota]",
		} {
			cookie, query := beginOIDC(guest)
			code, _ := json.Marshal(map[string]any{"iss": cfg.Issuer, "aud": "sms", "sub": "li", "exp": 9e9, "groups": strings.Fields(groups),
				"nonce": query.Get("nonce"), "challenge": query.Get("code_challenge")})
			callback := "GET /login/oidc?" + url.Values{"code": {string(code)}, "state": {query.Get("state")}}.Encode()
			page := strings.Fields(guest.with("Cookie", cookie).expect(200, callback).body)
			Want(t, "accounts of the groups "+groups, guest.as(page[len(page)-1]).expect(200, "GET /v1/names").field("account"), accounts)
		}
	})
}
