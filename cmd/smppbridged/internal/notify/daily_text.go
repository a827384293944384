package notify

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/lookup"
	"smppbridge/store/journal"
	"smppbridge/store/journal/refused"
)

const countWithin = time.Minute

// report returns the daily post about a day. A source that fails gets a sentence, because a missing
// post would mean a dead node.
func (d *Daily) report(ctx context.Context, day journal.Day) string {
	text := heading(d.words, d.opts.Node) + "\n\n" + d.words.Text("notify.daily", day) + "\n"
	text += strings.Join(d.figures(ctx, day), "\n")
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
	refusals, allRefusals := d.countRefusals(ctx, period)
	sum := counts.Total
	lines = []string{
		d.words.Text("notify.daily.messages", sum.Accepted, sum.Delivered, sum.Failed, sum.Accepted-sum.Delivered-sum.Failed),
		d.words.Text("notify.daily.refused", refusals),
		d.words.Text("notify.daily.cost", wording.Currency(d.Policy().Currency).Total(sum.Cost)),
	}
	if classes := adminapi.UnpricedIn(counts); len(classes) > 0 {
		lines = append(lines, d.words.Text("statistics.unpriced", strings.Join(classes, ", ")))
	}
	allMessages := len(counts.Missing) == 0 && counts.Behind == 0 && counts.KeptFrom.IsZero()
	if !allMessages || !allRefusals {
		lines = append(lines, d.words.Text("notify.daily.incomplete"))
	}
	return lines
}

// countRefusals counts the refused submits of all members. It searches, because Log.Count takes one
// account, and reports no dropped records.
func (d *Daily) countRefusals(ctx context.Context, period journal.Filter) (count int, complete bool) {
	q := refused.Query{Since: period.Since, Before: period.Before, Limit: journal.MaxLimit}
	inPeriod := func(l refused.Loss) bool { return !l.Until.Before(period.Since) }
	complete = true
	for more := true; more; more = q.After != "" {
		page, err := d.Refused.Find(ctx, q)
		if err != nil || ctx.Err() != nil {
			return count, false
		}
		count += len(page.Refused)
		complete = complete && len(page.Unanswered) == 0 && !slices.ContainsFunc(page.Lost, inPeriod)
		q.After = page.Next
	}
	return count, complete
}

// openProblems lists the problems in the given number of bytes, the serious ones first.
func (d *Daily) openProblems(ctx context.Context, room int) string {
	list, err := d.opts.Problems(ctx)
	if err != nil {
		return d.words.Text("notify.daily.problems_unknown")
	}
	list.Problems = slices.DeleteFunc(slices.Clone(list.Problems), d.endsWithThePost)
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
