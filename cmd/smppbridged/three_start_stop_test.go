package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A new node with "bootstrap: false" waits to be added to a cluster. It is alive but not ready,
// and /readyz shows the join command. The node can be stopped cleanly while it waits.
func TestWaitingNodeSaysWhatFor(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := prepareThree(t).nodes[1]
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan error, 1)
		go func() {
			_, err := node.Start(ctx, s.opts)
			done <- unlessStopped(ctx, err)
		}()
		s.eventually("/readyz gives the reason for the wait", func() bool {
			code, body := s.ask(http.MethodGet, "/readyz", "")
			return code == http.StatusServiceUnavailable && strings.Contains(body, "starting: waiting for the cluster: ") && strings.Contains(body, "join")
		})
		d := s.clusterDoc()
		want(t, "node", d.Node, "n2")
		want(t, "addr", d.Addr, s.opts.Cluster.Advertise)
		want(t, "members", len(d.Members), 0)
		for path, code := range map[string]int{"/healthz": http.StatusOK, "/metrics": http.StatusOK, "/v1/status": http.StatusServiceUnavailable} {
			if got, body := s.ask(http.MethodGet, path, ""); got != code {
				t.Errorf("%s: response = %d %s, want status %d", path, got, body, code)
			}
		}
		code, _ := s.ask(http.MethodPost, "/v1/cluster/leave", "{}")
		want(t, "leave", code, http.StatusServiceUnavailable)
		s.eventually("the log gives the reason for the wait", func() bool { return strings.Contains(s.logs.String(), "msg=waiting for=\"the cluster\"") })
		cancel()
		if err := mustReceive(t, done, "end"); err != nil {
			t.Errorf("stopping the waiting node returned the error %v, want nil", err)
		}
	})
}

// A stopping leader hands over leadership and unbinds its ESMEs. ESMEs on other nodes see no
// error. After a restart, the node accepts messages again.
func TestLeaderStopCausesNoErrorOnOtherNodes(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		leader, other := f.leader()
		mine, theirs := leader.bind("otp", smpp.Transceiver), other.bind("test", smpp.Transceiver)
		mine.receipt(mine.mustSubmit(phone, "您的验证码是471153，5分钟内有效，请勿泄露。"))
		stopped := make(chan struct{})
		go func() { defer close(stopped); leader.stop() }()
		h, _ := mine.Expect(smpp.UnbindID)
		mine.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		var ids []string
		for over := false; !over; {
			ids = append(ids, theirs.mustSubmit(fmt.Sprintf("139%08d", len(ids)), "private"))
			select {
			case <-stopped:
				over = true
			default:
			}
		}
		ids = append(ids, theirs.mustSubmit("13900000000", "private"))
		// The simulator may be pushing delivery reports to the stopped node. Redirect both new and
		// retried reports to a running node.
		f.sim.SetReportURL("http://" + other.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsreport")
		for _, id := range ids {
			want(t, "receipt state", theirs.receipt(id).State, smpp.StateDelivered)
		}
		want(t, "SMS sent", len(f.sim.Ledger()), len(ids)+1)
		// Disconnect the client "theirs". Otherwise it could take the receipt that the new client
		// below expects.
		other.hangUp()
		leader.hangUp()
		leader.start()
		want(t, "members", len(leader.clusterDoc().Members), 3)
		c := leader.bind("test", smpp.Transceiver)
		want(t, "receipt state", c.receipt(c.mustSubmit(phone, "private")).State, smpp.StateDelivered)
	})
}

// A stopped cluster can be started node by node without losing data.
func TestAllStopAndStart(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		c := f.nodes[1].bind("test", smpp.Transmitter)
		id := c.mustSubmit(phone, "private")
		for _, s := range f.nodes {
			s.hangUp()
			s.stop()
		}
		first := f.nodes[2].startLater()
		f.nodes[2].eventually("the only running node waits for a leader", func() bool {
			code, body := f.nodes[2].ask(http.MethodGet, "/readyz", "")
			return code == http.StatusServiceUnavailable && strings.Contains(body, "waiting for the cluster")
		})
		second := f.nodes[1].startLater()
		f.awaitStart(f.nodes[2], first)
		f.awaitStart(f.nodes[1], second)
		r := f.nodes[2].bind("test", smpp.Receiver)
		want(t, "receipt state", r.receipt(id).State, smpp.StateDelivered)
		f.awaitStart(f.nodes[0], f.nodes[0].startLater())
		f.nodes[0].eventually("the message is final on the last node", func() bool { return f.nodes[0].state(id) == store.StateFinal })
		want(t, "SMS sent", f.nodes[0].smsCount(phone), 1)
	})
}

