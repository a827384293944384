package bridgetest

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// stepDetails starts recording steps, which are the events in a message's history. The returned
// function gives one line for each API answer, final state and receipt. Some fields of a line
// stay empty on older cluster versions.
func (r *rig) stepDetails() func() []string {
	var mu sync.Mutex
	var lines []string // guarded by mu
	store.ReportSteps(r.node.Store, false, func(b *store.StepBatch) error {
		mu.Lock()
		defer mu.Unlock()
		for s, err := range b.All() {
			switch {
			case err != nil:
				return err
			case s.Kind == store.StepAnswer:
				lines = append(lines, fmt.Sprintf("answer %s/%s", s.Code, s.RequestID))
			case s.Kind == store.StepEnded && s.Part == 0:
				lines = append(lines, fmt.Sprintf("ended %s/%s/%s", s.TemplateCode, s.Class, s.SignName))
			case s.Kind == store.StepReceipt:
				lines = append(lines, fmt.Sprintf("receipt %s/%#x/%s", s.Result, s.CommandStatus, s.Node))
			}
		}
		return nil
	})
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(lines)
	}
}

// Steps record details such as the RequestId. To produce varied steps, the test submits a three-part message and makes
// the first API call fail. The ESME accepts one receipt, refuses the second, and lets the third
// expire.
func TestStepsHaveDetails(t *testing.T) {
	want := []string{"answer busy/r1", "answer OK/r2", "ended SMS_2/notice/测试",
		"receipt delivered/0x0/n1", "receipt refused/0x65/n1", "receipt expired/0x0/n1"}
	inRig(t, func(t *testing.T, r *rig) {
		details := r.stepDetails()
		r.api.send = func(provider.Call) provider.Answer {
			if len(r.api.called()) == 1 {
				return provider.Answer{Kind: store.OutcomeRetry, Code: "busy", RequestID: "r1"}
			}
			return provider.Answer{Kind: store.OutcomeAccepted, Code: "OK", RequestID: "r2", BizID: "b^0"}
		}
		e := r.bind("any", smpp.Transceiver)
		var last store.Number
		for i, text := range []string{"one ", "two ", "three"} {
			last = e.accepted("", raw(0, text), udh8(7, 3, uint8(i+1)))
		}
		pass(10 * time.Second)
		r.report(r.status(last).Whole)
		e.take(smpp.StatusOK)
		e.take(0x65)
		pass(time.Second)
		e.Close()
		r.jump(10, 24*time.Hour)
		pass(2 * time.Minute)
		if got := details(); !slices.Equal(got, want) {
			t.Errorf("steps = %q, want %q", got, want)
		}
	})
}
