package console

import (
	"fmt"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

const shareInterval = 10 * time.Minute // one unit of the chart's x axis

// A shareChart shows how a template's delivery rate has changed today. The rate counts only
// messages that have a final state. SVG's y axis points down, so each y coordinate is the
// percentage that was not delivered.
type shareChart struct {
	tally
	Err     error
	Missing []journal.Gap
	Width   int
	Curve   string // SVG path, with breaks at intervals without finished messages
	// A horizontal band shows the range of the previous days' rates. BandHeight is 0 if those
	// days have no data.
	BandTop, BandHeight float64
	X                   []string
	Rows                []barRow // one row per hour, for the HTML template "bars-table"
}

func newShareChart(r *request, code string) shareChart {
	f := r.lastHour(journal.Filter{Template: code})
	f.Since = journal.DayOf(f.Before).Start()
	counts, err := r.sharedCounts(everyMinute, f, "minute")
	c := shareChart{tally: tally{Filter: f, Sums: counts.Total}, Err: err, Missing: counts.Missing}
	c.addHours()
	intervals := make([]journal.Sums, c.Width)
	for _, g := range counts.Groups {
		at, err := time.ParseInLocation("2006-01-02 15:04", g.Key["minute"], configs.ChinaTime)
		if offset := at.Sub(f.Since); err == nil && offset >= 0 && at.Before(f.Before) {
			addStates(&intervals[offset/shareInterval], g.Sums)
			addStates(&c.Rows[offset/time.Hour].Sums, g.Sums)
		}
	}
	c.Curve = shareCurve(intervals)
	f.Before = f.Since
	f.Since = f.Since.AddDate(0, 0, -usualDays)
	// The error is ignored. The chart is then drawn without the band.
	days, _ := r.sharedCounts(usualEvery, f, "day")
	top, bottom := 100.0, 0.0
	for _, day := range days.Groups {
		if day.Results() > 0 {
			top = min(top, undeliveredPercent(day.Sums))
			bottom = max(bottom, undeliveredPercent(day.Sums))
			c.BandTop = top
			c.BandHeight = max(bottom-top, 2)
		}
	}
	return c
}

// Table returns the chart's data table.
func (c shareChart) Table() barTable { return barTable{tally: c.tally, Rows: c.Rows} }

// addHours adds empty rows and the x axis, up to the end of the current hour.
func (c *shareChart) addHours() {
	for start := c.Filter.Since; start.Before(c.Filter.Before); start = start.Add(time.Hour) {
		hour, end := c.Filter, start.Add(time.Hour)
		if hour.Since = start; end.Before(hour.Before) {
			hour.Before = end
		}
		label := wording.FormatTime(start, "15:04") + "–" + wording.FormatTime(end, "15:04")
		c.Rows = append(c.Rows, barRow{tally: tally{Filter: hour}, Label: label, Incomplete: overlapsGap(c.Missing, start, end)})
	}
	span := time.Duration(len(c.Rows)) * time.Hour
	c.Width = int(span / shareInterval)
	for i := range time.Duration(5) {
		c.X = append(c.X, wording.FormatTime(c.Filter.Since.Add(span*i/4), "15:04"))
	}
}

func shareCurve(intervals []journal.Sums) string {
	var path strings.Builder
	for i, s := range intervals {
		switch {
		case s.Results() == 0:
		case i > 0 && intervals[i-1].Results() > 0:
			fmt.Fprintf(&path, "V%.1fh1", undeliveredPercent(s))
		default:
			fmt.Fprintf(&path, "M%d %.1fh1", i, undeliveredPercent(s))
		}
	}
	return path.String()
}

func undeliveredPercent(s journal.Sums) float64 {
	return 100 * float64(s.Results()-s.Delivered) / float64(s.Results())
}
