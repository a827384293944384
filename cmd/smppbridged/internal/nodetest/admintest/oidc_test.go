package admintest

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

// The login begins on one node and ends on another. Both nodes start while the identity
// provider is down.
func TestOpenIDConnect(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		idp := startIssuer(t)
		idp.down.Store(true)
		configure := func(o *node.Options) {
			o.HTTP.OIDC, o.HTTP.Proxy = idp.config, &configs.HTTPProxy{From: []string{"127.0.0.1"}}
		}
		first, second := UserAt(t, StartSystem(t, configure).HTTPAddr.String()), UserAt(t, StartSystem(t, configure).HTTPAddr.String())
		first.Expect(502, "GET /login/oidc")
		idp.down.Store(false)
		proxy := first.With("X-Forwarded-For", "192.0.2.7")
		proxy.Expect(403, "GET /login/oidc")
		begun := proxy.With("X-Forwarded-Proto", "https").Browse(302, "/login/oidc")
		Want(t, "the redirect URI has HTTPS", strings.Contains(begun.Header.Get("Location"), "redirect_uri=https"), true)
		Want(t, "Cache-Control", begun.Header.Get("Cache-Control"), "no-store")
		secure := begun.Header.Get("Set-Cookie")
		Want(t, "cookie name", strings.Split(secure, "=")[0], "__Host-smppbridge_oidc")
		Want(t, "cookie attributes", strings.SplitN(secure, "; ", 2)[1], "Path=/; Max-Age=600; HttpOnly; Secure; SameSite=Lax")
		begun = first.Browse(302, "/login/oidc")
		target, _ := begun.Location()
		cookie, query := begun.LeadsTo(target.String()), target.Query()
		Want(t, "redirect_uri", query.Get("redirect_uri"), first.URL+"/login/oidc")
		Want(t, "scope", query.Get("scope"), "openid profile email")
		// The second node must seem to have the address of the first, as it does behind a load balancer.
		second = second.With("Host", strings.TrimPrefix(first.URL, "http://"))
		callback := func(changes claims) string {
			person := claims{"sub": "li", "groups": []string{"all", "ops", "other"}}
			maps.Copy(person, changes)
			return "GET /login/oidc?" + url.Values{"code": {idp.grant(person, query)}, "state": query["state"]}.Encode()
		}
		browser := second.With("Cookie", cookie)
		browser.Expect(409, callback(nil))
		admin := second.As(second.Add("li", "admin", true))
		admin.Expect(400, `POST /v1/users {"name":"oidc:li","role":"view"}`)
		second.Expect(400, callback(nil), "GET /login/oidc?code=x")
		browser.Expect(400, callback(nil)+"x")
		otherChallenge := idp.grant(claims{"sub": "li"}, url.Values{"redirect_uri": query["redirect_uri"], "code_challenge": {"x"}})
		browser.Expect(502, "GET /login/oidc?code="+otherChallenge+"&state="+query.Get("state"))
		browser.Expect(403, callback(nil)+"&error=access_denied", "GET /login/oidc?error=access_denied&state="+query.Get("state"))
		for _, bad := range []claims{{"groups": nil, "sub": "wu"}, {"sub": "a\nb"}, {"groups": "other"}, {"nonce": "x"}, {"aud": "x"}, {"iss": "x"}, {"exp": 1}, {"sub": ""}, {"sub": strings.Repeat("x", 124)}} {
			browser.Expect(403, callback(bad))
		}
		page := strings.Fields(browser.With("Sec-Fetch-Site", "cross-site").Expect(200, callback(claims{"groups": "all"}), callback(nil)).Body)
		user := second.As(page[len(page)-1])
		user.Expect(200, "POST /v1/resume")
		user.Expect(403, "GET /v1/users")

		admin.Expect(200, "POST /v1/resume")
		got := auditLines(t, admin.Expect(200, "GET /v1/audit").Body)
		slices.Sort(got)
		entries := []string{
			"[anonymous]|POST users|name=li role=admin token=true|",
			"[oidc:li]|login||401 Unauthorized", "[oidc:wu]|login||401 Unauthorized", "[unknown]|login||401 Unauthorized",
			"li|POST resume||", "li|POST users|name=oidc:li role=view|", "li|POST users|name=oidc:li role=view|400 Bad Request",
			"oidc:li|POST resume||", "oidc:li|login||",
		}
		if got = slices.Compact(got); !slices.Equal(got, entries) {
			t.Errorf("distinct audit entries = %q, want %q", got, entries)
		}
		for _, end := range []func(){func() { admin.Expect(200, "DELETE /v1/users/oidc:li") }, func() { user.Expect(200, "POST /v1/logout") }} {
			end()
			user.Expect(401, "GET /v1/status")
			page = strings.Fields(browser.Expect(200, callback(nil)).Body)
			user = second.As(page[len(page)-1])
		}
	})
}

