package admintest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/journal"
	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

const (
	holdTest       = `POST /v1/brakes {"kind":"account","name":"test","mode":"hold"}`
	resumeTest     = "DELETE /v1/brakes/account/test"
	templateResend = "/templates/SMS_100000003/resend"
)

// updated returns the page from which a result updates itself.
func updated(result BrowsedPage) BrowsedPage {
	return result.Browse(200, result.Submatch(`data-current="(.*?)"`))
}

func awaitFinal(s *System, count uint64) {
	s.T.Helper()
	s.Eventually("the messages are final", func() bool { return s.Store.Figures().Messages[store.StateFinal] == count })
}

func TestResultOfAResendSaysHowItEnded(t *testing.T) {
	counts := map[string]func(UserClient) BrowsedPage{
		"search":   func(c UserClient) BrowsedPage { return c.Browse(200, "/messages/resend", "state", "failed") },
		"template": func(c UserClient) BrowsedPage { return c.Browse(200, templateResend) },
	}
	for name, count := range counts {
		for fails, want := range map[bool][]string{
			false: {"verdict ok", "3 messages were sent again", "Sent: 3, of which delivered: 3. Failed again: 0. Still waiting: 0."},
			true:  {"verdict bad", "3 resent messages have failed again", "Sent: 0, of which delivered: 0. Failed again: 3. Still waiting: 0."},
		} {
			RunInFakeTime(t, fmt.Sprint(name, " fails=", fails), func(t *testing.T) {
				s := StartSystem(t)
				c, root := s.Bind("test", smpp.Transceiver), RootOf(s)
				failOnePerPhone(s, c, 3)
				root.Expect(200, holdTest)
				result := count(root).Submit(200, "Send 3 messages", "confirm", "3")
				result.Shows("Still waiting: 3.")
				updated(result).Shows("The resend is in progress", "Still waiting: 3.", "Stop the resend", "data-refresh")

				if fails {
					rejectNext(s, 10)
				}
				root.Expect(200, resumeTest)
				awaitFinal(s, 6)
				c.Receipt(c.MustSubmit(Phone, "no copy"))
				ended := updated(result)
				ended.Shows(append(want, "!data-refresh", "!Stop the resend")...)
				root.Browse(200, ended.Submatch(`href="([^"]*)">List the resent`)).Shows("<h1>3 messages", "one resend")
			})
		}
	}
}

func TestNumbersSelectOnlyTheirMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		failOnePerPhone(s, s.Bind("test", smpp.Transceiver), 5)
		most := strings.Repeat("1-1,", journal.MaxNumberRanges-1) + "2-3"
		for numbers, want := range map[string]int64{"1-2,5-5": 3, "4-99": 2, "3-2": 0, most: 3} {
			Want(t, numbers, decodeAnswer[journal.Counts](RootOf(s), `POST /v1/messages/count {"numbers":"`+numbers+`"}`).Total.Accepted, want)
		}
		for _, numbers := range []string{"1", "1-", "a-b", "1-2,", most + ",4-4"} {
			RootOf(s).Expect(400, `POST /v1/messages/count {"numbers":"`+numbers+`"}`)
		}
		queued := decodeAnswer[adminapi.Again](RootOf(s), `POST /v1/messages/resend {"state":"failed"}`).Queued
		Want(t, "ranges of the copies", fmt.Sprintf("%d", queued), "[[6 10]]")
		RootOf(s).Browse(404, "/messages/copies?numbers=70-80")
	})
}

func TestOutdatedStopSparesANewerResend(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		phones, ids := failOnePerPhone(s, s.Bind("test", smpp.Transceiver), 2)
		root.Expect(200, holdTest)
		outdated := root.Browse(200, "/messages/"+ids[0]).Submit(200, "Send 1 message")
		time.Sleep(time.Millisecond)
		newer := root.Browse(200, "/messages/"+ids[1]).Submit(200, "Send 1 message")
		outdated.Submit(303, "Stop the resend", "confirm", "1").LeadsTo("/accounts/test?cancelled=1")
		updated(outdated).Shows("The resend has ended", "Cancelled: 1.")
		updated(newer).Shows("Still waiting: 1.")

		root.Expect(200, resumeTest)
		awaitFinal(s, 4)
		Want(t, "SMS of both resends", fmt.Sprint(s.SMSCount(phones[0]), s.SMSCount(phones[1])), "0 1")
	})
}

