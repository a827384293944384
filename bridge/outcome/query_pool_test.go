package outcome

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A slowAPI lists no SMS, and takes its time to say so.
type slowAPI struct {
	provider.Sender // nil, because the tests send nothing
	takes           func(phone string) time.Duration

	mu            sync.Mutex
	phones        []string // of all queries, guarded by mu
	running, peak int      // guarded by mu
}

// Find implements provider.Sender.
func (p *slowAPI) Find(ctx context.Context, _, _, phone string, _ time.Time) (provider.Found, error) {
	p.mu.Lock()
	p.phones = append(p.phones, phone)
	p.running++
	p.peak = max(p.peak, p.running)
	p.mu.Unlock()
	select {
	case <-time.After(p.takes(phone)):
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running--
	return provider.Found{}, ctx.Err()
}

const codePhone = "13700000000"

func rigCode() store.Message {
	return store.Message{Account: "shop", Phone: codePhone, TemplateCode: "SMS_3", Params: `{"content":"x"}`}
}

// askSlowly runs a task of the leader for a time, against an API whose queries take as long as given.
func (r *rig) askSlowly(task func(context.Context) error, d time.Duration, takes func(phone string) time.Duration) *slowAPI {
	api := &slowAPI{takes: takes}
	r.sender = api
	ctx, cancel := context.WithTimeout(r.t.Context(), d)
	defer cancel()
	var tasks sync.WaitGroup
	tasks.Go(func() { _ = r.routes.recordRoutes(ctx) })
	synctest.Wait()
	_ = task(ctx) // It returns only the error of ctx.
	tasks.Wait()
	return api
}

func always(d time.Duration) func(string) time.Duration {
	return func(string) time.Duration { return d }
}

func dueIn(kind store.OutcomeKind, d time.Duration) store.Outcome {
	return store.Outcome{Kind: kind, DueAt: time.Now().Add(d).UnixMilli()}
}

func TestLostCodeWaitsForNoList(t *testing.T) {
	for name, notice := range map[string]time.Duration{"fast queries": 500 * time.Millisecond, "queries that hang": time.Hour} {
		inRig(t, name, func(t *testing.T, r *rig) {
			for range 20 {
				r.call("api", dueIn(store.OutcomeUncertain, 0), rigBatch(100)...)
			}
			code := r.call("api", dueIn(store.OutcomeUncertain, queryAfter[0]), rigCode()).Members[0].Number
			api := r.askSlowly(r.resolve, time.Minute+2*time.Second, func(phone string) time.Duration {
				if phone == codePhone {
					return 200 * time.Millisecond
				}
				return notice
			})
			if got := r.item(code).Status.State; got != store.StateRetry {
				t.Errorf("after resend_after, the code's state is %v, want a retry", got)
			}
			if most := findParallel + maxSlow + 1; api.peak > most {
				t.Errorf("%d queries ran at once, want at most %d", api.peak, most)
			}
		})
	}
}

func TestPolledReportForcesNoCommitDuringAStream(t *testing.T) {
	const commitAfter = 400 * time.Millisecond
	for _, gap := range []time.Duration{0, commitAfter} {
		inRig(t, gap.String(), func(t *testing.T, r *rig) {
			call := r.call("api", acceptedAs("7^0"), rigMessage())
			n := call.Members[0].Number
			r.cluster.ShowLate(commitAfter)
			pool := newQueryPool(r.Outcomes, 1, 1)
			pool.streamGap = func() time.Duration { return gap }
			pool.start(t.Context(), queryJob{subjects: []any{n}, places: make(chan struct{}, 1), ask: func(_ context.Context, f *findings) error {
				f.reports = []store.DeliveryReport{{Number: n, Attempt: call.ID, Ending: store.EndDelivered}}
				return nil
			}})
			expect := func(wantShown bool) {
				t.Helper()
				synctest.Wait()
				shown := r.item(n).Status.State == store.StateFinal
				_, claimed := r.asking.Load(n)
				if shown != wantShown || claimed == shown {
					t.Errorf("shown = %t, claimed = %t; want %t and the opposite", shown, claimed, wantShown)
				}
			}
			expect(gap == 0)
			time.Sleep(2 * commitAfter)
			expect(true)
		})
	}
}

// network.md tells operators to size a gateway by these numbers.
func TestMostConcurrentQueries(t *testing.T) {
	for _, tt := range []struct {
		name           string
		takes          time.Duration
		refusedBatches int
		least, most    int // Polls share the budget, so their number varies.
	}{
		{"fast queries", slowQuery / 2, 0, 16, 48},
		{"slow queries", 4 * time.Second, 0, 64, 96},
		{"refused batches", slowQuery / 2, 10, 256, 296},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			refused := dueIn(store.OutcomeUncertain, 0)
			refused.Alone = true
			for range tt.refusedBatches {
				r.call("other", refused, rigBatch(50)...)
			}
			r.call("other", dueIn(store.OutcomeAccepted, 0), rigBatch(100)...)
			r.call("other", dueIn(store.OutcomeUncertain, 0), rigBatch(100)...)
			for range 50 {
				r.call("other", dueIn(store.OutcomeUncertain, 0), rigCode())
			}
			pollAndResolve := func(ctx context.Context) error {
				var tasks sync.WaitGroup
				defer tasks.Wait()
				tasks.Go(func() { _ = r.poll(ctx) })
				return r.resolve(ctx)
			}
			api := r.askSlowly(pollAndResolve, 6*time.Second, always(tt.takes))
			if api.peak < tt.least || api.peak > tt.most {
				t.Errorf("%d queries ran at once, want %d to %d", api.peak, tt.least, tt.most)
			}
		})
	}
}

