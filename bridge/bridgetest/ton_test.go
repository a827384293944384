package bridgetest

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The tests submit these numbers with type of number (TON) 1, which means "international". Some
// clients also use TON 1 for national numbers. The account option ton_1 says whether the
// account's TON 1 numbers are national or international. Without the option, the bridge infers
// this number format from the account's earlier messages.
const (
	twoCountries = "13105550123" // a valid number in both California and mainland China
	onlyMainland = "13800138000"
	with86       = "8613800138000"
)

// tonPolicy returns a copy of numbersPolicy. In the copy, the account "any" has the given value
// for ton_1.
func tonPolicy(value string) string {
	return strings.Replace(numbersPolicy, "system_id: any,", `system_id: any, ton_1: "`+value+`",`, 1)
}

// The helper "reaches" checks how the bridge interprets an address with TON 1. want is
// "mainland" or "abroad". An empty want means that the bridge must refuse the address.
func (e *esme) reaches(t *testing.T, addr, want string) {
	t.Helper()
	for _, m := range [][2]string{{"家x", "mainland"}, {"哪x", "mainland"}, {"to x", "abroad"}} {
		status := smpp.StatusInvDstAdr
		if m[1] == want {
			status = smpp.StatusOK
		}
		if got := e.statusOf(m[0], number(addr)); got != status {
			t.Errorf("status for %q to %s = %v, want %v", m[0], addr, got, status)
		}
	}
}

func TestNumberOfTwoCountriesIsRefusedWithItsCause(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(numbersPolicy, "system_id: any,", `system_id: any, country_code: "852",`, 1))
		pass(time.Second)
		for _, tt := range []struct{ form, advice string }{
			{"content=to+x&phone=" + twoCountries, "86 or +1"},
			{"content=家x&phone=138-0013-8000", "86 or +1"},
			{"content=哪x&phone=%2B" + twoCountries, "numbers: international"},
		} {
			if got := r.post(tt.form, 400, smpp.StatusInvDstAdr).Message; !strings.Contains(got, tt.advice) {
				t.Errorf("answer to %s = %q, want the advice %q", tt.form, got, tt.advice)
			}
		}
		for _, form := range []string{"content=to+x&phone=%2B" + twoCountries, "content=to+x&phone=91234567", "content=家x&phone=" + with86} {
			r.post(form, 200, 0)
		}
		// An opt-out or a search covers both countries, and needs no country code.
		_, err := policy.NormalizePhone(twoCountries, 0, "852")
		wantValue(t, "error of an operator's number", err, nil)
	})
}

func TestTON1FollowsKeyOrEvidence(t *testing.T) {
	for _, tt := range []struct {
		name, key string
		before    []string
		want      string
		alerts    int
	}{
		{"no evidence", "", nil, "abroad", 1},
		{"earlier addresses do not reveal the format", "", []string{"+" + with86, "00" + with86, "85291234567", "+" + onlyMainland}, "abroad", 1},
		{"with 86", "", []string{with86}, "abroad", 0},
		{"exchange code that is invalid in North America", "", []string{onlyMainland}, "mainland", 0},
		{"area code that is invalid in North America", "", []string{"139 1234 5678", "85291234567"}, "mainland", 0},
		{"mixed", "", []string{with86, onlyMainland}, "", 1},
		{"national", "national", []string{with86}, "mainland", 0},
		{"international", "international", []string{onlyMainland}, "abroad", 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var log bytes.Buffer
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(tonPolicy(tt.key))
				pass(time.Second)
				e := r.bind("any", smpp.Transmitter)
				for _, addr := range tt.before {
					e.statusOf("哪x", number(addr))
				}
				for _, addr := range []string{twoCountries, "1 (604) 555-0199", "18765550100"} {
					e.reaches(t, addr, tt.want)
				}
				e.reaches(t, "+86"+twoCountries, "mainland")
				if got := r.metric("ton_ambiguous", "account=any"); got != float64(tt.alerts) {
					t.Errorf("ton_ambiguous = %v, want %d", got, tt.alerts)
				}
				e.reaches(t, "+"+twoCountries, "abroad")
				r.putPolicy(tonPolicy("national"))
				pass(time.Second)
				if r.metric("ton_ambiguous") != 0 {
					t.Error("setting ton_1 did not reset the ton_ambiguous gauge")
				}
			}, func(c *bridge.Config) { c.Log = slog.New(slog.NewTextHandler(&log, nil)) })
			if got := log.String(); strings.Count(got, `ton_1" system_id=any`) != tt.alerts || strings.Contains(got, twoCountries) {
				t.Errorf("want %d warnings and no phone number in the log:\n%s", tt.alerts, got)
			}
		})
	}
}

