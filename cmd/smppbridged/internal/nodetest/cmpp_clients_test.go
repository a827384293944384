package nodetest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
	"smppbridge/store/journal"
)

// These tests play the habits of Huawei's SMProxy and of SMSGate.

// unanswered reads n DELIVERs without answering them.
func (c *cmppClient) unanswered(n int) (seqs []uint32, list []cmpp.Deliver) {
	c.t.Helper()
	for range n {
		h, body := c.exchange(nil)
		Want(c.t, "command", h.Command, cmpp.DeliverID)
		var d cmpp.Deliver
		c.must(cmpp.Decode(body, c.Version, &d))
		seqs, list = append(seqs, h.Sequence), append(list, d)
	}
	return seqs, list
}

func (c *cmppClient) answer(result uint32, seqs ...uint32) {
	c.t.Helper()
	for _, seq := range seqs {
		c.must(c.Send(cmpp.Header{Command: cmpp.DeliverID | cmpp.Resp, Sequence: seq}, &cmpp.Response{Result: result}))
	}
}

// nothingWaits checks that no PDU is ahead of the response to an ACTIVE_TEST.
func (c *cmppClient) nothingWaits() {
	c.t.Helper()
	h, _ := c.exchange(c.pdu(cmpp.ActiveTestID, nil))
	Want(c.t, "the next command", h.Command, cmpp.ActiveTestID|cmpp.Resp)
}

// rest reads to the end of the connection, and counts the PDUs by their command.
func (c *cmppClient) rest() map[cmpp.Command]int {
	c.t.Helper()
	counts := map[cmpp.Command]int{}
	for {
		h, _, err := cmpp.Read(c.In)
		if err != nil {
			Want(c.t, "the end of the connection", err, io.EOF)
			return counts
		}
		counts[h.Command]++
	}
}

func (s *System) replies(phone, destCode, text string) {
	s.T.Helper()
	s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsup")
	_, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: phone, Content: text, DestCode: destCode})
	Want(s.T, "error of the reply", err, nil)
}

func TestCMPPStopAnswersAndSendsNoTerminate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"a"})
		c := s.login(cmpp.V2, "a")
		var submits []byte
		for _, to := range cmppNumbers("139", 20) {
			m := sms("hello", to)
			m.Registered = 0
			submits = append(submits, c.pdu(cmpp.SubmitID, m)...)
		}
		c.exchange(submits)
		s.Stop()
		Want(t, "PDUs after the first response", fmt.Sprint(c.rest()), fmt.Sprint(map[cmpp.Command]int{cmpp.SubmitID | cmpp.Resp: 19}))
	})
}

func TestCMPPVersionOfTheAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"two, cmpp_version: 2", "three, cmpp_version: 3", "any"})
		for _, tt := range []struct {
			account       string
			names, speaks cmpp.Version
		}{{"three", 0, cmpp.V3}, {"three", 1, cmpp.V3}, {"two", cmpp.V3, cmpp.V2}, {"two", 0x40, cmpp.V2}} {
			c := dialCMPP(t, s.CMPPAddr.String(), tt.speaks)
			login := &cmpp.Connect{Account: tt.account, Authenticator: cmpp.Authenticator(tt.account, cmppSecret, 0), Version: tt.names}
			_, body := c.exchange(c.pdu(cmpp.ConnectID, login))
			var got cmpp.ConnectResp
			c.must(cmpp.Decode(body, tt.speaks, &got))
			Want(t, "CONNECT_RESP", got, cmpp.ConnectResp{Authenticator: login.ServerAuthenticator(tt.speaks, cmppSecret), Version: tt.speaks})
			Want(t, "Stat", c.report(c.accepts(sms("hello", Phone)), 0, Phone).Stat, "DELIVRD")
		}

		// The new key ends only the sessions of the other version.
		wrong, right := s.login(cmpp.V2, "any"), s.login(cmpp.V3, "any")
		s.mustRequest(http.MethodPost, "/v1/accounts/any/settings", `{"settings":{"cmpp_version":"3"}}`, http.StatusOK, nil)
		Want(t, "PDUs before the end", len(wrong.rest()), 0)
		right.accepts(sms("hello", Phone))
	})
}

