package bridgetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// These tests check that a message keeps the meaning and the dry_run that it had at its submit.

const (
	transferText     = "转账：甲，乙。"
	transferWording  = `text: "转账：${payer}，${payee}。"`
	turnedWording    = `text: "转账：${payee}，${payer}。"`
	approvedTransfer = `, approved_text: "转账：${payer}，${payee}。"`

	transferPolicy = `
signatures: [测试]
classes: {notice: {validity: 24h, batch: 1, phone_limits: []}}
templates:
  - {code: SMS_7, class: notice, ` + transferWording + `}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试, keep_texts: true}
`
)

var startsDryRun = []string{"keep_texts:", "dry_run: true, keep_texts:"}

// putTransfers puts transferPolicy in force, after replacing pairs of strings.
func (r *rig) putTransfers(pairs ...string) {
	r.putPolicy(strings.NewReplacer(pairs...).Replace(transferPolicy))
	pass(time.Second)
}

func inTransfers(t *testing.T, f func(*testing.T, *rig, *esme)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putTransfers()
		f(t, r, r.bind("any", smpp.Transmitter))
	})
}

func TestEditThatEscapesTheCheckFailsTheMessage(t *testing.T) {
	inTransfers(t, func(t *testing.T, r *rig, e *esme) {
		n := e.accepted(transferText, scheduled(r.node.Now().Add(time.Hour)))
		r.putTransfers(transferWording, turnedWording)
		r.jump(1, time.Hour+time.Minute)
		wantRecipients(t, r.api, 0)
		wantValue(t, "err", r.status(n).Err, errcode.TemplateEdited)

		// The approved wording has changed too, so the edit was a correction.
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
		wantValue(t, "values of the copy", r.api.called()[0].Recipients[0].Params, `{"payee":"甲","payer":"乙"}`)
	})
}

func TestCopyIsSkippedAfterAChangeOfItsMeaning(t *testing.T) {
	for reason, edit := range map[string][]string{
		"edited_template": {transferWording, turnedWording + approvedTransfer},
		"other_mode":      startsDryRun,
	} {
		inTransfers(t, func(t *testing.T, r *rig, e *esme) {
			n := e.failed(transferText)
			r.putTransfers(edit...)
			r.wantResend(operator.AgainOptions{}, "0 map["+reason+":1] map[]", n)
			r.putTransfers()
			r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
		})
	}
}

func TestTestIsNoRepeatOfAFailedMessage(t *testing.T) {
	inTransfers(t, func(t *testing.T, r *rig, e *esme) {
		n := e.failed(transferText)
		r.putTransfers(startsDryRun...)
		e.accepted(transferText)
		r.putTransfers()
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
	})
}

func TestKeptTestReachesNoPhone(t *testing.T) {
	inKept(t, "dry_run: true", func(t *testing.T, r *rig, e *esme) {
		n := e.accepted(labText)
		r.putKept("dry_run: false", labTemplate)
		r.wantResend(button, "0 map[other_mode:1] map[]", n)
	})
}

func TestTestIsNoRepeatOfAKeptText(t *testing.T) {
	for name, templates := range map[string]string{"kept too": "", "with a template": labTemplate} {
		t.Run(name, func(t *testing.T) {
			inKept(t, "dry_run: false", func(t *testing.T, r *rig, e *esme) {
				n := e.accepted(labText)
				r.putKept("dry_run: true", templates)
				e.accepted(labText)
				pass(time.Second)
				r.putKept("dry_run: false", labTemplate)
				r.wantResend(button, "1 map[] map[]", n)
				wantRecipients(t, r.api, 1)
			})
		})
	}
}

// A text that passes to a template with turned variables is wrong only if that template rewords it.
func TestTextPassesToAnotherCode(t *testing.T) {
	for _, tt := range []struct {
		wording, err, resend string
		sent                 int
	}{
		{turnedWording, "", "1 map[] map[]", 2},
		{transferWording + `, approved_text: "${payee}收到${payer}的转账。"`, "", "1 map[] map[]", 2},
		{turnedWording + approvedTransfer, errcode.TemplateEdited, "0 map[edited_template:1] map[]", 0},
	} {
		inTransfers(t, func(t *testing.T, r *rig, e *esme) {
			failed := e.failed("转账：丙，丁。")
			before := len(r.api.called())
			r.halt(policy.PauseAccount, "any", policy.PauseHold)
			e.accepted("转账：甲，", udh8(1, 2, 1))
			e.accepted("乙。", udh8(1, 2, 2))
			joined := r.state.Store.LastNumber()
			r.putTransfers("SMS_7", "SMS_8", transferWording, tt.wording)
			r.letGo(policy.PauseAccount, "any")
			pass(2 * time.Second)
			wantValue(t, "err with "+tt.wording, r.status(joined).Err, tt.err)
			r.wantResend(operator.AgainOptions{}, tt.resend, failed)
			wantValue(t, "calls with "+tt.wording, len(r.api.called())-before, tt.sent)
		})
	}
}

func TestPartsOutOfOrderKeepTheirMeaning(t *testing.T) {
	inTransfers(t, func(t *testing.T, r *rig, e *esme) {
		e.accepted("乙。", udh8(1, 2, 2))
		r.putTransfers(transferWording, turnedWording+approvedTransfer)
		e.accepted("转账：甲，", udh8(1, 2, 1))
		pass(time.Second)
		wantValue(t, "err", r.status(r.state.Store.LastNumber()).Err, errcode.TemplateEdited)
		wantRecipients(t, r.api, 0)
	})
}

