package consoletest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	codeTemplate    = "SMS_100000001"
	failingTemplate = "SMS_100000004"
	customerPhone   = "13800138000"
	signatureErrors = 75 // number of recent messages whose SMS signature (sender name) was rejected
)

// startNodeWithPast starts a node whose journal (message history) holds simulated messages.
// They cover the last 70 minutes, and the same period on each of the previous seven days. A few
// are from last month. The history contains two incidents:
//
//   - In the last 25 minutes, most messages with failingTemplate failed with err 111, because
//     the carrier rejected their SMS signature.
//   - A rate limit delayed the newest message to customerPhone by 49 seconds. The message
//     arrived after 56 seconds.
//
// Do not submit to this node, because it would reuse the message numbers of the simulated
// messages.
func startNodeWithPast(t *testing.T) *node { return startNodeWithHistory(t, signatureErrors) }

// startNodeWithHistory is like startNodeWithPast, with the given number of rejected signatures.
func startNodeWithHistory(t *testing.T, rejected int) *node {
	daemontest.AvoidMidnight(t)
	p := past{random: rand.New(rand.NewPCG(1, 2)), batch: store.StepBatch{Lineage: store.Lineage{1}, First: 1}}
	now := time.Now()
	lastMonth := now.In(configs.ChinaTime).AddDate(0, 0, -now.In(configs.ChinaTime).Day()-10)
	p.addMinute(lastMonth.UnixMilli(), true)
	for daysAgo := 7; daysAgo >= 0; daysAgo-- {
		for minutesAgo := 70; minutesAgo > 0; minutesAgo-- {
			at := now.Add(-time.Duration(daysAgo*24*60+minutesAgo) * time.Minute).UnixMilli()
			p.addMinute(at, daysAgo == 0 && minutesAgo <= rejected/3)
			if daysAgo == 0 && minutesAgo == 10 {
				p.add(store.Step{AcceptedAt: at + 100, Account: "otp", TemplateCode: codeTemplate, Phone: customerPhone, Err: "000"}, 0)
				p.add(store.Step{AcceptedAt: at + 8000, Account: "otp", TemplateCode: codeTemplate, Phone: customerPhone, Err: "000"}, 49_000)
			}
		}
	}
	data := t.TempDir()
	j, err := journal.Open(journal.Config{Dir: filepath.Join(data, "journal"),
		Cost: func(_ uint64, _, _ string, segments int) (int64, error) {
			return int64(segments) * int64(billing.AmountOf(0.045)), nil
		},
	})
	must(t, err)
	must(t, j.Append(&p.batch))
	must(t, j.Sync(t.Context()))
	must(t, j.Close())
	// progress.json names the cluster that wrote the journal. The new node belongs to another
	// cluster, and adopts the journal only without this file.
	must(t, os.Remove(filepath.Join(data, "journal", "progress.json")))
	return startNode(t, data)
}

// The type "past" collects the events (steps) of simulated messages for the journal.
type past struct {
	random *rand.Rand
	batch  store.StepBatch
	last   store.Number
}

// addMinute adds the traffic of one minute. If rejected is true, three messages get err 111.
func (p *past) addMinute(at int64, rejected bool) {
	for i := range 8 + p.random.Int64N(4) {
		s := store.Step{AcceptedAt: at + i, Account: "otp", TemplateCode: codeTemplate, Phone: fmt.Sprintf("139%08d", p.random.IntN(1e8)), Err: "000"}
		if i < 4 {
			s.Account, s.TemplateCode = "bank", failingTemplate
		}
		switch chance := p.random.IntN(100); {
		case rejected && i < 3:
			s.Err, s.Code = "111", "PORT_NOT_REGISTERED"
		case chance < 2:
			s.Err, s.Code = "101", "MOBILE_NOT_ON_SERVICE"
		case chance < 3:
			s.Err, s.Code = "102", "INVALID_NUMBER"
		}
		p.add(s, 0)
	}
}

// add records all steps of one message, from acceptance to receipt. If waitMS is positive, a
// rate limit delays the message's API call by that many milliseconds.
func (p *past) add(s store.Step, waitMS int64) {
	p.last++
	s.Number, s.PolicyVersion, s.Node, s.Route, s.Class, s.SignName = p.last, 1, "dev", "simulator", "otp", "速通银行"
	s.OutID, s.BizID = fmt.Sprintf("k7c6p7-1-%x", uint64(p.last)), fmt.Sprintf("9006197469%08d^0", uint64(p.last))
	s.Segments, s.Tries, s.Sent, s.Outcome, s.Result = 1, 1, true, store.OutcomeAccepted, store.ReceiptDelivered
	if s.Ending = store.EndUndeliverable; s.Err == "000" {
		s.Ending, s.Code = store.EndDelivered, "DELIVERED"
	}
	step := func(s store.Step, kind store.StepKind, state store.State, afterMS int64) {
		p.batch.Last++
		s.Kind, s.State, s.At, s.Index = kind, state, s.AcceptedAt+afterMS, p.batch.Last
		p.batch.Until = max(p.batch.Until, s.At)
		p.batch.Add(&s)
	}
	limit, answer := s, s
	limit.Reason, limit.DueAt = store.ReasonLimit, s.AcceptedAt+waitMS
	answer.Err, answer.Code, answer.RequestID = "", "OK", "0B6D4F11-7C1E-09A2-B3C4-5D6E7F8091A2"
	step(s, store.StepAccepted, store.StateAccepted, 0)
	if waitMS > 0 {
		step(limit, store.StepChange, store.StateAccepted, 3)
	}
	step(s, store.StepCall, store.StateSending, waitMS+10)
	step(answer, store.StepAnswer, store.StateSent, waitMS+120)
	step(s, store.StepEnded, store.StateFinal, waitMS+7100)
	step(s, store.StepReceipt, store.StateFinal, waitMS+7130)
}
