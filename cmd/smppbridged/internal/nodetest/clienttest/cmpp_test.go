package clienttest

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestCMPPLogins(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{`"901234"`, "abc", "tx, bind: {types: [transmitter]}"},
			CMPPAccounts("bare"), func(o *node.Options) { o.SMPP.Proxy.From, o.API.Listen = []string{"127.0.0.1"}, "127.0.0.1:0" })
		connect := func(account, hashed, secret string, v cmpp.Version) string {
			m := &cmpp.Connect{Account: account, Authenticator: cmpp.Authenticator(hashed, secret, 1), Version: v, Timestamp: 1}
			return hex.EncodeToString(cmpp.Append(nil, v, cmpp.Header{Command: cmpp.ConnectID}, m))
		}
		const v2, v3 = cmpp.V2, cmpp.V3
		for _, c := range []struct {
			name, pdu string
			v         cmpp.Version
			status    uint32
		}{
			{"SMProxy", "000000270000000100000001393031323334bb516dcd4d3eb2e8bcd870ed7fcefda021007b4da8", v2, 0},
			{"gocmpp", "00000027000000010000000039303132333430dd6cb7da790a73603b0787e89c26d830490749e1", v3, 0},
			{"JumpServer", "0000002700000001000000003930313233349163cec4c11cf1ab470e6e1fa9bddd0702490749e6", v2, 0},
			{"short account", connect("abc", "abc", CMPPSecret, 1), v2, 0},
			{"short account with zeros", connect("abc", "abc\x00\x00\x00", CMPPSecret, 0x3F), v3, 0},
			{"malformed", "0000000d000000010000000039", v2, 1},
			{"unknown", connect("nobody", "nobody", CMPPSecret, v3), v3, 2},
			{"wrong secret", connect("abc", "abc", "other", v2), v2, 3},
			{"no secret", connect("bare", "bare", "", v3), v3, 3},
			{"higher version", connect("abc", "abc", CMPPSecret, 0x40), v3, 4},
			{"SMPP account", connect("test", "test", Password, v3), v3, 5},
		} {
			pdu, _ := hex.DecodeString(c.pdu)
			client, login, got, wanted := DialCMPP(t, s.CMPPAddr.String(), c.v), cmpp.Connect{}, cmpp.ConnectResp{}, cmpp.ConnectResp{Status: c.status, Version: c.v}
			if _ = cmpp.Decode(pdu[cmpp.HeaderLen:], c.v, &login); c.status == 0 {
				wanted.Authenticator = login.ServerAuthenticator(c.v, CMPPSecret)
			}
			h, body := client.Exchange(pdu)
			if err := cmpp.Decode(body, c.v, &got); err != nil || got != wanted || h.Sequence != uint32(pdu[11]) {
				t.Errorf("%s: response %+v = %+v, %v; want %+v", c.name, h, got, err, wanted)
			}
			if c.status != 0 {
				_, _, err := cmpp.Read(client.In)
				Want(t, c.name+": the next read", err, io.EOF)
			}
		}
		tx := s.Login(v3, "tx")
		s.Shows("/v1/binds?account=tx", `"type": "transmitter"`, `"protocol": "cmpp"`, `"version": "3.0"`)
		tx.Close()
		s.Shows("/v1/accounts/bare", "no CMPP secret")

		// The secret opens neither SMPP nor HTTP.
		e := DialESME(t, s.SMPPAddr.String())
		e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "abc", Password: CMPPSecret, SystemType: "CMPP", InterfaceVersion: 0x34})
		h, _ := e.Next()
		Want(t, "status of an SMPP bind", h.Status, smpp.StatusBindFail)
		code, _ := Request(t, http.MethodPost, "http://abc:"+CMPPSecret+"@"+s.APIAddr.String()+"/api/sms/send", "{}")
		Want(t, "status of an HTTP request", code, http.StatusUnauthorized)

		// A client with an old secret sends a new authenticator each time. It locks out only itself.
		from := func(ip, secret string, timestamp uint32) *CMPPClient {
			c := DialCMPP(t, s.CMPPAddr.String(), v2)
			m := &cmpp.Connect{Account: "abc", Authenticator: cmpp.Authenticator("abc", secret, timestamp), Timestamp: timestamp}
			_, err := c.Write(append([]byte("PROXY TCP4 "+ip+" 127.0.0.1 1 2\r\n"), c.PDU(cmpp.ConnectID, m)...))
			c.Must(err)
			return c
		}
		status := func(c *CMPPClient) byte { _, body := c.Exchange(nil); return body[0] }
		s.SetSecret("abc", `{"secret":"next"}`)
		Want(t, "Status with the previous secret", status(from("192.0.2.1", CMPPSecret, 0)), byte(0))
		s.SetSecret("abc", `{"secret":"next","now":true}`)
		for i := range uint32(60) {
			if c := from("192.0.2.2", CMPPSecret, i); i < 5 { // The later ones wait for their turns.
				Want(t, "Status with an ended secret", status(c), byte(3))
			}
		}
		s.Shows("/metrics", `{by="pair"} 1`)
		Want(t, "Status at a new address", status(from("192.0.2.3", "next", 0)), byte(0))
		s.Shows("/v1/binds?account=abc", "192.0.2.3")
	})
}

func TestCMPPMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{`a, incoming: {dest_codes: ["1069*"]}, opt_out: {classes: [notice]}, receipt: {time_zone: UTC}`})
		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsup")
		for _, v := range []cmpp.Version{cmpp.V2, cmpp.V3} {
			c, group := s.Login(v, "a"), CMPPNumbers(fmt.Sprint("139", byte(v)), 100)
			one := CMPPNumbers(fmt.Sprint("138", byte(v)), 3)
			text, _ := smpp.EncodeText(smpp.DataCodingUCS2, 0, "您的验证码是"+PrivateCode+"，5分钟内有效，请勿泄露。")
			code := CMPPSubmit(text, "86"+one[0])
			code.Format = cmpp.FormatUCS2
			before := time.Now().UTC().Format("0601021504")
			r := c.Report(c.Accepts(code), 0, "86"+one[0])
			if r.Stat != "DELIVRD" || r.Submitted < before || r.Submitted > time.Now().UTC().Format("0601021504") {
				t.Errorf("%v: report = %+v, want DELIVRD and a time in UTC", v, r)
			}

			// A long text in GBK, with Msg_Fmt 15 and 0. Its first part ends inside a character.
			long := "a" + strings.Repeat("长短信", 40)
			text, _ = smpp.EncodeText(smpp.DataCodingGBK, 0, long)
			var ids []cmpp.MsgID
			for i, part := range []string{text[:134], text[134:]} {
				m := CMPPSubmit(string(smpp.Concat{Ref: 7, Total: 2, Seq: uint8(i + 1)}.AppendUDH(nil))+part, one[1:]...)
				if m.UDHI = 1; v == cmpp.V2 {
					m.Format = cmpp.FormatGBK
				}
				ids = append(ids, c.Accepts(m))
			}
			for _, id := range ids {
				Want(t, "Stat of a part", c.Report(id, 1, one[2]).Stat, "DELIVRD")
			}
			Want(t, "the long text was sent", slices.ContainsFunc(s.Sim.Ledger(), func(e aliyunsim.Entry) bool {
				return e.Phone == one[2] && strings.Contains(e.Params, long)
			}), true)

			id := c.Accepts(CMPPSubmit("hello", group...))
			for i, to := range group {
				Want(t, "Stat in a group", c.Report(id, i, to).Stat, "DELIVRD")
			}
			for _, to := range slices.Concat(one, group) {
				Want(t, "SMS to a number", s.SMSCount(to), 1)
			}

			// The first number opts out. The others keep their positions.
			_, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: group[0], Content: "R", DestCode: "10690000"}, aliyunsim.SmsUp{Phone: one[0], Content: long, DestCode: "10690000"})
			c.Must(err)
			c.Until(func() bool { return len(c.Texts) == 3 })
			for _, d := range c.Texts {
				if short := d.Phone == group[0]; d.Format != 8 || d.Dest != "10690000" || short != (d.Text == "\x00R") || short != (d.UDHI == 0) {
					t.Errorf("%v: incoming message = %+v", v, d)
				}
			}
			id = c.Accepts(CMPPSubmit("again", group...))
			Want(t, "Stat after an opt-out", c.Report(id, 0, group[0]).Stat, "REJECTD")
			Want(t, "SMS after an opt-out", s.SMSCount(group[0]), 1)
			for i, to := range group[1:] {
				Want(t, "Stat beside an opt-out", c.Report(id, i+1, to).Stat, "DELIVRD")
				Want(t, "SMS beside an opt-out", s.SMSCount(to), 2)
			}
			if v == cmpp.V3 {
				s.Shows(fmt.Sprint("/v1/messages/cmpp:", id+42), `****0042"`)
			}
			Want(t, "Result if no number is left", c.Submit(CMPPSubmit("x", group[0], "01012345678")).Result, uint32(13))

			// A repeated number gets one SMS and one report.
			c.Reports = nil
			id = c.Accepts(CMPPSubmit("twice", one[1], "86"+one[1], "01012345678"))
			Want(t, "Stat of a landline", c.Report(id, 2, "01012345678").Stat, "REJECTD")
			Want(t, "Stat of a repeated number", c.Report(id, 0, one[1]).Stat, "DELIVRD")
			Want(t, "reports and SMS", fmt.Sprint(len(c.Reports), s.SMSCount(one[1])), "2 2")
			h, _ := c.Exchange(c.PDU(cmpp.TerminateID, nil))
			Want(t, "answer to TERMINATE", h.Command, cmpp.TerminateID|cmpp.Resp)
		}
	})
}

