package console

import (
	"slices"
	"time"

	"smppbridge/store/journal"
)

const (
	// stateKept stands for the failed messages that keep_unmatched has kept. The journal has no such state.
	stateKept = "kept"
	keptErr   = "031"
)

// keptCounts counts the kept texts among the messages of f, by account and by the given columns. The
// journal has them as failures without a template. If the count fails, they stay among the failures.
func (r *request) keptCounts(maxAge time.Duration, f journal.Filter, by ...string) []journal.Group {
	keeping := r.keepingAccounts()
	if len(keeping) == 0 || f.Template != "" {
		return nil
	}
	f.Err = keptErr
	counts, _ := r.sharedCounts(maxAge, f, append(by, "account", "template")...)
	return slices.DeleteFunc(slices.Clone(counts.Groups), func(g journal.Group) bool {
		return g.Key["template"] != "" || !slices.Contains(keeping, g.Key["account"])
	})
}

func (r *request) keepingAccounts() []string {
	if r.console.cfg.KeepingAccounts == nil {
		return nil
	}
	return r.console.cfg.KeepingAccounts()
}

// addKept counts kept texts. They cannot exceed the failures, although their count may be newer.
func (t *tally) addKept(n int64) { t.Kept = min(t.Kept+n, t.Failed) }

// keptReason returns the row of the kept texts in the table of reasons.
func (r *request) keptReason(t traffic) reasonRow {
	return reasonRow{
		Text: r.words.ErrText(keptErr), Err: keptErr, Outcome: r.t("traffic.kept"), count: t.Kept,
		Number: t.Count(stateKept), Usual: t.Usual.mean(t.Usual.Kept),
	}
}
