package nodetest

import (
	"context"
	"slices"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/problems"
	"smppbridge/smpp"
)

func listsProblem(list adminapi.Problems, name, object string) bool {
	return slices.ContainsFunc(list.Problems, func(p adminapi.Problem) bool { return p.Name == "Smppbridge"+name && p.Object == object })
}

func awaitProblem(s *System, name, object string) {
	s.T.Helper()
	s.Eventually("the problem "+name+" "+object, func() bool { return listsProblem(decoded[adminapi.Problems](s, "/v1/problems"), name, object) })
}

func TestProblemsOfOtherNodesAndWithoutMajority(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		s, c := f.Nodes[0], f.Nodes[1].Bind("otp", smpp.Transmitter)
		c.submit(Phone, "no template fits this text")
		awaitProblem(s, "TextsUnmatched", "otp")

		f.Nodes[1].Stop()
		f.Nodes[2].Stop()
		awaitProblem(s, "NodeDown", "n2")
		awaitProblem(s, "NodeDown", "n3")
		awaitProblem(s, "NoLeader", "")
		viewer := userAt(t, s.HTTPAddr.String())
		viewer.browse(200, "/nodes").shows("1 of 3 nodes runs", "Node n3 does not answer", "cannot reach a quorum", `<b class="bad">`)
		viewer.with("Accept-Language", "zh").browse(200, "/nodes").shows("节点 n3 无响应")
		viewer.browse(200, "/routes").shows("no leader is responding")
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
		later := problems.New(problems.Options{Cluster: sevenHoursLater{s.Cluster}, Store: s.Store, Metrics: s.Registry, Pauses: s.Bridge.Brakes, Policy: s.PolicyInUse.Load})
		s.Eventually("the old receipt is listed as a problem", func() bool {
			list, err := later.List(t.Context())
			return err == nil && listsProblem(list, "ReceiptsWait", "test")
		})
		if listsProblem(decoded[adminapi.Problems](s, "/v1/problems"), "ReceiptsWait", "test") {
			t.Error("a new receipt is listed as a problem")
		}
	})
}

func TestRoutesPagePausesAndResumes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.Eventually("the leader is ready to send", func() bool { _, ok := s.Bridge.Routes(); return ok })
		viewer, operator := s.addStaff()
		viewer.browse(200, "/routes").shows("The only route works", "disabled")
		operator.browse(200, "/routes").submit(303, "Pause sim").leadsTo("/routes")
		operator.browse(200, "/routes").shows("Usable routes: 0 of 1", "Route sim is paused", "Resume sim")
		viewer.with("Accept-Language", "zh").browse(200, "/routes").shows("通道 sim 已暂停")
		viewer.browse(200, "/").shows("Route sim is paused", "</svg>paused</span>")
		operator.browse(200, "/routes").submit(303, "Resume sim")
		operator.browse(200, "/routes?name=SI").shows("The only route works", "Pause sim")
		viewer.browse(200, "/routes?name=%22%3E%3Cb%3E").shows("No route found", "&#34;&gt;&lt;b&gt;")
		viewer.browse(200, "/routes?name=%22%3E%3Cb%3E").shows("&#34;&gt;&lt;b&gt;")
	})
}