// A leader that is asked to leave the cluster drains its sessions, leaves and exits. A node
// also exits when an operator removes it. The last member cannot leave.
func TestNodeLeaves(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		leader, other := f.leader()
		c := leader.bind("test", smpp.Transceiver)
		c.mustSubmit(phone, "private")
		answer := make(chan string, 1)
		go func() {
			code, body := leader.ask(http.MethodPost, "/v1/cluster/leave", "{}")
			answer <- fmt.Sprint(code, " ", body)
		}()
		for { // A receipt may arrive before the unbind.
			if h, p := c.take(); p.CommandID() == smpp.UnbindID {
				c.Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
				break
			}
		}
		if got := mustReceive(t, answer, "answer"); !strings.HasPrefix(got, "200 ") || !strings.Contains(got, leader.opts.NodeID) {
			t.Errorf("response to the leave request = %s, want 200 and the node id", got)
		}
		<-leader.done
		want(t, "exit error of the node that left", leader.err, nil)
		other.sync()
		want(t, "members", len(other.clusterDoc().Members), 2)
		want(t, "binds", len(other.Store.AllBinds()), 0)
		f.testRemoved(t, leader, other)
	})
}

// testRemoved removes one of the two remaining nodes.
func (f *testCluster) testRemoved(t *testing.T, gone, stays *system) {
	var third *system
	for _, s := range f.nodes {
		if s != gone && s != stays {
			third = s
		}
	}
	code, body := stays.ask(http.MethodPost, "/v1/cluster/remove", fmt.Sprintf(`{"node":%q}`, third.opts.NodeID))
	want(t, "remove: "+body, code, http.StatusOK)
	mustReceive(t, third.done, "shutdown of the removed node")
	want(t, "exit code of the removed node", exitCode(third.err), exitData)
	// The exit error is expected. Disable the default cleanup, which would report it as a test
	// failure.
	third.end = func() {}
	code, body = stays.ask(http.MethodPost, "/v1/cluster/leave", "{}")
	if code != http.StatusConflict || !strings.Contains(body, "stop it instead") {
		t.Errorf("the last member answered the leave request with %d %s, want 409", code, body)
	}
	c := stays.bind("test", smpp.Transceiver)
	f.sim.SetReportURL("http://" + stays.CallbackAddr.String() + "/callback/" + callbackSecret + "/smsreport")
	want(t, "receipt state", c.receipt(c.mustSubmit("13912345670", "private")).State, smpp.StateDelivered)
}

// With policy.follow, a node applies its policy file to the cluster at startup. Here two nodes
// have that option, but their files differ. The nodes must not overwrite each other's policy.
// So only the node that wrote the current policy applies its file.
func TestFollowersOfDifferentFiles(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := prepareThree(t, func(o *node.Options) { o.Policy = nil })
		f.nodes[0].opts.Node.Policy.Follow = true
		base := newSystem(t, f.sim, "127.0.0.1:1").opts.Policy
		policy := func(rev int) []byte { return fmt.Appendf(bytes.Clone(base), "# revision %d\n", rev) }
		f.nodes[0].opts.Policy = policy(1)
		f.nodes[0].start()
		second := f.nodes[1]
		second.opts.Node.Policy = configs.NodePolicy{File: "policy.yaml", Follow: true}
		second.opts.Policy = policy(2)
		started := second.startLater()
		f.nodes[0].join(second)
		f.awaitStart(second, started)
		inForce := func(rev int) {
			t.Helper()
			for _, s := range f.nodes[:2] {
				s.eventually(fmt.Sprintf("policy revision %d is active on %s", rev, s.opts.NodeID), func() bool {
					return bytes.Equal(s.Store.Policy().Doc, policy(rev))
				})
			}
		}
		inForce(1)
		if !strings.Contains(second.logs.String(), "the policy in force comes from another node") {
			t.Error("the second node logged no warning about its ignored policy file")
		}
		// This change makes the second node the author of the current policy. That node will
		// therefore apply its own file at the next start.
		if err := second.putPolicy(t.Context(), policy(3)); err != nil {
			t.Fatal(err)
		}
		inForce(3)
		second.opts.Policy = policy(4)
		second.stop()
		f.awaitStart(second, second.startLater())
		inForce(4)
	})
}
