package clienttest

import (
	"fmt"
	"testing"
	"testing/synctest"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/cmpp"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func unbindAccount(s *System, account string, wantSessions int) {
	s.T.Helper()
	var done adminapi.Unbound
	s.MustRequest("POST", "/v1/accounts/"+account+"/unbind", "", 200, &done)
	Want(s.T, "unbound sessions", done.Sessions, wantSessions)
}

func TestUnbindEndsOneAccountOnAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, follower := f.Leader()
		unbindAccount(follower, "test", 0)
		clients := []*Client{leader.Bind("test", smpp.Transmitter)}
		for _, s := range f.Nodes {
			clients = append(clients, s.Bind("test", smpp.Transmitter))
		}
		other := leader.Bind("quota", smpp.Transmitter)
		id := clients[0].MustSubmit(Phone, "private")

		unbindAccount(follower, "test", len(clients))
		for _, c := range clients {
			c.Expect(smpp.UnbindID)
			c.ExpectClosed()
		}
		leader.Bind("test", smpp.Receiver).Receipt(id)
		Want(t, "SMS", leader.SMSCount(Phone), 1)
		other.MustSubmit(Phone, "private")

		follower.Stop()
		c := leader.Bind("test", smpp.Transmitter)
		operator := UserAt(t, leader.HTTPAddr.String())
		WantTexts(t, operator.Expect(502, "POST /v1/accounts/test/unbind").Field("error"), "did not confirm: "+follower.Opts.NodeID+".")
		c.Expect(smpp.UnbindID)
		operator.With("Accept-Language", "zh").Browse(502, "/accounts/test/unbind", "submit", "").Shows("仍有连接：" + follower.Opts.NodeID)
	})
}

func TestUnbindNeedsTheAccountsOperator(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Add("boss", "admin", true)
		token := root.Expect(200, `POST /v1/users {"name":"owner","role":"operate","token":true,"accounts":["test"]}`).Field("secret")
		owner := UserAt(t, s.HTTPAddr.String()).As(token)
		c := s.Bind("test", smpp.Transceiver)

		root.Expect(404, "POST /v1/accounts/unknown/unbind")
		owner.Browse(403, "/accounts/otp/unbind", "submit", "")
		owner.Browse(200, "/accounts/test").Submit(303, "Disconnect test").LeadsTo("/accounts/test?unbound=1")
		c.Expect(smpp.UnbindID)
		root.Browse(200, "/audit").Shows("Disconnect an account")
	})
}

func TestConsoleOffersUnbindOnlyForOldSessions(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Bind("test", smpp.Transceiver)
		c := UserAt(t, s.HTTPAddr.String())
		for account, want := range map[string]string{"test": "/accounts/test/unbind", "otp": "!/unbind"} {
			form := "/accounts/" + account + "/password"
			c.Browse(200, form).Submit(200, "Generate a new password").Shows("!/unbind")
			c.Browse(200, form).Submit(200, "Revoke the old password").Shows(want)
		}
	})
}

func TestCMPPLoginInProgressEndsWithItsSecret(t *testing.T) {
	for _, revoked := range []bool{false, true} {
		RunInFakeTime(t, fmt.Sprint("revoked=", revoked), func(t *testing.T) {
			s := StartCMPP(t, []string{`"901234"`})
			RootOf(s).Expect(200, `POST /v1/accounts/901234/settings {"settings":{"binds":"1"}}`)
			first := s.Login(cmpp.V3, "901234")
			second := DialCMPP(t, s.CMPPAddr.String(), cmpp.V3)
			result := make(chan error, 1)
			go func() { result <- second.Login("901234", CMPPSecret) }()
			synctest.Wait() // The login is verified, and waits for the account's only bind.

			s.SetSecret("901234", fmt.Sprintf(`{"secret":"next","now":%t}`, revoked))
			unbindAccount(s, "901234", 1)
			first.Close()
			Want(t, "the login is refused", MustReceive(t, result, "the login's response") != nil, revoked)
		})
	}
}
