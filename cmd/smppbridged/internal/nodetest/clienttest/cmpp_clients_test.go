package clienttest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// These tests play the habits of Huawei's SMProxy and of SMSGate.

// unanswered reads n DELIVERs without answering them.
func unanswered(c *CMPPClient, n int) (seqs []uint32, list []cmpp.Deliver) {
	c.T.Helper()
	for range n {
		h, body := c.Exchange(nil)
		Want(c.T, "command", h.Command, cmpp.DeliverID)
		var d cmpp.Deliver
		c.Must(cmpp.Decode(body, c.Version, &d))
		seqs, list = append(seqs, h.Sequence), append(list, d)
	}
	return seqs, list
}

func answer(c *CMPPClient, result uint32, seqs ...uint32) {
	c.T.Helper()
	for _, seq := range seqs {
		c.Must(c.Send(cmpp.Header{Command: cmpp.DeliverID | cmpp.Resp, Sequence: seq}, &cmpp.Response{Result: result}))
	}
}

// nothingWaits checks that no PDU is ahead of the response to an ACTIVE_TEST.
func nothingWaits(c *CMPPClient) {
	c.T.Helper()
	h, _ := c.Exchange(c.PDU(cmpp.ActiveTestID, nil))
	Want(c.T, "the next command", h.Command, cmpp.ActiveTestID|cmpp.Resp)
}

// rest reads to the end of the connection, and counts the PDUs by their command.
func rest(c *CMPPClient) map[cmpp.Command]int {
	c.T.Helper()
	counts := map[cmpp.Command]int{}
	for {
		h, _, err := cmpp.Read(c.In)
		if err != nil {
			Want(c.T, "the end of the connection", err, io.EOF)
			return counts
		}
		counts[h.Command]++
	}
}

func replies(s *System, phone, destCode, text string) {
	s.T.Helper()
	s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup")
	_, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: phone, Content: text, DestCode: destCode})
	Want(s.T, "error of the reply", err, nil)
}

func TestCMPPStopAnswersAndSendsNoTerminate(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a"})
		c := s.Login(cmpp.V2, "a")
		var submits []byte
		for _, to := range CMPPNumbers("139", 20) {
			m := CMPPSubmit("hello", to)
			m.Registered = 0
			submits = append(submits, c.PDU(cmpp.SubmitID, m)...)
		}
		c.Exchange(submits)
		s.Stop()
		Want(t, "PDUs after the first response", fmt.Sprint(rest(c)), fmt.Sprint(map[cmpp.Command]int{cmpp.SubmitID | cmpp.Resp: 19}))
	})
}

func TestCMPPVersionOfTheAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"two, cmpp_version: 2", "three, cmpp_version: 3", "any"})
		for _, tt := range []struct {
			account       string
			names, speaks cmpp.Version
		}{{"three", 0, cmpp.V3}, {"three", 1, cmpp.V3}, {"two", cmpp.V3, cmpp.V2}, {"two", 0x40, cmpp.V2}} {
			c := DialCMPP(t, s.CMPPAddr.String(), tt.speaks)
			login := &cmpp.Connect{Account: tt.account, Authenticator: cmpp.Authenticator(tt.account, CMPPSecret, 0), Version: tt.names}
			_, body := c.Exchange(c.PDU(cmpp.ConnectID, login))
			var got cmpp.ConnectResp
			c.Must(cmpp.Decode(body, tt.speaks, &got))
			Want(t, "CONNECT_RESP", got, cmpp.ConnectResp{Authenticator: login.ServerAuthenticator(tt.speaks, CMPPSecret), Version: tt.speaks})
			Want(t, "Stat", c.Report(c.Accepts(CMPPSubmit("hello", Phone)), 0, Phone).Stat, "DELIVRD")
		}

		// The new key ends only the sessions of the other version.
		wrong, right := s.Login(cmpp.V2, "any"), s.Login(cmpp.V3, "any")
		s.MustRequest(http.MethodPost, "/v1/accounts/any/settings", `{"settings":{"cmpp_version":"3"}}`, http.StatusOK, nil)
		Want(t, "PDUs before the end", len(rest(wrong)), 0)
		right.Accepts(CMPPSubmit("hello", Phone))
	})
}

