package trial

import (
	"context"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// A trial tests a policy change on one account. It compares the account's failure rate during
// the trial with the rate before. usualPeriod is the length of that earlier period.
const usualPeriod = 24 * time.Hour

// ErrNoJournal means that the node keeps no message history (journal), so it cannot count the
// results of a trial.
var ErrNoJournal = i18n.Errorf("a trial needs the journal, but journal.enabled is false")

// A baseline holds the account's results for the day before a trial. They are cached, because
// counting a whole day is slow.
type baseline struct {
	version uint64
	results adminapi.TrialResults
	lowered map[string]bool // see loweredLimits
}

// failures counts the refusals that speak against a trial. Nothing shows whether a client retries, so the
// refusals of a limit count if the trial itself has lowered it.
func (b *baseline) failures(refused *refusalcount.Counts, account string) (n int64) {
	for _, g := range refused.Groups {
		if g.Account == account && (g.Class == refusalcount.Lost || b.lowered[g.Reason]) {
			n += g.Count
		}
	}
	return n
}

// loweredLimits tells, by the reason of their refusals, which of its account's limits a trial lowers.
func (m *Monitor) loweredLimits(t *adminapi.Trial) (map[string]bool, error) {
	var accounts [2]configs.Account
	for i, version := range []uint64{t.Version - 1, t.Version} {
		p, err := m.Store.PolicyVersion(version)
		if err != nil {
			return nil, err
		}
		for _, a := range policytext.Parse(p.Doc).Accounts {
			if a.SystemID == t.Account {
				accounts[i] = a
			}
		}
	}
	old, tried := &accounts[0], &accounts[1]
	return map[string]bool{
		refusal.Rate.Name:   isLower(tried.Rate, old.Rate) || isLower(tried.Burst, old.Burst),
		refusal.Window.Name: isLower(tried.Window, old.Window),
	}, nil
}

// isLower compares two limits, where 0 is none.
func isLower[T int | float64](limit, old T) bool { return limit > 0 && (old == 0 || limit < old) }

// count fills in the results of a trial. After an error, t is unchanged.
func (m *Monitor) count(ctx context.Context, t *adminapi.Trial) error {
	if m.Journal == nil {
		return ErrNoJournal
	}
	dayBefore := t.Since.Add(-usualPeriod)
	usual := m.baseline.Load()
	if usual == nil || usual.version != t.Version {
		// The result "complete" is ignored, because part of a day is enough to estimate the
		// usual failure rate.
		results, _, err := m.countMessages(ctx, t.Account, dayBefore, t.Since)
		if err != nil {
			return err
		}
		lowered, err := m.loweredLimits(t)
		if err != nil {
			return err
		}
		usual = &baseline{t.Version, results, lowered}
		m.baseline.Store(usual)
	}
	current, complete, err := m.countMessages(ctx, t.Account, t.Since, t.Until)
	if err != nil {
		return err
	}
	if !complete {
		t.Incomplete = wording.FromContext(ctx).Text("policy.trial_gap")
	}
	before, during := m.Refused.Between(ctx, dayBefore, t.Since), m.Refused.Between(ctx, t.Since, t.Until)
	t.Usual = withRefused(usual.results, usual.failures(&before, t.Account))
	t.Current = withRefused(current, usual.failures(&during, t.Account))
	for _, u := range during.Unanswered {
		t.Unanswered = append(t.Unanswered, u.Node)
	}
	return nil
}

// countMessages counts the results of the messages that were accepted in a period.
func (m *Monitor) countMessages(ctx context.Context, account string, since, before time.Time) (r adminapi.TrialResults, complete bool, _ error) {
	filter := journal.Filter{Account: account, Since: since, Before: before}
	counts, err := m.Journal.Count(ctx, journal.CountQuery{Filter: filter, By: []string{"reason"}})
	for _, g := range counts.Groups {
		if g.Key["reason"] != "cancelled" {
			r.Results += g.Delivered + g.Failed
			r.Failures += g.Failed
		}
	}
	return r, len(counts.Missing) == 0 && counts.Behind == 0, err
}

func withRefused(r adminapi.TrialResults, refused int64) adminapi.TrialResults {
	return adminapi.TrialResults{Results: r.Results + refused, Failures: r.Failures + refused}
}
