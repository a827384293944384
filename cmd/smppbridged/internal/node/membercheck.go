package node

import (
	"context"

	"smppbridge/bridge/operator"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/cmd/smppbridged/internal/problems/membercheck"
)

func newMemberCheck(n *Node) *membercheck.Monitor {
	return membercheck.New(membercheck.Options{
		Config: &n.opts.Node, CallbackSecret: n.opts.CallbackSecret, Credentials: n.opts.Credentials,
		API: n.Sender, Cluster: n.Cluster, Policy: n.PolicyInUse.Load, MayLead: n.mayLead,
		Log: n.log, Registerer: n.Registry,
		Routes: func() []operator.RouteStatus {
			routes, _ := n.Bridge.Routes()
			return routes
		},
		Hold: func(ctx context.Context, f func() error) error { return n.Bridge.Hold(ctx, f) },
		Ask: func(ctx context.Context, member string, req membercheck.Request) (*membercheck.Report, error) {
			return policychange.AskMemberCheck(ctx, n.Cluster, member, req)
		},
	})
}

// mayLead reports whether this node would keep the leadership. A node hands it over again if it
// drains, stops, cannot use the policy or has a wrong clock.
func (n *Node) mayLead() bool {
	select {
	case <-n.ending:
		return false
	default:
		return n.Ready() == nil && n.Cluster.ClockFault() == nil
	}
}
