package admin

import (
	"context"
	"math"
	"slices"
	"time"

	"smppbridge/bridge/dispatch"
	"smppbridge/bridge/operator"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store"
)

// heldAfter is the time after which an unsent message counts as held up. A shorter wait is usual.
const heldAfter = time.Minute

// outages returns a problem for each of a limited caller's accounts whose messages wait because of
// a route or the cluster. The caller cannot see the cause, so the problem has no name or figure of it.
func (s *Server) outages(r request, all []adminapi.Problem) (list []adminapi.Problem) {
	causes := slices.DeleteFunc(slices.Clone(all), func(p adminapi.Problem) bool { return !delaysMessages(p) })
	if len(causes) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), leaderWithin)
	defer cancel()
	p := s.Policy()
	for _, a := range own(r, p.Accounts, func(a configs.Account) string { return a.SystemID }) {
		since, waits := stoppedSince(p, &a, causes)
		if !waits {
			since, waits = s.heldSince(ctx, a.SystemID)
		}
		if waits {
			list = append(list, outageOf(a.SystemID, since))
		}
	}
	return list
}

func outageOf(account string, since time.Time) adminapi.Problem {
	en, zh := wording.Languages()[wording.English], wording.Languages()["zh"]
	return adminapi.Problem{
		Name: alerts.MessagesWait.FullName(), Severity: adminapi.SeveritySerious, Kind: adminapi.KindAccount, Object: account, Since: since,
		English: en.Text("problems.outage", account), NextEnglish: en.Text("problems.outage_next"),
		Chinese: zh.Text("problems.outage", account), NextChinese: zh.Text("problems.outage_next"),
	}
}

// delaysMessages reports whether a problem can hold up the messages of any account.
func delaysMessages(p adminapi.Problem) bool {
	return p.Kind == adminapi.KindRoute || stopsCluster(p) || alerts.Of(p.Name).Effect == alerts.DelaysMessages
}

func stopsCluster(p adminapi.Problem) bool {
	return alerts.Of(p.Name).Effect == alerts.StopsCluster
}

// stoppedSince reports whether the cluster, or each of the account's routes, has stopped sending.
func stoppedSince(p *configs.Policy, a *configs.Account, causes []adminapi.Problem) (since time.Time, stopped bool) {
	if i := slices.IndexFunc(causes, stopsCluster); i >= 0 {
		return causes[i].Since, true
	}
	if a.DryRun {
		return since, false
	}
	for _, route := range p.Routes {
		if !route.Serves(a) {
			continue
		}
		i := slices.IndexFunc(causes, func(c adminapi.Problem) bool {
			stops := c.Severity == adminapi.SeveritySerious || alerts.Of(c.Name).Effect == alerts.Paused
			return stops && c.Kind == adminapi.KindRoute && c.Object == route.Name
		})
		if i < 0 {
			return since, false
		}
		if causes[i].Since.After(since) {
			since = causes[i].Since
		}
	}
	return since, !since.IsZero()
}

// heldSince reports whether the first message in one of the account's queues is held up. It finds the
// messages that a working route does not help, for example because it lacks their template.
func (s *Server) heldSince(ctx context.Context, account string) (since time.Time, held bool) {
	if !s.Reached(adminapi.Started) {
		return since, false
	}
	now := s.Cluster.Now()
	for _, lane := range dispatch.Lanes {
		// After an error, the other queues and the next request still tell.
		first, _, _ := s.Store.DueOf(lane, account, store.DueCursor{}, math.MaxInt64, 1)
		if len(first) == 0 || lane == store.ActionCopy { // Copies are meant to wait.
			continue
		}
		since = store.FromMillis(first[0].DueAt).UTC()
		if first[0].Status.State == store.StateRetry {
			since = store.FromMillis(max(first[0].Status.AcceptedAt, first[0].Message.SendAt)).UTC()
		}
		if now.Sub(since) < heldAfter {
			continue
		}
		if w, err := s.Bridge.WhereNumber(ctx, first[0].Number); err == nil && w.Waits != nil && !slices.ContainsFunc(*w.Waits, isIntended) {
			return since, true
		}
	}
	return since, false
}

// isIntended reports whether a message would also wait if the routes and the cluster worked.
func isIntended(w operator.Wait) bool {
	return slices.Contains([]string{"hours", "budget", "account_paused", "template_paused", "prefix_paused", "sending_paused"}, w.Reason)
}
