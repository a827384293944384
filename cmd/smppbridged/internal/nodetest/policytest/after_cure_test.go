package policytest

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

const (
	forbidsNewSign = `POST /v1/accounts/otp/settings {"settings":{"rate":"","daily_quota":"","signatures":"` + oldSign + `"}}`
	allowsNewSign  = `POST /v1/accounts/otp/settings {"settings":{"signatures":""}}`
	signedAlarm    = "【" + newSign + "】" + plainAlarm
	allowButton    = "/signatures/add?"
	unknownText    = "明日停水，请提前储水。"
)

// outwaitCaches waits until no page shows what viewers have shared before.
func outwaitCaches(t *testing.T) { Wait(t, t.Context(), 11*time.Second) }

func TestAllowedSignatureIsNotOfferedAgain(t *testing.T) {
	for name, submit := range map[string]func(*testing.T, *Client){
		"beside another refusal": func(t *testing.T, c *Client) {
			c.Submit(Phone, signedAlarm)
			c.Submit(Phone, unknownText)
		},
		"after a burst": func(t *testing.T, c *Client) {
			for i := range 200 {
				c.Submit(keptPhone(i), signedAlarm)
			}
		},
		"of concatenated messages": func(t *testing.T, c *Client) {
			for i := range 30 {
				submitLong(c, keptPhone(i), signedAlarm)
				Wait(t, t.Context(), 10*time.Second)
			}
		},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s, user := startTemplateWork(t)
			user.Expect(200, forbidsNewSign)
			submit(t, s.Bind("otp", smpp.Transmitter))
			outwaitCaches(t)
			user.Browse(200, "/accounts/otp").Shows(allowButton)

			user.Expect(200, allowsNewSign)
			outwaitCaches(t)
			for _, path := range []string{"/", "/accounts", "/accounts/otp"} {
				page := user.Browse(200, path)
				page.Shows("!"+allowButton, "!signature not allowed")
				if name != "beside another refusal" {
					page.Shows("!Add the templates", "!template missing")
				}
			}
		})
	}
}

func TestHeadlineLeavesOutCuredRefusals(t *testing.T) {
	for name, later := range map[string]struct{ phone, text string }{
		"another reason":  {"12345", plainAlarm},
		"the same reason": {Phone, unknownText},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s, user := startTemplateWork(t)
			user.Expect(200, forbidsNewSign)
			c := s.Bind("otp", smpp.Transmitter)
			for i := range 80 { // Among these, three refusals raise no problem.
				c.MustSubmit(keptPhone(i), plainAlarm)
			}
			c.Submit(keptPhone(1), signedAlarm)
			c.Submit(keptPhone(2), signedAlarm)
			outwaitCaches(t)
			user.Browse(200, "/").Shows("2 submits that were refused")

			user.Expect(200, allowsNewSign)
			c.Submit(later.phone, later.text)
			outwaitCaches(t)
			user.Browse(200, "/").Shows("1 submit that was refused")
		})
	}
}

func TestAddedTemplateLeavesAButtonForTheOthers(t *testing.T) {
	const further = "Check for further missing templates"
	for other, want := range map[string][]string{
		unknownText:  {further, "/accounts/otp/texts?", "!Add the templates", "!template missing"},
		shippedOrder: {"Add the templates", "template missing", "!" + further}, // Its record names an approved template.
	} {
		InFakeTime(t, func(t *testing.T) {
			s, user := startTemplateWork(t)
			user.Expect(200, "POST /v1/templates/SMS_7/remove {}", "POST /v1/catalog/refresh")
			c := s.Bind("otp", smpp.Transmitter)
			c.Submit(keptPhone(1), plainAlarm)
			c.Submit(keptPhone(2), other)
			outwaitCaches(t)
			user.Expect(200, `POST /v1/templates {"template":"SMS_7","accounts":["otp"]}`)
			outwaitCaches(t)
			user.Browse(200, "/accounts/otp").Shows(want...)

			c.Submit(keptPhone(3), unknownText)
			outwaitCaches(t)
			user.Browse(200, "/accounts/otp").Shows("Add the templates", "template missing", "!"+further)
		})
	}
}

func TestFailedMessageNamesTheSignatureThatWasSent(t *testing.T) {
	replaceButton := func(sign string) string { return "/signatures/replace?signature=" + url.QueryEscape(sign) }
	for name, fault := range map[string]aliyunsim.Fault{
		"by the carrier":  {Kind: aliyunsim.FaultReportFail, Code: "PORT_NOT_REGISTERED"},
		"by the provider": {Kind: aliyunsim.FaultBusiness, Action: "SendSms", Code: "isv.SMS_SIGNATURE_ILLEGAL"},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s := startParcelSite(t)
			s.Fault(fault)
			earlier := s.esme.MustSubmit(keptPhone(1), "您好")
			outwaitCaches(t)
			s.user.Browse(200, "/messages/"+earlier).Shows(replaceButton(oldSign))

			s.user.Expect(200, `POST /v1/brakes {"kind":"account","name":"test"}`)
			waiting := s.esme.MustSubmit(keptPhone(2), "您的包裹已到东门，取件码A1。")
			s.user.Expect(200, replacing(oldSign, newSign), "DELETE /v1/brakes/account/test")
			outwaitCaches(t)
			s.user.Browse(200, "/messages/"+earlier).Shows(oldSign, "!/signatures/replace", "If this is not fixed yet")
			s.user.Browse(200, "/messages/"+waiting).Shows(newSign, replaceButton(newSign), "!"+oldSign)
		})
	}
}

