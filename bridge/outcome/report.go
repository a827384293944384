package outcome

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Report commits delivery reports. It implements provider.Reporter.
func (o *Outcomes) Report(ctx context.Context, reports []provider.IncomingReport) error {
	cmd := &store.Report{Reports: make([]store.DeliveryReport, 0, len(reports))}
	unmatched := 0
	// One API call can have 100 delivery reports, so cache the lookups. The key is the OutId,
	// which is the bridge's ID for the API call.
	known := make(map[string]store.Attempt, 8)
	for i := range reports {
		r := &reports[i]
		if r.Ending == 0 { // an interim report, without a final state
			o.metrics.reports.WithLabelValues("interim").Inc()
			continue
		}
		d := store.DeliveryReport{
			// A receipt from an SMPP message centre has no OutId, but can have a second message
			// id, OtherBizID. That id is stored in the unused OutID field.
			OutID: cmp.Or(r.OutID, r.OtherBizID), BizID: r.BizID, Phone: r.Phone,
			Ending: r.Ending, Err: r.Err, Code: r.Code, DoneAt: r.DoneAt.UnixMilli(),
		}
		a, ok := known[r.OutID]
		if !ok {
			if a, ok = o.attempts.attemptOf(r.OutID, r.BizID); ok && r.OutID != "" {
				known[r.OutID] = a
			}
			if ok {
				o.sources.notePush(a.Route)
			}
		}
		if d.Attempt, d.Number = memberOf(&a, r.Phone); d.Number == 0 {
			unmatched++
		}
		cmd.Reports = append(cmd.Reports, d)
	}
	if len(cmd.Reports) == 0 {
		return nil
	}
	if unmatched > 0 {
		o.attempts.findAgain(ctx, cmd)
	}
	return o.CommitReports(ctx, cmd)
}

// An attemptFinder finds the attempt (API call) that a delivery report belongs to.
// receipt_id.go handles ids that differ in letter case or leading zeros.
type attemptFinder struct{ node *state.Node }

// findAgain retries the delivery reports that matched no API call. This node may lag, so
// findAgain first catches up with the leader. If catching up fails, the reports stay
// unmatched, and the leader matches them later.
func (af *attemptFinder) findAgain(ctx context.Context, cmd *store.Report) {
	if err := af.node.CatchUp(ctx); err != nil {
		return
	}
	for i := range cmd.Reports {
		if d := &cmd.Reports[i]; d.Number == 0 {
			d.Attempt, d.Number = af.find(d)
		}
	}
}

// CommitReports commits delivery reports. A report can arrive before the bridge has stored the
// provider's ID for the API call. Such an early report matches nothing, and the store keeps it
// for later. The missing ID may be stored during the commit, so CommitReports then tries the
// early reports once more. The leader handles any reports that remain (see early_report.go).
func (o *Outcomes) CommitReports(ctx context.Context, cmd *store.Report) error {
	res, err := o.node.Commit(ctx, cmd)
	if err != nil {
		return fmt.Errorf("commit %d reports: %w", len(cmd.Reports), err)
	}
	r, ok := res.(*store.ReportResult)
	if !ok || len(r.Codes) != len(cmd.Reports) {
		return fmt.Errorf("commit %d reports: unexpected result type %T", len(cmd.Reports), res)
	}
	early := false
	for i, c := range r.Codes {
		o.metrics.reports.WithLabelValues(reportName(c, &cmd.Reports[i])).Inc()
		early = early || c == store.ReportOrphaned && cmd.Reports[i].BizID != ""
	}
	if !early || o.node.CatchUp(ctx) != nil { // the leader matches any remaining reports
		return nil
	}
	var again []string
	for i, c := range r.Codes {
		d := &cmd.Reports[i]
		if c != store.ReportOrphaned || d.BizID == "" {
			continue
		}
		if _, n := o.attempts.find(d); n != 0 {
			again = append(again, d.BizID)
		}
	}
	return o.Adopt(ctx, again)
}

// find looks up the message that a delivery report belongs to. It tries the bridge's ID for the
// API call (OutId) first, then the provider's ID (BizId). It returns zeros if there is no match
// yet. The store verifies the match when it applies the report.
func (af *attemptFinder) find(d *store.DeliveryReport) (store.AttemptID, store.Number) {
	a, _ := af.attemptOf(d.OutID, d.BizID)
	if id, n := memberOf(&a, d.Phone); n != 0 {
		return id, n
	}
	if d.Phone == "" {
		a = af.attemptWithoutPhone(d)
	} else {
		a, _ = af.attemptByPhone(d)
	}
	return memberOf(&a, d.Phone)
}

func (af *attemptFinder) attemptOf(outID, bizID string) (store.Attempt, bool) {
	a, err := af.node.Store.AttemptByOutID(outID)
	if err != nil && bizID != "" {
		if a, err = af.node.Store.AttemptByBizID(bizID); err != nil {
			// Alibaba Cloud's reports from abroad have a plain number, where a BizId ends in "^0".
			a, err = af.node.Store.AttemptByBizID(bizID + "^0")
		}
	}
	return a, err == nil
}

// memberOf searches an API call for the message to the given phone number. It returns the IDs
// of the call and the message, or zeros if there is no such message.
func memberOf(a *store.Attempt, phone string) (store.AttemptID, store.Number) {
	bare := provider.BareNumber(phone)
	for i := range a.Members {
		m := &a.Members[i]
		same := strings.HasSuffix(m.Phone, bare) && provider.SameNumber(m.Phone, phone) // HasSuffix is only a cheap filter before SameNumber
		// A delivery report without a phone number can match only if the API call had a single
		// message.
		if same || phone == "" && len(a.Members) == 1 {
			return a.ID, m.Number
		}
	}
	return 0, 0
}

// Adopt handles delivery reports that arrived before the API's response to the send request. It
// looks up the stored reports with the given BizIds. Each report that now matches a message is
// committed.
func (o *Outcomes) Adopt(ctx context.Context, bizIDs []string) error {
	var early []store.DeliveryReport
	for _, bizID := range bizIDs {
		orphans, err := o.node.Store.Orphans(bizID)
		if err != nil {
			return fmt.Errorf("read early reports: %w", err)
		}
		early = append(early, orphans...)
	}
	return o.commitMatching(ctx, early)
}

// commitMatching commits the early reports that now match a message. If one does not, it catches up
// once, because a Finish command can be answered before the store shows its BizIds.
func (o *Outcomes) commitMatching(ctx context.Context, early []store.DeliveryReport) error {
	cmd := &store.Report{Reports: early}
	for i := range cmd.Reports {
		d := &cmd.Reports[i]
		d.Attempt, d.Number = o.attempts.find(d)
	}
	isUnmatched := func(d store.DeliveryReport) bool { return d.Number == 0 }
	if slices.ContainsFunc(cmd.Reports, isUnmatched) {
		o.attempts.findAgain(ctx, cmd)
	}
	cmd.Reports = slices.DeleteFunc(cmd.Reports, isUnmatched)
	if len(cmd.Reports) == 0 {
		return nil
	}
	return o.CommitReports(ctx, cmd)
}

func reportName(c store.ReportCode, d *store.DeliveryReport) string {
	switch c {
	case store.ReportApplied:
		if d.Code == provider.CodeDryRun { // The alert ReportsOnlyOnRequest would mistake it for a push.
			return "simulated"
		}
		return "applied"
	case store.ReportDuplicate:
		return "duplicate"
	case store.ReportOrphaned:
		return "orphaned"
	case store.ReportMismatch:
		return "mismatch"
	}
	return "other"
}