var (
	adminLi    = claims{"sub": "1", "preferred_username": "li", "groups": []string{"/信息科"}}
	viewerWang = claims{"sub": "2", "preferred_username": "wang", "groups": []string{"all"}}
)

// startWithIssuer starts a node that has a local admin, and its identity provider.
func startWithIssuer(t *testing.T, changes ...func(*configs.OIDC)) (*System, *issuer) {
	idp := startIssuer(t)
	(*idp.config.Roles)["/信息科"] = "admin"
	for _, change := range changes {
		change(&idp.config)
	}
	s := StartSystem(t, func(o *node.Options) { o.HTTP.OIDC = idp.config })
	RootOf(s).Add("duty", "admin", true)
	return s, idp
}

func TestConsoleOpenIDConnect(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startWithIssuer(t)
		newBrowser(s, nil).open(200, "/login?next=/audit").Shows("/login/oidc?next=%2faudit")
		for next, target := range map[string]string{"/audit?since=1.5h&below=9": "/audit?since=1.5h&below=9", "//example.com": "/"} {
			page := newBrowser(s, adminLi).open(200, "/login/oidc?next="+url.QueryEscape(next))
			Want(t, "page after the login", page.Request.URL.RequestURI(), target)
		}
	})
}

func TestNextPersonAfterALogout(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, idp := startWithIssuer(t)
		refused := func(code string) func(*ssoBrowser) {
			return func(b *ssoBrowser) {
				b.logOut()
				idp.refuseNext(code, "")
				// If the provider gives this code for prompt=login itself, no further click succeeds.
				b.click(403).Shows("private window")
			}
		}
		for name, leave := range map[string]func(*ssoBrowser){
			"a logout": (*ssoBrowser).logOut,
			"a logout after the login ended": func(b *ssoBrowser) {
				RootOf(s).Expect(200, "DELETE /v1/users/oidc:li")
				b.logOut()
			},
			"an abandoned form": func(b *ssoBrowser) {
				b.logOut()
				b.begin()
			},
			"a person without a group": func(b *ssoBrowser) {
				b.logOut()
				b.person = claims{"sub": "3"}
				b.click(403)
			},
			"a click on Cancel":       refused("access_denied"),
			"an expired form":         refused("temporarily_unavailable"),
			"a fault of the provider": refused("server_error"),
		} {
			Subtest(t, name, func(t *testing.T) {
				b := newBrowser(s, adminLi)
				b.T = t
				b.click(200).Shows("oidc:li")
				leave(b)
				b.person = viewerWang
				b.click(200).Shows("oidc:wang")
				Want(t, "the login after that asks", b.asksForPassword(), false)
			})
		}
	})
}

func TestLoginsWithoutALogoutAreSilent(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startWithIssuer(t)
		b := newBrowser(s, adminLi)
		b.click(200)
		RootOf(s).Expect(200, "DELETE /v1/users/oidc:li")
		b.open(200, "/login", "name", "local", "password", RootOf(s).Add("local", "view", false))
		b.logOut()
		b.person = nil // Nobody types a password.
		b.click(200).Shows("oidc:li")
	})
}

func TestRefusedPromptLocksNobodyOut(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, idp := startWithIssuer(t)
		b := newBrowser(s, adminLi)
		b.click(200)
		b.person = nil
		for _, code := range []string{"login_required", "interaction_required", "invalid_request", "unheard_of"} {
			b.logOut()
			idp.refuseNext(code, "")
			b.click(403)
			b.click(200).Shows("oidc:li")
		}

		// A provider may also never return the browser.
		b.logOut()
		Want(t, "lifetime of the cookie", b.lifetimes["smppbridge_logout"], 365*24*time.Hour)
		Want(t, "the first login asks", b.asksForPassword(), true)
		Want(t, "lifetime of the cookie from then on", b.lifetimes["smppbridge_logout"], 12*time.Hour)
		clear(b.lifetimes)
		Want(t, "the second login asks", b.asksForPassword(), true)
		Want(t, "renewal of the cookie", b.lifetimes["smppbridge_logout"], time.Duration(0))
	})
}

