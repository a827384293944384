package admintest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

const firstPhone, secondPhone, thirdPhone = "13800000001", "13700000002", "13700000003"

// A listSite is a node whose account "test" sends lists. The account "quota" has decimal ids.
type listSite struct {
	*MarkedSite
	readers map[string]UserClient // the users who may see the account "test"
}

func startListSite(t *testing.T, idFormat string) listSite {
	system := StartSystem(t, func(o *node.Options) {
		o.API.Listen = "127.0.0.1:0"
		o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, message_id: "+idFormat+","), 1)
		o.Policy = bytes.Replace(o.Policy, []byte("daily_quota: 4"), []byte("message_id: dec10"), 1)
	})
	s := listSite{MarkedSite: &MarkedSite{System: system, Root: RootOf(system)}}
	s.Root.Add("boss", "admin", true)
	s.readers = map[string]UserClient{"an admin": s.Root, "a limited user": s.User("lab", "view", "test")}
	return s
}

func (s listSite) sendByHTTP() string {
	phones := fmt.Sprintf("[%q, %q, %q]", firstPhone, secondPhone, thirdPhone)
	return NewApplication(s.System, "test").Send(PlainSMSTo(phones)).ID()
}

// submitMulti sends each message to the three phones, and returns the first message_id.
func (s listSite) submitMulti(messages ...smpp.SubmitSM) string {
	c := s.Bind("test", smpp.Transmitter)
	var ids []string
	for _, m := range messages {
		c.Send(&smpp.SubmitMulti{Message: m, Destinations: []smpp.Destination{{Addr: firstPhone}, {Addr: secondPhone}, {Addr: thirdPhone}}})
		_, resp := c.Next()
		ids = append(ids, resp.(*smpp.SubmitMultiResp).MessageID)
	}
	return ids[0]
}

func (s listSite) awaitDelivered(count int) {
	s.Eventually("the messages are delivered", func() bool {
		return strings.Count(s.Root.Try(`POST /v1/messages/find {"state":"delivered"}`).Body, `"message_id"`) == count
	})
}

// purge removes all finished messages from the state.
func (s listSite) purge() {
	_, err := s.Cluster.Propose(s.T.Context(), &store.Purge{Before: time.Now().Add(time.Hour).UnixMilli(), Limit: 100})
	Want(s.T, "error of the purge", err, nil)
	s.ImportAll()
}

func (s listSite) forget(phone string, erase bool) {
	s.Root.Expect(200, fmt.Sprintf(`POST /v1/messages/forget {"phone":%q,"now":%t}`, phone, erase))
}

// wantWhere checks the phone and progress that each reader gets for an id, or else the status.
func (s listSite) wantWhere(id, want string) {
	s.T.Helper()
	for name, c := range s.readers {
		answer := c.Try("GET /v1/messages/" + id + "?explain=true&wait=true")
		got := fmt.Sprint(answer.Code)
		if answer.Code == 200 {
			var m adminapi.Message
			Want(s.T, "error", json.Unmarshal([]byte(answer.Body), &m), nil)
			Want(s.T, "message_id for "+name, m.MessageID, id)
			got = m.Phone + " " + m.Progress
			if m.Purged {
				got += " purged"
			}
		}
		Want(s.T, "answer for "+name, got, want)
	}
}

