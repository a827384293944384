package operationtest

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These tests check that several nodes work together, and that they join, stop and leave
// cleanly. For crash tests with real processes, see cmd/internal/e2e/clustertest.

// Three nodes act as one system. It does not matter which node an ESME binds to.
func TestThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		Subtest(t, "one cluster", func(t *testing.T) { testOneCluster(f, t) })
		Subtest(t, "receipts reach a bind on another node", func(t *testing.T) { testReceiptsAnywhere(f, t) })
		Subtest(t, "pause", func(t *testing.T) { testPause(f, t) })
		Subtest(t, "snapshot", func(t *testing.T) { testSnapshot(f, t) })
		Subtest(t, "refusals", func(t *testing.T) { testClusterRefusals(f, t) })
	})
}

func testOneCluster(f *Three, t *testing.T) {
	first := f.Nodes[0].ClusterDoc()
	if first.Leader == "" || first.ClusterID == "" || first.Epoch != 1 || len(first.Lineage) != 8 || first.Supported != store.Version || first.Term == 0 {
		t.Errorf("unexpected /v1/cluster response from the first node: %+v", first)
	}
	for _, s := range f.Nodes {
		d := s.ClusterDoc()
		Want(t, "node", d.Node, s.Opts.NodeID)
		Want(t, "addr", d.Addr, s.Opts.Cluster.Advertise)
		Want(t, "ready", d.Ready, "ready")
		Want(t, "leader", d.Leader, first.Leader)
		Want(t, "cluster_id", d.ClusterID, first.ClusterID)
		Want(t, "in_touch", d.InTouch, true)
		Want(t, "members", len(d.Members), 3)
		for i, m := range d.Members {
			Want(t, "member", m.ID, f.Nodes[i].Opts.NodeID)
			Want(t, "member address", m.Addr, f.Nodes[i].Opts.Cluster.Advertise)
			Want(t, "member is a voter", m.Voter, true)
		}
	}
	// The leader raises the cluster version only after all members have reported which version
	// they support, so wait for that.
	f.Nodes[0].Eventually("the cluster version is raised", func() bool { return f.Nodes[2].ClusterDoc().Version == store.Version })
}

// testReceiptsAnywhere submits messages on all three nodes. Each message must be sent once. All
// receipts must reach the only receiver, which is bound to the third node.
func testReceiptsAnywhere(f *Three, t *testing.T) {
	receiver := f.Nodes[2].Bind("test", smpp.Receiver)
	var ids []string
	for i, s := range f.Nodes {
		c := s.Bind("test", smpp.Transmitter)
		for k := range 10 {
			ids = append(ids, c.MustSubmit(fmt.Sprintf("1391234%d%03d", i, k), "private"))
		}
	}
	for _, id := range ids {
		Want(t, "receipt state", receiver.Receipt(id).State, smpp.StateDelivered)
	}
	Want(t, "receipts", len(receiver.Receipts), len(ids))
	Want(t, "SMS sent", len(f.Sim.Ledger()), len(ids))
	for _, s := range f.Nodes {
		code, body := s.Ask(http.MethodGet, "/v1/messages/"+ids[0], "")
		if code != http.StatusOK || !strings.Contains(body, `"final"`) {
			t.Errorf("%s: GET /v1/messages/%s = %d %s, want a final message", s.Opts.NodeID, ids[0], code, body)
		}
	}
	for _, s := range f.Nodes {
		s.HangUp()
	}
	f.Nodes[0].Eventually("all ESMEs have unbound", func() bool { return len(f.Nodes[0].Store.AllBinds()) == 0 })
}

// testBindLimit checks that the limit of five binds applies to all nodes together.
func testBindLimit(f *Three, t *testing.T) {
	for i := range 5 {
		// The sessions must answer enquire_link. Otherwise the node would close one of them to
		// make room for a new bind.
		go staysAlive(f.Nodes[i%3].Bind("test", smpp.Receiver).Conn()) // This goroutine exits when the connection closes.
	}
	for _, s := range f.Nodes {
		e := DialESME(t, s.SMPPAddr.String())
		if st := e.Bind(smpp.Receiver, "test", Password); st == smpp.StatusOK {
			t.Errorf("%s accepted a sixth bind", s.Opts.NodeID)
		}
		e.Close()
	}
	for _, s := range f.Nodes {
		s.HangUp()
	}
	f.Nodes[0].Eventually("all ESMEs have unbound", func() bool { return len(f.Nodes[0].Store.AllBinds()) == 0 })
}

