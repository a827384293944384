package console

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store/errcode"
)

const (
	trafficMinutes = 60
	slowCount      = 150 * time.Millisecond
	usualDays      = 7
	usualEvery     = 10 * time.Minute // how often the averages of the previous days are recomputed
)

// messageStates are the states that add up to the accepted messages.
var messageStates = []string{journal.StateDelivered, journal.StateFailed, journal.StateUnknown, journal.StateCancelled, journal.StateOpen}

// The traffic type summarizes the messages of a period. The HTML template "traffic" shows its
// figures and chart. The template "reasons" shows why messages failed or were refused.
type traffic struct {
	tally
	Period      period
	CostURL     string // the same messages on the page Statistics
	Unavailable string // error text of a failed query, or empty
	Missing     []journal.Gap
	Notes       []string // why the counts are not current
	CountedAt   string   // says that a busy node shows an earlier count
	Usual       usualTraffic
	Figures     []figure // the accepted messages, the states that they add up from, and the refusals
	Chart       barChart
	Reasons     []reasonRow  // the most frequent first, but harmless refusals last
	Others      otherReasons // only on an account's page
	noTemplate  []string     // notes below the failed messages

	// A refusal has no template, so the traffic of a template has no refusals.
	HasRefusals  bool
	Refused      refusalCounts
	RefusedNotes []string // why refusals may be missing
}

// A figure is an important number that a page shows in a large font. Its texts are already
// translated.
type figure struct {
	Name   string // "accepted", a state of messages, or "refused"
	Label  string
	Fill   string // the CSS class of its part of the chart
	Number linkedNumber
	Class  state
	Notes  []figureNote
}

// A figureNote is a line below a figure.
type figureNote struct {
	linkedNumber
	Class state
	Fill  string
}

func (f *figure) note(text, url string) {
	f.Notes = append(f.Notes, figureNote{linkedNumber: linkedNumber{text, url}})
}

type reasonRow struct {
	Text, Err string
	Outcome   string // says whether the messages failed or were refused
	Number    linkedNumber
	Usual     string
	Lost      bool
	count     int64
}

// lastHour limits f to the last 60 minutes, including the current minute. On a busy node, the
// period changes only once a minute, so that viewers can share cached results. On the page, each message count
// links to a list of those messages. To keep the count and the list consistent, the period
// never ends in the future.
func (r *request) lastHour(f journal.Filter) journal.Filter {
	end, err := r.console.cache.get(r.cacheKey("end of the last hour", "", r.countsAge(everyMinute)), r.now,
		r.now.Truncate(time.Millisecond).MarshalText)
	if err != nil || f.Before.UnmarshalText(end) != nil {
		f.Before = r.now
	}
	f.Since = f.Before.Truncate(time.Minute).Add(-(trafficMinutes - 1) * time.Minute)
	return f
}

// sharedCounts counts messages. Viewers share the result for up to maxAge.
func (r *request) sharedCounts(maxAge time.Duration, f journal.Filter, by ...string) (journal.Counts, error) {
	defer r.noteSlowCount(time.Now())
	maxAge = r.countsAge(maxAge)
	return adminapi.CountMessages.Call(r.Context(), shared{r, maxAge}, journal.CountQuery{Filter: f, By: by}, nil)
}

// noteSlowCount marks the node as busy if a count that began at the given time was slow.
func (r *request) noteSlowCount(began time.Time) {
	if time.Since(began) > slowCount {
		r.console.cache.slowAt.Store(r.now.UnixNano())
	}
}

// countsAge returns how long viewers share a count. While counts are quick, those of the last
// hour are not shared, so they equal the counts of the page Messages.
func (r *request) countsAge(maxAge time.Duration) time.Duration {
	if maxAge == everyMinute && r.now.Sub(time.Unix(0, r.console.cache.slowAt.Load())) > usualEvery {
		return 0
	}
	return maxAge
}

