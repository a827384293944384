package policytest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A rejected template can be edited, and approved under its code with other variables.
func TestMessagesWaitWhileTheVariablesDiffer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startBacklogSite(t)
		root := RootOf(s.System)
		root.Expect(200, "POST /v1/catalog/refresh")
		Want(t, "error", s.PutPolicy(t.Context(), []byte(s.edited(visitWording, visitRenamed))), nil)
		time.Sleep(time.Second)
		esme := s.Bind("test", smpp.Transceiver)
		id := esme.MustSubmit(Phone, visitText)
		time.Sleep(20 * time.Second)

		s.user().Browse(200, "/messages/"+id).Shows("variables in the policy do not fit", "!not approved")
		WantTexts(t, root.Expect(200, "GET /v1/problems").Body, "SmppbridgeTemplateVariablesDiffer", "!SmppbridgeTemplateWithdrawn",
			"SMS_5", "${dept}", "${room}")

		PostPolicy(s.System, adminapi.PolicyRequest{Document: s.reworded(visitRenamed)}, 200)
		Want(t, "receipt", esme.Receipt(id).State, smpp.StateDelivered)
		time.Sleep(time.Minute)
		WantTexts(t, root.Expect(200, "GET /v1/problems").Body, `"problems": []`)
	})
}

func TestOtherVariablesAreRefusedLikeAWithdrawnTemplate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startBacklogSite(t)
		root := RootOf(s.System)
		root.Expect(200, "POST /v1/catalog/refresh")
		doc := s.edited(visitWording+`"`, visitWording+`", approved_text: "请到${dept}就诊。"`)
		doc = strings.Replace(doc, "notice: {", "notice: {on_withdrawn: refuse, ", 1)
		Want(t, "error", s.PutPolicy(t.Context(), []byte(doc)), nil)
		time.Sleep(time.Second)
		status, _ := s.Bind("test", smpp.Transmitter).Submit(Phone, visitText)
		Want(t, "status", status, smpp.StatusInvDftMsgID)
		time.Sleep(20 * time.Second)

		s.user().Browse(200, "/accounts/test").Shows("or the variables differ")
		s.user().Browse(200, "/templates/SMS_5").Shows("lacks a variable")
	})
}
