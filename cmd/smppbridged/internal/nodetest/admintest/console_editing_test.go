package admintest

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func inChinese(c UserClient) UserClient { return c.With("Accept-Language", "zh") }

var (
	formTag  = regexp.MustCompile(`(?s)<form[^>]* method="post" action="([^"#]*)(.*?)</form>`)
	fieldTag = regexp.MustCompile(`<(input|textarea)[^>]* name="([^"]*)"[^>]*>`)
	linkHref = regexp.MustCompile(`href="(/[^"#]*)`)
	valueIn  = regexp.MustCompile(` value="([^"]*)"`)
)

// A filledForm has a value of its own in each text field.
type filledForm struct {
	action string
	fields url.Values
	typed  map[string]string // the patterns that find the user's entries again, by field
}

func fillForm(action, content string) filledForm {
	f := filledForm{html.UnescapeString(action), url.Values{}, map[string]string{}}
	for i, m := range fieldTag.FindAllStringSubmatch(content, -1) {
		tag, name, value := m[0], m[2], ""
		if v := valueIn.FindStringSubmatch(tag); v != nil {
			value = html.UnescapeString(v[1])
		}
		switch has := func(s string) bool { return strings.Contains(tag, s) }; {
		case has(`type="hidden"`):
		case has(`type="radio"`) && !has(" checked"), has(" disabled"):
			continue
		case has(`type="radio"`):
		case has(`type="checkbox"`):
			f.typed[name+" "+value] = `name="` + name + `" value="` + value + `"(?: checked|>\s*<input|>\s*<p)`
		case name == "confirm":
			value = f.fields.Get("count")
		default:
			value = fmt.Sprintf("typed%dx", i)
			f.typed[name] = `name="` + name + `"[^>]*(?:value="|>\s*(?:#.*\n)?(?:<.*\n|&lt;.*\n)?)` + value
		}
		f.fields.Add(name, value)
	}
	return f
}

// formsOf follows the console's links, and returns one form of each kind in which a user can enter something.
func formsOf(c UserClient) (forms []filledForm) {
	queue, seen := []string{"/", "/test?account=test", "/signatures/add", "/signatures/replace"}, map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		answer := c.Try("GET " + queue[0])
		for _, link := range linkHref.FindAllStringSubmatch(answer.Body, -1) {
			path, _, _ := strings.Cut(link[1], "?")
			if !seen[path] && !strings.HasPrefix(path, "/manual") && !strings.HasPrefix(path, "/assets") {
				seen[path] = true
				queue = append(queue, html.UnescapeString(link[1]))
			}
		}
		for _, m := range formTag.FindAllStringSubmatch(answer.Body, -1) {
			f := fillForm(m[1], m[2])
			// A user's own passwords never come back, a search shows its results, and an upload has its own test.
			isExempt := slices.Contains([]string{"/password", "/messages"}, f.action) || strings.HasSuffix(f.action, "/upload")
			if key := "POST " + f.action; len(f.typed) > 0 && !isExempt && !seen[key] {
				seen[key] = true
				forms = append(forms, f)
			}
		}
	}
	return forms
}

func (f filledForm) post(c UserClient) (status int, page string) {
	answer := c.With("Content-Type", "application/x-www-form-urlencoded").Try("POST " + f.action + " " + f.fields.Encode() + "&")
	return answer.Code, answer.Body
}

func (f filledForm) wantEntriesIn(t *testing.T, situation, page string) {
	t.Helper()
	for field, pattern := range f.typed {
		if !regexp.MustCompile(pattern).MatchString(page) {
			t.Errorf("after %s, the form for %s has lost its field %s", situation, f.action, field)
		}
	}
}

