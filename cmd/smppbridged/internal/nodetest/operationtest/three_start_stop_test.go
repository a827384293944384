package operationtest

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A stopping leader hands over leadership and unbinds its ESMEs. ESMEs on other nodes see no
// error. After a restart, the node accepts messages again.
func TestLeaderStopCausesNoErrorOnOtherNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, other := f.Leader()
		mine, theirs := leader.Bind("otp", smpp.Transceiver), other.Bind("test", smpp.Transceiver)
		mine.Receipt(mine.MustSubmit(Phone, "您的验证码是471153，5分钟内有效，请勿泄露。"))
		stopped := make(chan struct{})
		go func() { defer close(stopped); leader.Stop() }()
		h, _ := mine.Expect(smpp.UnbindID)
		mine.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		var ids []string
		for over := false; !over; {
			ids = append(ids, theirs.MustSubmit(fmt.Sprintf("139%08d", len(ids)), "private"))
			select {
			case <-stopped:
				over = true
			default:
			}
		}
		ids = append(ids, theirs.MustSubmit("13900000000", "private"))
		// The simulator may be pushing delivery reports to the stopped node. Redirect both new and
		// retried reports to a running node.
		f.Sim.SetReportURL("http://" + other.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsreport")
		for _, id := range ids {
			Want(t, "receipt state", theirs.Receipt(id).State, smpp.StateDelivered)
		}
		Want(t, "SMS sent", len(f.Sim.Ledger()), len(ids)+1)
		// Disconnect the client "theirs". Otherwise it could take the receipt that the new client
		// below expects.
		other.HangUp()
		leader.HangUp()
		leader.Start()
		Want(t, "members", len(leader.ClusterDoc().Members), 3)
		c := leader.Bind("test", smpp.Transceiver)
		Want(t, "receipt state", c.Receipt(c.MustSubmit(Phone, "private")).State, smpp.StateDelivered)
	})
}

// A stopped cluster can be started node by node without losing data.
func TestAllStopAndStart(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		c := f.Nodes[1].Bind("test", smpp.Transmitter)
		id := c.MustSubmit(Phone, "private")
		for _, s := range f.Nodes {
			s.HangUp()
			s.Stop()
		}
		first := f.Nodes[2].StartLater()
		f.Nodes[2].Eventually("the only running node waits for a leader", func() bool {
			code, body := f.Nodes[2].Ask(http.MethodGet, "/readyz", "")
			return code == http.StatusServiceUnavailable && strings.Contains(body, "waiting for the cluster")
		})
		second := f.Nodes[1].StartLater()
		f.AwaitStart(f.Nodes[2], first)
		f.AwaitStart(f.Nodes[1], second)
		r := f.Nodes[2].Bind("test", smpp.Receiver)
		Want(t, "receipt state", r.Receipt(id).State, smpp.StateDelivered)
		f.AwaitStart(f.Nodes[0], f.Nodes[0].StartLater())
		f.Nodes[0].Eventually("the message is final on the last node", func() bool { return f.Nodes[0].State(id) == store.StateFinal })
		Want(t, "SMS sent", f.Nodes[0].SMSCount(Phone), 1)
	})
}

// A leader that is asked to leave the cluster drains its sessions, leaves and exits. A node
// also exits when an operator removes it. The last member cannot leave.
func TestNodeLeaves(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, other := f.Leader()
		c := leader.Bind("test", smpp.Transceiver)
		c.MustSubmit(Phone, "private")
		answer := make(chan string, 1)
		go func() {
			code, body := leader.Ask(http.MethodPost, "/v1/cluster/leave", "{}")
			answer <- fmt.Sprint(code, " ", body)
		}()
		for { // A receipt may arrive before the unbind.
			if h, p := c.Take(); p.CommandID() == smpp.UnbindID {
				c.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
				break
			}
		}
		if got := MustReceive(t, answer, "answer"); !strings.HasPrefix(got, "200 ") || !strings.Contains(got, leader.Opts.NodeID) {
			t.Errorf("response to the leave request = %s, want 200 and the node id", got)
		}
		<-leader.Done
		Want(t, "exit error of the node that left", leader.Err, nil)
		other.Sync()
		Want(t, "members", len(other.ClusterDoc().Members), 2)
		Want(t, "binds", len(other.Store.AllBinds()), 0)
		testRemoved(f, t, leader, other)
	})
}

// testRemoved removes one of the two remaining nodes.
func testRemoved(f *Three, t *testing.T, gone, stays *System) {
	var third *System
	for _, s := range f.Nodes {
		if s != gone && s != stays {
			third = s
		}
	}
	code, body := stays.Ask(http.MethodPost, "/v1/cluster/remove", fmt.Sprintf(`{"node":%q}`, third.Opts.NodeID))
	Want(t, "remove: "+body, code, http.StatusOK)
	MustReceive(t, third.Done, "shutdown of the removed node")
	Want(t, "the node ends because it was removed", errors.Is(third.Err, cluster.ErrRemoved), true)
	// The exit error is expected. Disable the default cleanup, which would report it as a test
	// failure.
	third.End = func() {}
	code, body = stays.Ask(http.MethodPost, "/v1/cluster/leave", "{}")
	if code != http.StatusConflict || !strings.Contains(body, "stop it instead") {
		t.Errorf("the last member answered the leave request with %d %s, want 409", code, body)
	}
	c := stays.Bind("test", smpp.Transceiver)
	f.Sim.SetReportURL("http://" + stays.CallbackAddr.String() + "/callback/" + CallbackSecret + "/smsreport")
	Want(t, "receipt state", c.Receipt(c.MustSubmit("13912345670", "private")).State, smpp.StateDelivered)
}

// With policy.follow, a node applies its policy file to the cluster at startup. Here two nodes
// have that option, but their files differ. The nodes must not overwrite each other's policy.
// So only the node that wrote the current policy applies its file.
func TestFollowersOfDifferentFiles(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := PrepareThree(t, func(o *node.Options) { o.Policy = nil })
		f.Nodes[0].Opts.Node.Policy.Follow = true
		base := NewSystem(t, f.Sim, "127.0.0.1:1").Opts.Policy
		policy := func(rev int) []byte { return fmt.Appendf(bytes.Clone(base), "# revision %d\n", rev) }
		f.Nodes[0].Opts.Policy = policy(1)
		f.Nodes[0].Start()
		second := f.Nodes[1]
		second.Opts.Node.Policy = configs.NodePolicy{File: "policy.yaml", Follow: true}
		second.Opts.Policy = policy(2)
		started := second.StartLater()
		f.Nodes[0].Join(second)
		f.AwaitStart(second, started)
		inForce := func(rev int) {
			t.Helper()
			for _, s := range f.Nodes[:2] {
				s.Eventually(fmt.Sprintf("policy revision %d is active on %s", rev, s.Opts.NodeID), func() bool {
					return bytes.Equal(s.Store.Policy().Doc, policy(rev))
				})
			}
		}
		inForce(1)
		if !strings.Contains(second.Logs.String(), "the policy in force comes from another node") {
			t.Error("the second node logged no warning about its ignored policy file")
		}
		// This change makes the second node the author of the current policy. That node will
		// therefore apply its own file at the next start.
		if err := second.PutPolicy(t.Context(), policy(3)); err != nil {
			t.Fatal(err)
		}
		inForce(3)
		second.Opts.Policy = policy(4)
		second.Stop()
		f.AwaitStart(second, second.StartLater())
		inForce(4)
	})
}
