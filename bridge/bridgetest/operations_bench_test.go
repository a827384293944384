package bridgetest

import (
	"context"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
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
	st, err := store.Open(filepath.Join(b.TempDir(), "state"), store.Options{ClusterID: "sms", NoSync: true, MmapSize: 1 << 30})
	if err != nil {
		b.Fatal(err)
	}
	r := &rig{t: b, node: &statetest.Cluster{Store: st}, api: new(api), listener: smpptest.NewListener()}
	r.putPolicy(promisePolicy)
	slow := &slowNode{slowSync: slowSync{Cluster: r.node}}
	if r.Bridge, err = bridge.New(bridge.Config{NodeID: "n1", Cluster: slow, Store: st, Sender: r.api, Paused: true}); err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	srv := smpp.NewServer(smpp.Config{SystemID: "rig"}, r.Bridge)
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) })
	running.Go(func() { _ = srv.Serve(ctx, r.listener) })
	defer func() { cancel(); running.Wait(); st.Close() }()
	if err := r.Announce(ctx); err != nil {
		b.Fatal(err)
	}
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
