package operationtest

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/problems/sitetest"
	"smppbridge/smpp"
)

var (
	judgedMetric = regexp.MustCompile(`^smppbridge_(aliyun_calls_total|bridge_((invalid_)?submits_total|refused_texts_total|submitted_messages_total|` +
		`outcomes_total|(template_)?results_total|failures_total|route_(refused|failed_.*)|(recent|distinct)_failures|last_(failure|success)_timestamp_seconds))$`)
	// The dispatcher can examine an unmatched long text more than once.
	dependsOnTime = regexp.MustCompile(`timestamp|retry|isv\.|InvalidAccessKeyId|refused_texts_total`)
)

// judgedSeries lists the series of the judge that are not 0, with the values that no timing changes.
func judgedSeries(t *testing.T, g prometheus.Gatherer) string {
	families, err := g.Gather()
	Want(t, "error of Gather", err, nil)
	var lines []string
	for _, f := range families {
		for _, m := range f.GetMetric() {
			value, labels := m.GetGauge().GetValue()+m.GetCounter().GetValue(), map[string]string{}
			if value == 0 || !judgedMetric.MatchString(f.GetName()) {
				continue
			}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			line := fmt.Sprint(f.GetName(), " ", labels)
			if !dependsOnTime.MatchString(line) {
				line += fmt.Sprint(" ", value)
			}
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func bindWithWrongPassword(s *System) {
	e := DialESME(s.T, s.SMPPAddr.String())
	defer e.Close()
	Want(s.T, "bind status", e.Bind(smpp.Transceiver, sitetest.Account, "wrong"), smpp.StatusInvPaswd)
}

func awaitUnbound(s *System) {
	s.HangUp()
	s.Eventually("the account has no bind", func() bool { return len(s.Store.Binds(sitetest.Account)) == 0 })
}

// playEvent makes an event of the judge happen.
func playEvent(s *System, e sitetest.Event, to string) {
	text := "您的验证码是" + PrivateCode + "，5分钟内有效，请勿泄露。"
	var faults aliyunsim.Faults
	if e.Repeats() {
		to = fmt.Sprintf("137%08d", e)
	}
	switch e {
	case sitetest.Login:
		s.Bind(sitetest.Account, smpp.Transceiver)
		return
	case sitetest.WrongPassword, sitetest.Stranger: // The address is a stranger's until the first login.
		awaitUnbound(s)
		bindWithWrongPassword(s)
		return
	case sitetest.PhoneOff, sitetest.CarrierBlocks, sitetest.CarrierCode,
		sitetest.OnePhoneUndelivered, sitetest.OnePhoneCarrierCode, sitetest.OnePhoneExpired:
		faults = aliyunsim.Faults{{Kind: aliyunsim.FaultReportFail, Code: sitetest.Codes[e]}}
	case sitetest.LostAnswer:
		faults = aliyunsim.Faults{{Kind: aliyunsim.FaultReset, Executed: true, Count: 1}}
	case sitetest.NoBalance:
		faults = aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: sitetest.Codes[e]}}
	case sitetest.KeyRevoked:
		faults = aliyunsim.Faults{{Kind: aliyunsim.FaultGateway, Code: sitetest.Codes[e], Status: 404, Action: "*"}}
	case sitetest.OptedOut:
		_, err := s.Bridge.SetOptOuts(s.T.Context(), sitetest.Account, []string{to}, true)
		Want(s.T, "error of SetOptOuts", err, nil)
	case sitetest.BadLongText:
		var id string
		for part := range byte(2) {
			_, id = s.Clients[0].Submit(to, "another wording", func(m *smpp.SubmitSM) {
				m.ESMClass, m.ShortMessage = 0x40, string([]byte{5, 0, 3, 1, 2, part + 1})+m.ShortMessage
			})
		}
		s.Clients[0].Receipt(id)
		return
	case sitetest.OtherCarrier:
		to = "189" + to[3:]
	case sitetest.BadNumber, sitetest.OneBadNumber:
		to = to[:3] + "****" + to[7:]
	case sitetest.BadText, sitetest.OneBadText:
		text = "another wording"
	}
	Want(s.T, "error of SetFaults", s.Sim.SetFaults(faults), nil)
	c, waits := s.Clients[0], e == sitetest.NoBalance || e == sitetest.KeyRevoked
	if status, id := c.Submit(to, text); status == smpp.StatusOK && !waits {
		c.Receipt(id)
	}
}

func TestJudgeCountsLikeANode(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	type events = []sitetest.Event
	healthy := events{sitetest.Stranger, sitetest.Login, sitetest.BadNumber, sitetest.PhoneOff, sitetest.Delivered, sitetest.OptedOut}
	for _, c := range []struct {
		name            string
		tenTimes        events
		problem, object string
	}{
		{"empty balance", events{sitetest.NoBalance}, "RouteStopped", "sim"},
		{"revoked key", events{sitetest.KeyRevoked}, "RouteStopped", "sim"},
		{"one carrier blocks", events{sitetest.CarrierBlocks, sitetest.OtherCarrier}, "MessagesFail", "otp"},
		{"all phones off", events{sitetest.PhoneOff}, "MessagesFail", "otp"},
		{"wrong password", events{sitetest.WrongPassword}, "LoginsFail", "otp"},
		{"changed wording", events{sitetest.BadText}, "AccountRefused", "otp"},
		{"one wording of two", events{sitetest.BadText, sitetest.Delivered}, "AccountRefused", "otp"},
		{"changed long texts", events{sitetest.BadLongText}, "AccountRefused", "otp"},
		{"changed long texts between short ones", events{sitetest.BadLongText, sitetest.Delivered}, "AccountRefused", "otp"},
		{"changed numbers", events{sitetest.BadNumber}, "AccountRefused", "otp"},
		{"refused batch", events{sitetest.BadNumber, sitetest.BadNumber, sitetest.Delivered}, "AccountRefused", "otp"},
		{"scanner", events{sitetest.Stranger}, "BindsRefused", "otp"},
		{"one text and nothing else", events{sitetest.OneBadText}, "AccountRefused", "otp"},
		{"one text and one number", events{sitetest.OneBadText, sitetest.Delivered, sitetest.OneBadNumber}, "", ""},
		{"one phone UNDELIV", events{sitetest.OnePhoneUndelivered, sitetest.Delivered}, "", ""},
		{"one phone MK:0012", events{sitetest.OnePhoneCarrierCode}, "", ""},
		{"one phone EXPIRED", events{sitetest.OnePhoneExpired, sitetest.Delivered}, "", ""},
		{"lost answers", events{sitetest.Delivered, sitetest.LostAnswer}, "", ""},
	} {
		RunInFakeTime(t, c.name, func(t *testing.T) {
			sim, addr := NewSimulator(t, func(c *aliyunsim.Config) { c.Limits.Off = true })
			s, model := NewSystem(t, sim, addr, WithoutBatching, func(o *node.Options) {
				o.Policy = bytes.Replace(o.Policy, []byte("class: otp,"), []byte("class: otp, phone_limit: false,"), 1)
				o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, opt_out: {classes: [otp]},"), 1)
			}), sitetest.NewNode(t)
			s.Start()
			s.EndWithTest()
			all := slices.Repeat(c.tenTimes, 10)
			if all[0] != sitetest.Stranger {
				all = slices.Concat(healthy, all)
			}
			// A node counts a long text's refusal before or after its last part. A success ends both orders alike.
			if all[len(all)-1] == sitetest.BadLongText {
				all = append(all, sitetest.Delivered)
			}
			for i, e := range all {
				model.Play(e)
				playEvent(s, e, fmt.Sprintf("139%08d", i))
			}
			modelled, got := judgedSeries(t, model), ""
			defer func() { t.Log("the node has:\n" + got) }()
			s.Eventually("the series of the model:\n"+modelled, func() bool {
				got = judgedSeries(t, s.Registry)
				return got == modelled
			})
			if c.problem != "" {
				AwaitProblem(s, c.problem, c.object)
			}
		})
	}
}

func TestNeitherRetriesNorLongTextsAddUpRefusals(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, WithoutBatching)
		playEvent(s, sitetest.Login, "")
		for i := range 3 {
			playEvent(s, sitetest.BadText, Phone)
			playEvent(s, sitetest.Delivered, fmt.Sprintf("139%08d", i))
		}
		playEvent(s, sitetest.BadNumber, Phone)
		s.Clients[0].Submit(Phone, "a first part", func(m *smpp.SubmitSM) {
			m.ESMClass, m.ShortMessage = 0x40, string([]byte{5, 0, 3, 1, 2, 1})+m.ShortMessage
		})
		if got := judgedSeries(t, s.Registry); strings.Contains(got, "recent_failures") {
			t.Errorf("want no recent failures, got:\n%s", got)
		}
	})
}

