package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestPausesAcrossNodes pauses an ESME account and a template, each through a different node.
// Both pauses must apply on all nodes within a second. They must also survive leader changes
// and restarts. When the account is resumed, each waiting message is sent once.
func TestPausesAcrossNodes(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.at(2).halt(policy.PauseAccount, "any", policy.PauseHold)
		f.at(3).halt(policy.PauseTemplate, "SMS_1", policy.PauseRefuse)
		var numbers []store.Number
		var any, codes [3]*esme
		bind := func(i int) {
			any[i], codes[i] = f.members[i].bind("any", smpp.Transmitter), f.members[i].bind("otp", smpp.Transmitter)
		}
		submit := func() {
			for i, m := range f.members {
				numbers = append(numbers, any[i].submits("hello", 5)...)
				if got := codes[i].statusOf("您的验证码是4711。"); got != smpp.StatusThrottled {
					t.Errorf("%s responded to a paused template with %v, want ESME_RTHROTTLED", m.id, got)
				}
			}
			pass(2 * time.Second)
			if n := len(f.api.called()); n != 0 {
				t.Fatalf("got %d API calls during the pause, want 0", n)
			}
		}
		for i := range f.members {
			bind(i)
		}
		submit()
		for _, to := range []int{2, 3, 1} {
			f.lead(f.at(to))
			pass(2 * time.Second)
			submit()
		}
		f.at(1).crash()
		f.lead(f.at(2))
		f.at(1).start()
		f.lead(f.at(1))
		bind(0)
		pass(2 * time.Second)
		submit()

		f.at(3).letGo(policy.PauseAccount, "any")
		pass(time.Minute)
		sent := make(map[string]int)
		for _, c := range f.api.called() {
			sent[c.OutID] += len(c.Recipients)
		}
		messages := 0
		for _, n := range sent {
			messages += n
		}
		if messages != len(numbers) {
			t.Errorf("sent messages = %d, want %d", messages, len(numbers))
		}
		for _, n := range numbers {
			if _, st, err := f.book.Lookup(n); err != nil || st.State != store.StateSent || st.Tries != 1 {
				t.Errorf("message %s: unexpected status %+v (%v)", n, st, err)
			}
		}
	}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
}

// TestPauseWithALaggingLeader pauses an account while one node lags behind the Raft log. That
// node then becomes the leader, and must obey the pause.
func TestPauseWithALaggingLeader(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(3).bind("any", smpp.Transmitter)
		f.at(2).hold()
		f.at(1).halt(policy.PauseAccount, "any", policy.PauseHold)
		e.submits("hello", 20)
		f.lead(f.at(2))
		pass(10 * time.Second)
		if n := len(f.api.called()); n != 0 {
			t.Errorf("got %d API calls during the pause, want 0", n)
		}
		f.at(1).letGo(policy.PauseAccount, "any")
		pass(time.Minute)
		messages := 0
		for _, c := range f.api.called() {
			messages += len(c.Recipients)
		}
		if messages != 20 {
			t.Errorf("sent messages = %d, want 20", messages)
		}
	})
}