func TestTON1EvidenceIsSharedAndKept(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(numbersPolicy + `  - {system_id: other, password_hash: "HASH", sign_name: 测试}`)
		pass(time.Second)
		// The bridge stores each detected number format with a Put command. Do not count the
		// earlier Put commands, which stored route names.
		before := proposals[*store.Put](f)
		bind := func(node int) *esme { return f.at(node).bind("any", smpp.Transmitter) }
		bind(2).reaches(t, onlyMainland, "mainland")
		pass(time.Second)
		bind(3).reaches(t, twoCountries, "mainland")
		f.at(3).bind("other", smpp.Transmitter).reaches(t, twoCountries, "abroad")
		// The bridge refuses this submit, but still notes that the account has used the country
		// code 86.
		bind(3).statusOf("to x", number(with86))
		pass(time.Second)
		f.at(3).crash()
		f.at(3).start()
		pass(time.Second)
		bind(3).reaches(t, twoCountries, "")
		bind(1).reaches(t, twoCountries, "")
		if n := proposals[*store.Put](f) - before; n != 2 {
			t.Errorf("Put proposals = %d, want 2 (one per number format)", n)
		}
	})
}

// TestTON1EvidenceFromStoredMessages simulates an upgrade. The store has messages, but no
// record of the account's number format. At startup, the node must infer the format from these
// messages.
func TestTON1EvidenceFromStoredMessages(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(tonPolicy("national"))
		pass(time.Second)
		f.at(1).bind("any", smpp.Transmitter).accepted("家x", number(onlyMainland))
		f.putPolicy(numbersPolicy)
		pass(time.Second)
		f.at(2).crash()
		f.at(2).start()
		pass(time.Second)
		f.at(2).bind("any", smpp.Transmitter).reaches(t, twoCountries, "mainland")
	})
}

func TestTON1InEveryPDU(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(numbersPolicy)
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		e.statusOf("to x", number("13100550123")) // a mistyped number must not affect the detected number format
		text := submitSM("家x")
		e.refuses("data_sm", &smpp.DataSM{DestAddrTON: 1, DestinationAddr: twoCountries, DataCoding: text.DataCoding,
			TLVs: smpp.TLVs("\x04\x24\x00\x04" + text.ShortMessage)}, smpp.StatusInvDstAdr)
		if st, _ := e.multi(submitMulti("家x", twoCountries)); st != smpp.StatusInvDstAdr {
			t.Errorf("submit_multi status = %v, want ESME_RINVDSTADR", st)
		}
		e.accepted("", raw(8, submitSM("家").ShortMessage), udh8(7, 2, 1), number(twoCountries))
		e.accepted("", raw(8, submitSM("x").ShortMessage), udh8(7, 2, 2), number(twoCountries))
		pass(2 * time.Second)
		if n := len(r.api.called()); n != 0 {
			t.Errorf("API calls to mainland numbers = %d, want 0", n)
		}

		abroad := e.accepted("to x", number(twoCountries), inAnHour)
		home := e.accepted("家x", number("+86"+twoCountries), inAnHour)
		if st, resp := e.multi(submitMulti("家x", twoCountries, onlyMainland)); st != smpp.StatusOK || len(resp.Failed) != 0 {
			t.Errorf("submit_multi: status = %v, refused = %s; want both destinations accepted as mainland numbers", st, failures(resp))
		}
		// Since the submit_multi above, the bridge treats this account's TON 1 numbers as
		// national. The message to California was scheduled earlier, and must remain
		// international.
		m, _, _ := r.state.Store.Lookup(abroad)
		e.refuses("replace_sm", &smpp.ReplaceSM{MessageID: abroad.String(), SourceAddr: m.Source.Addr, ShortMessage: text.ShortMessage}, smpp.StatusInvDstAdr)
		e.ask(&smpp.CancelSM{SourceAddr: m.Source.Addr, DestinationAddr: "+" + twoCountries})
		pass(time.Second)
		if a, h := r.status(abroad).Ending, r.status(home).Ending; a != store.EndDeleted || h != 0 {
			t.Errorf("Ending of the US message = %v, of the mainland message = %v; want only the US message cancelled", a, h)
		}
	})
}

