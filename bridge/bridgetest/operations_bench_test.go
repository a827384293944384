package bridgetest

import (
	"context"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// BenchmarkOperations floods one session with query_sm or cancel_sm. It runs with a fast and
// with a slow leader.
func BenchmarkOperations(b *testing.B) {
	for _, takes := range []time.Duration{0, 50 * time.Millisecond} {
		b.Run("query_sm/"+takes.String(), func(b *testing.B) {
			benchmarkOperations(b, takes, func(n store.Number) smpp.PDU { return &smpp.QuerySM{MessageID: n.String()} })
		})
		b.Run("cancel_sm/"+takes.String(), func(b *testing.B) {
			benchmarkOperations(b, takes, func(n store.Number) smpp.PDU { return &smpp.CancelSM{MessageID: n.String()} })
		})
	}
}

func benchmarkOperations(b *testing.B, takes time.Duration, ask func(store.Number) smpp.PDU) {
	slow := new(slowNode)
	r := benchRig(b, func(c *statetest.Cluster) state.Cluster {
		slow.Cluster = c
		return slow
	})
	e := r.bind("any", smpp.Transmitter)
	numbers := make([]store.Number, b.N)
	for i := range numbers {
		numbers[i] = e.accepted("hello", inAnHour)
	}
	slow.takes = takes
	b.ResetTimer()
	for i, st := range e.flood(b.N, func(i int) smpp.PDU { return ask(numbers[i]) }) {
		if st != smpp.StatusOK {
			b.Fatalf("status of request %d = %v, want ESME_ROK", i, st)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	b.StopTimer()
	slow.takes = 0
}

// slowNode simulates a slow leader. It delays both Sync and Propose.
type slowNode struct{ slowSync }

// Propose implements Cluster.
func (n *slowNode) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	if !state.Sleep(ctx, n.takes) {
		return nil, ctx.Err()
	}
	return n.Apply(cmd)
}
