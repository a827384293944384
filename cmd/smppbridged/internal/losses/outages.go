package losses

import (
	"context"
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// ourSide has the traits of the errs that prove a fault beyond one message, however few have them.
const ourSide = errcode.FailsRoute | errcode.BlocksTemplate | errcode.BlamesSignature

// minExpiries is the least number of expiries that make an outage without such an err. One message can
// expire by its own short validity.
const minExpiries = 3

const codesPage = 1000 // the messages that limitedCodes reads at a time

// An outage is a list of failed messages with one cause, oldest first. It is not empty.
type outage []journal.Result

// period returns the first acceptance and the last failure.
func (o outage) period() (from, until time.Time) {
	first := slices.MinFunc(o, func(a, b journal.Result) int { return a.AcceptedAt.Compare(b.AcceptedAt) })
	last := slices.MaxFunc(o, func(a, b journal.Result) int { return a.EndedAt.Compare(b.EndedAt) })
	return first.AcceptedAt, last.EndedAt
}

func causeOf(r journal.Result) string { return errcode.Cause(r.Err, r.Code) }

// expiredUnsent reports whether r expired before any provider accepted it.
func expiredUnsent(r journal.Result) bool { return r.Expired && !r.Sent }

// isOwnMatter reports whether a failure says nothing about other messages. A kept message has its own
// problems.
func isOwnMatter(r journal.Result) bool {
	isKept := r.Err == errcode.Template && r.Route == "" && r.Template == ""
	return isKept || r.Err == errcode.Superseded || errcode.Has(causeOf(r), errcode.BlamesRecipient)
}

// provesOutage reports whether a failure cannot be its phone's or its text's fault.
func provesOutage(r journal.Result) bool { return expiredUnsent(r) || errcode.Has(causeOf(r), ourSide) }

// outages reads only the days of the messages that the state still has.
func (f *Finder) outages(ctx context.Context) ([]outage, error) {
	_, oldest, err := store.FirstSince(f.Messages.Store, 0)
	if err != nil || oldest == 0 {
		return nil, err
	}
	since := store.FromMillis(oldest)
	errs := slices.DeleteFunc(errcode.All(), func(code string) bool { return !errcode.Has(code, ourSide) })
	failures, err := f.Messages.Journal.Failures(ctx, since, errs)
	if err != nil {
		return nil, err
	}
	limited, err := f.limitedCodes(ctx, since)
	if err != nil {
		return nil, err
	}
	failures = slices.DeleteFunc(failures, func(r journal.Result) bool { return limited[r.Number] })
	runs := newRuns()
	err = f.Messages.Journal.EachDoubtfulResult(ctx, since, runs.add)
	return slices.Concat(byCause(failures), runs.outages()), err
}

// limitedCodes returns the one-time codes that expired while they waited for a limit. That happens on a
// healthy site, when a customer asks for several codes in a row.
func (f *Finder) limitedCodes(ctx context.Context, since time.Time) (map[store.Number]bool, error) {
	limited := map[store.Number]bool{}
	expired := journal.Filter{State: journal.StateFailed, Err: errcode.Expired, Class: configs.ClassOTP, Since: since}
	q := journal.Query{Filter: expired, Limit: codesPage, Steps: true, NoWait: true}
	for more := true; more; more = q.After != "" {
		page, err := f.Messages.Journal.Find(journal.WithScope(ctx, nil), q)
		if err != nil {
			return nil, err
		}
		for _, r := range page.Messages {
			end := slices.IndexFunc(r.Steps, func(e journal.Event) bool { return e.Step == store.StepEnded.String() })
			if end > 0 && r.Steps[end-1].Why == store.ReasonLimit.String() {
				limited[r.Number] = true
			}
		}
		q.After = page.Next
	}
	return limited, nil
}

// byCause groups the failures that prove an outage. Behind an open circuit, most messages expire without
// a call, and so without the route's err. They join the route's fault of their time.
func byCause(failures []journal.Result) (list []outage) {
	groups := map[string]outage{}
	var untried outage
	for _, r := range failures {
		switch cause := causeOf(r); {
		case isOwnMatter(r) || !provesOutage(r):
		case errcode.Has(cause, ourSide):
			groups[cause] = append(groups[cause], r)
		default:
			untried = append(untried, r)
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(groups)) {
		o := groups[cause]
		if errcode.Has(cause, errcode.FailsRoute) {
			o, untried = withContemporaries(o, untried)
		}
		list = append(list, o)
	}
	if len(untried) >= minExpiries {
		list = append(list, untried)
	}
	return list
}

// withContemporaries moves the messages that waited during o from others into o.
func withContemporaries(o, others outage) (joined, rest outage) {
	from, until := o.period()
	for _, r := range others {
		if r.EndedAt.Before(from) || r.AcceptedAt.After(until) {
			rest = append(rest, r)
		} else {
			o = append(o, r)
		}
	}
	slices.SortFunc(o, byNumber)
	return o, rest
}
