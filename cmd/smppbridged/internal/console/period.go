package console

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

const (
	periodHour    = "hour"
	periodMonth   = "month"
	periodDates   = "dates"
	maxPeriodDays = 366
)

var namedPeriods = []string{periodHour, "today", "yesterday", "week", periodMonth, "last_month"}

// A period is the time that a page counts. The HTML template "period" shows its control.
type period struct {
	Name, Title   string
	Since, Before time.Time // Before is never in the future, so a count and its list agree
	From, To      string    // the first and the last date
	Choices       []choice
	Others        url.Values // the other parameters of the page
}

// A datesError refuses the dates of a period. Its error page has the control, with the typed dates.
type datesError struct {
	error
	period period
}

func (e *datesError) Unwrap() error { return e.error }

// A choice is a link that sets one parameter of the page.
type choice struct {
	Label, URL string
	Current    bool
}

// period reads the parameter "period", or "from" and "to". Without them, it uses the fallback.
// The period ends with the counts that viewers share.
func (r *request) period(fallback string) (period, error) {
	return r.periodUntil(fallback, r.lastHour(journal.Filter{}).Before)
}

func (r *request) periodUntil(fallback string, now time.Time) (p period, err error) {
	query := r.URL.Query()
	if p.Name = query.Get("period"); query.Get("from")+query.Get("to") != "" {
		p.Name = periodDates
	} else if p.Name == "" {
		p.Name = fallback
	}
	p.addChoices(r)
	p.Title = r.t("period." + p.Name)
	p.Since, p.Before = spanOf(p.Name, now)
	p.Before = cmp.Or(p.Before, now)
	switch {
	case p.Name == periodDates:
		today, _ := spanOf("today", now)
		first, last := parseDate(query.Get("from"), time.Time{}), parseDate(query.Get("to"), today)
		if last.After(today) {
			last = today
		}
		if first.IsZero() || first.After(last) || !first.AddDate(0, 0, maxPeriodDays).After(last) {
			p.From, p.To = query.Get("from"), query.Get("to")
			return p, &datesError{r.refuse(http.StatusBadRequest, "period.bad_dates", maxPeriodDays), p}
		}
		if p.Since = first; last.Before(today) {
			p.Before = last.AddDate(0, 0, 1)
		}
		p.Title = r.t("period.range", first.Format(time.DateOnly), last.Format(time.DateOnly))
	case p.Since.IsZero():
		return p, r.refuse(http.StatusBadRequest, "error.form")
	}
	p.From, p.To = wording.FormatTime(p.Since, time.DateOnly), lastDay(p.Before)
	return p, nil
}

// spanOf returns the times of one of namedPeriods, or else zero. A period that includes the present has no end.
func spanOf(name string, now time.Time) (since, before time.Time) {
	today := journal.DayOf(now).Start().In(configs.ChinaTime)
	month := today.AddDate(0, 0, 1-today.Day())
	switch name {
	case periodHour:
		since = now.Truncate(time.Minute).Add(-(trafficMinutes - 1) * time.Minute)
	case "today":
		since = today
	case "yesterday":
		since, before = today.AddDate(0, 0, -1), today
	case "week":
		since = today.AddDate(0, 0, -6)
	case periodMonth:
		since = month
	case "last_month":
		since, before = month.AddDate(0, -1, 0), month
	}
	return since, before
}

func (p *period) addChoices(r *request) {
	query := r.URL.Query()
	p.Others = url.Values{}
	for _, name := range []string{"by", "account", "template", "updates"} {
		if query.Has(name) {
			p.Others.Set(name, query.Get(name))
		}
	}
	for _, name := range namedPeriods {
		p.Choices = append(p.Choices, choice{r.t("period." + name), linkWith(p.Others, "period", name), name == p.Name})
	}
}

// parseDate returns the fallback for an empty text, and the zero time for an invalid one.
func parseDate(text string, fallback time.Time) time.Time {
	if text = strings.TrimSpace(textfile.Fold(text)); text == "" {
		return fallback
	}
	day, _ := time.ParseInLocation("2006-1-2", text, configs.ChinaTime)
	return day
}

// linkWith returns a relative link with the parameters and one more.
func linkWith(parameters url.Values, name, value string) string {
	all := maps.Clone(parameters)
	all.Set(name, value)
	return "?" + all.Encode()
}

// limit restricts f to the period.
func (p period) limit(f journal.Filter) journal.Filter {
	f.Since, f.Before = p.Since, p.Before
	return f
}

// parameters returns the parameters that select the period on another page.
func (p period) parameters() url.Values {
	if p.Name == periodDates {
		return url.Values{"from": {p.From}, "to": {p.To}}
	}
	return url.Values{"period": {p.Name}}
}

// A scale divides a period into the bars of a chart.
type scale struct {
	column string // the column of journal.CountQuery.By
	layout string // the format of the column's values
	step   time.Duration
	bars   int
	perRow int    // bars in one row of the chart's table
	label  string // the format of a time on the axis
}

func (p period) scale() scale {
	const day = 24 * time.Hour
	days := int((p.Before.Sub(p.Since) + day - 1) / day)
	switch {
	case p.Name == periodHour:
		return scale{"minute", "2006-01-02 15:04", time.Minute, trafficMinutes, 5, "15:04"}
	case days <= 1:
		return scale{"hour", "2006-01-02 15:04", time.Hour, 24, 1, "15:04"}
	}
	return scale{"day", time.DateOnly, day, days, 1, "01-02"}
}
