package clienttest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// changeBlocklist posts one number in the field "add" or "remove".
func changeBlocklist(s *System, field, phone string) {
	s.T.Helper()
	s.MustRequest(http.MethodPost, "/v1/blocklist", fmt.Sprintf(`{%q:[%q]}`, field, phone), http.StatusOK, nil)
}

func TestBlockStopsEachProtocol(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		accounts := DevAccounts(t, "old, dialects: [kannel, key], opt_out: {enabled: false}")
		s := StartSystem(t, accounts, CMPPAccounts("sp"), AddDialects)
		s.SetSecret("sp", `{"secret":"`+CMPPSecret+`"}`)
		changeBlocklist(s, "add", Phone)

		codes := s.Bind("otp", smpp.Transceiver)
		for _, spelling := range []string{Phone, "86" + Phone, "+86" + Phone, "0086" + Phone} {
			status, _ := codes.Submit(spelling, MarkedText)
			Want(t, "status of a code to "+spelling, status, smpp.StatusInvDstAdr)
		}

		c := s.Bind("test", smpp.Transceiver)
		status, _ := c.Submit(Phone, "", func(m *smpp.SubmitSM) {
			m.ESMClass = smpp.ESMClassUDHI
			m.ShortMessage = "\x05\x00\x03\x07\x02\x01first"
		})
		Want(t, "status of a part", status, smpp.StatusInvDstAdr)
		c.Send(&smpp.SubmitMulti{
			Message:      smpp.SubmitSM{ShortMessage: "hello"},
			Destinations: []smpp.Destination{{Addr: Phone}, {Addr: "13800000001"}},
		})
		c.Expect(smpp.SubmitMultiRespID)

		web := NewApplication(s, "web")
		refused := web.Send(PlainSMSTo(`"` + Phone + `"`))
		Want(t, "code of an HTTP request", refused.Code, int(smpp.StatusInvDstAdr))
		list := web.Send(PlainSMSTo(`["` + Phone + `","13800000002"]`))
		Want(t, "result of an HTTP list", list.Summary(), fmt.Sprintf("1 [{%s 11}]", Phone))
		kannel := s.CallDialect("GET /cgi-bin/sendsms?user=old&pass=PW&text=hello&to="+Phone, "")
		Want(t, "a dialect accepts", strings.HasPrefix(kannel, "202"), false)

		sp := s.Login(cmpp.V3, "sp")
		Want(t, "Result over CMPP", sp.Submit(CMPPSubmit("hello", Phone)).Result, uint32(13))
		id := sp.Accepts(CMPPSubmit("hello", Phone, "13800000003"))
		Want(t, "Stat in a CMPP list", sp.Report(id, 0, Phone).Stat, "REJECTD")

		s.Eventually("the other recipients of the lists", func() bool { return len(s.Sim.Ledger()) >= 3 })
		WantSMS(s, 3)
		Want(t, "SMS to the blocked number", s.SMSCount(Phone), 0)
		s.Shows("/metrics", "smppbridge_bridge_optout_refused_total 11\n")
		s.Restart()
		reasons := map[string]int{}
		for _, r := range refusedSubmits(s, `{"phone":"`+Phone+`"}`).Refused {
			reasons[r.Reason]++
		}
		Want(t, "reasons of the refusals", fmt.Sprint(reasons), "map[opted_out:11]")

		codes = s.Bind("otp", smpp.Transceiver)
		status, _ = codes.Submit(Phone, MarkedText)
		Want(t, "status after a restart", status, smpp.StatusInvDstAdr)
		changeBlocklist(s, "remove", Phone)
		codes.MustSubmit(Phone, MarkedText)
		s.Eventually("the code arrives", func() bool { return s.SMSCount(Phone) == 1 })
	})
}

func TestBlockOutlastsOptInAndForget(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "hello"))
		changeBlocklist(s, "add", Phone)

		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup")
		if _, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: Phone, Content: "START"}); err != nil {
			t.Fatal(err)
		}
		c.NextIncoming()
		s.MustRequest(http.MethodPost, "/v1/optouts", `{"account":"test","remove":["`+Phone+`"]}`, http.StatusOK, nil)
		s.MustRequest(http.MethodPost, "/v1/messages/forget", `{"phone":"`+Phone+`","now":true}`, http.StatusOK, nil)

		status, _ := c.Submit(Phone, "hello again")
		Want(t, "status", status, smpp.StatusInvDstAdr)
	})
}

func TestUnmatchedTextToBlockedNumberIsNotKept(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		s.MustRequest(http.MethodPost, "/v1/accounts/bank/settings", `{"settings":{"keep_unmatched":"true"}}`, http.StatusOK, nil)
		c := s.Bind("bank", smpp.Transceiver)
		c.MustSubmit(Phone, "您的报告已出")
		changeBlocklist(s, "add", Phone)
		status, _ := c.Submit(Phone, "您的新报告已出")
		Want(t, "status", status, smpp.StatusInvDstAdr)

		// The block comes first, as for a text with a template. Only a block hides the missing template.
		s.MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"prefix","name":"bank:+86`+Phone[:6]+`","mode":"refuse"}`, http.StatusOK, nil)
		time.Sleep(5 * time.Second)
		status, _ = c.Submit(Phone, "您的新报告已出")
		Want(t, "status with a block and a paused prefix", status, smpp.StatusInvDstAdr)
		changeBlocklist(s, "remove", Phone)
		status, _ = c.Submit(Phone, "您的新报告已出")
		Want(t, "status with a paused prefix", status, smpp.StatusInvDftMsgID)
	})
}

func TestBlockEndsWaitingMessagesUnderANewLeader(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, follower := f.Leader()
		c := follower.Bind("test", smpp.Transceiver)
		blocked := c.MustSubmit(Phone, "hello", ScheduledIn(20*time.Second))
		unblocked := c.MustSubmit("13800000001", "hello", ScheduledIn(20*time.Second))
		changeBlocklist(follower, "add", Phone)
		changeBlocklist(follower, "add", "13800000001")

		leader.Stop()
		f.AwaitLeader()
		time.Sleep(5 * time.Second)
		changeBlocklist(follower, "remove", "13800000001") // Its message is not due yet, so it survives.
		time.Sleep(15 * time.Second)

		receipt := c.Receipt(blocked)
		Want(t, "receipt of the blocked number", fmt.Sprint(receipt.State, " ", receipt.Err), fmt.Sprint(smpp.StateRejected, " 107"))
		Want(t, "state of the unblocked number", c.Receipt(unblocked).State, smpp.StateDelivered)
		Want(t, "SMS to the blocked number", follower.SMSCount(Phone), 0)
	})
}
