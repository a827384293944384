package policytest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// problemsNamed returns the open problems of an alert.
func problemsNamed(s *System, name string) []adminapi.Problem {
	list := Decoded[adminapi.Problems](s, "/v1/problems").Problems
	return slices.DeleteFunc(list, func(p adminapi.Problem) bool { return p.Name != "Smppbridge"+name })
}

func postsAsUsual(o *node.Options) { o.NotifyEvery = 0 }

func TestCuredRefusalIsNoProblem(t *testing.T) {
	for name, tt := range map[string]struct{ text, cause, cure string }{
		"limit":     {"您好", `"daily_quota":"1"`, `"daily_quota":"1000"`},
		"template":  {"您的包裹已到东门，取件码A1。", `"templates":"SMS_100000001"`, `"templates":""`},
		"signature": {"【" + newSign + "】您好", `"signatures":"` + oldSign + `"`, `"signatures":""`},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			var group ChatGroup
			s := startParcelSite(t, group.Connect(t), postsAsUsual)
			set := func(setting string, wait time.Duration) {
				s.set(setting)
				Wait(t, t.Context(), wait)
			}
			set(tt.cause, 0)
			s.offer(tt.text)
			set(`"binds":"4"`, 3*time.Minute)
			Want(t, "problems after another change", len(problemsNamed(s.System, "AccountRefused")), 1)
			s.user.Browse(200, "/accounts/test").Shows("verdict bad")

			set(tt.cure, 35*time.Second)
			s.user.Browse(200, "/accounts/test").Shows("verdict ok", "no longer has their cause")
			Want(t, "all-clears", len(group.With("恢复】")), 1)
			for _, wait := range []time.Duration{0, 11 * time.Minute} {
				Wait(t, t.Context(), wait)
				Want(t, "problems after the cure", len(Decoded[adminapi.Problems](s.System, "/v1/problems").Problems), 0)
			}
			Want(t, "recovered problems", len(Decoded[adminapi.Problems](s.System, "/v1/problems").Recovered), 0)
		})
	}
}

// set changes settings of the account "test".
func (s *parcelSite) set(settings string) {
	s.user.Expect(200, `POST /v1/accounts/test/settings {"settings":{`+settings+`}}`)
}

// offer submits a text for twelve phones, whatever the responses.
func (s *parcelSite) offer(text string) {
	for i := range 12 {
		s.esme.Submit(keptPhone(i), text, func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 })
		Wait(s.T, s.T.Context(), time.Second)
	}
}

func TestNewDayCuresNoRefusal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		year, month, day := time.Now().In(configs.ChinaTime).Date()
		Wait(t, t.Context(), time.Until(time.Date(year, month, day, 23, 56, 0, 0, configs.ChinaTime)))
		s := startParcelSite(t)
		s.set(`"daily_quota":"1"`)
		s.offer("您好")
		s.set(`"binds":"4"`)
		Wait(t, t.Context(), 5*time.Minute)
		Want(t, "problems with the same quota", len(problemsNamed(s.System, "AccountRefused")), 1)
		s.set(`"daily_quota":"0"`)
		Want(t, "problems without a quota", len(problemsNamed(s.System, "AccountRefused")), 0)
	})
}

func TestCureOfALaterRefusalLeavesTheProblem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.set(`"templates":"SMS_100000001"`)
		s.offer("您好")
		Wait(t, t.Context(), 3*time.Minute)
		s.HangUp()
		Wait(t, t.Context(), 61*time.Minute)
		s.Bind("test", smpp.Transmitter).Submit(Phone, "您的包裹已到东门，取件码A1。")
		Wait(t, t.Context(), 5*time.Second)
		s.set(`"templates":"SMS_100000001,SMS_11"`)
		Want(t, "problems", len(problemsNamed(s.System, "AccountRefused")), 1)
	})
}

func TestVerdictNamesFrequentFailures(t *testing.T) {
	for code, failures := range map[string]int{"isv.TEMPLATE_PARAMS_ILLEGAL": 1, "isv.MOBILE_NUMBER_ILLEGAL": 6} {
		RunInFakeTime(t, code, func(t *testing.T) {
			s := startParcelSite(t)
			for i := range 12 {
				if i%2 == 0 && i < 2*failures {
					s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Action: "SendSms", Code: code, Count: 1})
				}
				s.call("SMS_11", "place", "pick")
				Wait(t, t.Context(), 10*time.Second)
			}
			Wait(t, t.Context(), time.Minute)
			s.user.Browse(200, "/templates/SMS_11").Shows("!verdict ok", fmt.Sprint(failures, " failed with err"))
			s.user.Browse(200, "/accounts/test").Shows("!verdict ok")
		})
	}
}

