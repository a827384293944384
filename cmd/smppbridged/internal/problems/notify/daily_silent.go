package notify

import (
	"context"
	"slices"
	"strings"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider"
)

const week = 7 // days

// silentAccounts returns the accounts that sent nothing on a day, although they sent on that weekday
// in each of the two weeks before. A client that has died causes no failure, and thus no problem.
func (d *Daily) silentAccounts(ctx context.Context, day journal.Day) (names []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	sent := map[journal.Day]map[string]bool{}
	for _, on := range []journal.Day{day, day - week, day - 2*week} {
		period := journal.Filter{Since: on.Start(), Before: (on + 1).Start()}
		counts, err := d.Messages.Count(ctx, journal.CountQuery{Filter: period, By: []string{"account"}})
		if err != nil {
			return nil, err
		}
		sent[on] = map[string]bool{}
		for _, g := range counts.Groups {
			sent[on][g.Key["account"]] = g.Accepted > 0
		}
	}
	for _, a := range d.Policy().Accounts {
		if name := a.SystemID; sent[day-2*week][name] && sent[day-week][name] && !sent[day][name] {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// silentLine names as many accounts as fit in the given number of bytes.
func (d *Daily) silentLine(names []string, room int) (line string) {
	var shown []string
	for i, name := range names {
		if provider.IsMainlandMobile(name) {
			name = provider.MaskNumbersIn(name)
		}
		shown = append(shown, name)
		longer := "\n" + d.words.Text("notify.daily.silent", strings.Join(shown, ", "))
		if rest := len(names) - len(shown); rest > 0 {
			longer += d.words.Text("notify.daily.silent.more", rest)
		}
		if i > 0 && len(longer) > room {
			break
		}
		line = longer
	}
	return line
}
