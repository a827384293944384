package dispatch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/store"
)

// BenchmarkRound measures one iteration of the dispatcher's loop, with 100,000 waiting messages
// from 100 accounts. Their route's circuit breaker is open, so the first sub-benchmark sends
// nothing. The second adds one message for a working route. The third measures the scan for
// expired messages.
func BenchmarkRound(b *testing.B) {
	const accounts, messages, group = 100, 100_000, 250
	var doc strings.Builder
	doc.WriteString(strings.Split(rigPolicy, "accounts:")[0] + "accounts:\n")
	for i := range accounts {
		fmt.Fprintf(&doc, "  - {system_id: a%d, password_hash: \"HASH\", sign_name: 测试, route: a1}\n", i)
	}
	doc.WriteString("  - {system_id: other, password_hash: \"HASH\", sign_name: 测试, route: b1}\n")
	r := newRig(b, doc.String())
	for done := 0; done < messages; done += group {
		list := make([]store.Submission, group)
		for i := range list {
			list[i] = r.submission(fmt.Sprintf("a%d", (done+i)%accounts), "知hello", done+i)
		}
		r.commit(list)
	}
	r.trip("a1").until = time.Now().Add(time.Hour)
	b.Run("no sendable message", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if _, err := r.round(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("one message for another route", func(b *testing.B) {
		b.ReportAllocs()
		for range b.N {
			b.StopTimer()
			r.accept("other", "知hello", 1)
			r.cluster.ForgetProposals()
			b.StartTimer()
			if _, err := r.round(b.Context()); err != nil {
				b.Fatal(err)
			}
			r.calls.Wait()
			<-r.recorder.outcomes
		}
	})
	// Advance the clock, because the expiry scan skips messages younger than expireAge.
	r.cluster.Ahead.Add(int64(2 * expireAge))
	b.Run("expire", func(b *testing.B) {
		for b.Loop() {
			s := &expirer{node: r.node, current: r.current}
			if err := s.round(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkSubmitInOutage measures a submit and the round that it starts, while internal errors keep
// all waiting messages from being probes. Only the reading of the whole backlog, which happens once in
// rewindAll whatever the number of submits, may grow with the backlog.
func BenchmarkSubmitInOutage(b *testing.B) {
	const group = 250
	for _, waiting := range []int{5000, 100_000} {
		r := newRig(b, refusalPolicy)
		for done := 0; done < waiting; done += group {
			list := make([]store.Submission, group)
			for i := range list {
				list[i] = r.submission("main", "知hello", done+i)
			}
			r.commit(list)
		}
		r.restTemplate("a1", "SMS_2")
		phone := waiting
		b.Run(fmt.Sprint(waiting, " waiting"), func(b *testing.B) {
			for range waiting / backlogReads * 2 { // The first rounds read the whole backlog.
				r.planRound(1)
			}
			b.ReportAllocs()
			for b.Loop() {
				phone++
				r.acceptTo("main", "知hello", phone)
				if _, err := r.round(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkBacklog sends a backlog of 20,000 phones, whose messages follow each other.
func BenchmarkBacklog(b *testing.B) {
	const phones, group = 20_000, 250
	doc := strings.NewReplacer("batch: 10", "batch: 100", "workers: 4", "workers: 64", "qps: 1000", "qps: 100000").Replace(rigPolicy)
	for _, each := range []int{1, 3} {
		b.Run(fmt.Sprint(each, " each"), func(b *testing.B) {
			b.ReportAllocs()
			for range b.N {
				b.StopTimer()
				r := newRig(b, doc)
				var list []store.Submission
				for i := range phones * each {
					list = append(list, r.submission("main", "批您的预约A1已确认，请按时就诊。", i/each))
					if len(list) == group {
						r.commit(list)
						list = nil
					}
				}
				b.StartTimer()
				r.drain()
				b.ReportMetric(float64(len(r.sent)), "calls")
			}
		})
	}
}

// drain runs rounds, and records their outcomes, until no message is due.
func (r *rig) drain() {
	for len(r.node.Store.DueAccounts(store.ActionSend)) > 0 {
		if _, err := r.round(r.t.Context()); err != nil {
			r.t.Fatal(err)
		}
		r.calls.Wait()
		if len(r.recorder.outcomes) > 0 {
			r.recorder.record(r.t.Context(), collect(<-r.recorder.outcomes, r.recorder.outcomes, maxOutcomes))
		}
		r.cluster.ForgetProposals()
	}
}