func TestOlderTabLeadsToTheConsole(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startWithIssuer(t)
		b := newBrowser(s, adminLi)
		older := b.begin()
		b.begin()
		page := b.open(400, older.String())
		page.Shows("another tab")
		b.open(200, page.Submatch(`href="(/login/oidc[^"]*)`)).Shows("oidc:li", "<nav", "!smppb_")
	})
}

func TestRefusedLoginsShowTheirCause(t *testing.T) {
	many := make([]string, 300)
	for i := range many {
		many[i] = fmt.Sprint("g", i)
	}
	for _, tt := range []struct {
		claim        string
		person       claims
		page, logged string
	}{
		{"groups", claims{"groups": []string{"信息科", "/x/信息科", "OPS"}}, "都未列入", `count=3 received="[信息科 /x/信息科 OPS]"`},
		{"groups", claims{"groups": many}, "都未列入", `count=300 received="[` + strings.Join(many[:200], " ") + `]"`},
		{"groups", claims{"groups": 17}, "都未列入", "received=[17]"},
		{"groups", claims{"group": "ops", "phone_number": Phone}, "都没有声明", `received="[aud exp group iss nonce phone_number sub]"`},
		{"phone_number", claims{"phone_number": Phone}, "都未列入", "received=[" + Phone[:3] + "****"},
		{"mobile", claims{"mobile": Phone}, "都未列入", "received=[" + Phone[:3] + "****"},
		{"telephoneNumber", claims{"telephoneNumber": Phone}, "都未列入", "received=[" + Phone[:3] + "****"},
		{"groups", claims{"groups": "0760b6cf-170e-4a14-91b3-412345678901"}, "都未列入", "91b3-412345678901]"},
		{"email", claims{"email": "ops"}, "尚未通过", "email_verified is not true"},
		{"groups", claims{"groups": "ops", "preferred_username": "a\nb"}, "未返回可用的用户名", ""},
		{"groups", claims{"groups": "ops", "aud": "x"}, "原因见节点日志", "expected audience"},
	} {
		RunInFakeTime(t, tt.claim, func(t *testing.T) {
			s, _ := startWithIssuer(t, func(c *configs.OIDC) { c.Claim = tt.claim })
			tt.person["sub"] = "1"
			b := newBrowser(s, tt.person)
			b.UserClient = b.With("Accept-Language", "zh-CN")
			page := b.open(403, "/login/oidc?next=/audit")
			page.Shows(tt.page, `type="password"`, `href="/login/oidc?next=%2faudit"`, `value="/login?next=%2Faudit"`, "!技术详情", "!code=")
			Want(t, "the page may load its styles", strings.Contains(page.Header.Get("Content-Security-Policy"), "style-src"), true)
			WantTexts(t, s.Logs.String(), tt.logged)
			Want(t, "a whole number is logged", strings.Contains(s.Logs.String(), Phone), false)
		})
	}
}

func TestProvidersDescriptionIsShownButNotLogged(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, idp := startWithIssuer(t)
		b := newBrowser(s, adminLi)
		idp.refuseNext("zz_code", `<i>Invalid scopes: "zz 信息科"`)
		b.click(403).Shows("zz_code", "&lt;i&gt;Invalid scopes: &#34;zz 信息科&#34;")
		b.open(400, "/login/oidc?error=zz_code&error_description=zz+link").Shows("!zz_code", "!zz link")
		for _, text := range []string{"zz_code", "zz 信息科", "zz link"} {
			Want(t, "the log has "+text, strings.Contains(s.Logs.String(), text), false)
		}
	})
}

func TestUPNGivesNoName(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startWithIssuer(t)
		person := claims{"sub": "k3Jq+Z==", "upn": "li@bank.example", "unique_name": `BANK\li`, "groups": "ops"}
		newBrowser(s, person).open(200, "/login/oidc").Shows("logged in as oidc:k3Jq+Z== with", "smppb_")
	})
}

func TestLoginErrorsKeepTheirStatus(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.HTTP.Proxy = &configs.HTTPProxy{From: []string{"127.0.0.1"}} })
		guest := UserAt(t, s.HTTPAddr.String())
		guest.Browse(404, "/login/oidc").Shows("is off", `type="password"`)
		guest.With("Accept", "text/plain").Browse(404, "/login/oidc").Shows("is off", "!<html")
		exposed := guest.With("X-Forwarded-For", "192.0.2.7").With("X-Forwarded-Proto", "http")
		exposed.Browse(404, "/login/oidc").Shows("is off", `!type="password"`)
	})
}
