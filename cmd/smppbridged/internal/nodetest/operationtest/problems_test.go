package operationtest

import (
	"context"
	"slices"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/problems"
	"smppbridge/configs"
	"smppbridge/smpp"
)

func TestProblemsOfOtherNodesAndWithoutMajority(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		s, c := f.Nodes[0], f.Nodes[1].Bind("otp", smpp.Transmitter)
		c.Submit(Phone, "no template fits this text")
		AwaitProblem(s, "TextsUnmatched", "otp")

		f.Nodes[1].Stop()
		f.Nodes[2].Stop()
		AwaitProblem(s, "NodeDown", "n2")
		AwaitProblem(s, "NodeDown", "n3")
		AwaitProblem(s, "NoLeader", "")
		viewer := UserAt(t, s.HTTPAddr.String())
		viewer.Browse(200, "/nodes").Shows("1 of 3 nodes is running", "Node n3 does not answer", "cannot reach a quorum", `<b class="bad">`)
		viewer.With("Accept-Language", "zh").Browse(200, "/nodes").Shows("节点 n3 无响应")
		viewer.Browse(200, "/routes").Shows("no leader is responding")
	})
}

// sevenHoursLater wraps a cluster node and adds seven hours to the node's clock. A test uses
// the wrapper to create a second problem monitor. The Answer method does nothing, so the second
// monitor cannot replace the real monitor's request handlers.
type sevenHoursLater struct{ *cluster.Node }

func (c sevenHoursLater) Now() time.Time { return c.Node.Now().Add(7 * time.Hour) }

func (sevenHoursLater) Answer(string, func(context.Context, string, []byte) ([]byte, error)) {}

func TestProblemsNameTheAccountWhoseReceiptsWait(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello")
		later := problems.New(problems.Options{Cluster: sevenHoursLater{s.Cluster}, Store: s.Store, Metrics: s.Registry, Pauses: s.Bridge.Pauses, Policy: s.PolicyInUse.Load})
		s.Eventually("the old receipt is listed as a problem", func() bool {
			list, err := later.List(t.Context())
			return err == nil && ListsProblem(list, "ReceiptsWait", "test")
		})
		if ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "ReceiptsWait", "test") {
			t.Error("a new receipt is listed as a problem")
		}

		sendsOnly := func() *configs.Policy {
			p := *s.PolicyInUse.Load()
			p.Accounts = slices.Clone(p.Accounts)
			for i := range p.Accounts {
				p.Accounts[i].Bind.Types = []string{"transmitter"}
				p.Accounts[i].Incoming.DestCodes = nil
			}
			return &p
		}
		later = problems.New(problems.Options{Cluster: sevenHoursLater{s.Cluster}, Store: s.Store, Metrics: s.Registry, Pauses: s.Bridge.Pauses, Policy: sendsOnly})
		if list, err := later.List(t.Context()); err != nil || ListsProblem(list, "ReceiptsWait", "test") {
			t.Errorf("problems of an account that only sends = %v, %v; want no ReceiptsWait", list.Problems, err)
		}
	})
}

// The node's alert and the gauge of Prometheus's rule must agree.
func TestWaitingReplyIsNoWaitingReceipt(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, OwnsNumbers)
		s.PushIncoming(`{"phone_number":"` + Phone + `","content":"hi","dest_code":"10690","sequence_id":1}`)
		later := problems.New(problems.Options{Cluster: sevenHoursLater{s.Cluster}, Store: s.Store, Metrics: s.Registry, Pauses: s.Bridge.Pauses, Policy: s.PolicyInUse.Load})
		want := func(hasReceipt bool) {
			t.Helper()
			time.Sleep(time.Minute)
			list, err := later.List(t.Context())
			Want(t, "error", err, nil)
			Want(t, "the node's alert", ListsProblem(list, "ReceiptsWait", "test"), hasReceipt)
			Want(t, "the rule's gauge counts", s.Gauge("smppbridge_bridge_receipts_oldest_seconds") > 0, hasReceipt)
		}
		want(false)
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello")
		want(true)
	})
}

func TestRoutesPagePausesAndResumes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Eventually("the leader is ready to send", func() bool { _, ok := s.Bridge.Routes(); return ok })
		viewer, operator := s.AddStaff()
		viewer.Browse(200, "/routes").Shows("The only route is healthy", "disabled")
		operator.Browse(200, "/routes").Submit(303, "Pause sim").LeadsTo("/routes")
		operator.Browse(200, "/routes").Shows("Usable routes: 0 of 1", "Route sim is paused", "Resume sim")
		viewer.With("Accept-Language", "zh").Browse(200, "/routes").Shows("通道 sim 已暂停")
		viewer.Browse(200, "/").Shows("Route sim is paused", "</svg>paused</span>")
		operator.Browse(200, "/routes").Submit(303, "Resume sim")
		operator.Browse(200, "/routes?name=SI").Shows("The only route is healthy", "Pause sim")
		viewer.Browse(200, "/routes?name=%22%3E%3Cb%3E").Shows("No route found", "&#34;&gt;&lt;b&gt;")
		viewer.Browse(200, "/routes?name=%22%3E%3Cb%3E").Shows("&#34;&gt;&lt;b&gt;")
	})
}
