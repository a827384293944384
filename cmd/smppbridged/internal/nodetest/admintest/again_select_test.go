package admintest

import (
	"strings"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestResendSelectsNoOtherMessage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		for range 16 {
			c.Receipt(c.MustSubmit(Phone, "hello"))
		}
		// Create an ambiguous message_id. The 16th message above has the hexadecimal id 0000000010.
		// Add a message with the decimal id 0000000010, as if another cluster had accepted it
		// yesterday.
		at := s.Store.Clock() - 86_400_000
		old := store.StepBatch{Previous: store.Lineage{1}, Lineage: store.Lineage{1}, First: 1, Last: 1}
		old.Add(&store.Step{Kind: store.StepAccepted, Index: 1, Number: 10, At: at, AcceptedAt: at, Account: "old", Phone: Phone, Shape: store.ShapeDec10})
		Want(t, "journal.Append error", s.Journal.Append(&old), nil)
		s.ImportAll()
		for body, reason := range map[string]string{`{"account":"old"}`: "purged", `{"id":"0000000010","account":"test"}`: "delivered"} {
			var answer adminapi.Again
			s.MustRequest("POST", "/v1/messages/resend", body, 200, &answer)
			Want(t, body+": messages skipped with the reason "+reason, answer.Skipped[reason], 1)
		}
		for _, body := range []string{`{"id":"10","account":"test"}`, `{"id":"0000000010","state":"failed"}`} {
			s.MustRequest("POST", "/v1/messages/resend", body, 400, nil)
		}
		var page journal.Page
		s.MustRequest("POST", "/v1/messages/find", `{"id":"10","account":"test"}`, 200, &page)
		Want(t, "messages found for an id without leading zeros", len(page.Messages), 2)
	})
}

func TestUnmaskedRequestsAreLogged(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.MustRequest("GET", "/v1/optouts?account=test", "", 200, nil)
		s.MustRequest("GET", "/v1/incoming", "", 200, nil)
		s.MustRequest("GET", "/v1/optouts?account=test&full=true", "", 200, nil)
		s.MustRequest("GET", "/v1/incoming?full=true", "", 200, nil)
		s.MustRequest("POST", "/v1/messages/find", `{"unmasked":true}`, 200, nil)
		s.MustRequest("POST", "/v1/messages/refused", `{"unmasked":true}`, 200, nil)
		logged := 0
		for line := range strings.Lines(s.Logs.String()) {
			if strings.Contains(line, "unmasked") && strings.Contains(line, "127.0.0.1:") {
				logged++
			}
		}
		Want(t, "logged requests for unmasked data", logged, 4)
	})
}
