package nodetest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// searchMessages posts a query to /v1/messages/{verb}. The response must report no gap in the journal.
func searchMessages[T any](s *System, verb, body string) (v T) {
	s.T.Helper()
	code, answer := Request(s.T, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/messages/"+verb, body)
	if code != http.StatusOK || json.Unmarshal([]byte(answer), &v) != nil {
		s.T.Fatalf("%s: response = %d %s, want 200 and JSON", verb, code, answer)
	}
	wantTexts(s.T, answer, `"missing": []`)
	return v
}

// awaitSteps waits until the message's history contains all the given steps (space-separated
// event names). It returns the message.
func awaitSteps(s *System, id, steps string) (m adminapi.Message) {
	s.T.Helper()
	s.Eventually("the message's history contains the steps "+steps, func() bool {
		m = decoded[adminapi.Message](s, "/v1/messages/"+id+"?wait=true")
		left := steps
		for _, e := range m.Steps {
			left = strings.Replace(left, e.Step, "", 1)
		}
		return strings.TrimSpace(left) == ""
	})
	return m
}

func TestMessageIsFoundAfterItsPurge(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private")
		Want(t, "progress", awaitSteps(s, id, "accepted").Progress, "waiting")
		s.Bridge.Resume()
		c.Receipt(id)
		kept := awaitSteps(s, id, "accepted call answer ended receipt")
		Want(t, "progress", kept.Progress, "delivered")
		if _, err := s.Cluster.Propose(t.Context(), &store.Purge{Before: time.Now().Add(time.Hour).UnixMilli(), Limit: 100}); err != nil {
			t.Fatal(err)
		}
		purged := awaitSteps(s, id, "accepted call answer ended receipt")
		Want(t, "purged", purged.Purged, true)
		kept.AcceptedAt, kept.DoneAt, kept.ChangedAt = kept.AcceptedAt.UTC(), kept.DoneAt.UTC(), purged.ChangedAt
		// A purged message is read from the journal, which does not store the expiry time.
		kept.ExpiresAt = time.Time{}
		Want(t, "fields of the purged message", purged.Where, kept.Where)

		for _, body := range []string{`{}`, `{"phone":"+86 ` + Phone + `"}`, `{"id":"` + s.Sim.Ledger()[0].BizID + `"}`} {
			if list := searchMessages[journal.Page](s, "find", body).Messages; len(list) != 1 || list[0].MessageID != id || list[0].Phone != kept.Phone {
				t.Errorf("find %s = %+v, want the message with a masked phone", body, list)
			}
			Want(t, "delivered messages", searchMessages[journal.Counts](s, "count", body).Total.Delivered, int64(1))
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
		if m := decoded[adminapi.Message](s, "/v1/messages/"+id); m.Progress != "waiting" || len(m.Missing) != 1 {
			t.Errorf("message = %+v, want the progress \"waiting\" and one gap in the journal", m)
		}
		for _, verb := range []string{"find", "count"} {
			code, _ := Request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/messages/"+verb, "{}")
			Want(t, "status of "+verb, code, http.StatusConflict)
		}
	})
}