func TestMessageMentionsTheResendThatOverviewOffers(t *testing.T) {
	for _, code := range []string{"IS_CLOSE", "PORT_NOT_REGISTERED"} {
		RunInFakeTime(t, code, func(t *testing.T) {
			s := startParcelSite(t)
			s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: code})
			id := s.esme.MustSubmit(Phone, "您的包裹已到东门，取件码A1。")
			Wait(t, t.Context(), time.Minute)
			page := s.user.Browse(200, "/")
			s.user.Browse(200, "/messages/"+id).Shows("an operator can resend it")

			// The button is older than the second failure.
			s.submit(1)
			Wait(t, t.Context(), time.Minute)
			page.Submit(200, "Count").Shows("Send 2 messages")
		})
	}
}

// The warning lasts a day, and nothing checks whether the signature is still in use.
func TestWarningOfAnUnregisteredSignatureHasACondition(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: "PORT_NOT_REGISTERED"})
		s.submit(3)
		Wait(t, t.Context(), 2*time.Minute)
		s.user.Expect(200, replacing(oldSign, newSign))
		outwaitCaches(t)
		s.user.Browse(200, "/templates").Shows("If this is not fixed yet: Submit the registration")
	})
}

func TestAddedSuccessorIsUndone(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.user.Expect(200, switchParcel)
		s.rollBackTo(2, 200)
		s.user.Expect(200, `POST /v1/templates {"template":"SMS_14"}`)
		s.rollBackTo(4, 200)
		s.user.Expect(404, "GET /v1/templates/SMS_14")
		s.submit(3)
		Want(t, "SMS of the first template", s.wantEachOnce()["SMS_11"], 3)
	})
}

func TestReviewHasOneCountOfWaitingMessages(t *testing.T) {
	for count, want := range map[int][]string{
		1: {"drops 1 waiting message,", "up to 1 waiting message would", "!1 waiting messages"},
		3: {"drops up to 3 waiting messages", "up to 3 waiting messages would"},
	} {
		InFakeTime(t, func(t *testing.T) {
			s := startParcelSite(t)
			s.user.Expect(200, `POST /v1/brakes {"kind":"account","name":"test"}`)
			for range count {
				s.call("SMS_11", "place", "pick")
			}
			form := []string{"step", "review", "base", "2", "document", strings.Replace(s.policy, "SMS_11", "SMS_10", 1)}
			s.user.Browse(200, "/policy/edit", form...).Shows(want...)
			s.user.With("Accept-Language", "zh").Browse(200, "/policy/edit", form...).Shows(fmt.Sprintf("最多 %d 条等待中的短信", count), "!waiting message")
		})
	}
}

func TestProblemOfARemovedTemplateLeadsToAPage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.callAndFail(12, "isv.SMS_TEMPLATE_ILLEGAL")
		AwaitProblem(s.System, "TemplateBlocked", "SMS_11")
		s.user.Expect(200, "POST /v1"+parcelRemoval+" {}")
		outwaitCaches(t)
		s.user.Browse(200, "/").Shows(`href="/templates/SMS_11"`)
		s.user.Browse(200, "/templates/SMS_11").Shows("The template SMS_11 is removed")
		s.user.Browse(404, "/templates/SMS_99")
	})
}

// The client names the replaced code. The operator adds it again with another text, and undoes that at once.
func TestUndoSaysThatItDropsAFormerCode(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.user.Expect(200, switchParcel)
		Want(t, "status after the replacement", s.call("SMS_11", "place", "pick"), smpp.StatusOK)
		outwaitCaches(t)
		s.user.Expect(200, `POST /v1/templates {"template":"SMS_11","client_text":"包裹已到${place}，取件码${pick}。"}`)

		WantTexts(t, s.rollBackTo(3, 200), "a submit that names the code SMS_11 will be refused")
		Want(t, "accepted after the undo", s.call("SMS_11", "place", "pick") == smpp.StatusOK, false)
		s.rollBackTo(3, 200) // as the warning advises
		Want(t, "status after the second rollback", s.call("SMS_11", "place", "pick"), smpp.StatusOK)
		Want(t, "SMS of the successor", s.wantEachOnce()["SMS_14"], 2)
	})
}

// Both have err 031, but kept texts have their own review.
func TestButtonOfARejectedTemplateLeavesOutLaterKeptTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		c := s.Bind("otp", smpp.Transmitter)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.SMS_TEMPLATE_ILLEGAL"})
		c.MustSubmit(keptPhone(1), plainAlarm)
		c.MustSubmit(keptPhone(2), plainAlarm)
		Wait(t, t.Context(), 10*time.Minute)
		s.Fault()
		user.Expect(200, "POST /v1/templates/SMS_5/remove {}")
		submitLong(c, keptPhone(3), "王伟您好，欢迎入职。")
		outwaitCaches(t)
		user.Expect(200, `POST /v1/templates {"template":"SMS_6","accounts":["otp"]}`)
		outwaitCaches(t)
		page := user.Browse(200, "/")
		page.Shows("2 messages failed")
		page.Submit(200, "Count").Shows("Send 2 messages")
	})
}
