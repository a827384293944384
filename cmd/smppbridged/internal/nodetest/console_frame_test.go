package nodetest

import (
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A browsedPage is an HTTP response from the web console.
type browsedPage struct {
	*http.Response
	userClient
	html string
}

// browse requests a page and checks its status. The optional arguments are names and values of
// form fields. If any are given, browse posts the form.
func (c userClient) browse(status int, path string, pairs ...string) browsedPage {
	c.t.Helper()
	method, form := http.MethodGet, url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		method, form[pairs[i]] = http.MethodPost, append(form[pairs[i]], pairs[i+1])
	}
	req, _ := http.NewRequest(method, c.url+path, strings.NewReader(form.Encode()))
	return c.open(status, req, "application/x-www-form-urlencoded")
}

func (c userClient) open(status int, req *http.Request, contentType string) browsedPage {
	c.t.Helper()
	method, path := req.Method, req.URL.RequestURI()
	req.Header = c.with("Content-Type", contentType).header
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	if resp.StatusCode != status {
		c.t.Fatalf("status of %s %s = %d, want %d\n%.4000s", method, path, resp.StatusCode, status, body)
	}
	page := string(body)
	Want(c.t, "a link or the title of "+path+" has the phone number", strings.Contains(page, Phone) && phoneInHistory.MatchString(page), false)
	return browsedPage{resp, c, page}
}

var phoneInHistory = regexp.MustCompile(`(href="|action="|<title>)[^"<]*` + Phone)

// submit posts the form that has the button, with its fields as a browser sends them. The optional
// arguments are the names and values that the user enters.
func (p browsedPage) submit(status int, button string, typed ...string) browsedPage {
	p.t.Helper()
	button = `[^>]*>` + regexp.QuoteMeta(button) + `[^<]*</button>`
	form := regexp.MustCompile(`(?s)^.*(<form[^>]* action="(.*?)".*?` + button + `)`).FindStringSubmatch(p.html)
	if form == nil {
		p.t.Fatalf("%s has no button %s:\n%s", p.Request.URL, button, p.html)
	}
	pairs := append([]string{"", ""}, typed...) // An empty form is a POST too.
	for _, field := range []string{
		`<input(?: type="(?:hidden|text|tel)")? name="([^"]*)" value="([^"]*)"`,
		`name="([^"]*)" value="([^"]*)"(?: checked|` + button + `)`,
		`<select name="([^"]*)".*? value="([^"]*)" selected`,
		`<textarea[^>]* name="([^"]*)"[^>]*>\n([^<]*)`,
	} {
		for _, m := range regexp.MustCompile(field).FindAllStringSubmatch(form[1], -1) {
			if !slices.Contains(typed, m[1]) {
				pairs = append(pairs, m[1], html.UnescapeString(m[2]))
			}
		}
	}
	return p.with("Referer", p.Request.URL.String()).browse(status, html.UnescapeString(form[2]), pairs...)
}

// addStaff turns logins on, and returns users with the roles view and operate.
func (s *System) addStaff() (viewer, operator userClient) {
	guest, root := userAt(s.T, s.HTTPAddr.String()), rootOf(s)
	root.add("a", "admin", true)
	return guest.as(root.add("v", "view", true)), guest.as(root.add("o", "operate", true))
}

// shows checks that the page contains each text. The prefix "!" marks a text that must be
// absent.
func (p browsedPage) shows(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		text, absent := strings.CutPrefix(text, "!")
		Want(p.t, p.Request.URL.Path+" contains "+text, strings.Contains(p.html, text), !absent)
	}
}

// leadsTo checks that the response redirects to location. It returns the new cookies in the
// format of a Cookie header.
func (p browsedPage) leadsTo(location string) string {
	p.t.Helper()
	Want(p.t, "Location", p.Header.Get("Location"), location)
	var pairs []string
	for _, c := range p.Cookies() {
		pairs = append(pairs, c.Name+"="+c.Value)
	}
	return strings.Join(pairs, "; ")
}

