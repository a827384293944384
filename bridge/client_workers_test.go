package bridge

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"smppbridge/bridge/state/statetest"
)

// TestJobsAreBounded fills one account's job queue, in one subtest with large jobs. It checks
// how many jobs are queued and how many run. The full queue must not delay another account's
// job.
func TestJobsAreBounded(t *testing.T) {
	for large, want := range map[bool]int32{false: operationsQueued, true: operationsLarge} {
		t.Run(fmt.Sprintf("large %v", large), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ended, gate, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
				w := newWorkers(statetest.NewNode(t), operationWorkers, operationsRunning, ended)
				var added, underWay atomic.Int32
				refused := make(chan struct{})
				go func() {
					defer close(refused)
					for w.add(&job{account: "any", large: large, run: func(context.Context, error) { underWay.Add(1); <-gate }}) {
						added.Add(1)
					}
				}()
				synctest.Wait()
				if got, busy := added.Load(), underWay.Load(); got != want || busy != min(want, operationsRunning) {
					t.Errorf("%d jobs are queued and %d are running, want %d and %d", got, busy, want, min(want, operationsRunning))
				}
				w.add(&job{account: "other", run: func(context.Context, error) { close(done) }})
				synctest.Wait()
				select {
				case <-done:
				default:
					t.Error("another account's job was blocked")
				}
				gate <- struct{}{}
				synctest.Wait()
				if got := added.Load(); got != want+1 {
					t.Errorf("after one job finished, the queue had admitted %d jobs in total, want %d", got, want+1)
				}
				close(ended)
				<-refused
				close(gate)
			})
		})
	}
}
