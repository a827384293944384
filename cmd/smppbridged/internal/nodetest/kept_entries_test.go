package nodetest

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"smppbridge/smpp"
)

var tickOfText = regexp.MustCompile(`name="tick" value="(\w+)"`)

func TestNoticesAreDiscardedOneByOne(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.keepUnmatched()
		c := userAt(t, s.HTTPAddr.String())
		esme := s.Bind("otp", smpp.Transmitter)
		stale, urgent := shippedText(1), shippedText(2)
		for i, text := range []string{stale, stale, stale, stale, urgent, urgent, urgent} {
			esme.MustSubmit(keptPhone(i), text)
		}
		page := c.browse(200, keptPage)
		Want(t, "the newer notice is first", strings.Index(page.html, urgent) < strings.Index(page.html, stale), true)
		Want(t, "pieces of advice", strings.Count(page.html, "Submit a template"), 1)
		read := page.submit(200, "Show texts")
		read.shows("4 identical messages", "Discard all 4…", keptPhone(0), keptPhone(6))
		Want(t, "copies of the notice", strings.Count(read.html, stale), 1)

		added := addShippedTemplate(c)
		added.shows(stale, urgent, "4 identical messages", "3 identical messages")
		page.submit(200, "Discard 4").shows("4 kept messages were discarded", "!"+stale)
		added.submit(200, "Send 7").shows("3 kept messages are queued")
		wantSMS(s, 3)
		Want(t, "SMS with the stale notice", s.SMSCount(keptPhone(0)), 0)
	})
}

func TestAdminTicksSingleTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.keepUnmatched()
		c := userAt(t, s.HTTPAddr.String())
		esme := s.Bind("otp", smpp.Transmitter)
		var ids []string
		for i, text := range []string{emergency, shippedText(1), shippedText(2), shippedText(3)} {
			ids = append(ids, esme.MustSubmit(keptPhone(i), text))
		}
		addShippedTemplate(c)
		read := c.browse(200, keptPage).submit(200, "Show texts")
		Want(t, "boxes", len(tickOfText.FindAllString(read.html, -1)), 4)
		const ticked = keptPage + "/ticked"
		c.browse(200, ticked, "", "").shows("Select at least one", "!Discard 4")
		c.browse(400, ticked, "tick", "all")
		c.browse(200, ticked, "tick", "00000000ff").shows("no longer stored", "!Discard")

		two := c.browse(200, ticked, "tick", ids[2], "tick", ids[0])
		two.shows("滨江路", shippedText(2), "Messages: 1.", "Discard 2 messages", "!"+shippedText(1), "!"+keptPhone(3))
		two.submit(200, "Send these messages").shows("1 kept message is queued", `data-unsent="3"`)
		two.submit(200, "Discard 2").shows("1 kept message was discarded", `data-unsent="2"`)
		c.browse(200, ticked, "tick", ids[0]).shows("Discarded", "!Discard…", "!Send these")
		wantSMS(s, 1)
		Want(t, "SMS of the ticked text", s.SMSCount(keptPhone(2)), 1)

		_, operator := s.addStaff()
		operator.browse(403, ticked, "tick", ids[1])
	})
}

func TestButtonSendsOnlyTheEntriesThatItShowed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.keepUnmatched()
		esme := s.Bind("otp", smpp.Transmitter)
		for _, phone := range []string{"13700000000", keptPhone(1), keptPhone(2), keptPhone(3)} {
			esme.MustSubmit(phone, shippedText(1))
		}
		_, operator := s.addStaff()
		operator.expect(200, `POST /v1/brakes {"kind":"prefix","name":"otp:+86137","mode":"refuse"}`)
		added := addShippedTemplate(operator)
		added.shows(`data-count="3"`, "Hidden wording", "!"+shippedText(1))
		operator.expect(200, "DELETE /v1/brakes/prefix/otp:+86137")
		added.submit(200, "Send 3").shows("3 kept messages are queued", `data-unsent="1" data-matching="1"`)
	})
}

func TestNoLinkAroundKeptTextsIsForbidden(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.keepUnmatched()
		esme := s.Bind("otp", smpp.Transmitter)
		var id string
		for i := range 12 {
			id = esme.MustSubmit(keptPhone(i), shippedText(i))
		}
		awaitProblem(s, "TextsUnsent", "otp")
		guest := userAt(t, s.HTTPAddr.String())
		rootOf(s).expect(200, `POST /v1/accounts/otp/password {"step":"begin"}`) // The session now has an old password.
		viewer, operator := s.addStaff()
		token := rootOf(s).expect(200, `POST /v1/users {"name":"l","role":"operate","token":true,"accounts":["otp"]}`).field("secret")
		links := regexp.MustCompile(`<a [^>]*href="(/[^"#]*)`)
		for name, user := range map[string]userClient{"viewer": viewer, "operator": operator, "limited operator": guest.as(token)} {
			pages := []string{"/", "/accounts", "/accounts/otp", "/messages/" + id}
			if name == "operator" {
				pages = append(pages, keptPage, "/accounts/otp/texts")
			}
			tried := map[string]bool{}
			for _, page := range pages {
				for _, link := range links.FindAllStringSubmatch(user.browse(200, page).html, -1) {
					target := html.UnescapeString(link[1])
					if !tried[target] && user.try("GET "+target).code == http.StatusForbidden {
						t.Errorf("%s: %s links to %s, which is forbidden", name, page, target)
					}
					tried[target] = true
				}
			}
		}
	})
}