func TestCMPPRefusalsAndQuirks(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a", "otp6, templates: [SMS_100000001]", "rate, rate: 0.01, burst: 5", "quiet, session: {enquire_link: 100ms}"})
		c := s.Login(cmpp.V2, "a")
		with := func(change func(*cmpp.Submit)) *cmpp.Submit { m := CMPPSubmit("hello", Phone); change(m); return m }
		body := func(v cmpp.Version, m *cmpp.Submit) []byte {
			return cmpp.Append(nil, v, cmpp.Header{}, m)[cmpp.HeaderLen:]
		}
		plain := body(cmpp.V2, CMPPSubmit("hello", Phone))
		for i, r := range []struct {
			m    cmpp.Body
			want uint32
		}{
			{cmpp.Raw("short"), 1},
			{CMPPSubmit("hello"), 1},
			{CMPPSubmit("hello", CMPPNumbers("139", 101)...), 1},
			{cmpp.Raw(plain[:len(plain)-1]), 4},
			{cmpp.Raw(body(cmpp.V3, CMPPSubmit("hello", Phone))), 4},
			{with(func(m *cmpp.Submit) { m.Source = strings.Repeat("1", 21) }), 10},
			{CMPPSubmit("hello", "12"), 13},
			{CMPPSubmit("hello", Phone, "12"), 13},
			{CMPPSubmit("hello", Phone, "1391234567x"), 13},
			{with(func(m *cmpp.Submit) { m.Format = 3 }), 101},
			{with(func(m *cmpp.Submit) { m.Format = 4 }), 101},
			{with(func(m *cmpp.Submit) { m.SendAt = "tomorrow" }), 102},
			{with(func(m *cmpp.Submit) { m.ValidUntil = smpp.FormatTime(time.Now().Add(-time.Hour)) }), 103},
			{with(func(m *cmpp.Submit) { m.Registered = 2 }), 104},
		} {
			Want(t, fmt.Sprint("response ", i), c.Submit(r.m), cmpp.Response{Result: r.want})
		}
		Want(t, "Result of a pseudonym", s.Login(cmpp.V3, "a").Submit(with(func(m *cmpp.Submit) { m.Pseudonym = 1 })).Result, uint32(13))
		Want(t, "Result without a template", s.Login(cmpp.V3, "otp6").Submit(CMPPSubmit("hello", Phone)).Result, uint32(100))
		limited := s.Login(cmpp.V3, "rate")
		Want(t, "Result above the burst", limited.Submit(CMPPSubmit("x", CMPPNumbers("139", 6)...)).Result, uint32(105))
		s.Shows("/v1/accounts/rate", "burst is 5")
		s.Sync()
		Want(t, "messages after refusals", uint64(s.Store.LastNumber()), uint64(0))
		limited.Accepts(CMPPSubmit("x", CMPPNumbers("139", 3)...))
		Want(t, "Result above the rest of the rate", limited.Submit(CMPPSubmit("x", CMPPNumbers("138", 3)...)).Result, uint32(8))
		limited.Accepts(CMPPSubmit("x", CMPPNumbers("137", 2)...))

		// CANCEL, QUERY and an unknown command.
		later := CMPPSubmit("later", CMPPNumbers("136", 2)...)
		later.SendAt, later.Registered = smpp.FormatTime(time.Now().Add(time.Hour)), 0
		id := c.Accepts(later)
		_, got := c.Exchange(c.PDU(cmpp.CancelID, &cmpp.Cancel{ID: id + 1}))
		Want(t, "CANCEL of a position", string(got), "\x01")
		_, got = c.Exchange(c.PDU(cmpp.CancelID, &cmpp.Cancel{ID: id}))
		Want(t, "CANCEL", string(got), "\x00")
		const query = "20260102\x01ABCDEFGHIJ"
		_, got = c.Exchange(append(c.PDU(99, nil), c.PDU(cmpp.QueryID, cmpp.Raw(query+"reserved"))...))
		Want(t, "QUERY", string(got), query+string(make([]byte, 32)))

		// JumpServer fills Src_Id at the front. The example of gocmpp has a ValId_Time in 2015.
		old := with(func(m *cmpp.Submit) {
			m.Source, m.ValidUntil, m.Text = "\x00\x00 10690000 ", "151105131555101+", strings.Repeat("a", 255)
		})
		Want(t, "Stat", c.Report(c.Accepts(old), 0, Phone).Stat, "DELIVRD")
		s.Shows("/v1/accounts/a", `"query"`, `"unknown_command"`, `"valid_time"`)
		c.Submit(cmpp.Raw(body(cmpp.V3, old)))
		s.Shows("/v1/accounts/a", "logged in with CMPP 2.0, but sends the SUBMIT of 3.0; set cmpp_version to 3")

		// SMProxy does not answer ACTIVE_TEST, but sends its own.
		quiet := s.Login(cmpp.V2, "quiet")
		for range 3 {
			h, _ := quiet.Exchange(nil)
			Want(t, "request to a quiet client", h.Command, cmpp.ActiveTestID)
			h, got = quiet.Exchange(quiet.PDU(cmpp.ActiveTestID, nil))
			Want(t, "answer to ACTIVE_TEST", fmt.Sprint(h.Command, got), fmt.Sprint(cmpp.ActiveTestID|cmpp.Resp, []byte{0}))
		}
		for _, length := range []string{"\x00\x00\x00\x0b", "\x00\x00\x21\x83", "GET "} {
			bad := s.Login(cmpp.V3, "rate")
			_, err := bad.Write([]byte(length))
			bad.Must(err)
			for err == nil {
				_, err = bad.Take()
			}
			Want(t, "error after a wrong length", err, io.EOF)
		}
		if strings.Contains(s.Logs.String(), `level=WARN msg="session`) {
			t.Error("a closed connection caused a warning")
		}
	})
}

