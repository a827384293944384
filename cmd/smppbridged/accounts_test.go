package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/accounts"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store/journal/refused"
)

func (s *system) refusedSubmits(query string) (page refused.Page) {
	s.t.Helper()
	s.mustRequest(http.MethodPost, "/v1/messages/refused", query, http.StatusOK, &page)
	return page
}

func TestEveryKindOfRefusalIsRecorded(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		s.bind("otp", smpp.Transmitter).submit("+86"+phone, "private")
		s.bind("test", smpp.Receiver).submit(phone, "private")
		c := s.bind("test", smpp.Transmitter)
		c.submit(phone, "private", func(m *smpp.SubmitSM) { m.ValidityPeriod = "soon" })
		c.Send(&smpp.SubmitMulti{
			Message:      smpp.SubmitSM{ShortMessage: "private"},
			Destinations: []smpp.Destination{{Addr: phone}, {Addr: "86" + phone}, {Addr: "private12"}},
		})
		c.Expect(smpp.SubmitMultiRespID)
		s.restart()
		var got []string
		for _, r := range slices.Backward(s.refusedSubmits(`{"unmasked":true}`).Refused) {
			got = append(got, strings.Join([]string{r.Account, r.Phone, r.Status, r.Reason}, " "))
			want(t, "the record contains the text", strings.Contains(fmt.Sprint(r), "private"), false)
		}
		want(t, "refusals", strings.Join(got, "\n"), `otp 13912345678 ESME_RINVDFTMSGID no_template
test 13912345678 ESME_RINVBNDSTS wrong_bind
test 13912345678 ESME_RINVEXPIRY bad_validity
test 13912345678 ESME_RINVDSTADR repeated_number
test 12 ESME_RINVDSTADR bad_number`)
		want(t, "the unmasked request is logged", strings.Contains(s.logs.String(), "with unmasked phone numbers"), true)
		s.mustRequest(http.MethodPost, "/v1/messages/refused", `{"reason":"x"}`, http.StatusBadRequest, nil)
		s.mustRequest(http.MethodGet, "/v1/accounts/nobody", "", http.StatusNotFound, nil)
		s.mustRequest(http.MethodGet, "/v1/binds?account=nobody", "", http.StatusNotFound, nil)
	})
}

func TestAccountCountsFailedMessages(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Paused = true })
		s.bind("test", smpp.Transmitter).mustSubmit(phone, "private")
		s.mustRequest(http.MethodPost, "/v1/cancel", `{"account":"test"}`, http.StatusOK, nil)
		if err := s.sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL"}}); err != nil {
			t.Fatal(err)
		}
		s.admin(http.MethodPost, "/v1/resume")
		s.bind("test", smpp.Transmitter).mustSubmit(phone, "private")
		s.eventually("the account report lists the refused message, and not the cancelled one", func() bool {
			m := decoded[accounts.Report](s, "/v1/accounts/test").Accounts[0].Messages
			return m.Accepted == 2 && m.Failed == 1 && len(m.Failures) == 1 && m.Failures[0].Err == "033"
		})
		want(t, "the brief report includes message counts", decoded[accounts.Report](s, "/v1/accounts/test?brief=true").Accounts[0].Messages != nil, false)
	})
}

func TestAccountsAndRefusalsOfThreeNodes(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		for _, s := range f.nodes {
			s.bind("otp", smpp.Transmitter).submit(phone, "private")
		}
		leader, follower := f.leader()
		var report accounts.Report
		follower.eventually("all nodes answer", func() bool {
			report = decoded[accounts.Report](follower, "/v1/accounts/otp")
			return len(report.Unanswered) == 0
		})
		a := report.Accounts[0]
		want(t, "numbers of binds, problems and refusals", fmt.Sprint(len(a.Binds), len(a.Problems), a.Refused), "3 1 3")
		for _, b := range a.Binds {
			want(t, "bind type and client host", b.Type+" "+strings.Split(b.Address, ":")[0], "transmitter 127.0.0.1")
		}
		follower.eventually("two pages hold the three refusals", func() bool {
			first := follower.refusedSubmits(`{"limit":2}`)
			rest := follower.refusedSubmits(fmt.Sprintf(`{"after":%q}`, first.Next))
			return len(first.Refused) == 2 && len(rest.Refused) == 1 && !slices.Contains(first.Refused, rest.Refused[0])
		})

		follower.hangUp()
		follower.stop()
		leader.eventually("all responses list the stopped node as unreachable", func() bool {
			page, binds, all := leader.refusedSubmits(`{}`), decoded[accounts.Binds](leader, "/v1/binds"), decoded[accounts.Report](leader, "/v1/accounts")
			missing := slices.Concat(page.Unanswered, binds.Unanswered, all.Unanswered)
			return len(page.Refused) == 2 && len(missing) == 3 && missing[0].Node == follower.opts.NodeID
		})
		user := userAt(t, leader.HTTPAddr.String())
		for _, path := range []string{"/accounts", "/accounts/otp", "/accounts/otp/refused", "/accounts/otp/password"} {
			user.browse(200, path).shows("Node " + follower.opts.NodeID + " did not answer")
		}
		user.browse(200, "/messages", "q", phone).shows("could not be searched")
	})
}
