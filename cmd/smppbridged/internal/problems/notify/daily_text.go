package notify

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/history/lookup"
	"smppbridge/cmd/smppbridged/internal/recovery/backups"
	"smppbridge/configs"
)

const (
	countWithin = time.Minute
	// The leader stores the uptime once a minute, so a shorter outage may be a mere change of the leader.
	minDowntime = 2 * time.Minute
)

// report returns the daily post about a day. A source that fails gets a sentence, because a missing
// post would mean a dead node.
func (d *Daily) report(ctx context.Context, day journal.Day) string {
	text := heading(d.words, d.opts.Node) + "\n\n" + d.words.Text("notify.daily", day) + "\n"
	text += strings.Join(slices.Concat(d.figures(ctx, day), d.downtime(day)), "\n")
	text += "\n" + d.words.LastBackup(backups.Read(d.opts.Store))
	silent, err := d.silentAccounts(ctx, day)
	if err != nil && !errors.Is(err, lookup.ErrNoJournal) {
		text += "\n" + d.words.Text("notify.daily.silent.unknown")
	}
	// The silent accounts get a third of the room, and what the problems leave.
	room := maxText - len(text) - len("\n\n")
	open := d.openProblems(ctx, room-len(d.silentLine(silent, room/3)))
	return text + d.silentLine(silent, room-len(open)) + "\n\n" + open
}

func (d *Daily) figures(ctx context.Context, day journal.Day) (lines []string) {
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	period := journal.Filter{Since: day.Start(), Before: (day + 1).Start()}
	counts, err := d.Messages.Count(ctx, adminapi.PricesQuery(period))
	if err != nil {
		return []string{d.words.Text("notify.daily.no_figures")}
	}
	refusals := d.Refused.Between(ctx, period.Since, period.Before)
	sum, refused := counts.Total, refusals.SumOf("")
	lines = []string{
		d.words.Text("notify.daily.messages", sum.Accepted, sum.Delivered, sum.Failed, sum.Accepted-sum.Delivered-sum.Failed),
		d.words.Text("notify.daily.refused", refused.Lost),
	}
	if refused.All() > refused.Lost {
		lines = append(lines, d.words.Text("refusals.besides", refused.Retried, refused.Intended))
	}
	lines = append(lines, d.words.Text("notify.daily.cost", wording.Currency(d.Policy().Currency).Total(sum.Cost)))
	if classes := adminapi.UnpricedIn(counts); len(classes) > 0 {
		lines = append(lines, d.words.Text("statistics.unpriced", strings.Join(classes, ", ")), d.words.Text("statistics.stay_unpriced"))
	}
	allMessages := len(counts.Missing) == 0 && counts.Behind == 0 && counts.KeptFrom.IsZero()
	allRefusals := len(refusals.Unanswered) == 0 && len(refusals.Dropped) == 0
	if !allMessages || !allRefusals {
		lines = append(lines, d.words.Text("notify.daily.incomplete"))
	}
	return lines
}

// downtime describes the outages that touch a day, in their whole length, and then the later ones.
func (d *Daily) downtime(day journal.Day) (lines []string) {
	uptime := (&state.Node{Store: d.opts.Store}).StoredUptime()
	if len(uptime.Outages) == 0 {
		return nil
	}
	// The first outage is the time before the installation. The last may not be stored yet.
	outages := append(uptime.Outages[1:], state.Outage{From: uptime.Until, To: d.Now().UnixMilli()})
	var ofDay, later []state.Outage
	for _, o := range outages {
		switch {
		case o.To-o.From < minDowntime.Milliseconds(), o.To <= day.Start().UnixMilli():
		case o.From < day.End().UnixMilli():
			ofDay = append(ofDay, o)
		default:
			later = append(later, o)
		}
	}
	for _, list := range [][]state.Outage{ofDay, later} {
		if len(list) > 0 {
			lines = append(lines, d.downtimeLine(list))
		}
	}
	return lines
}

func (d *Daily) downtimeLine(outages []state.Outage) string {
	var sum time.Duration
	for _, o := range outages {
		sum += time.Duration(o.To-o.From) * time.Millisecond
	}
	minute := func(ms int64) string { return time.UnixMilli(ms).In(configs.ChinaTime).Format("01-02 15:04") }
	return d.words.Text("notify.daily.down", d.words.Duration(sum), minute(outages[0].From), minute(outages[len(outages)-1].To))
}

// openProblems lists the problems in the given number of bytes, the serious ones first.
func (d *Daily) openProblems(ctx context.Context, room int) string {
	list, err := d.opts.Problems(ctx)
	if err != nil {
		return d.words.Text("notify.daily.problems_unknown")
	}
	list.Problems = slices.DeleteFunc(slices.Clone(list.Problems), d.endsWithThePost)
	if d.Losses != nil {
		ctx, cancel := context.WithTimeout(ctx, countWithin)
		defer cancel()
		list.Problems = append(list.Problems, d.Losses(ctx)...)
	}
	text := d.words.Text("notify.daily.problems", len(list.Problems))
	if len(list.Unanswered) > 0 {
		text = d.words.Text("notify.daily.unanswered", strings.Join(list.Unanswered, ", ")) + "\n" + text
	}
	for i, p := range list.Problems {
		sentence, _ := p.In(d.words.Code)
		if provider.IsMainlandMobile(p.Object) { // an account can be named after a phone number
			sentence = provider.MaskNumbersIn(sentence)
		}
		line := "\n" + d.words.Text("notify.daily."+p.Severity, sentence)
		more := "\n" + d.words.Text("notify.daily.more", len(list.Problems)-i)
		if len(text)+len(line)+len(more) > room {
			return text + more
		}
		text += line
	}
	return text
}

// endsWithThePost reports whether p is over once the group reads this post. Only the leader makes
// other posts, so a follower can have failed at this one only.
func (d *Daily) endsWithThePost(p adminapi.Problem) bool {
	return alerts.Of(p.Name) == alerts.NotifyFails && (p.Object == d.opts.Node || p.Object != d.LeaderID())
}
