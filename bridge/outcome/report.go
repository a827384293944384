package outcome

import (
	"cmp"
	"context"
	"fmt"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Report commits delivery reports. It implements provider.Reporter.
func (o *Outcomes) Report(ctx context.Context, reports []provider.IncomingReport) error {
	cmd := &store.Report{Reports: make([]store.DeliveryReport, 0, len(reports))}
	unmatched := 0
	known := make(map[string]store.Attempt, 8) // by OutId: the reports of a call come together, and it may have 100 messages
	for i := range reports {
		r := &reports[i]
		if r.Ending == 0 { // not final: a later report will say how the message ended
			o.metrics.reports.WithLabelValues("interim").Inc()
			continue
		}
		d := store.DeliveryReport{
			// A message centre has no OutId, so a kept receipt has its second id in that field.
			OutID: cmp.Or(r.OutID, r.OtherBizID), BizID: r.BizID, Phone: r.Phone,
			Ending: r.Ending, Err: r.Err, Code: r.Code, DoneAt: r.DoneAt.UnixMilli(),
		}
		a, ok := known[r.OutID]
		if !ok {
			if a, ok = o.attempts.attemptOf(r.OutID, r.BizID); ok && r.OutID != "" {
				known[r.OutID] = a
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

// An attemptFinder finds the attempt that a report belongs to. receipt_id.go has the searches for loosely spelt ids.
type attemptFinder struct{ node *state.Node }

// findAgain looks once more for the messages of reports that matched nothing, because this node may lag behind the one
// that made the call. If it cannot catch up, the store keeps the reports, and the leader finds their messages.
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

// CommitReports proposes reports. The store keeps a report that matches nothing. If the answer to its call was
// committed meanwhile, the report is offered again: at once if this node's store has the answer, otherwise by the
// leader (early_report.go).
func (o *Outcomes) CommitReports(ctx context.Context, cmd *store.Report) error {
	res, err := o.node.Commit(ctx, cmd)
	if err != nil {
		return fmt.Errorf("commit %d reports: %w", len(cmd.Reports), err)
	}
	r, ok := res.(*store.ReportResult)
	if !ok || len(r.Codes) != len(cmd.Reports) {
		return fmt.Errorf("commit %d reports: result %T", len(cmd.Reports), res)
	}
	early := false
	for i, c := range r.Codes {
		o.metrics.reports.WithLabelValues(reportName(c)).Inc()
		early = early || c == store.ReportOrphaned && cmd.Reports[i].BizID != ""
	}
	if !early || o.node.CatchUp(ctx) != nil { // the leader will find what this node does not see yet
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

// find returns the message that a report is about: by the OutId of its call, else by the BizId. Zeros mean that it is
// not known yet. Apply verifies the result.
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
		a, err = af.node.Store.AttemptByBizID(bizID)
	}
	return a, err == nil
}

// memberOf returns the message of a call that went to phone.
func memberOf(a *store.Attempt, phone string) (store.AttemptID, store.Number) {
	for _, m := range a.Members {
		// A report without a phone can only mean the one message of its call.
		if provider.SameNumber(m.Phone, phone) || phone == "" && len(a.Members) == 1 {
			return a.ID, m.Number
		}
	}
	return 0, 0
}

// Adopt offers kept reports again whose BizIds are known now.
func (o *Outcomes) Adopt(ctx context.Context, bizIDs []string) error {
	cmd := &store.Report{}
	for _, bizID := range bizIDs {
		orphans, err := o.node.Store.Orphans(bizID)
		if err != nil {
			return fmt.Errorf("read early reports: %w", err)
		}
		for _, r := range orphans {
			if r.Attempt, r.Number = o.attempts.find(&r); r.Number != 0 {
				cmd.Reports = append(cmd.Reports, r)
			}
		}
	}
	if len(cmd.Reports) == 0 {
		return nil
	}
	return o.CommitReports(ctx, cmd)
}

func reportName(c store.ReportCode) string {
	switch c {
	case store.ReportApplied:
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
