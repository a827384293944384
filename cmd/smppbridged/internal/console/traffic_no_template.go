package console

import (
	"smppbridge/bridge/journal"
	"smppbridge/store/errcode"
)

// noTemplateNotes says how many of the failed messages had no template, and gives the delivery rate
// of the others. It returns nothing if there are none, or if they cannot be counted.
func (r *request) noTemplateNotes(t tally) []string {
	if t.Failed == 0 || t.Filter.Template != "" {
		return nil
	}
	n := min(r.countNoTemplate(t.Filter), t.Failed) // This count may be newer than t.
	if n == 0 {
		return nil
	}
	notes := []string{r.t("traffic.no_template", n)}
	others := t.Sums
	others.Ended -= n
	if others.Results() > 0 {
		notes = append(notes, r.t("traffic.share_of_others", deliveredShare(others)))
	}
	return notes
}

func (r *request) countNoTemplate(f journal.Filter) int64 {
	f.Err = errcode.Template
	counts, _ := r.sharedCounts(everyMinute, f, "template") // After an error, they still count as failed.
	for _, g := range counts.Groups {
		if g.Key["template"] == "" {
			return g.Failed
		}
	}
	return 0
}