func TestStrayNumberDoesNotStopAnAccount(t *testing.T) {
	for want, numbers := range map[string][2]string{"mainland": {onlyMainland, with86}, "abroad": {with86, onlyMainland}} {
		inRig(t, func(t *testing.T, r *rig) {
			r.putPolicy(numbersPolicy)
			pass(time.Second)
			e, usual, stray := r.bind("any", smpp.Transmitter), numbers[0], numbers[1]
			for _, step := range []struct {
				addr  string
				times int
				want  string
			}{{usual, 300, want}, {stray, 3, want}, {stray, 1, ""}, {usual, 49, ""}, {usual, 1, want}} {
				for range step.times {
					e.accepted("家x", number(step.addr), inAnHour)
				}
				e.reaches(t, twoCountries, step.want)
			}
			if r.metric("ton_ambiguous", "account=any") != 1 {
				t.Error("the ton_ambiguous gauge is not set for the account")
			}
		})
	}
}

func TestSameDigitsInTwoCountriesHaveSeparateLimits(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(`
signatures: [测试]
classes: {own: {phone_limits: [{per: day, limit: 1}]}}
templates:
  - {code: SMS_1, class: own, text: "家${content}"}
  - {code: SMS_2, class: own, text: "to ${content}", numbers: international}
routes: [{name: main, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: any, password_hash: "HASH", sign_name: 测试}]
caps: [{name: us, prefix: "+1", per: day, limit: 1}, {name: cn, prefix: "+86131", per: day, limit: 2}]
`)
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		abroad, home := e.accepted("to x", number(twoCountries)), e.accepted("家x", number("+86"+twoCountries))
		pass(time.Second)
		r.wantAfter(abroad, 0, "sent")
		r.wantAfter(home, 0, "sent")
		if got := e.statusOf("to x", number("+14155550123")); got != smpp.StatusThrottled {
			t.Errorf("got status %v after exceeding the daily cap for +1 numbers, want ESME_RTHROTTLED", got)
		}
		e.accepted("家x", number("+8613100000000"))
	})
}

// Two clients share an account. The first submits a few Chinese numbers with TON 1 and no
// country code. The second sends to North America. The bridge must not conclude that the second
// client's numbers are Chinese too.
func TestAccountThatWritesToNorthAmericaNeedsMoreEvidence(t *testing.T) {
	for _, american := range []string{"+14155550123", "0012125550123"} {
		inRig(t, func(t *testing.T, r *rig) {
			r.putPolicy(numbersPolicy)
			pass(time.Second)
			national, other := r.bind("any", smpp.Transmitter), r.bind("any", smpp.Transmitter)
			national.accepted("家x", number(onlyMainland), inAnHour)
			other.statusOf("家x", number(american))
			other.reaches(t, twoCountries, "")
			if r.metric("ton_ambiguous", "account=any") != 1 {
				t.Error("the ton_ambiguous gauge is not set for the account")
			}
			for range 49 {
				national.accepted("家x", number(onlyMainland), inAnHour)
			}
			national.reaches(t, twoCountries, "mainland")
		})
	}
}
