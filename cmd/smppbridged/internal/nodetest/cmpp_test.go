package nodetest

import (
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

const cmppSecret = "888888"

// cmppAccounts opens the CMPP port and adds accounts, each given as its system_id and more keys.
func cmppAccounts(accounts ...string) func(*node.Options) {
	return func(o *node.Options) {
		o.CMPP.Listen = "127.0.0.1:0"
		for _, a := range accounts {
			o.Policy = fmt.Appendf(o.Policy, "  - {protocol: cmpp, binds: 50, sign_name: 阿里云测试, system_id: %s}\n", a)
		}
	}
}

func startCMPP(t *testing.T, accounts []string, change ...func(*node.Options)) *System {
	s := StartSystem(t, append(change, cmppAccounts(accounts...))...)
	for _, a := range accounts {
		id, _, _ := strings.Cut(a, ",")
		s.setSecret(strings.Trim(id, `"`), `{"secret":"`+cmppSecret+`"}`)
	}
	return s
}

func (s *System) setSecret(account, body string) {
	s.T.Helper()
	s.mustRequest(http.MethodPut, "/v1/accounts/"+account+"/cmpp-secret", body, http.StatusOK, nil)
}

// shows waits until the answer of the admin API has all the parts.
func (s *System) shows(path string, parts ...string) {
	s.T.Helper()
	for _, part := range parts {
		s.Eventually(path+" shows "+part, func() bool {
			_, body := s.admin(http.MethodGet, path)
			return strings.Contains(body, part)
		})
	}
}

// A cmppClient keeps the DELIVERs that it gets.
type cmppClient struct {
	*cmpp.Client
	t       *testing.T
	reports []cmpp.Deliver
	texts   []cmpp.Deliver
}

func dialCMPP(t *testing.T, addr string, v cmpp.Version) *cmppClient {
	t.Helper()
	conn, err := dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	Want(t, "error of SetDeadline", conn.SetDeadline(time.Now().Add(2*WaitTimeout)), nil)
	return &cmppClient{Client: cmpp.NewClient(conn, v), t: t}
}

func (s *System) login(v cmpp.Version, account string) *cmppClient {
	s.T.Helper()
	c := dialCMPP(s.T, s.CMPPAddr.String(), v)
	c.must(c.Login(account, cmppSecret))
	return c
}

func (c *cmppClient) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// exchange sends octets, and returns the next PDU.
func (c *cmppClient) exchange(pdu []byte) (cmpp.Header, []byte) {
	c.t.Helper()
	_, err := c.Write(pdu)
	c.must(err)
	h, body, err := cmpp.Read(c.In)
	c.must(err)
	return h, body
}

func (c *cmppClient) pdu(id cmpp.Command, body cmpp.Body) []byte {
	return cmpp.Append(nil, c.Version, cmpp.Header{Command: id}, body)
}

// take reads a response or a DELIVER.
func (c *cmppClient) take() (*cmpp.Response, error) {
	_, body, err := c.Next()
	if d, ok := body.(*cmpp.Deliver); ok && d.Report != nil {
		c.reports = append(c.reports, *d)
	} else if ok {
		c.texts = append(c.texts, *d)
	}
	resp, _ := body.(*cmpp.Response)
	return resp, err
}

func (c *cmppClient) until(done func() bool) {
	c.t.Helper()
	for !done() {
		_, err := c.take()
		c.must(err)
	}
}

func (c *cmppClient) submit(m cmpp.Body) cmpp.Response {
	c.t.Helper()
	_, err := c.Request(cmpp.SubmitID, m)
	var resp *cmpp.Response
	for err == nil && resp == nil {
		resp, err = c.take()
	}
	c.must(err)
	return *resp
}

func (c *cmppClient) accepts(m cmpp.Body) cmpp.MsgID {
	c.t.Helper()
	resp := c.submit(m)
	if resp.Result != 0 || resp.ID == 0 {
		c.t.Fatalf("SUBMIT_RESP = %+v, want the Result 0 and a Msg_Id", resp)
	}
	return resp.ID
}

// report waits for the report of the number at a position of a group.
func (c *cmppClient) report(id cmpp.MsgID, position int, phone string) *cmpp.Report {
	c.t.Helper()
	if c.Version == cmpp.V3 {
		id += cmpp.MsgID(position)
	}
	i := -1
	c.until(func() bool {
		i = slices.IndexFunc(c.reports, func(d cmpp.Deliver) bool { return d.Report.ID == id && d.Report.Phone == phone })
		return i >= 0
	})
	if d := c.reports[i]; d.Dest != "10690000" || d.Phone != phone || d.ID == id || len(d.Report.Done) != 10 {
		c.t.Errorf("DELIVER = %+v with %+v", d, d.Report)
	}
	return c.reports[i].Report
}

func sms(text string, to ...string) *cmpp.Submit {
	return &cmpp.Submit{Registered: 1, Source: "10690000", Numbers: to, Text: text}
}

func cmppNumbers(prefix string, n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprintf("%s%0*d", prefix, 11-len(prefix), i))
	}
	return list
}