func TestRejectedSignatureIsOneProblem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group ChatGroup
		s := startParcelSite(t, group.Connect(t), postsAsUsual)
		send := func(text string) {
			s.esme.MustSubmit(keptPhone(s.count), text)
			s.count++
			Wait(t, t.Context(), 15*time.Second)
		}
		reject := func(sign string) {
			setSignature(s.System, aliyunsim.Audit{Sign: sign, Status: aliyunsim.StatusPass, RejectWith: "isv.SIGN_STATE_ILLEGAL"})
		}
		reject(oldSign)
		send("您的包裹已到东门，取件码A1。")
		send("您好")
		blocked := problemsNamed(s.System, "TemplateBlocked")
		Want(t, "problems", len(blocked), 1)
		Want(t, "templates", fmt.Sprint(blocked[0].Templates), "[SMS_100000003 SMS_11]")
		Want(t, "posts", len(group.With("签名")), 1)
		for _, page := range []string{"/", "/templates/SMS_11", "/templates/SMS_100000003"} {
			s.user.Browse(200, page).Shows("【" + oldSign + "】 in messages of 2 templates")
		}

		// The waiting message was accepted with the old name, but it is the replacement that fails.
		s.user.Expect(200, `POST /v1/brakes {"kind":"account","name":"test"}`)
		send("再见")
		s.user.Expect(200, replacing(oldSign, newSign))
		Want(t, "problems after the replacement", len(problemsNamed(s.System, "TemplateBlocked")), 0)
		reject(newSign)
		s.user.Expect(200, "DELETE /v1/brakes/account/test")
		Wait(t, t.Context(), 15*time.Second)
		SetBinds(s.System, "test", 4)
		Want(t, "problems of the rejected replacement", len(problemsNamed(s.System, "TemplateBlocked")), 1)
	})
}

func TestDeliveriesBeforeARestartEndAProblem(t *testing.T) {
	for alert, code := range map[string]string{"TemplateBlocked": "isv.SMS_TEMPLATE_ILLEGAL", "MessagesFail": "isv.TEMPLATE_PARAMS_ILLEGAL"} {
		RunInFakeTime(t, alert, func(t *testing.T) {
			s := startParcelSite(t)
			restart := func() {
				s.HangUp()
				s.Restart()
				Wait(t, t.Context(), time.Minute)
			}
			s.submit(3) // Earlier deliveries prove nothing.
			Wait(t, t.Context(), time.Minute)
			s.callAndFail(12, code)
			Wait(t, t.Context(), 4*time.Minute)
			restart()
			Want(t, "problems without a delivery", len(problemsNamed(s.System, alert)), 1)

			Want(t, "copies", ResendFailed(s.System), 12)
			Wait(t, t.Context(), 200*time.Millisecond) // The calls are made, but no report has come.
			restart()
			s.wantEachOnce()
			Want(t, "problems after the deliveries", len(problemsNamed(s.System, alert)), 0)
		})
	}
}

// callAndFail makes calls that Alibaba Cloud rejects with a code.
func (s *parcelSite) callAndFail(count int, code string) {
	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Action: "SendSms", Code: code, Count: count})
	for range count {
		s.call("SMS_11", "place", "pick")
		Wait(s.T, s.T.Context(), time.Second)
	}
}

func TestRestartEndsNoProblemWithoutProof(t *testing.T) {
	for name, tt := range map[string]struct {
		alert   string
		history func(*parcelSite)
	}{
		"deliveries after an older failure": {"MessagesFail", func(s *parcelSite) {
			s.callAndFail(1, "isv.TEMPLATE_PARAMS_ILLEGAL")
			s.submit(20)
			Wait(s.T, s.T.Context(), 2*time.Minute)
			s.callAndFail(12, "isv.MOBILE_NUMBER_ILLEGAL")
		}},
		"too few deliveries": {"MessagesFail", func(s *parcelSite) {
			s.callAndFail(12, "isv.TEMPLATE_PARAMS_ILLEGAL")
			Wait(s.T, s.T.Context(), 4*time.Minute)
			s.submit(2)
		}},
		"dry runs": {"TemplateBlocked", func(s *parcelSite) {
			s.callAndFail(3, "isv.SMS_TEMPLATE_ILLEGAL")
			Wait(s.T, s.T.Context(), 2*time.Minute)
			s.set(`"dry_run":"true"`)
			s.submit(3)
		}},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s := startParcelSite(t)
			tt.history(s)
			Wait(t, t.Context(), 4*time.Minute)
			Want(t, "problems before the restart", len(problemsNamed(s.System, tt.alert)), 1)
			s.HangUp()
			s.Restart()
			Wait(t, t.Context(), time.Minute)
			Want(t, "problems after the restart", len(problemsNamed(s.System, tt.alert)), 1)
		})
	}
}

func TestLimitedUserCountsNoOtherTemplates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		setSignature(s.System, aliyunsim.Audit{Sign: oldSign, Status: aliyunsim.StatusPass, RejectWith: "isv.SIGN_STATE_ILLEGAL"})
		s.esme.MustSubmit(keptPhone(0), "您好")
		Wait(t, t.Context(), 15*time.Second)
		s.esme.MustSubmit(keptPhone(1), "您的包裹已到东门，取件码A1。")
		Wait(t, t.Context(), 15*time.Second)
		s.set(`"templates":"SMS_11"`)
		WantTexts(t, s.user.Expect(200, "GET /v1/problems").Body, "2 templates")

		root := s.user.As(s.user.Expect(200, `POST /v1/users {"name":"root","role":"admin","token":true}`).Field("secret"))
		secret := root.Expect(200, `POST /v1/users {"name":"li","role":"view","token":true,"accounts":["test"]}`).Field("secret")
		WantTexts(t, s.user.As(secret).Expect(200, "GET /v1/problems").Body, "TemplateBlocked", "SMS_11", "!SMS_100000003", "!2 templates")
	})
}