func TestConsoleFrame(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		Want(t, "body for an unknown route", c.expect(404, "GET /v1/other", "POST /v1/other").body, "404 page not found\n")
		browser := c.with("Accept", "text/html")
		browser.browse(404, "/acounts").shows("has no page with this address", `href="/accounts"`)
		Want(t, "body for a browser's unknown route", browser.expect(404, "GET /v1/other", "POST /other").body, "404 page not found\n")
		Want(t, "body for a program's unknown path", c.expect(404, "GET /acounts").body, "404 page not found\n")
		browser.expect(200, "GET /metrics", "GET /manual/")
		c.expect(405, "GET /v1/pause", "POST /v1/status")
		p := c.browse(200, "/policy")
		for name, value := range map[string]string{
			"Cache-Control": "no-store", "Referrer-Policy": "same-origin", "X-Content-Type-Options": "nosniff",
			"Content-Security-Policy": "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; " +
				"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
		} {
			Want(t, name, p.Header.Get(name), value)
		}
		styles := c.browse(200, regexp.MustCompile(`/assets/\w+/console.css`).FindString(p.html))
		Want(t, "the style sheet is cached", strings.Contains(styles.Header.Get("Cache-Control"), "immutable"), true)
		Want(t, "Cache-Control of a style sheet with a wrong hash in its URL", c.browse(200, "/assets/0/console.css").Header.Get("Cache-Control"), "no-store")
		c = c.with("Accept-Language", "de, zh-CN;q=0.9, en;q=0.8")
		c.browse(200, "/policy").shows(`<html lang="zh">`, "策略第 1 版已生效")
		cookies := c.browse(303, "/preferences", "lang", "en", "theme", "dark", "next", "/audit").leadsTo("/audit")
		c.with("Cookie", cookies).browse(404, "/policy?version=9").shows(`<html lang="en" data-theme="dark">`, "not stored")
		for _, next := range []string{"", "//example.com", `/\example.com`, "/\t/example.com", "https://example.com"} {
			c.browse(303, "/preferences", "next", next).leadsTo("/")
			c.browse(303, "/login?next="+url.QueryEscape(next)).leadsTo("/")
		}
		c.browse(303, "/preferences", "x", strings.Repeat("x", 64<<10-2))
		c.browse(400, "/preferences", "x", strings.Repeat("x", 64<<10-1))
		c.browse(200, "/policy/edit", "base", "1", "step", "edit", "x", strings.Repeat("x", 32<<20-len("base=1&step=edit&x=")))
	})
}

func TestConsoleLogin(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.HTTP.Proxy = &configs.HTTPProxy{From: []string{"127.0.0.1"}} })
		guest, password := userAt(t, s.HTTPAddr.String()), rootOf(s).add("duty", "admin", false)
		guest.browse(303, "/policy?version=1").leadsTo("/login?next=%2Fpolicy%3Fversion%3D1")
		guest.browse(200, "/login").shows(`type="password"`, "!/login/oidc", "!<nav")
		plain := guest.with("X-Forwarded-For", "192.0.2.7").with("X-Forwarded-Proto", "http")
		plain.browse(403, "/login").shows("needs HTTPS", `!type="password"`)
		plain.browse(403, "/login", "name", "duty", "password", password)
		guest.browse(403, "/login", "name", "<i>", "password", password).shows("is wrong", "!<i>", "!"+password)
		secure := plain.with("X-Forwarded-Proto", "https").browse(200, "/login?next=/audit")
		Want(t, "cookie", secure.submit(303, "Dark").Header.Get("Set-Cookie"), "smppbridge_theme=dark; Path=/; Max-Age=31536000; HttpOnly; Secure; SameSite=Lax")
		login := secure.submit(303, "Log in", "name", " duty ", "password", password)
		Want(t, "the login's cookie is only for HTTPS", login.Cookies()[0].Secure, true)
		user := guest.with("Cookie", login.leadsTo("/audit"))
		fromOtherSite := user.with("Sec-Fetch-Site", "cross-site")
		fromOtherSite.browse(200, "/audit?since=1h").shows("<td>duty</td>", "<td>Log in", ">192.0.2.7<", ">n1<", "Log out")
		fromOtherSite.browse(403, "/logout", "next", "/")
		user.browse(303, "/logout", "next", "/").leadsTo("/login")
		user.browse(303, "/audit").leadsTo("/login?next=%2Faudit")
		user.with("Referer", user.url+"/routes").browse(303, "/pause", "kind", "route").leadsTo("/login?next=%2Froutes")
	})
}

func TestConsoleOpenIDConnect(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var up atomic.Bool
		up.Store(true)
		cfg := startIssuer(t, &up)
		guest := userAt(t, StartSystem(t, func(o *node.Options) { o.HTTP.OIDC = cfg }).HTTPAddr.String())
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
	})
}

