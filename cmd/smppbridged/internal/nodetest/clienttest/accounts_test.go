package clienttest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/journal/refusallog"
	"smppbridge/bridge/observe/accounts"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func refusedSubmits(s *System, query string) (page refusallog.Page) {
	s.T.Helper()
	s.MustRequest(http.MethodPost, "/v1/messages/refused", query, http.StatusOK, &page)
	return page
}

func TestEveryKindOfRefusalIsRecorded(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Bind("otp", smpp.Transmitter).Submit("+86"+Phone, "private")
		s.Bind("test", smpp.Receiver).Submit(Phone, "private")
		c := s.Bind("test", smpp.Transmitter)
		c.Submit(Phone, "private", func(m *smpp.SubmitSM) { m.ValidityPeriod = "soon" })
		c.Send(&smpp.SubmitMulti{
			Message:      smpp.SubmitSM{ShortMessage: "private"},
			Destinations: []smpp.Destination{{Addr: Phone}, {Addr: "86" + Phone}, {Addr: "private12"}},
		})
		c.Expect(smpp.SubmitMultiRespID)
		s.Restart()
		var got []string
		for _, r := range slices.Backward(refusedSubmits(s, `{"unmasked":true}`).Refused) {
			got = append(got, strings.Join([]string{r.Account, r.Phone, r.Status, r.Reason}, " "))
			Want(t, "the record contains the text", strings.Contains(fmt.Sprint(r), "private"), false)
		}
		Want(t, "refusals", strings.Join(got, "\n"), `otp 13912345678 ESME_RINVDFTMSGID no_template
test 13912345678 ESME_RINVBNDSTS wrong_bind
test 13912345678 ESME_RINVEXPIRY bad_validity
test 13912345678 ESME_RINVDSTADR repeated_number
test 12 ESME_RINVDSTADR bad_number`)
		Want(t, "the unmasked request is logged", strings.Contains(s.Logs.String(), "with unmasked phone numbers"), true)
		s.MustRequest(http.MethodPost, "/v1/messages/refused", `{"reason":"x"}`, http.StatusBadRequest, nil)
		s.MustRequest(http.MethodGet, "/v1/accounts/nobody", "", http.StatusNotFound, nil)
		s.MustRequest(http.MethodGet, "/v1/binds?account=nobody", "", http.StatusNotFound, nil)
	})
}

func TestAccountCountsFailedMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Paused = true })
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "private")
		s.MustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, nil)
		if err := s.Sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL"}}); err != nil {
			t.Fatal(err)
		}
		s.Admin(http.MethodPost, "/v1/resume")
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "private")
		s.Eventually("the account report lists the refused message, and not the cancelled one", func() bool {
			m := Decoded[accounts.Report](s, "/v1/accounts/test").Accounts[0].Messages
			return m.Accepted == 2 && m.Failed == 1 && len(m.Failures) == 1 && m.Failures[0].Err == "033"
		})
		Want(t, "the brief report includes message counts", Decoded[accounts.Report](s, "/v1/accounts/test?brief=true").Accounts[0].Messages != nil, false)
	})
}

func TestAccountsAndRefusalsOfThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		for _, s := range f.Nodes {
			s.Bind("otp", smpp.Transmitter).Submit(Phone, "private")
		}
		leader, follower := f.Leader()
		var report accounts.Report
		follower.Eventually("all nodes answer", func() bool {
			report = Decoded[accounts.Report](follower, "/v1/accounts/otp")
			return len(report.Unanswered) == 0
		})
		a := report.Accounts[0]
		Want(t, "numbers of binds, problems and refusals", fmt.Sprint(len(a.Binds), len(a.Problems), a.Refused), "3 1 3")
		for _, b := range a.Binds {
			Want(t, "bind type and client host", b.Type+" "+strings.Split(b.Address, ":")[0], "transmitter 127.0.0.1")
		}
		follower.Eventually("two pages hold the three refusals", func() bool {
			first := refusedSubmits(follower, `{"limit":2}`)
			rest := refusedSubmits(follower, fmt.Sprintf(`{"after":%q}`, first.Next))
			return len(first.Refused) == 2 && len(rest.Refused) == 1 && !slices.Contains(first.Refused, rest.Refused[0])
		})

		follower.HangUp()
		follower.Stop()
		leader.Eventually("all responses list the stopped node as unreachable", func() bool {
			page, binds, all := refusedSubmits(leader, `{}`), Decoded[accounts.Binds](leader, "/v1/binds"), Decoded[accounts.Report](leader, "/v1/accounts")
			missing := slices.Concat(page.Unanswered, binds.Unanswered, all.Unanswered)
			return len(page.Refused) == 2 && len(missing) == 3 && missing[0].Node == follower.Opts.NodeID
		})
		user := UserAt(t, leader.HTTPAddr.String())
		for _, path := range []string{"/accounts", "/accounts/otp", "/accounts/otp/refused", "/accounts/otp/password"} {
			user.Browse(200, path).Shows("Node " + follower.Opts.NodeID + " did not respond")
		}
		user.Browse(200, "/messages", "q", Phone).Shows("could not be searched")
	})
}
