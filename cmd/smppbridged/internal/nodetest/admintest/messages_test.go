package admintest

import (
	"net/http"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestMessageIsFoundAfterItsPurge(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		Want(t, "progress", AwaitSteps(s, id, "accepted").Progress, "waiting")
		s.Bridge.Resume()
		c.Receipt(id)
		kept := AwaitSteps(s, id, "accepted call answer ended receipt")
		Want(t, "progress", kept.Progress, "delivered")
		if _, err := s.Cluster.Propose(t.Context(), &store.Purge{Before: time.Now().Add(time.Hour).UnixMilli(), Limit: 100}); err != nil {
			t.Fatal(err)
		}
		purged := AwaitSteps(s, id, "accepted call answer ended receipt")
		Want(t, "purged", purged.Purged, true)
		kept.AcceptedAt, kept.DoneAt, kept.ChangedAt = kept.AcceptedAt.UTC(), kept.DoneAt.UTC(), purged.ChangedAt
		// A purged message is read from the journal, which does not store the expiry time.
		kept.ExpiresAt = time.Time{}
		Want(t, "fields of the purged message", purged.Where, kept.Where)

		for _, body := range []string{`{}`, `{"phone":"+86 ` + Phone + `"}`, `{"id":"` + s.Sim.Ledger()[0].BizID + `"}`} {
			if list := SearchMessages[journal.Page](s, "find", body).Messages; len(list) != 1 || list[0].MessageID != id || list[0].Phone != kept.Phone {
				t.Errorf("find %s = %+v, want the message with a masked phone", body, list)
			}
			Want(t, "delivered messages", SearchMessages[journal.Counts](s, "count", body).Total.Delivered, int64(1))
		}
		for _, body := range []string{``, `{"acount":"test"}`, `{"state":"lost"}`, `{"since":"today"}`} {
			code, _ := Request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/messages/find", body)
			Want(t, "status for "+body, code, http.StatusBadRequest)
		}
	})
}

func TestMessageRoutesWithoutAJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused, o.Journal.Enabled = true, false })
		id := s.Bind("test", smpp.Transceiver).MustSubmit(Phone, "private")
		if m := Decoded[adminapi.Message](s, "/v1/messages/"+id); m.Progress != "waiting" || len(m.Missing) != 1 {
			t.Errorf("message = %+v, want the progress \"waiting\" and one gap in the journal", m)
		}
		for _, verb := range []string{"find", "count"} {
			code, _ := Request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/messages/"+verb, "{}")
			Want(t, "status of "+verb, code, http.StatusConflict)
		}
	})
}