func withSlowCommits(o *node.Options) {
	adjust := o.Host.Cluster
	o.Host.Cluster = func(cfg *cluster.Config) {
		adjust(cfg)
		cfg.SyncDelay = 20 * time.Millisecond
	}
}

func TestStopCoversWhatItsResendWasStillQueueing(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const count = accept.MaxDrafts + 1
		s := StartSystem(t, withSlowCommits)
		root := RootOf(s)
		failOnePerPhone(s, s.Bind("test", smpp.Transceiver), count)
		root.Expect(200, holdTest)

		var resend sync.WaitGroup
		resend.Go(func() { root.Expect(200, `POST /v1/messages/resend {"state":"failed"}`) })
		for i := 0; i < 10_000 && len(s.Store.DueAccounts(store.ActionCopy)) == 0; i++ {
			time.Sleep(time.Millisecond)
		}
		early := root.Browse(200, "/accounts/test")
		resend.Wait()

		early.Shows(fmt.Sprint(accept.MaxDrafts, " resent messages wait"))
		early.Submit(303, "Stop the resend", "confirm", fmt.Sprint(accept.MaxDrafts)).LeadsTo(fmt.Sprint("/accounts/test?cancelled=", count))
	})
}

func TestMessageIsResentFromItsPage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		phones, ids := failOnePerPhone(s, s.Bind("test", smpp.Transceiver), 2)
		viewer, operator := s.AddStaff()
		viewer.Browse(200, "/messages/"+ids[0]).Shows("!Send 1 message")

		page := operator.Browse(200, "/messages/"+ids[0])
		page.Shows(`!type="text" name="confirm"`)
		page.ShowsBefore("Send 1 message", `class="act menu"`)
		rejectNext(s, 1)
		page.Submit(200, "Send 1 message").Shows("1 message is queued")
		page.Submit(200, "Send 1 message").Shows("0 messages are queued")
		awaitFinal(s, 3)

		original := operator.Browse(200, "/messages/"+ids[0])
		original.Shows("!Send 1 message")
		operator.Browse(200, original.Submatch(`href="([^"]*)">Open the copy`)).Submit(200, "Send 1 message")
		awaitFinal(s, 4)
		Want(t, "SMS to both phones", fmt.Sprint(s.SMSCount(phones[0]), s.SMSCount(phones[1])), "1 0")
	})
}

func TestResendSendsNoMoreThanConfirmed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		phones, _ := failOnePerPhone(s, s.Bind("test", smpp.Transceiver), 2)
		root.Expect(200, `POST /v1/blocklist {"add":["`+phones[0]+`"]}`)
		pages := []BrowsedPage{root.Browse(200, templateResend), root.Browse(200, "/messages/resend", "state", "failed")}
		root.Expect(200, `POST /v1/blocklist {"remove":["`+phones[0]+`"]}`)
		for _, outdated := range pages {
			outdated.Submit(409, "Send 1 message", "confirm", "1").Shows("2 failed messages can be resent")
		}
	})
}

func TestTemplateResendKeepsItsInput(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, root := s.Bind("test", smpp.Transceiver), RootOf(s)
		phones, _ := failOnePerPhone(s, c, 2)
		c.Receipt(c.MustSubmit(phones[0], "moved"))
		follow := func(p BrowsedPage, label string) BrowsedPage {
			return root.Browse(200, p.Submatch(`href="([^"]*)"[^>]*>`+label))
		}
		const ticked = `name="skip_followed" value="1" checked`

		skipping := follow(root.Browse(200, templateResend+"?since=20s&err=033"), "☐ Skip messages")
		skipping.Shows("Send 1 message", `!type="checkbox"`)
		follow(skipping, "Change the selection").Shows(`value="20s"`, `value="033"`, ticked, "!Send 1 message")
		root.Browse(400, templateResend+"?since=half+past&skip_followed=1").Shows(`id="fault"`, `value="half past"`, ticked)

		time.Sleep(30 * time.Second) // The confirmation has the period that was counted.
		skipping.Submit(200, "Send 1 message", "confirm", "1").Shows("1 message is queued", `!name="since"`)
	})
}

func TestPreviewOfATestSaysThatNothingIsSent(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		preview := RootOf(s).Browse(200, "/test", "account", "otp", "template", "SMS_100000001", "phone", Phone, "var.code", "1234")
		preview.Shows("nothing is sent yet", `!type="tel"`)
		preview.Submit(200, "Change the values").Shows(`type="tel" name="phone" value="`+Phone, "!Send to")
		Want(t, "messages", s.Store.Figures().Messages, store.Figures{}.Messages)
	})
}