func TestEveryFormKeepsItsEntries(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root, guest := RootOf(s), UserAt(t, s.HTTPAddr.String())
		password := root.Add("boss", "admin", false)
		boss := logInToConsole(guest, "boss", password)
		root.Expect(200, `POST /v1/accounts {"account":"901234","protocol":"cmpp"}`)
		s.Eventually("the node has the catalog", func() bool { return strings.Contains(root.Try("GET /v1/catalog").Body, "SMS_") })
		forms := formsOf(boss)
		if len(forms) < 20 {
			t.Fatalf("the links lead to %d forms, want at least 20", len(forms))
		}

		version := s.Store.Policy().Version
		for _, f := range forms {
			status, page := f.post(guest)
			Want(t, "status of "+f.action+" without a login", status, 403)
			unsent := html.UnescapeString(regexp.MustCompile(`name="unsent" value="(.*?)"`).FindStringSubmatch(page)[1])
			login := guest.Browse(303, "/login", "name", "boss", "password", password, "unsent_to", f.action, "unsent", unsent)
			boss = guest.With("Cookie", login.LeadsTo(login.Header.Get("Location")))
			f.wantEntriesIn(t, "an ended login", boss.Try("GET "+login.Header.Get("Location")).Body)
		}
		Want(t, "policy version after the logins", s.Store.Policy().Version, version)

		// The entries are invalid for most forms. Those that have a version are in conflict too.
		root.Expect(200, `POST /v1/accounts/slow/settings {"settings":{"rate":"4711"}}`)
		conflicts := 0
		for _, f := range forms {
			if !f.fields.Has("base") || strings.HasSuffix(f.action, "/secret") || f.fields.Has("document") {
				continue
			}
			status, page := f.post(boss)
			Want(t, "status of the outdated form for "+f.action, status, 409)
			Want(t, "the conflict of "+f.action+" shows the other change", strings.Contains(page, "4711"), true)
			f.wantEntriesIn(t, "a conflict", page)
			conflicts++
		}
		Want(t, "several forms were in conflict", conflicts >= 6, true)

		root.Expect(200, fmt.Sprintf(`POST /v1/policy {"document":%q,"first":"test"}`, strings.Replace(string(s.Store.Policy().Doc), "binds: 5", "binds: 6", 1)))
		for _, f := range formsOf(boss) { // During a trial, each change of the policy fails.
			if f.fields.Get("step") == "undo" {
				continue
			}
			if status, page := f.post(boss); status >= 400 {
				f.wantEntriesIn(t, "an error", page)
			}
		}
	})
}

func TestPolicyEditorMergesAfterAConflict(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const review = "Review the changes"
		textOf := func(p BrowsedPage) string { return p.Submatch(`(?s)name="document"[^>]*>\n(.*?)</textarea>`) }
		mine := textOf(c.Browse(200, "/policy/edit")) + "# mine\n"
		c.Expect(200, `POST /v1/accounts/test/settings {"settings":{"binds":"47"}}`)

		// After Back, the old text stands in a fresh form.
		conflict := c.Browse(200, "/policy/edit").Submit(409, review, "document", mine)
		conflict.Shows("has applied version 2", "since you opened this form", "both these changes and yours")
		conflict.Submit(200, review).Submit(303, "Apply")
		WantTexts(t, string(s.Store.Policy().Doc), "binds: 47", "# mine", "!smppbridge policy version")

		conflict = c.Browse(200, "/policy/edit").Submit(409, review, "document", strings.Replace(mine, "binds: 5", "binds: 8", 1))
		conflict.Shows("both changed the same lines", "binds: 8", "binds: 47")
		conflict.Submit(400, review)
		resolved := regexp.MustCompile(`(?s)<<<<<<< .*?\n(.*?)=======.*?>>>>>>> .*?\n`).ReplaceAllString(textOf(conflict), "$1")
		conflict.Submit(200, review, "document", resolved).Submit(303, "Apply")
		WantTexts(t, string(s.Store.Policy().Doc), "binds: 8")

		unknownBase := strings.Replace(mine, "version 1", "version 99", 1)
		c.Browse(200, "/policy/edit").Submit(409, review, "document", unknownBase).Shows("# mine", "binds: 5", "binds: 8", "both changed")
	})
}

func TestFormAfterAConflictRevertsNothing(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		form := c.Browse(200, "/statistics/prices")
		c.Expect(200, `POST /v1/prices {"prices":{"otp":"0.033"}}`)
		form.Submit(409, "Save", "price.notice", "0.057").Submit(200, "Save")
		WantTexts(t, string(s.Store.Policy().Doc), "0.033", "0.057")
	})
}

func TestEditorDoesNotCutATrialShort(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		PostPolicy(s, TrialRequest(s), 200)
		edited := string(s.Store.Policy().Doc) + "# mine\n"
		editor := c.Browse(200, "/policy/edit")
		editor.Shows("is on trial")
		editor.Submit(409, "Review the changes", "document", edited).Shows("is on trial", "# mine")
		c.Browse(409, "/policy/edit", "step", "apply", "base", "2", "document", edited)

		c.Browse(200, "/policy").Shows("!stopped the trial")
		PostPolicy(s, adminapi.PolicyRequest{Document: edited, Reason: "urgent"}, 200)
		c.Browse(200, "/policy").Shows("stopped the trial of version 2, and dropped the rest of that change: urgent")
		inChinese(c).Browse(200, "/policy").Shows("中止了第 2 版的试用")
	})
}

