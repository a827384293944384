package lookup

import (
	"context"

	"smppbridge/bridge/again"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// Repeat returns the field Repeat for a result of [Messages.Where]. A dry run of the resend decides.
func (m Messages) Repeat(ctx context.Context, a *adminapi.Message) string {
	if ending := store.Ending(a.Ending); ending != store.EndExpired && ending != store.EndRejected {
		return ""
	}
	if a.Purged || m.Journal == nil { // A resend selects its messages in the journal.
		return adminapi.RepeatBySubmit
	}
	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	result, err := m.Bridge.Again.Resend(ctx, []store.Number{a.Number}, again.Options{DryRun: true})
	switch {
	case err != nil:
		return ""
	case result.Count > 0:
		return adminapi.RepeatByResend
	case result.Skipped["resent"] > 0:
		return adminapi.RepeatDone
	}
	return adminapi.RepeatBySubmit
}
