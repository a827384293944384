package policytest

import (
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// failCalls lets the provider reject some calls of the old code for their values.
func (s *parcelSite) failCalls(count int) {
	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.TEMPLATE_PARAMS_ILLEGAL"})
	for range count {
		s.call("SMS_11", "place", "pick")
		Wait(s.T, s.T.Context(), 10*time.Second)
	}
	s.Fault()
}

func TestUndoCountsNoMessagesForAnUnusedSuccessor(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.submit(3)
		Wait(t, t.Context(), time.Minute)
		s.user.Expect(200, switchParcel)
		WantTexts(t, s.user.Expect(200, undoToParcel).Body, "!for 3 messages", "!names the code SMS_14")
	})
}

func TestUndoneSuccessorIsStillNamed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.user.Expect(200, switchParcel)
		s.failCalls(2)
		s.user.Expect(200, undoToParcel)
		Want(t, "status of the successor's names", s.call("SMS_14", "site", "num"), smpp.StatusInvOptParamVal)
		Wait(t, t.Context(), time.Minute)
		s.user.Browse(200, "/templates/SMS_11").Shows("2 failed as SMS_14", "state=failed&amp;template=SMS_14")
		s.user.Browse(200, "/accounts/test/refused").Shows("SMS_14 has been replaced by SMS_11, and calls need the variables place, pick")
	})
}

func TestPagesOfferOnlyACodeThatIsAccepted(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		s.user.Expect(200, switchToPermuted)
		s.user.Browse(200, "/accounts/test").Shows(`<a href="/templates/SMS_15">SMS_11</a>`)
		s.user.Browse(200, "/test", "account", "test", "template", "SMS_15", "phone", Phone, "var.place", "东门", "var.pick", "A1").Shows("请凭A1到东门领取快递")
	})
}

func TestListsAndPagesAgreeOnFailures(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startParcelSite(t)
		resend := func(phones string) {
			s.user.Expect(200, `POST /v1/messages/resend {"state":"failed","phones":[`+phones+`]}`)
			Wait(t, t.Context(), 2*time.Minute)
		}
		show := func(onPages, inLists string) {
			t.Helper()
			for _, path := range []string{"/templates/SMS_11", "/accounts/test"} {
				s.user.Browse(200, path).Shows(onPages)
			}
			for _, path := range []string{"/templates", "/accounts"} {
				s.user.Browse(200, path).Shows(inLists)
			}
		}
		s.set(`"keep_texts":"true"`)
		s.failCalls(2)
		s.call("SMS_11", "place", "pick")
		Wait(t, t.Context(), time.Minute)
		show("2 failed with err", "messages failed")
		resend(`"` + keptPhone(0) + `"`)
		show("2 failed with err", "messages failed")
		resend(`"` + keptPhone(1) + `"`)
		show("!failed with err", "!messages failed")
		s.user.Browse(200, "/templates/SMS_11").Shows("verdict ok", "2 failed messages were resent")
	})
}
