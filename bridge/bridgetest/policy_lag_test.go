package bridgetest

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// newerPolicy returns promisePolicy with an additional template. The account "otp" can use that
// template.
func newerPolicy() string {
	doc := strings.Replace(promisePolicy, "routes:", `  - {code: SMS_3, class: notice, text: "新${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:`, 1)
	return strings.Replace(doc, "templates: [SMS_1]", "templates: [SMS_1, SMS_3]", 1)
}

// isNewer reports whether p is the policy that newerPolicy returns.
func isNewer(p *configs.Policy) bool { return len(p.Templates) > 2 }

// slowAt returns an option that makes node n1 slow: loading newerPolicy takes the duration d.
func slowAt(d time.Duration) func(*bridge.Config) {
	return func(c *bridge.Config) {
		if c.NodeID != "n1" {
			return
		}
		c.OnPolicy = func(p *configs.Policy) error {
			if isNewer(p) {
				<-time.After(d)
			}
			return nil
		}
	}
}

// In this test, a follower accepts a message under a new policy that the leader has not loaded
// yet. The leader must keep the message, and send it once the new policy is loaded.
func TestLeaderWithAnOlderPolicyEndsNothing(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(2).bind("otp", smpp.Transceiver)
		f.putPolicy(newerPolicy())
		pass(10 * time.Millisecond)
		n := e.accepted("新 hello")
		pass(time.Second)
		if got := f.at(2).status(n).State; got != store.StateAccepted {
			t.Errorf("while the leader has the old policy: State = %v, want accepted", got)
		}
		pass(time.Second + 50*time.Millisecond)
		if got := f.at(2).status(n); got.State != store.StateSent {
			t.Errorf("after the leader loaded the new policy: State = %v, Ending = %v, Err = %q; want sent", got.State, got.Ending, got.Err)
		}
	}, slowAt(2*time.Second))
}

// In this test, a message uses a template that exists only in the new policy. The first attempt
// to send the message has an unknown outcome. Then a node with the old policy becomes the
// leader. That node cannot resend yet. It must wait for the new policy instead of failing the
// message.
func TestLeaderWithAnOlderPolicyGivesNothingUp(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
		f.lead(f.at(2))
		e := f.at(2).bind("otp", smpp.Transceiver)
		f.putPolicy(newerPolicy())
		pass(10 * time.Millisecond)
		n := e.accepted("新 hello")
		pass(time.Second)
		f.lead(f.at(1))
		pass(8 * time.Minute)
		if got := f.at(2).status(n); got.State != store.StateUncertain {
			t.Errorf("while the leader has the old policy: State = %v, Ending = %v, Err = %q; want uncertain", got.State, got.Ending, got.Err)
		}
		pass(4 * time.Minute)
		if got := len(f.api.called()); got < 2 {
			t.Errorf("got %d API calls in total after the leader loaded the new policy, want at least 2", got)
		}
	}, slowAt(10*time.Minute))
}

// missingCredentials configures a test cluster in which only node n3 can load newerPolicy.
// Setting the field "fixed" lets all nodes load that policy.
type missingCredentials struct {
	f     atomic.Pointer[fleet]
	fixed atomic.Bool
	tried atomic.Int64
}

var errNoCredentials = errors.New("no credentials")

func (s *missingCredentials) change(c *bridge.Config) {
	id := c.NodeID
	c.OnPolicy = func(p *configs.Policy) error {
		if !isNewer(p) || id == "n3" || s.fixed.Load() {
			return nil
		}
		s.tried.Add(1)
		return errNoCredentials
	}
}

// handsOver enables leadership handover.
func (s *missingCredentials) handsOver(c *bridge.Config) {
	c.HandOver = func(_ context.Context, node string) error {
		f := s.f.Load()
		f.lead(f.at(int(node[1] - '0')))
		return nil
	}
}

// A node that cannot load the policy must report that it is not ready. If the node is the
// leader, it must transfer the leadership to a node that has loaded the policy. The node must
// retry the load at intervals, not on each submit.
func TestNodeThatCannotUseThePolicy(t *testing.T) {
	var s missingCredentials
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		s.f.Store(f)
		e, refused := f.at(3).bind("otp", smpp.Transceiver), f.at(2).bind("otp", smpp.Transceiver)
		f.putPolicy(newerPolicy())
		pass(2 * time.Second) // The leader waits a second at most for each other node.
		for i, m := range f.members {
			if err := m.Ready(); (err == nil) != (m.id == "n3") || err != nil && !errors.Is(err, errNoCredentials) {
				t.Errorf("node %d: unexpected result of Ready: %v", i+1, err)
			}
		}
		n := e.accepted("新 hello")
		pass(time.Second)
		if got := f.at(3).status(n); got.State != store.StateSent {
			t.Errorf("State = %v, Ending = %v, Err = %q; want sent", got.State, got.Ending, got.Err)
		}
		for range 100 {
			refused.submit("您的验证码是4711。")
			if h, _ := refused.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusSysErr {
				t.Fatalf("submit at a node that cannot use the policy: %v, want ESME_RSYSERR", h.Status)
			}
		}
		if got := s.tried.Load(); got > 4 {
			t.Errorf("the two failing nodes tried to load the policy %d times in 3 s, want at most 4", got)
		}
		s.fixed.Store(true)
		pass(2 * 5 * time.Second)
		for i, m := range f.members {
			if err := m.Ready(); err != nil {
				t.Errorf("node %d can use the policy but is not ready: %v", i+1, err)
			}
		}
		refused.accepted("新 hello")
	}, s.change, s.handsOver)
}

// In this test, the leader can neither load the policy nor transfer its leadership. Messages
// must wait until the leader has loaded the policy.
func TestLeaderThatCannotUseThePolicy(t *testing.T) {
	var s missingCredentials
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(3).bind("otp", smpp.Transceiver)
		f.putPolicy(newerPolicy())
		pass(time.Second)
		n := e.accepted("新 hello")
		pass(time.Minute)
		if got := f.at(3).status(n); got.State != store.StateAccepted {
			t.Errorf("State = %v, Ending = %v, Err = %q; want accepted", got.State, got.Ending, got.Err)
		}
		s.fixed.Store(true)
		pass(2 * 5 * time.Second)
		if got := f.at(3).status(n); got.State != store.StateSent {
			t.Errorf("after the leader loaded the policy: State = %v, Ending = %v, Err = %q; want sent", got.State, got.Ending, got.Err)
		}
	}, s.change)
}
