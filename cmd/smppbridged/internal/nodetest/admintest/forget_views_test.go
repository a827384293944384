package admintest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// keepForgotten lists the views that still show a forgotten number, as the manual says.
var keepForgotten = []string{
	"GET /v1/optouts",          // the person must stay protected
	"GET /v1/blocklist",        // likewise
	"GET /v1/audit",            // the proof that the request was carried out; masked
	"GET /v1/cluster/snapshot", // backups
	"GET /v1/journal/days/",
	"POST /v1/messages/forget", // repeats the request
}

// The test sends every reading request of adminCalls, which has one for each route. So a new view
// is covered too.
func TestForgetCoversEveryView(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, OwnsNumbers, func(o *node.Options) {
			o.API.Listen = "127.0.0.1:0"
			o.Policy = []byte(strings.Replace(string(o.Policy), "on_uncertain: resend, resend_after: 1s", "on_uncertain: resend, resend_after: 30m", 1))
		})
		app := NewApplication(s, "test")
		const submit = `{"phone":"` + Phone + `","content":"private","ref":"order-1"}`
		id := app.Send(submit).ID()
		app.AwaitFinal(id)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultError500, Count: 1})
		s.Bind("test", smpp.Transceiver).MustSubmit(Phone, "hello")
		s.Eventually("a message is uncertain", func() bool { return s.Store.Figures().Messages[store.StateUncertain] == 1 })
		s.Bind("otp", smpp.Transceiver).Submit(Phone, "refused")
		_, err := s.Cluster.Propose(t.Context(), &store.Incoming{Items: []store.IncomingItem{
			{Account: store.NoOwner, Source: store.Address{Addr: Phone}, Text: IncomingText},
			{Account: store.NoOwner, Source: store.Address{Addr: "13900000001"}, Text: "stays"},
		}})
		Want(t, "error", err, nil)
		s.ImportAll()

		fill := strings.NewReplacer("MESSAGE", id, "PHONE", Phone, "DAY", journal.DayOf(time.Now()).String())
		showing := func() (views []string) {
			shows := func(body string) bool {
				return strings.Contains(body, Phone) || strings.Contains(body, "139****5678") || strings.Contains(body, IncomingText)
			}
			for _, c := range adminCalls {
				method, rest, _ := strings.Cut(fill.Replace(c.request), " ")
				target, body, _ := strings.Cut(rest, " ")
				reads := method == "GET" && strings.HasPrefix(target, "/v1/") || strings.HasPrefix(target, "/v1/messages/")
				if !reads || slices.ContainsFunc(keepForgotten, func(view string) bool { return strings.HasPrefix(c.request, view) }) {
					continue
				}
				if _, answer := s.AdminRequest(method, target, body); shows(answer) {
					views = append(views, c.request)
				}
			}
			if shows(app.Get(id).Body) {
				views = append(views, "HTTP API")
			}
			return views
		}
		before := strings.Join(showing(), "\n")
		for _, view := range []string{"uncertain", "MESSAGE", "find", "refused", "incoming", "replies", "HTTP API"} {
			if !strings.Contains(before, view) {
				t.Errorf("the view %s does not show the number before it is forgotten", view)
			}
		}
		copied := filepath.Join(s.Opts.DataDir, node.JournalName, "2026-01-05.db.copy") // only an erasure complains about this file
		Write(t, copied, strings.Repeat(" ", 1<<20-5)+Phone+strings.Repeat(" ", 1<<20))
		s.MustRequest("POST", "/v1/messages/forget", `{"phone":"`+Phone+`"}`, 200, nil)
		if views := showing(); len(views) > 0 {
			t.Errorf("these views show a forgotten number: %q", views)
		}
		var page adminapi.Incoming
		s.MustRequest("GET", "/v1/incoming?full=true&limit=1", "", 200, &page)
		if page.Total != 1 || len(page.Messages) != 1 || page.Messages[0].Text != "stays" {
			t.Errorf("first page of incoming messages = %+v, want only the other person's message", page)
		}
		Want(t, "delivered, as the HTTP API reports it", app.Get(id).Data.Delivered, 1)
		Want(t, "the id for a repeated ref", app.Send(submit).ID(), id)
		s.MustRequest("POST", "/v1/phones/blocks", `{"same_phone":"`+id+`"}`, 400, nil)

		const now = `{"phone":"` + Phone + `","now":true}`
		if status, answer := s.AdminRequest("POST", "/v1/messages/forget", now); status != 503 || !strings.Contains(answer, copied) {
			t.Errorf("answer = %d %s, want an error that names the file", status, answer)
		}
		Want(t, "error", os.Remove(copied), nil)
		s.MustRequest("POST", "/v1/messages/forget", now, 200, nil)
		Want(t, "views of the erased number", strings.Join(showing(), "\n"), "")
		later := app.Send(`{"phone":"` + Phone + `","content":"later"}`).ID()
		Want(t, "a later message shows its number", strings.Contains(app.Get(later).Body, Phone), true)
	})
}

// The others have deleted their old log entries when the node returns.
func TestLongAbsentNodeGetsItsWholeJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, func(o *node.Options) { o.Cluster.LogAge = configs.Duration(2 * time.Second) })
		s, away := f.Leader()
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "hello"))
		away.Stop()
		c.MustSubmit("13900000001", "hello")
		s.Eventually("the message is sent", func() bool { return s.JournalColumn("segments") == s.JournalColumn("1") })
		missed, _ := s.Store.Applied()
		s.Eventually("the entries have left the logs", func() bool {
			return !slices.ContainsFunc(f.Nodes, func(n *System) bool { return n != away && n.Cluster.Figures().LogFirstIndex <= missed })
		})
		away.Start()
		away.Eventually("the journal is whole", func() bool {
			away.ImportAll()
			return away.JournalColumn("steps") == s.JournalColumn("steps") && len(away.Journal.Missing(time.Time{}, time.Time{})) == 0
		})
		Want(t, "the node got a snapshot", away.Cluster.Figures().SnapshotsReceived > 0, true)
		wantVisible(away, "2 2 2")
	})
}