// traffic counts the messages of the period that match f. A query error is reported in
// the field Unavailable, so that the rest of the page can still be shown.
func (r *request) traffic(p period, f journal.Filter) traffic {
	f = p.limit(f)
	x := p.scale()
	counts, err := r.sharedCounts(everyMinute, f, x.column, "err")
	t := traffic{tally: tally{Filter: f, Sums: counts.Total}, Period: p, CostURL: statisticsURL(p, f), Missing: counts.Missing, Notes: countNotes(r, counts)}
	if r.now.Sub(f.Before) >= time.Second && f.Before.After(journal.DayOf(r.now).Start()) {
		t.CountedAt = r.t("messages.counted_at", wording.FormatTime(f.Before, time.TimeOnly))
	}
	if err != nil {
		t.Unavailable = err.Error()
	} else if p.Name == periodHour {
		t.Usual = r.usual(f)
	}
	bars := make([]tally, x.bars)
	barOf := func(g journal.Group) *tally {
		at, err := time.ParseInLocation(x.layout, g.Key[x.column], configs.ChinaTime)
		if i := int(at.Sub(f.Since) / x.step); err == nil && i >= 0 && i < len(bars) {
			return &bars[i]
		}
		return new(tally) // It is in no bar.
	}
	failed := map[string]int64{}
	for _, g := range counts.Groups {
		addStates(&barOf(g).Sums, g.Sums)
		failed[g.Key["err"]] += g.Failed
	}
	if failed[errcode.Template] > 0 {
		t.noTemplate = r.noTemplateNotes(t.tally)
	}
	t.Figures = r.trafficFigures(t, x, bars)
	for code, n := range failed {
		if n == 0 {
			continue
		}
		own := tally{Filter: f, Sums: journal.Sums{Failed: n}}
		own.Filter.Err = code
		t.Reasons = append(t.Reasons, reasonRow{
			Text: errCountIn(counts, code).Explain(r.words, r.words.ErrText), Err: code, Outcome: r.t("traffic.failed"), Lost: true, count: n,
			Number: own.Count(journal.StateFailed), Usual: t.Usual.mean(t.Usual.failedByErr[code]),
		})
	}
	t.HasRefusals = f.Template == ""
	if t.HasRefusals {
		t.Refused = r.refusalsIn(p, f.Account)
		t.RefusedNotes = r.refusalNotes(t.Refused)
		t.Figures = append(t.Figures, r.refusedFigure(t.Refused.Total))
		t.Reasons = append(t.Reasons, r.refusalReasons(t.Refused)...)
	}
	slices.SortFunc(t.Reasons, worseReasonFirst)
	t.Chart = r.newBarChart(t, x, bars)
	return t
}

// errCountIn adds up the groups of one err.
func errCountIn(counts journal.Counts, err string) wording.ErrCount {
	sum := wording.ErrCount{Err: err}
	for _, g := range counts.Groups {
		if g.Key["err"] == err {
			sum.All += g.Ended
			sum.Foreign += g.ForeignErrs
		}
	}
	return sum
}

func worseReasonFirst(a, b reasonRow) int {
	switch {
	case a.Lost == b.Lost:
		return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.Err, b.Err), cmp.Compare(a.Text, b.Text))
	case a.Lost:
		return -1
	}
	return 1
}

// HasChart reports whether the chart has anything to show.
func (t traffic) HasChart() bool {
	return t.Accepted > 0 || len(t.Missing) > 0 || t.Refused.Total.All() > 0
}

// Table returns the chart's data table.
func (t traffic) Table() barTable { return barTable{t.tally, t.Chart.Rows, t.HasRefusals} }

// countNotes says why the counts lack the oldest or the newest messages.
func countNotes(r *request, counts journal.Counts) []string {
	notes := lagNotes(r, counts.Behind)
	if !counts.KeptFrom.IsZero() {
		notes = append(notes, r.t("period.not_kept", wording.FormatTime(counts.KeptFrom, time.DateOnly)))
	}
	return notes
}

// trafficFigures returns the accepted messages, and then the states that add up to them. The rare
// states appear only if they have messages.
func (r *request) trafficFigures(t traffic, x scale, bars []tally) []figure {
	accepted := figure{Name: "accepted", Label: r.t("traffic.accepted"), Number: t.Count("")}
	if t.Period.Name == periodHour && t.Accepted >= trafficMinutes {
		accepted.note(r.t("traffic.rate", t.Accepted/trafficMinutes), "")
	}
	figures := []figure{accepted}
	for _, name := range messageStates {
		f := figure{Name: name, Label: r.t("traffic." + name), Fill: stateFills[name], Number: t.Count(name)}
		switch name {
		case journal.StateDelivered:
			f.Label = r.t("traffic.delivered_count")
			r.noteDelivery(&f, t)
		case journal.StateFailed:
			if t.Usual.Results() > 0 {
				f.note(r.t("traffic.usual_is", t.Usual.mean(t.Usual.countOf(name))), "")
			}
			for _, text := range t.noTemplate {
				f.note(text, "")
			}
		case journal.StateOpen:
			if i := slices.IndexFunc(bars, func(bar tally) bool { return bar.Accepted > bar.Ended }); i >= 0 {
				f.note(r.t("traffic.oldest", wording.FormatTime(t.Filter.Since.Add(time.Duration(i)*x.step), x.label)), "")
			}
		default:
			if t.countOf(name) == 0 {
				continue
			}
		}
		figures = append(figures, f)
	}
	return figures
}

