package nodetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

const (
	welcomeText    = "王伟您好，欢迎入职。"
	welcomeRemoval = "/templates/SMS_5/remove"
	replaceWelcome = "POST /v1" + welcomeRemoval + ` {"use":"SMS_6"}`
	addWelcomeTwin = `POST /v1/templates {"template":"SMS_6","accounts":["otp","slow"]}`
	welcomeTwin    = `{code: SMS_6, class: notice, text: "` + welcomeWording + `"}`
)

func nameWelcome(m *smpp.SubmitSM) {
	m.TLVs = m.TLVs.With(0x1400, "SMS_5").With(0x1401, `{"name":"王伟"}`)
}

func setApproval(s *System, code string, status aliyunsim.Status) {
	audit := aliyunsim.Audit{Account: aliyunsim.DevConfig().Accounts[0].Name, Template: code, Status: status}
	Want(s.T, "error", s.Sim.SetAudit(audit), nil)
	wait(s.T, s.T.Context(), 10*time.Second)
	rootOf(s).expect(200, "POST /v1/catalog/refresh")
	wait(s.T, s.T.Context(), 10*time.Second)
}

// twinPolicy lets every account of notices use SMS_5 and SMS_6, and then replaces pairs of strings.
func twinPolicy(s *System, pairs ...string) adminapi.PolicyRequest {
	twins := "  - " + strings.Replace(welcomeTwin, "SMS_6", "SMS_5", 1) + "\n  - " + welcomeTwin + "\nroutes:"
	doc := strings.NewReplacer("routes:", twins, "[SMS_100000003]", "[]").Replace(string(s.Opts.Policy))
	return adminapi.PolicyRequest{Document: strings.NewReplacer(pairs...).Replace(doc)}
}

func TestWithdrawnTemplateIsReplaced(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		user.expect(200, `POST /v1/accounts/otp/settings {"settings":{"vendor_tlvs":"true","dedupe":"10m"}}`)
		setApproval(s, "SMS_5", aliyunsim.StatusNotPass)
		setApproval(s, "SMS_6", aliyunsim.StatusInit)
		esme := s.Bind("otp", smpp.Transmitter)
		submitEachKind := func(phone int) (id string) {
			submitLong(esme, keptPhone(phone), welcomeText)
			esme.MustSubmit(keptPhone(phone+1), welcomeText)
			return esme.MustSubmit(keptPhone(phone+2), "", nameWelcome)
		}
		id := submitEachKind(0)
		user.browse(200, "/templates/SMS_5").shows("Replace SMS_5…")
		user.browse(200, welcomeRemoval).shows("get it approved again", "!Wait until")

		setApproval(s, "SMS_6", aliyunsim.StatusPass)
		user.browse(200, welcomeRemoval).shows("first add it", "/templates/SMS_6/add?account=otp")
		user.browse(200, "/templates/SMS_6/add?account=otp").submit(200, "Add the template").shows("Replace SMS_5…")
		user.browse(200, welcomeRemoval).shows("these accounts: slow.", "/templates/SMS_6/add")
		user.expect(200, addWelcomeTwin, `POST /v1/brakes {"kind":"template","name":"SMS_5","reason":"in doubt"}`)
		Want(t, "cause without use", user.expect(409, "POST /v1"+welcomeRemoval+" {}").field("cause"), "template_needed")
		user.browse(200, welcomeRemoval+"?use=").shows("Unsent messages may still need")
		form := user.browse(200, welcomeRemoval)
		form.shows("SMS_6 replaces SMS_5", "do not carry over", "SMS_5 is paused", "!will be refused")
		form.submit(200, "Replace the template").shows("SMS_5 is replaced with SMS_6")

		submitEachKind(0) // duplicates
		later := submitEachKind(3)
		wait(t, t.Context(), time.Minute)
		Want(t, "SMS during the pause", len(s.Sim.Ledger()), 0)
		awaitProblem(s, "Braked", "SMS_5")
		wantTexts(t, user.expect(200, "GET /metrics").body, `paused_oldest_seconds{account="otp"}`)
		wantTexts(t, user.expect(200, "GET /v1/messages/"+id).body, "template_paused", "in doubt")
		user.browse(303, "/templates/SMS_5").leadsTo("/templates/SMS_6")
		user.browse(200, "/templates/SMS_6").submit(303, "Resume")
		wantSMS(s, 6)
		for _, sms := range s.Sim.Ledger() {
			Want(t, "template to "+sms.Phone, sms.Template, "SMS_6")
		}
		wantTexts(t, user.expect(200, "GET /v1/messages/"+later+"?explain=true").body, "template_paused", "in doubt")
		wantTexts(t, user.expect(200, "GET /metrics").body, `state="delivered",template="SMS_6"} 6`)
		user.browse(200, "/policy").shows("template remove SMS_5 --use SMS_6")
		preview := `POST /v1/explain {"account":"otp","template":"SMS_5","messages":[{"phone":"` + Phone + `","params":{"name":"王伟"}}]}`
		wantTexts(t, user.expect(200, preview).body, welcomeText)

		setApproval(s, "SMS_5", aliyunsim.StatusPass)
		Want(t, "cause", user.expect(409, `POST /v1/templates {"template":"SMS_5"}`).field("cause"), "former_template")
		wantTexts(t, user.expect(200, "POST /v1/templates/SMS_6/remove {}").body, "name the code SMS_5")
		wantTexts(t, string(s.Store.Policy().Doc), "!SMS_5")
	})
}

func TestResendFollowsAReplacedTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		postPolicy(s, twinPolicy(s, "binds: 5", "vendor_tlvs: true, keep_texts: true"), 200)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 2})
		esme := s.Bind("test", smpp.Transmitter)
		submitLong(esme, keptPhone(0), welcomeText)
		wait(t, t.Context(), 10*time.Second)
		for _, phone := range []int{1, 0} { // The client itself repeats one of the two failed messages.
			esme.MustSubmit(keptPhone(phone), "", nameWelcome)
			wait(t, t.Context(), 10*time.Second)
		}
		user.expect(200, replaceWelcome)
		Want(t, "resent messages", resendFailed(s), 1)
		wantSMS(s, 2)
		Want(t, "template", s.Sim.Ledger()[1].Template, "SMS_6")
	})
}

func TestJournalNamesTheSuccessorThatWasSent(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		user.expect(200, `POST /v1/accounts/otp/settings {"settings":{"keep_texts":"true"}}`, `POST /v1/prices {"prices":{"notice":"0.05"}}`)
		setApproval(s, "SMS_5", aliyunsim.StatusNotPass)
		esme := s.Bind("otp", smpp.Transmitter)
		cancelled := esme.MustSubmit(keptPhone(0), welcomeText)
		user.expect(200, `POST /v1/cancel {"account":"otp"}`)
		failed := esme.MustSubmit(keptPhone(1), welcomeText)
		delivered := esme.MustSubmit(keptPhone(2), welcomeText)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: "MOBILE_NOT_ON_SERVICE", Suffix: keptPhone(1), Count: 1})
		user.expect(200, addWelcomeTwin, replaceWelcome)
		wantSMS(s, 2)
		for id, want := range map[string]string{cancelled: "SMS_5", failed: "SMS_6", delivered: "SMS_6"} {
			Want(t, "template of "+id, decoded[adminapi.Message](s, "/v1/messages/"+id).Template, want)
		}
		Want(t, "templates in the journal", s.JournalColumn("template_code"), "SMS_5,SMS_6,SMS_6")
		Want(t, "priced messages", s.JournalColumn("cost > 0"), "0,1,1")
		user.browse(200, "/templates/SMS_6/resend").shows("1 failed message can")
	})
}

func TestKeptTextKnowsARepeatUnderAFormerTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		postPolicy(s, twinPolicy(s, "system_id: otp,", "system_id: otp, vendor_tlvs: true, keep_unmatched: true,"), 200)
		esme := s.Bind("otp", smpp.Transmitter)
		esme.MustSubmit(keptPhone(0), welcomeText)
		esme.MustSubmit(keptPhone(1), welcomeText)
		user.expect(200, `POST /v1/templates {"template":"SMS_5","accounts":["otp"]}`)
		esme.MustSubmit(keptPhone(0), "", nameWelcome)
		wait(t, t.Context(), time.Minute)
		user.browse(200, "/accounts/otp/kept").shows(`data-unsent="1"`)

		user.expect(200, addWelcomeTwin, replaceWelcome)
		user.browse(200, "/accounts/otp/kept").submit(200, "Send 1")
		wantSMS(s, 2)
	})
}

func TestLimitedUserSeesAndCancelsAFormerTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, _ := startTemplateWork(t)
		site := markedSite{System: s, root: rootOf(s)}
		postPolicy(s, twinPolicy(s), 200)
		setApproval(s, "SMS_5", aliyunsim.StatusNotPass)
		esme := s.Bind("test", smpp.Transmitter)
		esme.MustSubmit(keptPhone(0), welcomeText)
		site.root.expect(200, `POST /v1/brakes {"kind":"template","name":"SMS_5"}`, replaceWelcome)
		esme.MustSubmit(keptPhone(1), welcomeText)
		awaitProblem(s, "Braked", "SMS_5")

		site.root.add("boss", "admin", true)
		owner, stranger := site.user("owner", "operate", "test"), site.user("stranger", "operate", "otp")
		for _, request := range []string{"GET /v1/brakes", "GET /v1/problems"} {
			wantTexts(t, owner.expect(200, request).body, "SMS_5")
			wantTexts(t, stranger.expect(200, request).body, "!SMS_5")
		}
		for code, want := range map[string]string{"SMS_5": "1", "SMS_6": "2"} {
			preview := owner.expect(200, `POST /v1/cancel {"account":"test","dry_run":true,"template":"`+code+`"}`)
			Want(t, "messages of "+code, preview.field("messages"), want)
		}
	})
}