func TestCMPPLogins(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{`"901234"`, "abc", "tx, bind: {types: [transmitter]}"},
			cmppAccounts("bare"), func(o *node.Options) { o.SMPP.Proxy.From, o.API.Listen = []string{"127.0.0.1"}, "127.0.0.1:0" })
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
			{"short account", connect("abc", "abc", cmppSecret, 1), v2, 0},
			{"short account with zeros", connect("abc", "abc\x00\x00\x00", cmppSecret, 0x3F), v3, 0},
			{"malformed", "0000000d000000010000000039", v2, 1},
			{"unknown", connect("nobody", "nobody", cmppSecret, v3), v3, 2},
			{"wrong secret", connect("abc", "abc", "other", v2), v2, 3},
			{"no secret", connect("bare", "bare", "", v3), v3, 3},
			{"higher version", connect("abc", "abc", cmppSecret, 0x40), v3, 4},
			{"SMPP account", connect("test", "test", password, v3), v3, 5},
		} {
			pdu, _ := hex.DecodeString(c.pdu)
			client, login, got, wanted := dialCMPP(t, s.CMPPAddr.String(), c.v), cmpp.Connect{}, cmpp.ConnectResp{}, cmpp.ConnectResp{Status: c.status, Version: c.v}
			if _ = cmpp.Decode(pdu[cmpp.HeaderLen:], c.v, &login); c.status == 0 {
				wanted.Authenticator = login.ServerAuthenticator(c.v, cmppSecret)
			}
			h, body := client.exchange(pdu)
			if err := cmpp.Decode(body, c.v, &got); err != nil || got != wanted || h.Sequence != uint32(pdu[11]) {
				t.Errorf("%s: response %+v = %+v, %v; want %+v", c.name, h, got, err, wanted)
			}
			if c.status != 0 {
				_, _, err := cmpp.Read(client.In)
				Want(t, c.name+": the next read", err, io.EOF)
			}
		}
		tx := s.login(v3, "tx")
		s.shows("/v1/binds?account=tx", `"type": "transmitter"`, `"protocol": "cmpp"`, `"version": "3.0"`)
		tx.Close()
		s.shows("/v1/accounts/bare", "no CMPP secret")

		// The secret opens neither SMPP nor HTTP.
		e := dialESME(t, s.SMPPAddr.String())
		e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "abc", Password: cmppSecret, SystemType: "CMPP", InterfaceVersion: 0x34})
		h, _ := e.Next()
		Want(t, "status of an SMPP bind", h.Status, smpp.StatusBindFail)
		code, _ := Request(t, http.MethodPost, "http://abc:"+cmppSecret+"@"+s.APIAddr.String()+"/api/sms/send", "{}")
		Want(t, "status of an HTTP request", code, http.StatusUnauthorized)

		// A client with an old secret sends a new authenticator each time. It locks out only itself.
		from := func(ip, secret string, timestamp uint32) *cmppClient {
			c := dialCMPP(t, s.CMPPAddr.String(), v2)
			m := &cmpp.Connect{Account: "abc", Authenticator: cmpp.Authenticator("abc", secret, timestamp), Timestamp: timestamp}
			_, err := c.Write(append([]byte("PROXY TCP4 "+ip+" 127.0.0.1 1 2\r\n"), c.pdu(cmpp.ConnectID, m)...))
			c.must(err)
			return c
		}
		status := func(c *cmppClient) byte { _, body := c.exchange(nil); return body[0] }
		s.setSecret("abc", `{"secret":"next"}`)
		Want(t, "Status with the previous secret", status(from("192.0.2.1", cmppSecret, 0)), byte(0))
		s.setSecret("abc", `{"secret":"next","now":true}`)
		for i := range uint32(60) {
			if c := from("192.0.2.2", cmppSecret, i); i < 5 { // The later ones wait for their turns.
				Want(t, "Status with an ended secret", status(c), byte(3))
			}
		}
		s.shows("/metrics", `{by="pair"} 1`)
		Want(t, "Status at a new address", status(from("192.0.2.3", "next", 0)), byte(0))
		s.shows("/v1/binds?account=abc", "192.0.2.3")
	})
}

func TestCMPPMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{`a, incoming: {dest_codes: ["1069*"]}, opt_out: {classes: [notice]}, receipt: {time_zone: UTC}`})
		s.Sim.SetIncomingURL("http://" + s.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsup")
		for _, v := range []cmpp.Version{cmpp.V2, cmpp.V3} {
			c, group := s.login(v, "a"), cmppNumbers(fmt.Sprint("139", byte(v)), 100)
			one := cmppNumbers(fmt.Sprint("138", byte(v)), 3)
			text, _ := smpp.EncodeText(smpp.DataCodingUCS2, 0, "您的验证码是"+privateCode+"，5分钟内有效，请勿泄露。")
			code := sms(text, "86"+one[0])
			code.Format = cmpp.FormatUCS2
			before := time.Now().UTC().Format("0601021504")
			r := c.report(c.accepts(code), 0, "86"+one[0])
			if r.Stat != "DELIVRD" || r.Submitted < before || r.Submitted > time.Now().UTC().Format("0601021504") {
				t.Errorf("%v: report = %+v, want DELIVRD and a time in UTC", v, r)
			}

			// A long text in GBK, with Msg_Fmt 15 and 0. Its first part ends inside a character.
			long := "a" + strings.Repeat("长短信", 40)
			text, _ = smpp.EncodeText(smpp.DataCodingGBK, 0, long)
			var ids []cmpp.MsgID
			for i, part := range []string{text[:134], text[134:]} {
				m := sms(string(smpp.Concat{Ref: 7, Total: 2, Seq: uint8(i + 1)}.AppendUDH(nil))+part, one[1:]...)
				if m.UDHI = 1; v == cmpp.V2 {
					m.Format = cmpp.FormatGBK
				}
				ids = append(ids, c.accepts(m))
			}
			for _, id := range ids {
				Want(t, "Stat of a part", c.report(id, 1, one[2]).Stat, "DELIVRD")
			}
			Want(t, "the long text was sent", slices.ContainsFunc(s.Sim.Ledger(), func(e aliyunsim.Entry) bool {
				return e.Phone == one[2] && strings.Contains(e.Params, long)
			}), true)

			id := c.accepts(sms("hello", group...))
			for i, to := range group {
				Want(t, "Stat in a group", c.report(id, i, to).Stat, "DELIVRD")
			}
			for _, to := range slices.Concat(one, group) {
				Want(t, "SMS to a number", s.SMSCount(to), 1)
			}

			// The first number opts out. The others keep their positions.
			_, err := s.Sim.Receive(aliyunsim.SmsUp{Phone: group[0], Content: "R", DestCode: "10690000"}, aliyunsim.SmsUp{Phone: one[0], Content: long, DestCode: "10690000"})
			c.must(err)
			c.until(func() bool { return len(c.texts) == 3 })
			for _, d := range c.texts {
				if short := d.Phone == group[0]; d.Format != 8 || d.Dest != "10690000" || short != (d.Text == "\x00R") || short != (d.UDHI == 0) {
					t.Errorf("%v: incoming message = %+v", v, d)
				}
			}
			id = c.accepts(sms("again", group...))
			Want(t, "Stat after an opt-out", c.report(id, 0, group[0]).Stat, "REJECTD")
			Want(t, "SMS after an opt-out", s.SMSCount(group[0]), 1)
			for i, to := range group[1:] {
				Want(t, "Stat beside an opt-out", c.report(id, i+1, to).Stat, "DELIVRD")
				Want(t, "SMS beside an opt-out", s.SMSCount(to), 2)
			}
			if v == cmpp.V3 {
				s.shows(fmt.Sprint("/v1/messages/cmpp:", id+42), `****0042"`)
			}
			Want(t, "Result if no number is left", c.submit(sms("x", group[0], "01012345678")).Result, uint32(13))

			// A repeated number gets one SMS and one report.
			c.reports = nil
			id = c.accepts(sms("twice", one[1], "86"+one[1], "01012345678"))
			Want(t, "Stat of a landline", c.report(id, 2, "01012345678").Stat, "REJECTD")
			Want(t, "Stat of a repeated number", c.report(id, 0, one[1]).Stat, "DELIVRD")
			Want(t, "reports and SMS", fmt.Sprint(len(c.reports), s.SMSCount(one[1])), "2 2")
			h, _ := c.exchange(c.pdu(cmpp.TerminateID, nil))
			Want(t, "answer to TERMINATE", h.Command, cmpp.TerminateID|cmpp.Resp)
		}
	})
}

