package clienttest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// An incoming message reaches the account's ESME, even if the node restarts before the ESME
// binds. If the provider pushes a message twice, the ESME gets it once.
func TestIncomingMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, OwnsNumbers)
		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup")
		up := aliyunsim.SmsUp{Phone: Phone, Content: IncomingText, DestCode: "106900001", SequenceID: 7, SendTime: "2026-11-21 10:00:00"}
		if _, err := s.Sim.Receive(up, up); err != nil {
			t.Fatal(err)
		}
		if from, dest, text := s.Bind("test", smpp.Receiver).NextIncoming(); from != Phone || dest != up.DestCode || text != IncomingText {
			t.Errorf("unexpected incoming message: source length = %d, destination = %s, text length = %d", len(from), dest, len(text))
		}
		// Wait before disconnecting. The node would deliver an unacknowledged message again.
		s.Eventually("the first message is acknowledged", func() bool { return s.Store.Figures().Incoming == 0 })
		s.HangUp()
		s.Eventually("no ESME is bound", func() bool { return len(s.Store.Binds("test")) == 0 })
		up.Content, up.SequenceID = "second", 8
		if _, err := s.Sim.Receive(up); err != nil {
			t.Fatal(err)
		}
		s.Eventually("the second message is committed", func() bool { return s.Store.Figures().Incoming == 1 })
		s.Restart()
		if _, _, text := s.Bind("test", smpp.Transceiver).NextIncoming(); text != "second" {
			t.Errorf("text after a restart = %q, want \"second\"", text)
		}
		s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Incoming == 0 })
	})
}

// After a recipient opts out by replying "R", the node refuses submits to that phone number. An
// operator can list and remove opt-outs. By default, the list masks the phone numbers.
func TestOptOuts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, OwnsNumbers)
		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup")
		c := s.Bind("test", smpp.Transceiver)
		if _, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: Phone, Content: "r", DestCode: "1069"}); err != nil {
			t.Fatal(err)
		}
		c.NextIncoming()
		if st, _ := c.Submit(Phone, "hello"); st != smpp.StatusInvDstAdr {
			t.Errorf("submit status = %v, want ESME_RINVDSTADR", st)
		}
		var list adminapi.OptOuts
		for query, want := range map[string]string{"": "139****5678", "&full=true": Phone} {
			if st := s.RequestJSON("GET", "/v1/optouts?account=test"+query, "", &list); st != 200 || len(list.OptOuts) != 1 ||
				list.OptOuts[0].Phone != want || list.OptOuts[0].By != "message" || list.Next != "" {
				t.Errorf("query %q: response = %d %+v, want one opt-out from the incoming message", query, st, list)
			}
		}
		var changed struct{ Changed int }
		if st := s.RequestJSON("POST", "/v1/optouts", `{"account":"test","remove":["`+Phone+`"]}`, &changed); st != 200 || changed.Changed != 1 {
			t.Errorf("remove: status = %d, changed = %d; want 200 and 1", st, changed.Changed)
		}
		c.MustSubmit(Phone, "hello")
		numbers := make([]string, 5)
		for i := range numbers {
			numbers[i] = fmt.Sprintf("1391234000%d", i)
		}
		add, err := json.Marshal(map[string]any{"account": "test", "add": numbers})
		if err != nil {
			t.Fatal(err)
		}
		if st := s.RequestJSON("POST", "/v1/optouts", string(add), &changed); st != 200 || changed.Changed != 5 {
			t.Errorf("add: status = %d, changed = %d; want 200 and 5", st, changed.Changed)
		}
		var pages []string
		for after := ""; ; after = list.Next {
			list = adminapi.OptOuts{}
			if st := s.RequestJSON("GET", "/v1/optouts?account=test&full=true&limit=2&after="+after, "", &list); st != 200 || len(list.OptOuts) > 2 {
				t.Fatalf("page: status = %d, numbers = %d; want 200 and at most 2", st, len(list.OptOuts))
			}
			for _, o := range list.OptOuts {
				pages = append(pages, o.Phone)
			}
			if strings.Contains(list.Next, "1391234") {
				t.Error("the page cursor contains an unencrypted phone number")
			}
			if list.Next == "" {
				break
			}
		}
		if fmt.Sprint(pages) != fmt.Sprint(numbers) {
			t.Errorf("the pages list %d numbers, want the %d added numbers in order", len(pages), len(numbers))
		}
		for _, bad := range []struct {
			method, path, body string
			want               int
		}{
			{"GET", "/v1/optouts", "", 400},
			{"GET", "/v1/optouts?account=test&limit=x", "", 400},
			{"GET", "/v1/optouts?account=test&after=*", "", 400},
			{"POST", "/v1/optouts", `{"account":"test","add":["x"],"remove":["y"]}`, 400},
			{"POST", "/v1/optouts", `{"add":["13912345678"]}`, 400},
			{"POST", "/v1/optouts", `{"account":"test","add":["13912345678","x13912345678"]}`, 400},
			{"POST", "/v1/optouts", `{"account":"nobody","add":["13912345678"]}`, 404},
			{"POST", "/v1/optouts", `{"account":"test","extra":"13912345678"}`, 400},
		} {
			var said adminapi.Reason
			if st := s.RequestJSON(bad.method, bad.path, bad.body, &said); st != bad.want || strings.Contains(fmt.Sprint(said), Phone) {
				t.Errorf("%s %s %s: response = %d %+v, want status %d and no phone number", bad.method, bad.path, bad.body, st, said, bad.want)
			}
		}
	})
}
