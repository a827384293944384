package policytest

import (
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

var tickOfText = regexp.MustCompile(`name="tick" value="(\w+)"`)

func TestNoticesAreDiscardedOneByOne(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		keepUnmatched(s)
		c := UserAt(t, s.HTTPAddr.String())
		esme := s.Bind("otp", smpp.Transmitter)
		stale, urgent := ShippedText(1), ShippedText(2)
		for i, text := range []string{stale, stale, stale, stale, urgent, urgent, urgent} {
			esme.MustSubmit(keptPhone(i), text)
		}
		page := c.Browse(200, keptPage)
		page.ShowsBefore(urgent, stale)
		Want(t, "pieces of advice", strings.Count(page.HTML, "Submit a template"), 1)
		read := page.Submit(200, "Show texts")
		read.Shows("4 identical messages", "Discard all 4…", keptPhone(0), keptPhone(6))
		Want(t, "copies of the notice", strings.Count(read.HTML, stale), 1)

		added := addShippedTemplate(c)
		added.Shows(stale, urgent, "4 identical messages", "3 identical messages")
		page.Submit(200, "Discard 4").Shows("4 kept messages were discarded", "!"+stale)
		added.Submit(200, "Send 7").Shows("3 kept messages are queued")
		WantSMS(s, 3)
		Want(t, "SMS with the stale notice", s.SMSCount(keptPhone(0)), 0)
	})
}

func TestAdminTicksSingleTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		keepUnmatched(s)
		c := UserAt(t, s.HTTPAddr.String())
		esme := s.Bind("otp", smpp.Transmitter)
		var ids []string
		for i, text := range []string{emergency, ShippedText(1), ShippedText(2), ShippedText(3)} {
			ids = append(ids, esme.MustSubmit(keptPhone(i), text))
		}
		addShippedTemplate(c)
		read := c.Browse(200, keptPage).Submit(200, "Show texts")
		Want(t, "boxes", len(tickOfText.FindAllString(read.HTML, -1)), 4)
		const ticked = keptPage + "/ticked"
		c.Browse(200, ticked, "", "").Shows("Select at least one", "!Discard 4")
		c.Browse(400, ticked, "tick", "all")
		c.Browse(200, ticked, "tick", "00000000ff").Shows("no longer stored", "!Discard")

		two := c.Browse(200, ticked, "tick", ids[2], "tick", ids[0])
		two.Shows("滨江路", ShippedText(2), "Messages: 1.", "Discard 2 messages", "!"+ShippedText(1), "!"+keptPhone(3))
		two.Submit(200, "Send these messages").Shows("1 kept message is queued", `data-unsent="3"`)
		two.Submit(200, "Discard 2").Shows("1 kept message was discarded", `data-unsent="2"`)
		c.Browse(200, ticked, "tick", ids[0]).Shows("Discarded", "!Discard…", "!Send these")
		WantSMS(s, 1)
		Want(t, "SMS of the ticked text", s.SMSCount(keptPhone(2)), 1)

		_, operator := s.AddStaff()
		operator.Browse(403, ticked, "tick", ids[1])
	})
}

func TestButtonSendsOnlyTheEntriesThatItShowed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		keepUnmatched(s)
		esme := s.Bind("otp", smpp.Transmitter)
		for _, phone := range []string{"13700000000", keptPhone(1), keptPhone(2), keptPhone(3)} {
			esme.MustSubmit(phone, ShippedText(1))
		}
		_, operator := s.AddStaff()
		operator.Expect(200, `POST /v1/brakes {"kind":"prefix","name":"otp:+86137","mode":"refuse"}`)
		added := addShippedTemplate(operator)
		added.Shows(`data-count="3"`, "Hidden wording", "!"+ShippedText(1))
		operator.Expect(200, "DELETE /v1/brakes/prefix/otp:+86137")
		added.Submit(200, "Send 3").Shows("3 kept messages are queued", `data-unsent="1" data-matching="1"`)
	})
}

func TestNoLinkAroundKeptTextsIsForbidden(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		keepUnmatched(s)
		esme := s.Bind("otp", smpp.Transmitter)
		var id string
		for i := range 12 {
			id = esme.MustSubmit(keptPhone(i), ShippedText(i))
		}
		AwaitProblem(s, "TextsUnsent", "otp")
		guest := UserAt(t, s.HTTPAddr.String())
		RootOf(s).Expect(200, `POST /v1/accounts/otp/password {"step":"begin"}`) // The session now has an old password.
		viewer, operator := s.AddStaff()
		token := RootOf(s).Expect(200, `POST /v1/users {"name":"l","role":"operate","token":true,"accounts":["otp"]}`).Field("secret")
		links := regexp.MustCompile(`<a [^>]*href="(/[^"#]*)`)
		for name, user := range map[string]UserClient{"viewer": viewer, "operator": operator, "limited operator": guest.As(token)} {
			pages := []string{"/", "/accounts", "/accounts/otp", "/messages/" + id}
			if name == "operator" {
				pages = append(pages, keptPage, "/accounts/otp/texts")
			}
			tried := map[string]bool{}
			for _, page := range pages {
				for _, link := range links.FindAllStringSubmatch(user.Browse(200, page).HTML, -1) {
					target := html.UnescapeString(link[1])
					if !tried[target] && user.Try("GET "+target).Code == http.StatusForbidden {
						t.Errorf("%s: %s links to %s, which is forbidden", name, page, target)
					}
					tried[target] = true
				}
			}
		}
	})
}