func TestRestartForgetsNeitherTheBalanceNorTheClient(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		playEvent(s, sitetest.Login, "")
		playEvent(s, sitetest.NoBalance, Phone)
		s.Eventually("the problem and the address are stored", func() bool {
			Decoded[adminapi.Problems](s, "/v1/problems")
			return s.Store.RecordCount("problems") > 0 && s.Store.RecordCount("login-addresses") > 0
		})
		s.Opts.Paused = true // No new refusal may raise the problem again.
		s.Restart()
		Want(t, "the balance is listed", ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "RouteStopped", "sim"), true)
		for range 10 {
			playEvent(s, sitetest.WrongPassword, "")
		}
		AwaitProblem(s, "LoginsFail", "otp")

		RootOf(s).Expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		RootOf(s).Browse(200, "/accounts/otp").Shows(`"verdict bad"`, ">paused<")
	})
}

func TestRefusedRequestsAddUpInACluster(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, DevAccounts(t))
		third := f.Nodes[2]
		NewApplication(third, "web").Send(PlainSMS).Is(200, 0)
		for _, s := range f.Nodes[:2] {
			s.Eventually("the address is stored", func() bool { return s.Store.RecordCount("login-addresses") > 0 })
			NewApplication(s, "otp").Send(PlainSMSTo("[" + PhoneList(5) + "]"))
			for range 5 {
				Application{T: t, Node: s, Account: "web", Password: "wrong"}.Send(PlainSMS)
			}
		}
		AwaitProblem(third, "AccountRefused", "otp")
		AwaitProblem(third, "LoginsFail", "web")

		playEvent(third, sitetest.Login, "")
		playEvent(third, sitetest.Delivered, Phone)
		NewApplication(third, "web").Send(PlainSMS).Is(200, 0)
		third.Eventually("successes on another node end both problems", func() bool {
			list := Decoded[adminapi.Problems](third, "/v1/problems")
			return !ListsProblem(list, "AccountRefused", "otp") && !ListsProblem(list, "LoginsFail", "web")
		})
	})
}

func TestUnlistedDialectIsSerious(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "old, dialects: [kannel, key]"), AddDialects)
		for range 10 {
			s.CallDialect("GET /cgi-bin/sendsms?text=private&to=13800138000&pass=PW&user=test", "")
		}
		AwaitProblem(s, "AccountRefused", "test")
	})
}