func TestCMPPReportsKeepTheWindow(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"a", "b"})
		c := s.login(cmpp.V3, "a")
		c.accepts(sms("hello", cmppNumbers("139", 30)...))
		s.Eventually("30 reports in the outbox", func() bool {
			list, _ := s.Store.Outbox("a", 0, 100) // An error gives an empty list.
			return len(list) == 30
		})
		c.unanswered(16)
		c.nothingWaits()

		// The reports for refused numbers wait too, but not beyond the end of the connection.
		c = s.login(cmpp.V3, "b")
		s.mustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"b"}`, http.StatusOK, nil)
		c.accepts(sms("hello", append(cmppNumbers("010", 40), Phone)...))
		seqs, _ := c.unanswered(16)
		c.nothingWaits()
		c.answer(0, seqs[:4]...)
		c.unanswered(4)
		c.nothingWaits()
		s.Stop()
		Want(t, "reports at the end", c.rest()[cmpp.DeliverID], 20)
	})
}

func TestCMPPReplyGoesToItsSrcID(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{`a, incoming: {dest_codes: ["1069*", "77*"]}`, "b"})
		c, other := s.login(cmpp.V2, "a"), s.login(cmpp.V2, "b")
		send := func(c *cmppClient, source string) {
			m, before := sms("hello", Phone), len(c.reports)
			m.Source = source
			c.accepts(m)
			c.until(func() bool { return len(c.reports) > before })
		}
		check := func(from, destCode, destID string) {
			t.Helper()
			c.texts = nil
			s.replies(from, destCode, "Y")
			c.until(func() bool { return len(c.texts) == 1 })
			Want(t, "Dest_Id of a reply to "+destCode, c.texts[0].Dest, destID)
		}
		send(c, "106900000011")
		send(c, "106900000012")
		check(Phone, "2493559", "106900000012")
		check(Phone, "10681234", "106900000012") // No account claims this number.
		send(other, "106800000013")
		check(Phone, "7712", "106900000012")
		check(Phone, "10691234", "10691234")
		check(Phone, "106900000011", "106900000011")
		check("13700000000", "7712", "7712")
		send(c, "7701")
		send(c, "7702")
		check(Phone, "7701", "7701")
	})
}

func TestCMPPLongReplyComesTogether(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{`a, incoming: {dest_codes: ["1069"]}, session: {deliver_window: 3}`})
		c := s.login(cmpp.V3, "a")
		parts := func(places ...byte) []uint32 {
			t.Helper()
			seqs, list := c.unanswered(len(places))
			for i, d := range list {
				Want(t, "place of a part", d.Text[5], places[i])
			}
			c.nothingWaits()
			return seqs
		}
		s.replies(Phone, "1069", strings.Repeat("好", 80))
		s.replies(Phone, "1069", strings.Repeat("长", 4*67))
		seqs := parts(1, 2) // The window has no room for the second reply.
		c.answer(0, seqs...)
		seqs = parts(1, 2, 3)
		c.answer(cmpp.ResultLater, seqs[0])
		c.answer(0, seqs[1:]...)
		c.answer(0, parts(1, 2, 3)...)
		c.answer(0, parts(4)...)
		s.Eventually("an empty outbox", func() bool {
			list, err := s.Store.Outbox("a", 0, 1)
			return err == nil && len(list) == 0
		})
	})
}

func TestCMPPLongReplyExceedsTheAdaptiveWindow(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{`a, incoming: {dest_codes: ["1069"]}`})
		c := s.login(cmpp.V3, "a")
		s.replies(Phone, "1069", strings.Repeat("长", 7*67))
		c.unanswered(1)
		first := time.Now()
		c.unanswered(6)
		Want(t, "delay of the other parts", time.Since(first), time.Duration(0))
		c.nothingWaits()
	})
}

func TestCMPPFormatsOfUCS2(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"a"})
		c := s.login(cmpp.V2, "a")
		text, _ := smpp.EncodeText(smpp.DataCodingUCS2, 0, "闪信")
		for i, format := range []byte{9, 24, 25} {
			m := sms(text, Phone)
			m.Format = format
			c.report(c.accepts(m), 0, Phone)
			Want(t, fmt.Sprint("text with Msg_Fmt ", format), s.Sim.Ledger()[i].Params, `{"content":"闪信"}`)
		}
	})
}

func TestFindMsgID(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"a"})
		c := s.login(cmpp.V3, "a")
		one := c.accepts(sms("hello", "13800000007"))
		group := c.accepts(sms("hello", "01012345678", "13900000001", "13900000002"))
		for id, phones := range map[string]string{
			fmt.Sprint("cmpp:", one):           "138****0007",
			fmt.Sprint("cmpp:", one+1):         "",
			fmt.Sprint("cmpp:", group):         "139****0002 139****0001",
			fmt.Sprint("CMPP: ", group+1):      "139****0001",
			fmt.Sprintf("cmpp:%016X", group+2): "139****0002",
			fmt.Sprintf("cmpp:%022d", group+2): "139****0002",
			fmt.Sprint("cmpp:", group+3):       "",
			"cmpp:x":                           "",
		} {
			var page journal.Page
			s.mustRequest(http.MethodPost, "/v1/messages/find", `{"id":"`+id+`"}`, http.StatusOK, &page)
			var found []string
			for _, m := range page.Messages {
				found = append(found, m.Phone)
			}
			Want(t, "messages of "+id, strings.Join(found, " "), phones)
		}
	})
}