func TestRealMessageIsNoDuplicateOfPartsAcrossASwitch(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		r.setAny("dedupe: 1h, dry_run: true")
		e.accepted("lo", udh8(1, 2, 2))
		r.setAny("dedupe: 1h, dry_run: false")
		e.accepted("hel", udh8(1, 2, 1))
		pass(time.Second)
		wantRecipients(t, r.api, 0)

		e.accepted("hel", udh8(2, 2, 1))
		e.accepted("lo", udh8(2, 2, 2))
		pass(time.Second)
		wantRecipients(t, r.api, 1)
	})
}

// The lost node may have sent the message on a route without queries, whatever the account's mode is by now.
func TestRecoveryDuringADryRunDoublesNothing(t *testing.T) {
	lost := &lostAPI{mute: "main", sent: func(int32) ([]provider.SentSMS, error) { return nil, nil }}
	inRig(t, func(t *testing.T, r *rig) {
		r.node.Decide(first[*store.Begin](refused, 1<<30))
		n := r.bind("any", smpp.Transmitter).accepted("hellothere")
		r.setAny("dry_run: true")
		r.recover()
		r.node.Decide(nil)
		r.jump(40, 30*time.Second)
		wantValue(t, "end of the message", r.status(n).Ending, store.EndUnknown)
		wantRecipients(t, r.api, 0)
	}, func(c *bridge.Config) {
		lost.api = c.Sender.(*api)
		c.Sender = lost
	})
}

func TestTestAndRealMessageAreNoDuplicates(t *testing.T) {
	for name, submit := range map[string]func(*rig, *esme){
		"ref":    func(r *rig, _ *esme) { r.post(helloRef, 200, 0) },
		"dedupe": func(_ *rig, e *esme) { e.accepted("hello") },
		"parts": func(_ *rig, e *esme) {
			for i, text := range []string{"hel", "lo"} {
				e.accepted(text, func(m *smpp.SubmitSM) {
					m.ESMClass = smpp.ESMClassUDHI
					m.ShortMessage = string(smpp.Concat{Ref: 9, Total: 2, Seq: uint8(i + 1)}.AppendUDH(nil)) + m.ShortMessage
				})
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("any", smpp.Transmitter)
				for _, isTest := range []bool{true, false, false} {
					r.setAny(fmt.Sprint("dedupe: 1h, dry_run: ", isTest))
					submit(r, e)
					pass(time.Second)
				}
				wantRecipients(t, r.api, 1)
			})
		})
	}
}

func TestTestSupersedesNoRealMessage(t *testing.T) {
	inTransfers(t, func(t *testing.T, r *rig, e *esme) {
		newestOnly := []string{"batch: 1", "batch: 1, newest_only: true"}
		r.putTransfers(newestOnly...)
		r.halt(policy.PauseRoute, "main", policy.PauseHold)
		n := e.accepted(transferText)
		r.putTransfers(append(newestOnly, startsDryRun...)...)
		test := e.accepted(transferText)
		pass(time.Second)
		wantValue(t, "end of the test", r.status(test).Ending, store.EndDelivered)
		r.letGo(policy.PauseRoute, "main")
		pass(2 * time.Second)
		wantValue(t, "state of the real message", r.status(n).State, store.StateSent)
	})
}

func TestReplaceSMChangesNoMode(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.setAny("dry_run: true")
		e := r.bind("any", smpp.Transmitter)
		n := e.accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
		r.setAny("dry_run: false")
		e.refuses("after the switch", &smpp.ReplaceSM{MessageID: n.String(), ShortMessage: "4711"}, smpp.StatusReplaceFail)
		r.jump(1, time.Hour+time.Minute)
		wantValue(t, "end of the test", r.status(n).Ending, store.EndDelivered)
		wantRecipients(t, r.api, 0)
	})
}

// tencentCatalog lists one wording for the template 71.
type tencentCatalog string

func (text tencentCatalog) Catalog(context.Context, string) (provider.Catalog, error) {
	return provider.Catalog{Templates: []provider.CatalogTemplate{{Code: "71", Text: string(text), State: provider.AuditPassed}}}, nil
}

func TestTencentGetsValuesOnlyInAKnownOrder(t *testing.T) {
	const reworded = `text: "${payee}收到${payer}的转账。"` + approvedTransfer
	for _, tt := range []struct{ listed, vars, want string }{
		{"转账：{1}，{2}。", "", "[[甲 乙]]"},
		{"{1}收到{2}的转账。", "", "[[乙 甲]]"},
		{"{1}已付给{2}。", "payer, payee", "[[甲 乙]]"},
		{"{1}已付给{2}。", "", "[]"},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			r.putTransfers(transferWording, reworded+", tencent: {id: 71, vars: ["+tt.vars+"]}",
				chinaSite, "kind: tencent, account: qq, credentials: qq, tencent: {app_id: 14}")
			r.skim(11 * time.Minute)
			r.bind("any", smpp.Transmitter).accepted("乙收到甲的转账。")
			pass(time.Second)
			var values [][]string
			for _, c := range r.api.called() {
				values = append(values, c.Recipients[0].Values)
			}
			wantValue(t, "values for "+tt.listed, fmt.Sprint(values), tt.want)
			wantValue(t, "a mismatch for "+tt.listed, r.metric("catalog_variable_mismatches", "account=qq") > 0, values == nil)
		}, func(c *bridge.Config) {
			c.Catalog = tencentCatalog(tt.listed)
			c.Registerer = prometheus.NewPedanticRegistry()
		})
	}
}