func TestCMPPReportsKeepTheWindow(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a", "b"})
		c := s.Login(cmpp.V3, "a")
		c.Accepts(CMPPSubmit("hello", CMPPNumbers("139", 30)...))
		s.Eventually("30 reports in the outbox", func() bool {
			list, _ := s.Store.Outbox("a", 0, 100) // An error gives an empty list.
			return len(list) == 30
		})
		unanswered(c, 16)
		nothingWaits(c)

		// The reports for refused numbers wait too, but not beyond the end of the connection.
		c = s.Login(cmpp.V3, "b")
		s.MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"b"}`, http.StatusOK, nil)
		c.Accepts(CMPPSubmit("hello", append(CMPPNumbers("010", 40), Phone)...))
		seqs, _ := unanswered(c, 16)
		nothingWaits(c)
		answer(c, 0, seqs[:4]...)
		unanswered(c, 4)
		nothingWaits(c)
		s.Stop()
		Want(t, "reports at the end", rest(c)[cmpp.DeliverID], 20)
	})
}

func TestCMPPReplyGoesToItsSrcID(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{`a, incoming: {dest_codes: ["1069*", "77*"]}`, "b"})
		c, other := s.Login(cmpp.V2, "a"), s.Login(cmpp.V2, "b")
		send := func(c *CMPPClient, source string) {
			m, before := CMPPSubmit("hello", Phone), len(c.Reports)
			m.Source = source
			c.Accepts(m)
			c.Until(func() bool { return len(c.Reports) > before })
		}
		check := func(from, destCode, destID string) {
			t.Helper()
			c.Texts = nil
			replies(s, from, destCode, "Y")
			c.Until(func() bool { return len(c.Texts) == 1 })
			Want(t, "Dest_Id of a reply to "+destCode, c.Texts[0].Dest, destID)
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
		s := StartCMPP(t, []string{`a, incoming: {dest_codes: ["1069"]}, session: {deliver_window: 3}`})
		c := s.Login(cmpp.V3, "a")
		parts := func(places ...byte) []uint32 {
			t.Helper()
			seqs, list := unanswered(c, len(places))
			for i, d := range list {
				Want(t, "place of a part", d.Text[5], places[i])
			}
			nothingWaits(c)
			return seqs
		}
		replies(s, Phone, "1069", strings.Repeat("好", 80))
		replies(s, Phone, "1069", strings.Repeat("长", 4*67))
		seqs := parts(1, 2) // The window has no room for the second reply.
		answer(c, 0, seqs...)
		seqs = parts(1, 2, 3)
		answer(c, cmpp.ResultLater, seqs[0])
		answer(c, 0, seqs[1:]...)
		answer(c, 0, parts(1, 2, 3)...)
		answer(c, 0, parts(4)...)
		s.Eventually("an empty outbox", func() bool {
			list, err := s.Store.Outbox("a", 0, 1)
			return err == nil && len(list) == 0
		})
	})
}

func TestCMPPLongReplyExceedsTheAdaptiveWindow(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{`a, incoming: {dest_codes: ["1069"]}`})
		c := s.Login(cmpp.V3, "a")
		replies(s, Phone, "1069", strings.Repeat("长", 7*67))
		unanswered(c, 1)
		first := time.Now()
		unanswered(c, 6)
		Want(t, "delay of the other parts", time.Since(first), time.Duration(0))
		nothingWaits(c)
	})
}

func TestCMPPFormatsOfUCS2(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a"})
		c := s.Login(cmpp.V2, "a")
		text, _ := smpp.EncodeText(smpp.DataCodingUCS2, 0, "闪信")
		for i, format := range []byte{9, 24, 25} {
			m := CMPPSubmit(text, Phone)
			m.Format = format
			c.Report(c.Accepts(m), 0, Phone)
			Want(t, fmt.Sprint("text with Msg_Fmt ", format), s.Sim.Ledger()[i].Params, `{"content":"闪信"}`)
		}
	})
}

func TestFindMsgID(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a"})
		c := s.Login(cmpp.V3, "a")
		one := c.Accepts(CMPPSubmit("hello", "13800000007"))
		group := c.Accepts(CMPPSubmit("hello", "01012345678", "13900000001", "13900000002"))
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
			s.MustRequest(http.MethodPost, "/v1/messages/find", `{"id":"`+id+`"}`, http.StatusOK, &page)
			var found []string
			for _, m := range page.Messages {
				found = append(found, m.Phone)
			}
			Want(t, "messages of "+id, strings.Join(found, " "), phones)
		}
	})
}
