package admin

import (
	"context"
	"net/http"
	"slices"

	"smppbridge/bridge/again"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// sendKept resends an account's kept texts. It selects them in the state, so it needs no journal.
func (s *Server) sendKept(r request, req adminapi.KeptRequest) (out adminapi.Kept, err error) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer s.atEnd(cancel)()
	accounts := s.Policy().Accounts
	at := slices.IndexFunc(accounts, func(a configs.Account) bool { return a.SystemID == r.PathValue("id") })
	if at < 0 {
		return out, policy.ErrUnknownAccount
	}
	if !accounts[at].KeepUnmatched { // Its long texts would be resent without the rules for kept ones.
		return out, adminapi.Refuse(http.StatusConflict, "the account has no keep_unmatched: set the key to send the texts that it has kept")
	}
	if err := s.Cluster.Sync(ctx); err != nil {
		return out, err
	}
	numbers, summary, err := s.Kept.Find(ctx, &accounts[at], req.Since)
	if err != nil {
		return out, err
	}
	out.Unsent, out.DeletedAt = summary.Unsent, summary.DeletedAt
	out.Result, err = s.Bridge.Again.Resend(ctx, numbers, again.Options{DryRun: req.DryRun, EndedBy: req.EndedBy})
	return out, err
}
