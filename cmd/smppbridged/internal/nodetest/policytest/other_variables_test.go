package policytest

import (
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
		WantTexts(t, root.Expect(200, "GET /v1/problems").Body, "SmppbridgeTemplateVariablesDiffer", "!SmppbridgeTemplateWithdrawn")

		PostPolicy(s.System, adminapi.PolicyRequest{Document: s.reworded(visitRenamed)}, 200)
		Want(t, "receipt", esme.Receipt(id).State, smpp.StateDelivered)
		time.Sleep(time.Minute)
		WantTexts(t, root.Expect(200, "GET /v1/problems").Body, `"problems": []`)
	})
}
