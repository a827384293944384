package verify

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/feature/deadnumbers"
	"smppbridge/bridge/journal/refusallog"
	"smppbridge/bridge/observe/accounts"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/configs"
)

// pauseKinds has the kind of pause behind each reason.
var pauseKinds = map[string]string{
	refusal.AccountPaused.Name:  policy.PauseAccount,
	refusal.TemplatePaused.Name: policy.PauseTemplate,
	refusal.PrefixPaused.Name:   policy.PausePrefix,
}

// MarkCuredRecords sets Cured in the records whose cause is gone. They must have full phone numbers,
// and come newest first.
func (v *Verifier) MarkCuredRecords(ctx context.Context, records []refusallog.Record, now time.Time) {
	ctx, cancel := context.WithTimeout(ctx, curedWithin)
	defer cancel()
	type group struct{ account, reason string }
	isLifted := map[group]bool{} // The newest record decides about a limit or a pause.
	for i, r := range records {
		x, err := v.Bridge.Explainer(r.Account, "")
		if err != nil || r.Account == "" {
			continue
		}
		a := x.Account()
		switch r.Reason {
		case refusal.OptedOut.Name:
			records[i].Cured = v.isUnblocked(r)
		case refusal.DeadNumber.Name:
			_, isListed := deadnumbers.Since(v.Store, r.Account, r.Phone, now)
			records[i].Cured = !isListed || a.DeadNumbers != configs.DeadNumbersRefuse
		case refusal.AccountRemoved.Name:
			records[i].Cured = true
		default:
			g := group{r.Account, r.Reason}
			if _, isKnown := isLifted[g]; !isKnown {
				isLifted[g] = v.isLifted(ctx, a, r)
			}
			records[i].Cured = isLifted[g] || isAllowed(a, r.Facts) || isShortened(a, r.Facts)
		}
	}
}

// MarkCuredProblems is like MarkCuredRecords, for an account's report. Concatenated messages have no records.
func (v *Verifier) MarkCuredProblems(report *accounts.Account) {
	x, err := v.Bridge.Explainer(report.SystemID, "")
	if err != nil {
		return
	}
	for i, p := range report.Problems {
		report.Problems[i].Cured = isAllowed(x.Account(), p.Facts) || isShortened(x.Account(), p.Facts)
	}
}

// isShortened reports whether a refused variable has got the key shorten, which its cure has advised.
// That ends no problem, because a record names only one of the values that are too long.
func isShortened(a *policy.Account, f refusal.Facts) bool {
	return f.IsUnfit() && f.Cure != "" && a.Shortens(f.Template, f.Variable)
}

// isUnblocked reports whether the phone of a refusal has neither a block nor an opt-out. A block's
// refusal can hide that of an opt-out.
func (v *Verifier) isUnblocked(r refusallog.Record) bool {
	if _, isBlocked := v.Store.Record(policy.SpaceBlocklist, r.Phone); isBlocked {
		return false
	}
	_, hasOptedOut := bridge.OptOutOf(v.Bridge, r.Account, r.Phone)
	return !hasOptedOut && !v.Bridge.MayStopSignature(r.Account, r.Phone)
}

// isLifted reports whether the limit behind a refusal was raised, or its pause has ended.
func (v *Verifier) isLifted(ctx context.Context, a *policy.Account, r refusallog.Record) bool {
	if isLimit(r.Reason) {
		g := refusalcount.Group{Account: r.Account, Reason: r.Reason, Last: r.At}
		return ctx.Err() == nil && v.hasRaisedLimit(a, g) && v.hasRoom(ctx, g)
	}
	kind, isPause := pauseKinds[r.Reason]
	if !isPause {
		return false
	}
	pauses, err := v.Bridge.Pauses()
	mayBeCause := func(p policy.Pause) bool { return p.Kind == kind && concerns(p, a) }
	return err == nil && !slices.ContainsFunc(pauses, mayBeCause)
}

// concerns reports whether the pause of an account, a template or a prefix can refuse a submit of a.
func concerns(p policy.Pause, a *policy.Account) bool {
	switch p.Kind {
	case policy.PauseTemplate:
		return a.MayUseTemplate(p.Name) || p.Name == a.FallbackTemplate
	case policy.PausePrefix:
		account, _ := policy.SplitPrefixName(p.Name)
		return account == a.SystemID
	}
	return p.Name == a.SystemID
}
