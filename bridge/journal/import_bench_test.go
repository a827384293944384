package journal

import (
	"os"
	"syscall"
	"testing"

	"smppbridge/store"
)

// BenchmarkImport measures how fast the journal moves buffered message events into a daily
// database. One benchmark operation covers the events of one delivered message.
func BenchmarkImport(b *testing.B) {
	r := newImportRig(b)
	var steps []store.Step
	for n := 1; n <= b.N; n++ {
		if steps = append(steps, deliveredSteps(n, importNoon+int64(n))...); n%1000 == 0 || n == b.N {
			r.must(r.Append(r.batch(steps...)))
			steps = steps[:0]
		}
	}
	cpu := func() int64 {
		var u syscall.Rusage
		r.must(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return u.Utime.Nano() + u.Stime.Nano()
	}
	backlog, before := r.Backlog(), cpu()
	b.ResetTimer()
	r.must(r.Sync(b.Context()))
	b.ReportMetric(float64(cpu()-before)/float64(b.N), "cpu-ns/op")
	info, err := os.Stat(r.Path(dayAt(importNoon)))
	r.must(err)
	b.ReportMetric(float64(info.Size())/float64(b.N), "day-B/op")
	b.ReportMetric(float64(backlog)/float64(b.N), "steps-B/op")
}