// noteDelivery adds the delivered share, and then the time to the phone.
func (r *request) noteDelivery(f *figure, t traffic) {
	share := t.Share()
	share.Text = r.t("traffic.share", share.Text)
	if t.Usual.Results() > 0 {
		share.Text = r.t("traffic.share_usual", share.Text, t.Usual.Share().Text)
	}
	f.note(share.Text, share.URL)
	if t.Delivered == 0 {
		return
	}
	mean := time.Duration(t.Seconds / float64(t.Delivered) * float64(time.Second))
	slower := t.Filter
	slower.State = journal.StateDelivered
	if mean >= 2*time.Second {
		slower.Slower = (mean - time.Millisecond).Truncate(time.Second).String()
	}
	f.note(r.t("traffic.mean", r.words.ShortDuration(mean)), messagesURL(slower))
}

// markFigures gives the delivered share and the open messages the colour of their most serious
// problem, if they have one.
func (t traffic) markFigures(list problemList) {
	if t.Period.Name != periodHour && t.Period.Name != "today" {
		return // The problems are about the present.
	}
	for i := range t.Figures {
		switch f := &t.Figures[i]; f.Name {
		case journal.StateDelivered:
			f.Notes[0].Class = state(list.classOf(alerts.Delivered))
		case journal.StateOpen:
			f.Class = state(list.classOf(alerts.Unfinished))
		}
	}
}

// usualTraffic holds the message totals of the same hour on the previous days.
type usualTraffic struct {
	tally
	Days        int64
	failedByErr map[string]int64
}

// usual adds up the messages of the same hour on each of the last 7 days. For example, if
// f.Since is 14:03, it counts 14:00 to 15:00. Days with missing records and days before the
// first message are omitted, because they would lower the mean.
func (r *request) usual(f journal.Filter) usualTraffic {
	u := usualTraffic{failedByErr: map[string]int64{}}
	start := f.Since.Round(usualEvery)
	for ago := usualDays; ago > 0; ago-- {
		f.Since = start.AddDate(0, 0, -ago)
		f.Before = f.Since.Add(time.Hour)
		counts, err := r.sharedCounts(usualEvery, f, "err")
		isIncomplete := err != nil || overlapsGap(counts.Missing, f.Since, f.Before)
		isBeforeFirstMessage := u.Accepted+counts.Total.Accepted == 0
		if isIncomplete || isBeforeFirstMessage {
			continue
		}
		u.Days++
		addStates(&u.Sums, counts.Total)
		for _, g := range counts.Groups {
			u.failedByErr[g.Key["err"]] += g.Failed
		}
	}
	return u
}

// mean divides a sum by the number of days, and formats the rounded result.
func (u usualTraffic) mean(sum int64) string {
	if u.Days == 0 {
		return "–"
	}
	return wording.FormatNumber((sum + u.Days/2) / u.Days)
}

// A tally holds a filter and the totals of the matching messages.
type tally struct {
	Filter journal.Filter
	journal.Sums
}

// A linkedNumber is a number that links to a list of messages. The HTML template "linked"
// displays it. URL is empty if there are no messages.
type linkedNumber struct{ Text, URL string }

// Count returns the number of messages in a state. The empty state means all messages.
func (t tally) Count(state string) linkedNumber {
	return linkedNumber{wording.FormatNumber(t.countOf(state)), t.listOf(state)}
}

func (t tally) countOf(state string) int64 {
	switch state {
	case journal.StateDelivered:
		return t.Delivered
	case journal.StateFailed:
		return t.Failed
	case journal.StateUnknown:
		return t.Unknown
	case journal.StateCancelled:
		return t.Cancelled
	case journal.StateOpen:
		return t.Accepted - t.Ended
	}
	return t.Accepted
}

// listOf returns the URL of the messages in a state, or "" if there are none.
func (t tally) listOf(state string) string {
	if t.countOf(state) == 0 {
		return ""
	}
	f := t.Filter
	f.State = state
	return messagesURL(f)
}

// Share returns the percentage of delivered messages. It links to the failed or unknown messages, if
// there are any.
func (t tally) Share() linkedNumber {
	return linkedNumber{deliveredShare(t.Sums),
		cmp.Or(t.listOf(journal.StateFailed), t.listOf(journal.StateUnknown), t.listOf(journal.StateDelivered))}
}

// deliveredShare formats the percentage of finished messages that were delivered. It rounds
// down, so 100.0% means that every message was delivered.
func deliveredShare(s journal.Sums) string {
	if s.Results() == 0 {
		return "–"
	}
	return formatPercent(float64(1000*s.Delivered/s.Results()) / 10)
}

// addStates adds the message counts of s to sum. It ignores segments, cost and delivery time.
func addStates(sum *journal.Sums, s journal.Sums) {
	sum.Accepted += s.Accepted
	sum.Ended += s.Ended
	sum.Cancelled += s.Cancelled
	sum.Delivered += s.Delivered
	sum.Failed += s.Failed
	sum.Unknown += s.Unknown
}

func overlapsGap(gaps []journal.Gap, since, before time.Time) bool {
	return slices.ContainsFunc(gaps, func(g journal.Gap) bool { return g.From.Before(before) && g.Until.After(since) })
}