func TestCMPPRefusalsAndQuirks(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startCMPP(t, []string{"a", "otp6, templates: [SMS_100000001]", "rate, rate: 0.01, burst: 5", "quiet, session: {enquire_link: 100ms}"})
		c := s.login(cmpp.V2, "a")
		with := func(change func(*cmpp.Submit)) *cmpp.Submit { m := sms("hello", Phone); change(m); return m }
		body := func(v cmpp.Version, m *cmpp.Submit) []byte {
			return cmpp.Append(nil, v, cmpp.Header{}, m)[cmpp.HeaderLen:]
		}
		plain := body(cmpp.V2, sms("hello", Phone))
		for i, r := range []struct {
			m    cmpp.Body
			want uint32
		}{
			{cmpp.Raw("short"), 1},
			{sms("hello"), 1},
			{sms("hello", cmppNumbers("139", 101)...), 1},
			{cmpp.Raw(plain[:len(plain)-1]), 4},
			{cmpp.Raw(body(cmpp.V3, sms("hello", Phone))), 4},
			{with(func(m *cmpp.Submit) { m.Source = strings.Repeat("1", 21) }), 10},
			{sms("hello", "12"), 13},
			{sms("hello", Phone, "12"), 13},
			{sms("hello", Phone, "1391234567x"), 13},
			{with(func(m *cmpp.Submit) { m.Format = 3 }), 101},
			{with(func(m *cmpp.Submit) { m.Format = 4 }), 101},
			{with(func(m *cmpp.Submit) { m.SendAt = "tomorrow" }), 102},
			{with(func(m *cmpp.Submit) { m.ValidUntil = smpp.FormatTime(time.Now().Add(-time.Hour)) }), 103},
			{with(func(m *cmpp.Submit) { m.Registered = 2 }), 104},
		} {
			Want(t, fmt.Sprint("response ", i), c.submit(r.m), cmpp.Response{Result: r.want})
		}
		Want(t, "Result of a pseudonym", s.login(cmpp.V3, "a").submit(with(func(m *cmpp.Submit) { m.Pseudonym = 1 })).Result, uint32(13))
		Want(t, "Result without a template", s.login(cmpp.V3, "otp6").submit(sms("hello", Phone)).Result, uint32(100))
		limited := s.login(cmpp.V3, "rate")
		Want(t, "Result above the burst", limited.submit(sms("x", cmppNumbers("139", 6)...)).Result, uint32(105))
		s.shows("/v1/accounts/rate", "burst is 5")
		s.Sync()
		Want(t, "messages after refusals", uint64(s.Store.LastNumber()), uint64(0))
		limited.accepts(sms("x", cmppNumbers("139", 3)...))
		Want(t, "Result above the rest of the rate", limited.submit(sms("x", cmppNumbers("138", 3)...)).Result, uint32(8))
		limited.accepts(sms("x", cmppNumbers("137", 2)...))

		// CANCEL, QUERY and an unknown command.
		later := sms("later", cmppNumbers("136", 2)...)
		later.SendAt, later.Registered = smpp.FormatTime(time.Now().Add(time.Hour)), 0
		id := c.accepts(later)
		_, got := c.exchange(c.pdu(cmpp.CancelID, &cmpp.Cancel{ID: id + 1}))
		Want(t, "CANCEL of a position", string(got), "\x01")
		_, got = c.exchange(c.pdu(cmpp.CancelID, &cmpp.Cancel{ID: id}))
		Want(t, "CANCEL", string(got), "\x00")
		const query = "20260102\x01ABCDEFGHIJ"
		_, got = c.exchange(append(c.pdu(99, nil), c.pdu(cmpp.QueryID, cmpp.Raw(query+"reserved"))...))
		Want(t, "QUERY", string(got), query+string(make([]byte, 32)))

		// JumpServer fills Src_Id at the front. The example of gocmpp has a ValId_Time in 2015.
		old := with(func(m *cmpp.Submit) {
			m.Source, m.ValidUntil, m.Text = "\x00\x00 10690000 ", "151105131555101+", strings.Repeat("a", 255)
		})
		Want(t, "Stat", c.report(c.accepts(old), 0, Phone).Stat, "DELIVRD")
		s.shows("/v1/accounts/a", `"query"`, `"unknown_command"`, `"valid_time"`)
		c.submit(cmpp.Raw(body(cmpp.V3, old)))
		s.shows("/v1/accounts/a", "logged in with CMPP 2.0, but sends the SUBMIT of 3.0; set cmpp_version to 3")

		// SMProxy does not answer ACTIVE_TEST, but sends its own.
		quiet := s.login(cmpp.V2, "quiet")
		for range 3 {
			h, _ := quiet.exchange(nil)
			Want(t, "request to a quiet client", h.Command, cmpp.ActiveTestID)
			h, got = quiet.exchange(quiet.pdu(cmpp.ActiveTestID, nil))
			Want(t, "answer to ACTIVE_TEST", fmt.Sprint(h.Command, got), fmt.Sprint(cmpp.ActiveTestID|cmpp.Resp, []byte{0}))
		}
		for _, length := range []string{"\x00\x00\x00\x0b", "\x00\x00\x21\x83", "GET "} {
			bad := s.login(cmpp.V3, "rate")
			_, err := bad.Write([]byte(length))
			bad.must(err)
			for err == nil {
				_, err = bad.take()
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
	f, addr := PrepareThree(t, cmppAccounts("a")), FreeAddr(t)
	first, second, third := f.Nodes[0], f.Nodes[1], f.Nodes[2]
	dir := t.TempDir()
	write(t, dir+"/key", "sim-key\n"+simSecret+"\n")
	process := first.startProcess(dir, fmt.Sprintf("cmpp: {listen: %q}\ncredentials: {default: {source: file, file: key}}\n", addr))
	for _, n := range f.Nodes[1:] {
		started := n.StartLater()
		first.Join(n)
		f.AwaitStart(n, started)
	}
	second.setSecret("a", `{"secret":"`+cmppSecret+`"}`)
	second.moveLeadershipTo("n1")
	// The messages wait during the kill, so that no call of the API is uncertain.
	second.mustRequest(http.MethodPost, "/v1/brakes", `{"kind":"account","name":"a"}`, http.StatusOK, nil)
	groups, c := [][]string{cmppNumbers("139", 10), cmppNumbers("138", 10)}, dialCMPP(t, addr, cmpp.V3)
	c.must(c.Login("a", cmppSecret))
	ids := []cmpp.MsgID{c.accepts(sms("hello", groups[0]...))}
	c = second.login(cmpp.V3, "a")
	Want(t, "kill error", process.Process.Kill(), nil)
	resp := c.submit(sms("hello", groups[1]...))
	for resp.Result == cmpp.ResultLater {
		resp = c.submit(sms("hello", groups[1]...))
	}
	ids = append(ids, resp.ID)
	second.mustRequest(http.MethodDelete, "/v1/brakes/account/a", "", http.StatusOK, nil)
	second.Eventually("the drain begins", func() bool { // It needs a ready third node.
		code, _ := second.Ask(http.MethodPost, "/v1/drain", `{}`)
		return code == http.StatusOK
	})
	var err error
	for err == nil {
		_, err = c.take()
	}
	Want(t, "the end of the drained connection", err, io.EOF)
	moved := third.login(cmpp.V3, "a")
	moved.reports = c.reports
	for i, group := range groups {
		for j, to := range group {
			Want(t, "Stat", moved.report(ids[i], j, to).Stat, "DELIVRD")
			Want(t, "SMS to a number", third.SMSCount(to), 1)
		}
	}
}
