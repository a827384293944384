package admintest

import (
	"fmt"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/store"
)

func TestSearchFindsTheDecimalIDOfAReceipt(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "jsmpp, receipt: {id: decimal}"))
		at := s.Store.Clock() - 86_400_000
		old := store.StepBatch{Previous: store.Lineage{1}, Lineage: store.Lineage{1}, First: 1, Last: 1}
		for i, m := range []struct {
			number  store.Number
			account string
			shape   store.Shape
		}{
			{16, "jsmpp", store.ShapeHex10}, {0x16, "test", store.ShapeHex10},
			{1234, "jsmpp", store.ShapeHex10}, {1235, "test", store.ShapeHex10},
			{10485761, "jsmpp", store.ShapeHex10}, {10485762, "test", store.ShapeHex10},
			{0x10485761, "legacy", store.ShapeHex8}, {0x10485762, "legacy", store.ShapeHex8},
		} {
			old.Add(&store.Step{Kind: store.StepAccepted, Index: 1, Number: m.number, At: at, AcceptedAt: at + int64(i), Account: m.account, Phone: Phone, Shape: m.shape})
		}
		Want(t, "journal.Append error", s.Journal.Append(&old), nil)
		s.ImportAll()

		for id, ids := range map[string]string{
			"16":               "[0000000016 0000000010]",
			"receipt:16":       "[0000000010]",
			"0000000016":       "[0000000016]",
			"receipt:22":       "[]", // The receipts of that account have no decimal ids.
			"10485761":         "[10485761 0000a00001]",
			"id:10485761":      "[10485761 0000a00001]",
			"receipt:10485761": "[0000a00001]",
			"10485762":         "[10485762]",
		} {
			var page journal.Page
			s.MustRequest("POST", "/v1/messages/find", fmt.Sprintf(`{"id":%q}`, id), 200, &page)
			var got []string
			for _, m := range page.Messages {
				got = append(got, m.MessageID)
			}
			Want(t, "messages with the id "+id, fmt.Sprint(got), ids)
		}
		var m adminapi.Message
		s.MustRequest("GET", "/v1/messages/10485761?explain=true", "", 200, &m)
		Want(t, "other messages with the id 10485761", len(m.SameID), 1)
		for id, status := range map[string]int{"10485761": 400, "receipt:10485761": 200, "10485762": 200} {
			s.MustRequest("POST", "/v1/messages/redeliver", fmt.Sprintf(`{"id":%q}`, id), status, nil)
		}

		user := UserAt(t, s.HTTPAddr.String())
		user.Browse(200, "/messages", "q", "16").Shows("0000000010", "0000000016")
		user.Browse(303, "/messages", "q", "receipt:16").LeadsTo("/messages/0000000010")
		user.Browse(200, "/messages", "q", "1234").Shows("00000004d2", "decimal id of a delivery receipt")
		user.Browse(200, "/messages", "q", "1235").Shows("!00000004d3", "!decimal id of a delivery receipt")
		user.Browse(303, "/messages/16").LeadsTo("/messages?id=16")
		user.Browse(200, "/messages?id=10485761").Shows("2 messages", "0000a00001")
		user.Browse(200, "/messages?id=receipt:22").Shows("!1 message")
	})
}