func TestSlowQueryDelaysOnlyItself(t *testing.T) {
	const slow = 2 * findParallel
	for name, kind := range map[string]store.OutcomeKind{"uncertain calls": store.OutcomeUncertain, "polls": store.OutcomeAccepted} {
		inRig(t, name, func(t *testing.T, r *rig) {
			messages, task := rigBatch(slow+10), r.resolve
			if kind == store.OutcomeAccepted {
				task = r.poll
			}
			members := r.call("api", dueIn(kind, 0), messages...).Members
			before := r.item(members[0].Number).Status.Revision
			api := r.askSlowly(task, 4*time.Second, func(phone string) time.Duration {
				if phone < messages[slow].Phone {
					return time.Hour
				}
				return time.Millisecond
			})
			for i, m := range members {
				if got, want := r.item(m.Number).Status.Revision != before, i >= slow; got != want {
					t.Errorf("message %d: an answer is recorded = %t, want %t", i, got, want)
				}
			}
			if len(api.phones) != len(members) {
				t.Errorf("%d queries for %d messages, want one for each", len(api.phones), len(members))
			}
		})
	}
}

func TestNoQueryAfterAReportDuringTheWait(t *testing.T) {
	for name, kind := range map[string]store.OutcomeKind{"uncertain calls": store.OutcomeUncertain, "polls": store.OutcomeAccepted} {
		inRig(t, name, func(t *testing.T, r *rig) {
			task, places := r.resolve, findParallel
			if kind == store.OutcomeAccepted {
				task, places = r.poll, pollParallel
			}
			a := r.call("other", dueIn(kind, 0), rigBatch(places+1)...)
			report := sync.OnceFunc(func() {
				last := store.DeliveryReport{Number: a.Members[places].Number, Attempt: a.ID, Ending: store.EndDelivered}
				r.apply(&store.Report{Reports: []store.DeliveryReport{last}})
			})
			api := r.askSlowly(task, 4*time.Second, func(string) time.Duration {
				report()
				return time.Millisecond
			})
			if len(api.phones) != places {
				t.Errorf("queries went to %v, want none to the last of %d phones", api.phones, places+1)
			}
		})
	}
}

func TestBothResolversShareOneQuery(t *testing.T) {
	inRig(t, "a code", func(t *testing.T, r *rig) {
		r.call("api", dueIn(store.OutcomeUncertain, 0), rigCode())
		if api := r.askSlowly(r.resolve, 4*time.Second, always(3*time.Second)); len(api.phones) != 1 {
			t.Errorf("%d queries, want 1", len(api.phones))
		}
	})
}

func TestCodeIsPolledFirst(t *testing.T) {
	inRig(t, "behind more notices than query_qps allows", func(t *testing.T, r *rig) {
		r.call("api", dueIn(store.OutcomeAccepted, 0), rigBatch(100)...)
		r.call("api", dueIn(store.OutcomeAccepted, 0), rigCode())
		api := r.askSlowly(r.poll, pollEvery/2, always(0))
		if !slices.Contains(api.phones, codePhone) || len(api.phones) > defaultQueryQPS {
			t.Errorf("queries went to %v, want the code's phone among at most %d", api.phones, defaultQueryQPS)
		}
	})
}

func TestLostBatchIsResentTogether(t *testing.T) {
	inRig(t, "more members than places", func(t *testing.T, r *rig) {
		members := r.call("api", dueIn(store.OutcomeUncertain, 0), rigBatch(3*findParallel)...).Members
		resent := 0
		r.askSlowly(func(ctx context.Context) error {
			var resolving sync.WaitGroup
			defer resolving.Wait()
			resolving.Go(func() { _ = r.resolve(ctx) }) // It returns only the error of ctx.
			for resent == 0 && state.Sleep(ctx, 70*time.Millisecond) {
				synctest.Wait()
				for _, m := range members {
					if r.item(m.Number).Status.State == store.StateRetry {
						resent++
					}
				}
			}
			return nil
		}, 6*time.Minute, always(100*time.Millisecond))
		if resent != len(members) {
			t.Errorf("the first commit resends %d messages, want all %d", resent, len(members))
		}
	})
}