func TestResponseToAFormCanBeShownAgain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, guest, boss := startWithAdminLogin(t)
		added := boss.Browse(200, "/users/new", "name", "阿依古丽·买买提", "role", "admin")
		password := added.Submatch(shownPassword)
		added.Submit(303, "中文").LeadsTo(added.Address())
		inChinese(boss).Browse(200, added.Address()).Shows("添加用户", "!"+password)
		other := logInToConsole(guest, "阿依古丽·买买提", password)
		other.Browse(410, added.Address())

		// A replay reads current data.
		search := other.Browse(200, "/messages", "q", Phone)
		search.Submit(200, "Block ")
		other.Browse(200, search.Address()).Submit(200, "Unblock ")
		other.Browse(200, search.Address()).Shows("Block this number")
		boss.Browse(200, "/audit?since=1h").Shows("Block a number", "Unblock a number", "!Change the blocklist")

		boss.Browse(303, "/logout", "", "")
		password = RootOf(s).Expect(200, `POST /v1/users/boss {"password":true}`).Field("secret")
		logInToConsole(guest, "boss", password).Browse(410, added.Address())
		time.Sleep(time.Hour)
		other.Browse(410, search.Address())
	})
}

func TestResponseToAFormBelongsToItsLogin(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root, guest := RootOf(s), UserAt(t, s.HTTPAddr.String())
		root.Add("boss", "admin", false)
		password := root.Add("duty", "admin", false)
		first, second := logInToConsole(guest, "duty", password), logInToConsole(guest, "duty", password)
		added := first.Browse(200, "/users/new", "name", "li", "role", "admin")
		search := first.Browse(200, "/messages", "q", Phone)
		second.Browse(410, added.Address())
		second.Browse(410, search.Address())
		second.Browse(303, "/logout", "", "")
		first.Browse(200, added.Address()).Shows("Done at")

		root.Expect(200, `POST /v1/users/duty {"role":"operate"}`)
		first.Browse(410, search.Address())

		// A new password ends the login without a logout.
		password = root.Expect(200, `POST /v1/users/duty {"role":"admin","password":true}`).Field("secret")
		next := logInToConsole(guest, "duty", password)
		next.Browse(410, added.Address())
	})
}

func TestUnsentFormNeedsAnotherClick(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, guest, boss := startWithAdminLogin(t)
		login := guest.Browse(403, "/pause", "kind", "account", "name", "otp", "reason", "audit")
		login = login.Submit(403, "Log in", "name", "boss", "password", "wrong")
		login.UserClient = boss // as after single sign-on in another tab
		form := boss.Browse(428, login.Submit(303, "Log in").Header.Get("Location"))
		form.Shows("nothing was changed", `name="reason" value="audit"`)
		WantTexts(t, RootOf(s).Expect(200, "GET /v1/brakes").Body, "!otp")
		form.Submit(303, "Submit again")
		WantTexts(t, RootOf(s).Expect(200, "GET /v1/brakes").Body, "otp", "audit")

		for _, target := range []string{"/logout", "/accounts/otp/texts/upload", "/v1/pause", "%"} {
			boss.Browse(400, boss.Browse(303, "/login", "unsent_to", target).Header.Get("Location"))
		}
	})
}

func TestRefusedUploadKeepsItsFields(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		c := UserAt(t, StartSystem(t).HTTPAddr.String())
		c.Upload(400, "a file", "texts", "pasted <i>", "column", "B", "sheet", "March").Shows("pasted &lt;i&gt;</textarea>", `value="B"`, `value="March"`)
	})
}

func TestLogoutNeedsNoQuorum(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		three := StartThree(t)
		s := three.AwaitLeader()
		guest := UserAt(t, s.HTTPAddr.String())
		boss := logInToConsole(guest, "boss", RootOf(s).Add("boss", "admin", false))
		for _, other := range three.Nodes {
			if other != s {
				other.Stop()
			}
		}
		Want(t, "cookie", boss.Browse(303, "/logout", "", "").LeadsTo("/login?unrevoked"), adminapi.CookieName+"=")
		guest.Browse(200, "/login?unrevoked").Shows("logged out in this browser")
	})
}