func TestCMPPSurvivesKilledLeaderAndDrain(t *testing.T) {
	t.Parallel()
	f, addr := PrepareThree(t, CMPPAccounts("a")), FreeAddr(t)
	first, second, third := f.Nodes[0], f.Nodes[1], f.Nodes[2]
	dir := t.TempDir()
	Write(t, dir+"/key", "sim-key\n"+SimSecret+"\n")
	process := first.StartProcess(dir, fmt.Sprintf("cmpp: {listen: %q}\ncredentials: {default: {source: file, file: key}}\n", addr))
	for _, n := range f.Nodes[1:] {
		started := n.StartLater()
		first.Join(n)
		f.AwaitStart(n, started)
	}
	second.SetSecret("a", `{"secret":"`+CMPPSecret+`"}`)
	second.MoveLeadershipTo("n1")
	// The messages wait during the kill, so that no call of the API is uncertain.
	second.MustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"a"}`, http.StatusOK, nil)
	groups, c := [][]string{CMPPNumbers("139", 10), CMPPNumbers("138", 10)}, DialCMPP(t, addr, cmpp.V3)
	c.Must(c.Login("a", CMPPSecret))
	ids := []cmpp.MsgID{c.Accepts(CMPPSubmit("hello", groups[0]...))}
	c = second.Login(cmpp.V3, "a")
	Want(t, "kill error", process.Process.Kill(), nil)
	resp := c.Submit(CMPPSubmit("hello", groups[1]...))
	for resp.Result == cmpp.ResultLater {
		resp = c.Submit(CMPPSubmit("hello", groups[1]...))
	}
	ids = append(ids, resp.ID)
	second.MustRequest(http.MethodDelete, "/v1/brakes/account/a", "", http.StatusOK, nil)
	second.Eventually("the drain begins", func() bool { // It needs a ready third node.
		code, _ := second.Ask(http.MethodPost, "/v1/drain", `{}`)
		return code == http.StatusOK
	})
	var err error
	for err == nil {
		_, err = c.Take()
	}
	Want(t, "the end of the drained connection", err, io.EOF)
	moved := third.Login(cmpp.V3, "a")
	moved.Reports = c.Reports
	for i, group := range groups {
		for j, to := range group {
			Want(t, "Stat", moved.Report(ids[i], j, to).Stat, "DELIVRD")
			Want(t, "SMS to a number", third.SMSCount(to), 1)
		}
	}
}