func TestRefusedSuccessorRaisesAnAlarm(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		setApproval(s, "SMS_5", aliyunsim.StatusNotPass)
		s.Bind("otp", smpp.Transmitter).MustSubmit(Phone, welcomeText)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.SMS_TEMPLATE_ILLEGAL"})
		user.expect(200, addWelcomeTwin, replaceWelcome)
		wantSMS(s, 0)
		awaitProblem(s, "TemplateBlocked", "SMS_6")
	})
}

func TestFollowedFileNeedsAFitSuccessor(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		s := StartSystem(t, watching(file))
		renamed := strings.ReplaceAll(string(s.Opts.Policy), "SMS_100000001", "SMS_9")
		writeSuccessor := func(code string) {
			s.Opts.Policy = []byte(renamed + "former_templates: [{code: SMS_100000001, use: " + code + "}]\n")
			Want(t, "WriteFile error", os.WriteFile(file, s.Opts.Policy, 0o600), nil)
		}
		writeSuccessor("SMS_100000003")
		Want(t, "policy version with another text", versionAfterPolls(s, 3), 1)
		s.restart()
		Want(t, "policy version after a restart", versionAfterPolls(s, 3), 1)
		writeSuccessor("SMS_9")
		Want(t, "policy version with the same text", versionAfterPolls(s, 3), 2)
	})
}

func TestUnfitSuccessorIsRefused(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s, user := startTemplateWork(t)
		postPolicy(s, twinPolicy(s), 200)
		setApproval(s, "SMS_5", aliyunsim.StatusNotPass)
		submitLong(s.Bind("test", smpp.Transmitter), Phone, welcomeText)
		for _, tt := range []struct{ old, next, want string }{
			{welcomeTwin, strings.Replace(welcomeTwin, "欢迎", "恭喜", 1), "setting text differs"},
			{"SMS_6,", `SMS_6, approved_text: "${name}您好",`, "setting approved_text differs"},
			{"SMS_6, class: notice", "SMS_6, class: otp", "setting class differs"},
			{"SMS_6,", "SMS_6, numbers: any,", "setting numbers differs"},
			{"${name}", "${who}", "variables have other names"},
			{"plain: true", "plain: true, templates: [SMS_5, SMS_100000001, SMS_100000003]", "No route of the account test"},
			{"SMS_6,", "SMS_6, vars: {name: {max: 1}},", "could not be sent with SMS_6"}, // ${content} would take it.
		} {
			postPolicy(s, twinPolicy(s, tt.old, tt.next), 200)
			user.browse(200, welcomeRemoval).shows(tt.want)
			user.expect(409, replaceWelcome)
		}
		user.expect(400, "POST /v1"+welcomeRemoval+` {"use":"SMS_5"}`)
		setApproval(s, "SMS_6", aliyunsim.StatusInit)
		Want(t, "cause", user.expect(409, replaceWelcome).field("cause"), "successor_unapproved")

		handWritten := string(s.Opts.Policy) + "former_templates: [{code: SMS_5, use: SMS_100000003}]\n"
		postPolicy(s, adminapi.PolicyRequest{Document: handWritten, EndWaiting: true}, 409)
	})
}

func TestReplacementWaitsForCallsAndMovesReferences(t *testing.T) {
	for state, fault := range map[store.State]aliyunsim.FaultKind{store.StateSending: aliyunsim.FaultLatency, store.StateUncertain: aliyunsim.FaultDrop} {
		InFakeTime(t, func(t *testing.T) {
			s, user := startTemplateWork(t)
			postPolicy(s, twinPolicy(s, "binds: 5", "fallback_template: SMS_5, default_msg_ids: {1: SMS_5}",
				"accounts:", "former_templates: [{code: SMS_4, use: SMS_5}]\naccounts:"), 200)
			s.fault(aliyunsim.Fault{Kind: fault, Count: 1, DelayMS: 3000})
			id := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, welcomeText)
			s.Eventually(fmt.Sprint(state), func() bool { return s.State(id) == state })
			Want(t, "cause", user.expect(409, replaceWelcome).field("cause"), "template_busy")

			wait(t, t.Context(), time.Minute)
			Want(t, "successor", user.expect(200, replaceWelcome).field("successor"), "SMS_6")
			wantTexts(t, string(s.Store.Policy().Doc), "fallback_template: SMS_6", "{1: SMS_6}", "{code: SMS_4, use: SMS_6}")
			wantSMS(s, 1)
		})
	}
}

func TestTemplateReplacementNeedsTheClusterVersion(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Cluster.HoldVersion = true })
		postPolicy(s, twinPolicy(s), 200)
		Want(t, "cause", rootOf(s).expect(409, replaceWelcome).field("cause"), "successor_version")
		rootOf(s).expect(200, "POST /v1"+welcomeRemoval+" {}")
	})
}
