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
