package console

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/cmd/internal/wording"
)

// The heights and the width are in the units of the SVG's viewBox.
const (
	barChartHeight = 400
	refusedHeight  = barChartHeight / 2 // below the axis
	barWidth       = 10
)

// These CSS classes fill the bars of refusals.
const (
	fillLost     = "f-x"
	fillHarmless = "f-h"
)

// stateFills has the CSS class that fills the bars of each state.
var stateFills = map[string]string{
	journal.StateDelivered: "f-d", journal.StateFailed: "f-f", journal.StateUnknown: "f-u", journal.StateCancelled: "f-c", journal.StateOpen: "f-o",
}

// A barChart has one stacked bar for each minute, hour or day. Refusals hang below its axis.
type barChart struct {
	Y, X    []string // axis labels
	Layers  []barLayer
	Missing string // SVG path that marks the bars with incomplete data
	Rows    []barRow

	Width, Height, RowWidth int
	RefusedFrom             int  // where the bars begin whose refusals are still kept
	Centred                 bool // whether each label of X stands below its bar
}

// A barLayer draws one message state, such as "failed", or one kind of refusals, in all bars.
type barLayer struct{ Class, Path string }

// A barRow covers one or five bars. It is shown twice: as a clickable area of the chart, and as a
// row of the chart's data table.
type barRow struct {
	tally
	Label      string
	X          int
	Incomplete bool
	Refused    linkedNumber
}

// A barTable is the data for the HTML template "bars-table". A rare state has a column only if it
// has messages.
type barTable struct {
	tally
	Rows        []barRow
	HasRefusals bool
}

// MessageColumns returns how many columns count messages.
func (t barTable) MessageColumns() int64 {
	return 4 + min(t.Unknown, 1) + min(t.Cancelled, 1)
}

func (r *request) newBarChart(t traffic, x scale, bars []tally) (c barChart) {
	f := t.Filter
	at := func(bar int) time.Time { return f.Since.Add(time.Duration(bar) * x.step) }
	label := func(bar int) string { return wording.FormatTime(at(bar), x.label) }
	end := func(bar int) time.Time { return slices.MinFunc([]time.Time{at(bar), f.Before}, time.Time.Compare) }
	c.Width = len(bars) * barWidth
	c.Height = barChartHeight
	c.RowWidth = x.perRow * barWidth
	daily := x.column == "day"
	refused := make([]refusalcount.Sum, len(bars))
	for _, bar := range t.Refused.Bars {
		if i := int(bar.At.Sub(f.Since) / x.step); i >= 0 && i < len(bars) {
			refused[i] = bar.Sum
		}
	}
	var highest, deepest int64
	for i, bar := range bars {
		if at(i).After(f.Before) {
			break
		}
		if i%x.perRow == 0 {
			row := barRow{tally: tally{Filter: f}, Label: label(i), X: i * barWidth}
			row.Filter.Since = at(i)
			row.Filter.Before = end(i + x.perRow)
			if !daily {
				row.Label += "–" + label(i+x.perRow)
			}
			row.Refused = r.refusedInBars(t.Refused, refused[i:i+x.perRow], at(i), at(i+x.perRow))
			c.Rows = append(c.Rows, row)
		}
		if !at(i + 1).After(t.Refused.KeptFrom) {
			c.RefusedFrom += barWidth
		}
		row := &c.Rows[len(c.Rows)-1]
		addStates(&row.Sums, bar.Sums)
		highest = max(highest, bar.Accepted)
		deepest = max(deepest, refused[i].All())
		if overlapsGap(t.Missing, at(i), end(i+1)) {
			row.Incomplete = true
			c.Missing += fmt.Sprintf("M%d 0h%dv%dh-%[2]dz", i*barWidth, barWidth, barChartHeight)
		}
	}
	switch {
	case !daily:
		for i := range 5 {
			c.X = append(c.X, label(i*len(bars)/4))
		}
	case len(bars) <= usualDays:
		for i := range bars {
			c.X = append(c.X, label(i))
		}
		c.Centred = true
	default:
		c.X = []string{label(0), label((len(bars) - 1) / 2), label(len(bars) - 1)}
	}
	top := axisTop(highest)
	c.Y = []string{wording.FormatNumber(top), wording.FormatNumber(top / 2), "0"}
	c.Layers = stackBars(bars, top)
	if deepest > 0 {
		// Both sides have the same scale, unless a flood of refusals would flatten the messages.
		bottom := top / 2
		if deepest > bottom {
			bottom = axisTop(deepest)
		}
		c.Height += refusedHeight
		c.Y = append(c.Y, wording.FormatNumber(bottom))
		c.Layers = append(c.Layers, hangBars(refused, bottom)...)
	}
	return c
}

// refusedInBars adds up the refusals of a row of the chart's table.
func (r *request) refusedInBars(c refusalCounts, bars []refusalcount.Sum, since, before time.Time) linkedNumber {
	var n int64
	for _, bar := range bars {
		n += bar.All()
	}
	number := linkedNumber{Text: r.refusalNumber(n, c.lacks("", since))}
	if n > 0 {
		number.URL = refusedURL(c.query.Account, "", since, before)
	}
	return number
}

// axisTop returns a round, even number that is at least n.
func axisTop(n int64) int64 {
	step := int64(2)
	for 20*step < n {
		step *= 10
	}
	return max((n+step-1)/step, 1) * step
}

// stackBars returns one layer for each message state. Failed messages form the bottom layer,
// where the bars are easiest to compare.
func stackBars(bars []tally, top int64) (layers []barLayer) {
	edges := make([]float64, len(bars))
	for _, name := range []string{journal.StateFailed, journal.StateUnknown, journal.StateDelivered, journal.StateCancelled, journal.StateOpen} {
		count := func(bar int) int64 { return bars[bar].countOf(name) }
		layers = append(layers, barLayer{stateFills[name], layerPath(edges, count, -barChartHeight/float64(top))})
	}
	return layers
}

// hangBars returns the layers below the axis. The lost submits are next to the axis.
func hangBars(bars []refusalcount.Sum, bottom int64) []barLayer {
	const gap = 6 // keeps them apart from the failed messages, which are red too
	edges, unit := slices.Repeat([]float64{gap}, len(bars)), (refusedHeight-gap)/float64(bottom)
	lost := layerPath(edges, func(bar int) int64 { return bars[bar].Lost }, unit)
	harmless := layerPath(edges, func(bar int) int64 { return bars[bar].All() - bars[bar].Lost }, unit)
	return []barLayer{{fillLost, lost}, {fillHarmless, harmless}}
}

// layerPath adds a layer to each bar, and moves the bar's edge, which is measured from the axis. The
// unit is the height of one message, and is negative above the axis.
func layerPath(edges []float64, count func(bar int) int64, unit float64) string {
	const leastHeight = 4 // A single message stays visible.
	var path strings.Builder
	for i := range edges {
		if n := count(i); n > 0 {
			height := math.Copysign(max(float64(n)*math.Abs(unit), leastHeight), unit)
			fmt.Fprintf(&path, "M%d %.1fv%.1fh%dv%.1fz", i*barWidth+2, barChartHeight+edges[i], height, barWidth-4, -height)
			edges[i] += height
		}
	}
	return path.String()
}
