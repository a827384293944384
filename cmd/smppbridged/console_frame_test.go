package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"smppbridge/configs"
	"smppbridge/smpp"
)

// A browsedPage is an HTTP response from the web console.
type browsedPage struct {
	*http.Response
	t    *testing.T
	html string
}

// browse requests a page and checks its status. The optional arguments are names and values of
// form fields. If any are given, browse posts the form.
func (c userClient) browse(status int, path string, pairs ...string) browsedPage {
	c.t.Helper()
	method, form := http.MethodGet, url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		method, form[pairs[i]] = http.MethodPost, pairs[i+1:i+2]
	}
	req, _ := http.NewRequest(method, c.url+path, strings.NewReader(form.Encode()))
	req.Header = c.with("Content-Type", "application/x-www-form-urlencoded").header
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	if resp.StatusCode != status {
		c.t.Fatalf("status of %s %s = %d, want %d\n%.4000s", method, path, resp.StatusCode, status, body)
	}
	return browsedPage{resp, c.t, string(body)}
}

// shows checks that the page contains each text. The prefix "!" marks a text that must be
// absent.
func (p browsedPage) shows(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		text, absent := strings.CutPrefix(text, "!")
		want(p.t, p.Request.URL.Path+" contains "+text, strings.Contains(p.html, text), !absent)
	}
}

// leadsTo checks that the response redirects to location. It returns the new cookies in the
// format of a Cookie header.
func (p browsedPage) leadsTo(location string) string {
	p.t.Helper()
	want(p.t, "Location", p.Header.Get("Location"), location)
	var pairs []string
	for _, c := range p.Cookies() {
		pairs = append(pairs, c.Name+"="+c.Value)
	}
	return strings.Join(pairs, "; ")
}

func TestConsoleFrame(t *testing.T) {
	t.Parallel()
	c := userAt(t, startSystem(t).httpAddr.String())
	want(t, "body for an unknown route", c.expect(404, "GET /v1/other", "POST /v1/other").body, "404 page not found\n")
	c.expect(405, "GET /v1/pause", "POST /v1/status")
	p := c.browse(200, "/policy")
	want(t, "Cache-Control of a page", p.Header.Get("Cache-Control"), "no-store")
	want(t, "the page has a strict Content-Security-Policy", strings.HasPrefix(p.Header.Get("Content-Security-Policy"), "default-src 'none'"), true)
	styles := c.browse(200, regexp.MustCompile(`/assets/\w+/console.css`).FindString(p.html))
	want(t, "the style sheet is cached", strings.Contains(styles.Header.Get("Cache-Control"), "immutable"), true)
	want(t, "Cache-Control of a style sheet with a wrong hash in its URL", c.browse(200, "/assets/0/console.css").Header.Get("Cache-Control"), "no-store")
	c = c.with("Accept-Language", "de, zh-CN;q=0.9, en;q=0.8")
	c.browse(200, "/policy").shows(`<html lang="zh">`, "策略第 1 版已生效")
	cookies := c.browse(303, "/preferences", "lang", "en", "theme", "dark", "next", "/audit").leadsTo("/audit")
	c.with("Cookie", cookies).browse(404, "/policy?version=9").shows(`<html lang="en" data-theme="dark">`, "not stored")
	for _, next := range []string{"", "//example.com", `/\example.com`, "/\t/example.com", "https://example.com"} {
		c.browse(303, "/preferences", "next", next).leadsTo("/")
	}
}

func TestConsoleLogin(t *testing.T) {
	t.Parallel()
	s := startSystem(t, func(o *options) { o.HTTP.Proxy = &configs.HTTPProxy{From: []string{"127.0.0.1"}} })
	guest, password := userAt(t, s.httpAddr.String()), rootOf(s).add("duty", "admin", false)
	guest.browse(303, "/policy?version=1").leadsTo("/login?next=%2Fpolicy%3Fversion%3D1")
	guest.browse(200, "/login").shows(`type="password"`, "!/login/oidc", "!<nav")
	plain := guest.with("X-Forwarded-For", "192.0.2.7").with("X-Forwarded-Proto", "http")
	plain.browse(403, "/login").shows("needs HTTPS", `!type="password"`)
	plain.browse(403, "/login", "name", "duty", "password", password)
	guest.browse(403, "/login", "name", "<i>", "password", password).shows("is wrong", "!<i>", "!"+password)
	user := guest.with("Cookie", guest.browse(303, "/login", "name", "duty", "password", password, "next", "/audit").leadsTo("/audit"))
	fromOtherSite := user.with("Sec-Fetch-Site", "cross-site")
	fromOtherSite.browse(200, "/audit?since=1h").shows("<td>duty</td>", "<td>Log in")
	fromOtherSite.browse(403, "/logout", "next", "/")
	user.browse(303, "/logout", "next", "/").leadsTo("/login")
	user.browse(303, "/audit").leadsTo("/login?next=%2Faudit")
}

