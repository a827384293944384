package journal

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/store"
)

// accept appends ten batches a second, for the given simulated time.
func (r *importRig) accept(perSecond int, d time.Duration) {
	for range d / (100 * time.Millisecond) {
		steps := make([]store.Step, perSecond/10)
		for i := range steps {
			steps[i] = store.Step{
				Kind: store.StepAccepted, State: store.StateAccepted, Number: store.Number(r.last.Last) + store.Number(i+1),
				At: time.Now().UnixMilli(), AcceptedAt: time.Now().UnixMilli(), Phone: "13800138000", Text: strings.Repeat("x", 300),
			}
		}
		r.must(r.Append(r.batch(steps...)))
		time.Sleep(100 * time.Millisecond)
	}
}

func TestImportKeepsUpButYieldsToABurst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newImportRig(t, func(c *Config) { c.Now = time.Now })
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- r.Run(ctx) }()
		_, err := r.Find(ctx, Query{})
		r.must(err)
		r.accept(5000, 2*time.Second)
		if behind := r.behind(); behind > 0.5 || r.burst.left() > 0 {
			t.Errorf("at 5,000 messages a second: %v s behind, burst for %v; want at most 0.5 s and no burst", behind, r.burst.left())
		}
		// A search for a phone does not wait long for a busy import.
		hold, err := r.Hold(ctx)
		r.must(err)
		r.accept(5000, 200*time.Millisecond)
		began := time.Now()
		page, err := r.Find(ctx, Query{Filter: Filter{Phone: "13800138000"}})
		if err != nil || time.Since(began) != briefWait || len(page.Messages) == 0 || page.Behind == 0 || len(page.Missing) > 0 {
			t.Errorf("Find took %v: behind = %v, gaps = %v, error = %v; want %v, a lag and no gap", time.Since(began), page.Behind, page.Missing, err, briefWait)
		}
		hold.Release()
		synctest.Wait()
		var b store.StepBatch
		for range ratePerProcessor * max(runtime.GOMAXPROCS(0), 2) * 3 {
			b.Add(&store.Step{Kind: store.StepCall})
		}
		r.burst.add(&b)
		if r.accept(5000, 2*time.Second); r.behind() < 2 {
			t.Errorf("in a burst: %v s behind, want no import", r.behind())
		}
		if time.Sleep(burstMemory); r.behind() != 0 {
			t.Errorf("after the burst: %v s behind, want 0", r.behind())
		}
		cancel()
		r.must(<-done)
	})
}

func TestStepsGatherUntilASearchNeedsThem(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newImportRig(t, func(c *Config) { c.Now = time.Now })
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- r.Run(ctx) }()
		synctest.Wait() // Run begins with an import.
		if r.accept(5000, time.Second); r.behind() < 1 {
			t.Errorf("without a search: %v s behind, want no import yet", r.behind())
		}
		// The first search outwaits a slow import, because it would miss more than a later search.
		hold, err := r.Hold(ctx)
		r.must(err)
		time.AfterFunc(2*briefWait, hold.Release)
		if page, err := r.Find(ctx, Query{Filter: Filter{Phone: "13800138000"}}); err != nil || page.Behind != 0 {
			t.Errorf("first search: behind = %v, error = %v; want no lag", page.Behind, err)
		}
		time.Sleep(searchMemory)
		r.accept(5000, time.Second)
		gathered := r.behind()
		if time.Sleep(gatherFor); gathered < 1 || r.behind() != 0 {
			t.Errorf("long after the search: %v s behind, and later %v s; want 1 s and then 0", gathered, r.behind())
		}
		cancel()
		r.must(<-done)
	})
}