// staysAlive answers enquire_link for as long as the connection lasts.
func staysAlive(conn net.Conn) {
	r := smpp.NewReader(conn, smpp.MaxPDU)
	for {
		h, _, err := r.Next()
		if err != nil {
			return
		}
		if h.ID == smpp.EnquireLinkID {
			if _, err := conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.EnquireLinkResp{})); err != nil {
				return
			}
		}
	}
}

// testPause checks that a pause request to a follower pauses all nodes.
func testPause(f *Three, t *testing.T) {
	leader, other := f.Leader()
	other.PostToAllMembers("/v1/pause")
	// The test ignores the HTTP status here, because one slow node is enough to cause an error
	// status.
	code, body := other.Ask(http.MethodPost, "/v1/pause", "")
	if !strings.Contains(body, `"paused": true`) {
		t.Errorf("response to the pause request = %d %s, want a paused node", code, body)
	}
	for _, s := range f.Nodes {
		Want(t, s.Opts.NodeID+" paused", s.Bridge.Paused(), true)
	}
	before := len(f.Sim.Ledger())
	c := leader.Bind("test", smpp.Transceiver)
	id := c.MustSubmit(Phone, "private")
	Want(t, "total SMS count (the paused cluster must send no SMS)", len(f.Sim.Ledger()), before)
	other.PostToAllMembers("/v1/resume")
	Want(t, "receipt state", c.Receipt(id).State, smpp.StateDelivered)
	leader.HangUp()
}

// testSnapshot checks that a follower's snapshot includes the message that the leader has just
// accepted.
func testSnapshot(f *Three, t *testing.T) {
	leader, other := f.Leader()
	c := leader.Bind("test", smpp.Transceiver)
	for range 20 {
		id := c.MustSubmit(Phone, "private")
		testBackup(f, t, other.BackUp(), id)
	}
	leader.HangUp()
}

// testBackup looks for a message in a backup.
func testBackup(f *Three, t *testing.T, file, id string) {
	t.Helper()
	st, err := store.Open(file, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	n, err := store.ParseNumber(id)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := st.Lookup(n); err != nil {
		t.Errorf("look up the last accepted message in the backup: %v", err)
	}
	Want(t, "cluster_id", st.ClusterID(), f.Nodes[0].Store.ClusterID())
}

// testClusterRefusals checks that invalid requests are refused with a reason and change
// nothing.
func testClusterRefusals(f *Three, t *testing.T) {
	s := f.Nodes[0]
	for _, tt := range []struct {
		path, body string
		code       int
		says       string
	}{
		{"join", ``, http.StatusBadRequest, "body"},
		{"join", `{"node":"n4"}`, http.StatusBadRequest, "is not host:port"},
		{"join", `{"addr":"127.0.0.1:7775"}`, http.StatusBadRequest, "node is missing"},
		{"join", `{"node":"n4","addr":"10.0.0.4"}`, http.StatusBadRequest, "is not host:port"},
		{"join", `{"node":"n4","addr":"127.0.0.1:7775","voter":true}`, http.StatusBadRequest, "body"},
		{"join", fmt.Sprintf(`{"node":"n4","addr":%q}`, s.Opts.Cluster.Advertise), http.StatusConflict, "n4"},
		{"remove", `{"node":"n9"}`, http.StatusConflict, "n9"},
		{"remove", `{}`, http.StatusBadRequest, "node is missing"},
		{"transfer", `{"node":"n9"}`, http.StatusConflict, "n9"},
		{"transfer", `{"addr":"x"}`, http.StatusBadRequest, "addr"},
	} {
		code, body := s.Ask(http.MethodPost, "/v1/cluster/"+tt.path, tt.body)
		if code != tt.code || !strings.Contains(body, tt.says) {
			t.Errorf("%s %s: response = %d %s, want status %d and a body that contains %q", tt.path, tt.body, code, body, tt.code, tt.says)
		}
	}
	Want(t, "members", len(s.ClusterDoc().Members), 3)
}