func TestConsoleOpenIDConnect(t *testing.T) {
	t.Parallel()
	var up atomic.Bool
	up.Store(true)
	cfg := startIssuer(t, &up)
	guest := userAt(t, startSystem(t, func(o *options) { o.HTTP.OIDC = cfg }).httpAddr.String())
	guest.add("duty", "admin", true)
	guest.browse(200, "/login?next=/audit").shows("/login/oidc?next=%2faudit")
	for next, target := range map[string]string{"/audit?since=1.5h&below=9": "/audit?since=1.5h&below=9", "//example.com": "/"} {
		query := "?next=" + url.QueryEscape(next)
		begun := guest.browse(302, "/login/oidc"+query)
		provider, _ := begun.Location()
		code, _ := json.Marshal(map[string]any{"iss": cfg.Issuer, "aud": "sms", "sub": "li", "exp": 9e9, "groups": "ops",
			"nonce": provider.Query().Get("nonce"), "challenge": provider.Query().Get("code_challenge")})
		callback := "/login/oidc?" + url.Values{"code": {string(code)}, "state": provider.Query()["state"]}.Encode()
		cookies := guest.with("Cookie", begun.leadsTo(provider.String())).browse(303, callback).leadsTo("/login" + query)
		guest.with("Cookie", cookies).browse(303, "/login"+query).leadsTo(target)
	}
}

func TestConsolePolicy(t *testing.T) {
	t.Parallel()
	const edit = "/policy/edit"
	s := startSystem(t)
	guest, root := userAt(t, s.httpAddr.String()), rootOf(s)
	root.add("a", "admin", true)
	operator, viewer := guest.as(root.add("o", "operate", true)), guest.as(root.add("v", "view", true))
	doc := trialRequest(s).Document + "# </textarea><i>\n"
	operator.browse(200, edit).shows("binds: 5", `name="base" value="1"`)
	operator.browse(400, edit, "base", "1", "document", doc+"typo: 1\n").shows(`role="alert"`, "typo: 1", "!<i>")
	operator.browse(200, edit, "base", "1", "document", doc).shows(`class="add"`, ">Apply<", "!<i>")
	want(t, "policy version after a review without apply", s.store.Policy().Version, uint64(1))
	operator.browse(303, edit, "step", "apply", "base", "1", "document", strings.ReplaceAll(doc, "\n", "\r\n"), "reason", "<i>more")
	want(t, "stored document", string(s.store.Policy().Doc), doc)
	operator.browse(200, "/policy").shows("version 2 is in force", "binds: 6", "&lt;i&gt;more", "!<i>", "!$argon2", "!data-refresh")
	operator.browse(409, edit, "step", "apply", "base", "1", "document", doc+"# mine\n").shows("o has applied version 2", "# mine")

	undo := []string{"step", "apply", "base", "2", "version", "1"}
	viewer.browse(200, "/policy").shows("disabled", "Changes need the role", "!binds: 6")
	viewer.browse(403, edit)
	viewer.browse(403, edit, undo...)
	viewer.browse(403, "/audit")
	operator.browse(303, edit, undo...).leadsTo("/policy")
	want(t, "document after the undo", string(s.store.Policy().Doc), string(s.opts.Policy))

	operator.browse(400, edit, "step", "apply", "base", "3", "document", doc, "first", "test", "for", "soon").shows(`value="soon"`)
	operator.browse(303, edit, "step", "apply", "base", "3", "document", doc, "first", "test", "for", "1h")
	viewer.browse(200, "/policy").shows("version 4 is on trial for account test", "undone above 5.0%", `data-refresh="10"`)
	operator.browse(200, "/audit", "by", "o", "since", "1h").shows("Change the policy", "&lt;i&gt;more", "!Add a user")
	operator.with("Accept-Language", "zh").browse(200, "/audit?since=1h").shows("修改策略", "添加用户")
	operator.browse(400, "/audit?since=soon")
}

func TestConsolePolicyProtectsWaitingMessages(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	s.admin(http.MethodPost, "/v1/pause")
	client := s.bind("otp", smpp.Transmitter)
	for _, phone := range []string{"13800138000", "13800138001"} {
		client.mustSubmit(phone, "您的验证码是1234，5分钟内有效，请勿泄露。")
	}
	doc := strings.ReplaceAll(string(s.opts.Policy), "system_id: otp", "system_id: other")
	apply := func(status int, shown, typed string) browsedPage {
		return userAt(t, s.httpAddr.String()).browse(status, "/policy/edit", "step", "apply", "base", "1", "document", doc, "count", shown, "confirm", typed)
	}
	apply(409, "", "").shows("ends 2 waiting messages", "Type 2 to confirm")
	apply(409, "2", "3")
	apply(409, "1", "1") // The user confirmed one message, but two are waiting.
	apply(303, "2", "2")
	want(t, "policy version", s.store.Policy().Version, uint64(2))
}

func TestDevPrintsConsoleAddress(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	s := startSystem(t)
	printDevHelp(t.Context(), &out, s.node, "", "")
	want(t, "this output contains the console's address: "+out.String(), strings.Contains(out.String(), "console   http://"+s.httpAddr.String()+"/"), true)
}
