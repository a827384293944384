package journal

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// expireEvery is how often expired files are removed. The journal has one database file per
// day.
const expireEvery = time.Hour

// FirstDay returns the oldest day within the retention period.
func (j *Journal) FirstDay() Day {
	first := DayOf(j.progress.get().Trusted.Add(-j.cfg.Retention))
	// The calculation above uses the trusted time (see expire), which can lag behind the real
	// time. So also count the files. If there are more files than days to keep, the oldest
	// files have expired.
	if days, kept := j.Days(), j.cfg.keptDays(); len(days) > kept {
		first = max(first, days[len(days)-kept-1])
	}
	return min(first, DayOf(j.cfg.Now().Add(-j.cfg.Retention)))
}

// keptDays returns the maximum number of calendar days that the retention period overlaps.
func (c *Config) keptDays() int { return int((c.Retention.Milliseconds()+dayMillis-1)/dayMillis) + 1 }

// housekeeping removes the files of expired days, keeps the numberRanges current and watches the
// free disk space. Only Journal.Run uses this type.
type housekeeping struct {
	j            *Journal
	last         time.Time // when expire last ran
	started      bool
	free         int64 // free disk space in bytes
	diskTooSmall bool  // whether the disk is too small for the retention period
}

func (h *housekeeping) run(ctx context.Context) {
	err := h.j.closeIdle(false)
	h.j.forgetStaleRanges()
	if !h.started || time.Since(h.last) >= expireEvery {
		h.started = true
		err = errors.Join(err, h.expire(ctx))
		h.j.learnRanges(ctx)
	}
	if err := errors.Join(err, h.measure()); err != nil && ctx.Err() == nil {
		h.j.metrics.errors.Inc()
		h.j.log.ErrorContext(ctx, "journal housekeeping failed", "err", err)
	}
}

// expire removes the files of the days before FirstDay. A forward jump of the wall clock must
// not remove files too early, so expiry uses a stored "trusted time". That time follows the
// wall clock, but advances at most two hours per hour of uptime. After a downtime, the expired
// files are therefore removed gradually.
func (h *housekeeping) expire(ctx context.Context) error {
	j, ran := h.j, time.Since(h.last)
	h.last = time.Now()
	if j.cfg.ClockFault != nil && j.cfg.ClockFault() != nil {
		return nil
	}
	hold, err := j.Hold(ctx)
	if err != nil {
		return err
	}
	defer hold.Release()
	p := j.progress.get()
	p.Trusted = p.Trusted.Add(max(min(j.cfg.Now().Sub(p.Trusted), 2*ran), 0))
	err = j.progress.save(p)
	entries, readErr := os.ReadDir(j.cfg.Dir)
	first := j.FirstDay()
	for _, e := range entries {
		name, isDB := strings.CutSuffix(strings.TrimSuffix(e.Name(), damagedSuffix), ".db")
		if d, notDay := ParseDay(name); isDB && notDay == nil && d < first {
			err = errors.Join(err, h.remove(hold, d))
		}
	}
	return errors.Join(err, readErr)
}

// remove deletes a day's file and then records that the day is missing. Deleting comes first,
// because a full disk would have no room for the record. If the retention period is extended
// later, searches use the record to report the missing day.
func (h *housekeeping) remove(hold Hold, d Day) error {
	j, day := h.j, Gap{From: d.Start(), Until: d.End()}
	err := j.swapDay(d, false, func() error { return errors.Join(os.RemoveAll(j.Path(d)), os.RemoveAll(j.Path(d)+damagedSuffix)) })
	if err != nil {
		return err
	}
	j.log.Info("journal day removed", "day", d.String())
	return hold.SetMissing(day, []Gap{day})
}

// measure updates the disk metrics. It estimates the size of a day from the average of the last
// eight files.
func (h *housekeeping) measure() error {
	j := h.j
	var fs syscall.Statfs_t
	if err := syscall.Statfs(j.cfg.Dir, &fs); err != nil {
		return err
	}
	h.free = int64(fs.Bavail) * int64(fs.Bsize)
	var total, recent, files int64
	for _, d := range slices.Backward(j.Days()) {
		if info, err := os.Stat(j.Path(d)); err == nil {
			if total += info.Size(); files < 8 {
				recent, files = total, files+1
			}
		}
	}
	shortfall := max(recent/max(files, 1)*int64(j.cfg.keptDays())-total-h.free, 0)
	j.metrics.size.Set(float64(total))
	j.metrics.shortfall.Set(float64(shortfall))
	if shortfall > 0 && !h.diskTooSmall {
		j.log.Warn("the journal will fill the disk: add space or shorten journal.retention", "missing_bytes", shortfall, "free_bytes", h.free)
	}
	h.diskTooSmall = shortfall > 0
	return nil
}