func TestConsolePolicy(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const edit = "/policy/edit"
		s := StartSystem(t)
		viewer, operator := s.addStaff()
		doc := trialRequest(s).Document + "# </textarea><i>\n"
		editor := operator.browse(200, edit)
		editor.shows("binds: 5")
		editor.submit(400, "Show the difference", "document", "\ntypo: 1\n"+doc).shows("Line 2 has an error", "typo: 1", "!<i>")
		review := editor.submit(200, "Show the difference", "document", strings.ReplaceAll(doc, "\n", "\r\n"))
		review.shows(`class="add"`, "!<i>")
		review = review.submit(200, "Continue editing", "reason", "<i>more").submit(200, "Show the difference")
		Want(t, "policy version after a review without apply", s.Store.Policy().Version, uint64(1))
		review.submit(303, "Apply")
		Want(t, "stored document", string(s.Store.Policy().Doc), doc)
		operator.browse(200, "/policy").shows("version 2 is active", "binds: 6", "&lt;i&gt;more", "!<i>", "!$argon2", "!data-refresh")
		operator.browse(409, edit, "step", "apply", "base", "1", "document", doc+"# mine\n").shows("o has applied version 2", "# mine")

		viewer.browse(200, "/policy").shows("disabled", "Changes need the role", "!binds: 6")
		stale := operator.browse(200, "/policy")
		stale.submit(303, "Undo version 2").leadsTo("/policy")
		Want(t, "document after the undo", string(s.Store.Policy().Doc), string(s.Opts.Policy))

		restore := operator.browse(200, "/policy?version=2")
		Want(t, "added by version 3", operator.browse(200, "/policy").submatch(`class="add".*?(binds: \d)`), "binds: 5")
		restore.submit(200, "Restore version 2").submit(303, "Restore version 2")
		Want(t, "restored document", string(s.Store.Policy().Doc), doc)
		stale.submit(409, "Undo version 2").shows("o has applied version 4", `href="/policy">Back`, "!<textarea")
		trial := operator.browse(200, edit).submit(200, "Show the difference", "document", string(s.Opts.Policy))
		trial.submit(400, "Apply", "first", "test", "for", "soon").submit(400, "Apply").submit(303, "Apply", "for", "1h")
		viewer.browse(200, "/policy").shows("version 5 is on trial for account test", "undone above 5.0%", `data-refresh="10"`)
		operator.browse(200, "/audit", "by", "o", "since", "1h").shows("Change the policy", "&lt;i&gt;more", "first=test for=1h", "failed: 409", "!Add a user")
		page := operator.browse(200, "/audit?since=48h").html
		Want(t, "the newest entry is first", strings.Index(page, "for=1h") < strings.Index(page, "Add a user"), true)
		operator.with("Accept-Language", "zh").browse(200, "/audit?since=1h").shows("修改策略", "添加用户")
		operator.browse(400, "/audit?since=soon")
	})
}

func TestConsolePolicyProtectsWaitingMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.admin(http.MethodPost, "/v1/pause")
		client := s.Bind("otp", smpp.Transmitter)
		for _, phone := range []string{"13800138000", "13800138001"} {
			client.MustSubmit(phone, "您的验证码是1234，5分钟内有效，请勿泄露。")
		}
		doc := strings.ReplaceAll(string(s.Opts.Policy), "system_id: otp", "system_id: other")
		review := userAt(t, s.HTTPAddr.String()).browse(409, "/policy/edit", "step", "apply", "base", "1", "document", doc)
		review.shows("drops 2 waiting messages", "Type 2 to confirm")
		review.submit(409, "Apply", "confirm", "3")
		review.submit(409, "Apply", "count", "1", "confirm", "1") // The user confirmed one message, but two are waiting.
		review.submit(303, "Apply", "confirm", "2")
		Want(t, "policy version", s.Store.Policy().Version, uint64(2))
	})
}

func TestConsoleChangesOnesOwnPassword(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const chosen = " 十二个字符的新密码 <&> "
		s := StartSystem(t)
		guest, root := userAt(t, s.HTTPAddr.String()), rootOf(s)
		guest.browse(200, "/").shows(`!href="/password"`)
		guest.browse(400, "/password").shows(`!type="password"`)
		root.add("boss", "admin", true)
		old := root.expect(200, `POST /v1/users {"name":"li","role":"view","accounts":["test"]}`).field("secret")
		logIn := func(password string) userClient {
			return guest.with("Cookie", guest.browse(303, "/login", "name", "li", "password", password).leadsTo("/"))
		}
		user, elsewhere := logIn(old), logIn(old)
		user.browse(200, "/").shows(`href="/password"`, "!backup")
		form, button := user.browse(200, "/password"), "Change your password"
		form.submit(400, button, "old", old, "new", chosen, "again", chosen+"x").shows("passwords differ", "!"+old)
		form.submit(400, button, "old", old, "new", "short", "again", "short").shows("must have at least 12")
		form.submit(403, button, "old", "wrong", "new", chosen, "again", chosen).shows("current password is wrong", "!新密码")
		form.submit(200, button, "old", old, "new", chosen, "again", chosen).shows("password is changed")
		user.browse(200, "/")
		elsewhere.browse(303, "/")
		logIn(chosen)
	})
}