func TestWhereFindsAListUntilAllAreForgotten(t *testing.T) {
	part := func(seq uint8) smpp.SubmitSM {
		return smpp.SubmitSM{ESMClass: smpp.ESMClassUDHI, ShortMessage: string(smpp.Concat{Ref: 7, Total: 2, Seq: seq}.AppendUDH(nil)) + "private"}
	}
	for _, tt := range []struct {
		name, idFormat string
		erase          bool
		send           func(listSite) string
	}{
		{"HTTP", "hex10", false, listSite.sendByHTTP},
		{"HTTP, erased", "dec10", true, listSite.sendByHTTP},
		{"submit_multi", "hex8", false, func(s listSite) string { return s.submitMulti(smpp.SubmitSM{ShortMessage: "private"}) }},
		{"concatenated, erased", "hex10", true, func(s listSite) string { return s.submitMulti(part(1), part(2)) }},
	} {
		RunInFakeTime(t, tt.name, func(t *testing.T) {
			s := startListSite(t, tt.idFormat)
			id := tt.send(s)
			s.awaitDelivered(3)
			stranger := s.User("xray", "operate", "quota")

			s.forget(firstPhone, tt.erase)
			s.wantWhere(id, "137****0002 delivered")
			stranger.Expect(404, "GET /v1/messages/"+id)
			s.purge()
			s.wantWhere(id, "137****0002 delivered purged")
			stranger.Expect(404, "GET /v1/messages/"+id)

			s.forget(secondPhone, tt.erase)
			s.wantWhere(id, "137****0003 delivered purged")
			s.forget(thirdPhone, tt.erase)
			s.wantWhere(id, "404")
		})
	}
}

func TestWhereFindsTheWaitingRestOfAPurgedList(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startListSite(t, "hex10")
		s.Root.Expect(200, `POST /v1/brakes {"kind":"prefix","name":"test:+86137","mode":"hold"}`)
		id := s.sendByHTTP()
		s.awaitDelivered(1)
		s.purge()
		s.wantWhere(id, "138****0001 delivered purged")
		s.forget(firstPhone, false)
		s.wantWhere(id, "137****0002 waiting")
	})
}

// shareAnID returns the id of both message 10, of the account "quota", and message 16, which starts a list.
func (s listSite) shareAnID(receipt uint8) string {
	other := s.Bind("quota", smpp.Transmitter)
	for range 15 {
		other.MustSubmit(Phone, "private", func(m *smpp.SubmitSM) { m.RegisteredDelivery = receipt })
	}
	id := s.sendByHTTP()
	Want(s.T, "the shared id", id, "0000000010")
	s.awaitDelivered(18)
	return id
}

func TestForgottenMessageDoesNotLeadToAPurgedList(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startListSite(t, "hex10")
		id := s.shareAnID(smpp.RegisteredDeliveryAlways)
		s.purge()
		s.forget(Phone, false)
		s.Root.Expect(404, "GET /v1/messages/"+id)
		s.Root.Expect(200, "GET /v1/messages/"+id+".16")
	})
}

func TestForgottenListDoesNotLeadToAnotherAccount(t *testing.T) {
	for _, tt := range []struct {
		name    string
		purge   bool
		receipt uint8 // A receipt that waits prevents the purge of the other account's message.
		want    string
	}{
		{"both stored", false, 0, "137****0002 delivered"},
		{"list purged", true, smpp.RegisteredDeliveryAlways, "137****0002 delivered purged"},
		{"both purged", true, 0, "137****0002 delivered purged"},
	} {
		RunInFakeTime(t, tt.name, func(t *testing.T) {
			s := startListSite(t, "hex10")
			id := s.shareAnID(tt.receipt)
			if tt.purge {
				s.purge()
			}

			s.forget(firstPhone, false)
			s.wantWhere(id, tt.want)
			s.forget(secondPhone, false)
			s.forget(thirdPhone, false)
			s.wantWhere(id, "404")
			own := s.User("xray", "view", "quota").Expect(200, "GET /v1/messages/"+id)
			Want(t, "account of the other department's message", own.Field("system_id"), "quota")
			Want(t, "it is purged", own.Field("purged") == "true", tt.purge && tt.receipt == 0)
		})
	}
}

func TestSharedIDIsFoundBeforeItsImport(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startListSite(t, "hex10")
		hold, err := s.Journal.Hold(t.Context())
		Want(t, "error of the hold", err, nil)
		defer hold.Release()
		other := s.Bind("quota", smpp.Transmitter)
		for range 16 {
			other.MustSubmit(Phone, "private")
		}
		own := s.User("xray", "view", "quota").Expect(200, "GET /v1/messages/0000000010")
		Want(t, "account", own.Field("system_id"), "quota")
	})
}
