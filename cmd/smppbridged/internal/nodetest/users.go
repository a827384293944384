package nodetest

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

const (
	MarkedAccount = "zzmark"
	MarkedPhone   = "13766659871"
	MarkedText    = "您的验证码是" + PrivateCode + "，5分钟内有效，请勿泄露。"
)

// A MarkedSite is a node on which the account "test" has one delivered message, and another
// account is full of data that the limited users must not see.
type MarkedSite struct {
	*System
	Root            UserClient
	Own, Sent, Held string // message_ids: of "test", and two of the marked account
	BizID           string
	Marks           []string
}

// User adds a user with a token. Without accounts, the user is not limited.
func (s *MarkedSite) User(name, role string, accounts ...string) UserClient {
	body, _ := json.Marshal(adminapi.UserRequest{Name: name, Role: role, Token: true, Accounts: accounts})
	return UserAt(s.T, s.HTTPAddr.String()).As(s.Root.Expect(200, "POST /v1/users "+string(body)).Field("secret"))
}

// WantNoMark fails if the answer has a mark that the request did not have.
func (s *MarkedSite) WantNoMark(request, answer string) {
	s.T.Helper()
	request, _ = url.PathUnescape(request)
	for _, mark := range s.Marks {
		typed := strings.Contains(request, mark) || mark == "137****9871" && strings.Contains(request, MarkedPhone)
		if at := strings.Index(answer, mark); at >= 0 && !typed {
			s.T.Errorf("the answer to %s reveals %q: %s", request, mark, answer[max(at-150, 0):min(at+150, len(answer))])
		}
	}
}

var (
	pageLink    = regexp.MustCompile(`href="([/?][^"#]*)`)
	pageForm    = regexp.MustCompile(`(?s)<form[^>]* method="post" action="([^"#]*)(.*?)</form>`)
	hiddenField = regexp.MustCompile(`type="hidden" name="([^"]*)" value="([^"]*)"`)
	timeInURL   = regexp.MustCompile(`&?(since|before|period|from|to|updates)=[^&]*&?`)
)

// load requests a page. It posts the form, unless that is nil.
func (c UserClient) load(target string, form url.Values) (status int, page string) {
	req, _ := http.NewRequest(http.MethodGet, c.URL+target, strings.NewReader(form.Encode()))
	if form != nil {
		req.Method = http.MethodPost
	}
	req.Header = c.With("Content-Type", "application/x-www-form-urlencoded").Headers
	resp, err := (&http.Client{Transport: c.Transport}).Do(req)
	if err != nil {
		c.T.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body)
}

// Crawl loads each page that either user gets a link to. The unlimited user comes first, and so
// fills the cache. No link or form of the limited user may be refused.
func (s *MarkedSite) Crawl(unlimited, limited UserClient) {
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
		s.WantNoMark(v.target, page)
		if v.offered && status != http.StatusOK || strings.Contains(v.target, MarkedAccount) && status == http.StatusOK {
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
	Want(s.T, "the crawl reaches the marked message", seen[visit{"/messages/" + s.Sent, false}], true)
	Want(s.T, "the crawl reaches the own message", seen[visit{"/messages/" + s.Own, true}], true)
	delete(forms, "/preferences") // It returns to the page that had it.
	for action, fields := range forms {
		status, page := limited.load(action, fields)
		s.WantNoMark(action, page)
		Want(s.T, "the form for "+action+" is refused", status == http.StatusForbidden, false)
	}
	for _, typed := range []string{Phone, MarkedPhone, "9871", s.Sent, s.Held, s.BizID, "zzmark-ref"} {
		_, full := unlimited.load("/messages", url.Values{"q": {typed}})
		Want(s.T, "an unlimited user finds "+typed, strings.Contains(full, "SMS_100000001"), true)
		_, page := limited.load("/messages", url.Values{"q": {typed}})
		s.WantNoMark(typed, page)
	}
}

// A UserClient sends requests to a node's admin API.
type UserClient struct {
	T         *testing.T
	URL       string
	Transport *http.Transport
	Headers   http.Header
}

type userAnswer struct {
	Code                int
	Body, Cookie, Stale string
}

func (a userAnswer) Field(name string) string {
	var fields map[string]any
	_ = json.Unmarshal([]byte(a.Body), &fields)
	return fmt.Sprint(fields[name])
}

// UserAt returns an admin client without credentials.
func UserAt(t *testing.T, addr string) UserClient {
	return UserClient{t, "http://" + addr, &http.Transport{DialContext: DialContext, DisableKeepAlives: true}, http.Header{}}
}

// RootOf returns an admin client that uses the node's Unix socket, which needs no login.
func RootOf(s *System) UserClient {
	c := UserAt(s.T, "socket")
	c.Transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		return Dial("unix", filepath.Join(s.Opts.DataDir, adminapi.SocketName))
	}
	return c
}

// With returns a copy of the client that sends the header.
func (c UserClient) With(key, value string) UserClient {
	c.Headers = c.Headers.Clone()
	c.Headers.Set(key, value)
	return c
}

// As returns a copy of the client that sends the bearer token.
func (c UserClient) As(token string) UserClient { return c.With("Authorization", "Bearer "+token) }

// Try sends a request of the form "METHOD PATH BODY". The returned status code is
// 0 if there is no response.
func (c UserClient) Try(line string) userAnswer {
	parts := strings.SplitN(line+" ", " ", 3)
	req, _ := http.NewRequest(parts[0], c.URL+parts[1], strings.NewReader(parts[2]))
	req.Header, req.Host = c.Headers, c.Headers.Get("Host")
	resp, err := c.Transport.RoundTrip(req)
	if err != nil {
		return userAnswer{Body: err.Error()}
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return userAnswer{resp.StatusCode, string(body), resp.Header.Get("Set-Cookie"), resp.Header.Get("Smppbridge-Stale")}
}

// Expect sends each request line, checks its status, and returns the last response.
func (c UserClient) Expect(code int, lines ...string) (last userAnswer) {
	c.T.Helper()
	for _, line := range lines {
		if last = c.Try(line); last.Code != code {
			c.T.Errorf("%s: response = %d %.300q, want status %d", line, last.Code, last.Body, code)
		}
	}
	return last
}

// Add creates a user, and returns its password or token.
func (c UserClient) Add(name, role string, token bool) (secret string) {
	c.T.Helper()
	return c.Expect(200, fmt.Sprintf(`POST /v1/users {"name":%q,"role":%q,"token":%t}`, name, role, token)).Field("secret")
}

// LoginLine returns the request line of a login.
func LoginLine(name, password string) string {
	return fmt.Sprintf(`POST /v1/login {"name":%q,"password":%q}`, name, password)
}
