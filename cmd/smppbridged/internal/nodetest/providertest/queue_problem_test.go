package providertest

import (
	"fmt"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// The simulated account has no such queue.
func TestFailingQueueIsAProblem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		sim, addr := NewSimulator(t)
		s := NewSystem(t, sim, addr, func(o *node.Options) {
			o.Policy = fmt.Appendf(o.Policy, "\nqueues: [{name: q, reports: Misnamed, endpoint: %q, token_endpoint: %[1]q, plain: true}]\n", addr)
		})
		s.Start()
		s.EndWithTest()
		s.AwaitProblem("SmppbridgeQueueFails")
	})
}
