package admin

import (
	"context"
	"net/http"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/store"
)

// reconcileWithin is the timeout for reading the counts from all Alibaba Cloud accounts.
const reconcileWithin = time.Minute

// reconcile compares the counts of a day, or of each day of a month, with Alibaba Cloud's statistics.
// The result is not stored.
func (s *Server) reconcile(r request, _ empty) (out adminapi.Reconciled, err error) {
	now := s.Cluster.Now()
	first, last, isMonth := queryMonth(r, "day", now)
	if !isMonth {
		first, err = queryDay(r, "day", now.AddDate(0, 0, -1))
		last = first
	}
	if err != nil {
		return out, err
	}
	// A month must agree with its bill, so it comes from the journal even while the store has its days.
	var ours []store.DayCount
	if isPurged := now.Sub(first) >= store.DaysKept*24*time.Hour; isMonth || isPurged {
		ours, out.Missing, out.KeptFrom, err = s.Messages.Billed(r.Context(), first, last)
	} else {
		ours, err = s.Reconciler.Sent(r.Context(), first, last)
	}
	if err != nil {
		return out, err
	}
	out.RemovedRoutes = segmentsOfRemovedRoutes(s.Policy(), ours)
	ctx, cancel := context.WithTimeout(r.Context(), reconcileWithin)
	defer cancel()
	out.Accounts, err = s.Reconciler.Compare(ctx, first, last, ours)
	return out, adminapi.WithCause(http.StatusBadGateway, "failed", err)
}

// queryMonth reads a parameter such as 2026-01. The current month ends today.
func queryMonth(r request, name string, now time.Time) (first, last time.Time, isMonth bool) {
	first, err := time.ParseInLocation("2006-01", r.Query(name), configs.ChinaTime)
	last = first.AddDate(0, 1, -1)
	if isCurrent := !now.Before(first) && now.Before(last); isCurrent {
		last = now
	}
	return first, last, err == nil
}

// segmentsOfRemovedRoutes sums the counts that belong to no account, because only the policy tells a route's account.
func segmentsOfRemovedRoutes(p *configs.Policy, counts []store.DayCount) map[string]uint64 {
	segments := map[string]uint64{}
	for _, c := range counts {
		if c.Segments > 0 {
			segments[c.Route] += c.Segments
		}
	}
	for i := range p.Routes {
		delete(segments, p.Routes[i].Name)
	}
	delete(segments, configs.RouteDryRun)
	delete(segments, "") // A recovery has lost the call.
	return segments
}
