package journal

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

// runFor runs the journal for the given duration of simulated time (package synctest).
func (r *importRig) runFor(d time.Duration) {
	ctx, cancel := context.WithTimeout(r.t.Context(), d)
	defer cancel()
	r.must(r.Run(ctx))
}

func TestRetentionIgnoresAWrongClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var years atomic.Int64
		var fault error
		r := newImportRig(t, func(c *Config) {
			c.Retention, c.ClockFault = 24*time.Hour, func() error { return fault }
			c.Now = func() time.Time { return time.Now().AddDate(int(years.Load()), 0, 0) }
		})
		// The journal keeps one file per day (UTC+8). The current day ends in 16 hours. With 24
		// hours of retention, the file for this message expires in 40 hours.
		r.must(r.Append(r.batch(deliveredSteps(1, time.Now().UnixMilli())...)))
		day := DayOf(time.Now())
		damaged := r.Path(day) + damagedSuffix
		r.must(os.WriteFile(damaged, nil, 0o600))
		for _, period := range []struct {
			years, hours, days int
			fault              error
		}{{10, 3, 1, nil}, {-10, 2, 1, nil}, {10, 20, 1, errors.New("wrong clock")}, {0, 14, 1, nil}, {0, 8, 0, nil}} {
			years.Store(int64(period.years))
			fault = period.fault
			r.restart()
			r.runFor(time.Duration(period.hours)*time.Hour + time.Second)
			if len(r.Days()) != period.days {
				t.Fatalf("the journal has the days %v, which does not match the test case %+v", r.Days(), period)
			}
		}
		r.expectGaps()
		if _, err := os.Stat(damaged); err == nil {
			t.Error("the damaged file of the day has not expired")
		}
		r.cfg.Retention *= 10
		r.restart()
		r.expectGaps(day.Start().UnixMilli(), day.End().UnixMilli())
		// After a long downtime, the trusted time lags. New days then push out the old ones.
		r.cfg.Retention = 24 * time.Hour
		years.Store(1)
		for n := range Day(4) {
			r.feed(deliveredSteps(2+int(n), (day + 10 + n).Start().UnixMilli())[0])
		}
		if got := r.FirstDay(); got != day+11 {
			t.Errorf("first day = %v, want %v", got, day+11)
		}
	})
}

func TestImportRunsEveryMinuteUnlessIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newImportRig(t)
		time.AfterFunc(time.Second, func() { _ = r.Append(r.batch(deliveredSteps(1, importNoon)...)) })
		r.runFor(61 * time.Second)
		r.expect(importNoon, "SELECT count(*) FROM messages", "1")
		r.must(r.Append(r.batch()))
		r.runFor(5 * time.Minute)
		if files := r.progress.get().File; files != 1 {
			t.Errorf("number of imported files = %d, want 1", files)
		}
	})
}

func TestDiskShortfallIsMeasured(t *testing.T) {
	r := newImportRig(t, func(c *Config) { c.Retention = 100 * 365 * 24 * time.Hour })
	r.feed(deliveredSteps(1, importNoon)...)
	// Truncate creates a sparse file, so even a size of 64 GiB needs no disk space.
	for size, want := range map[int64]bool{1: false, 1 << 36: true} {
		r.must(errors.Join(os.Truncate(r.Path(dayAt(importNoon)), size), (&housekeeping{j: r.Journal}).measure()))
		if got := testutil.ToFloat64(r.metrics.shortfall); (got > 0) != want {
			t.Errorf("predicted disk shortfall = %v bytes at %d bytes per day; shortfall expected: %v", got, size, want)
		}
	}
}
