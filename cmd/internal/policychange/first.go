package policychange

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/internal/trial"
	"smppbridge/store"
)

// Trial answers GET /v1/policy/trial. In a trial, a policy change applies to one account for a
// while before it applies to the others.
func (s *Service) Trial(r *http.Request) (any, error) {
	s.newestVersion(r.Context())
	return s.Trials.Status(r.Context())
}

// changesNothing reports whether a request would have no effect. If no trial is running, it
// compares doc with the current policy. During a trial, only a request for the same trial has
// no effect.
func changesNothing(cur store.Policy, req adminapi.PolicyRequest, doc []byte) bool {
	if len(cur.Trial) > 0 {
		t, err := trial.NewPlan(req.First, req.For, doc)
		return err == nil && bytes.Equal(cur.Trial, t.Encode())
	}
	return bytes.Equal(cur.Doc, doc) || req.Version == 0 && Same(cur.Doc, doc)
}

// withTrial turns the validated change p into a trial for the account req.First, if that field
// is set. The diff still shows the changes to all accounts, because they are applied without
// another confirmation if the trial passes.
func (s *Service) withTrial(p plan, cur store.Policy, req adminapi.PolicyRequest) (plan, error) {
	if req.First == "" && req.For == "" {
		if len(cur.Trial) > 0 {
			p.answer.Warnings = append(p.answer.Warnings, "this change ends the running trial: nothing more is applied or undone automatically")
		}
		if bytes.Equal(cur.Doc, p.command.Doc) {
			p.answer.Diff = "The document stays the same.\n"
		}
		return p, nil
	}
	t, err := trial.NewPlan(req.First, req.For, p.command.Doc)
	switch {
	case err != nil:
		return p, refuse(http.StatusBadRequest, "%v", err)
	case !s.upgraded():
		return p, refuse(http.StatusConflict, "a trial cannot begin until all members are upgraded and none has cluster.hold_version")
	case s.Trials.Journal == nil:
		return p, refuse(http.StatusConflict, "%v", trial.ErrNoJournal)
	case len(cur.Trial) > 0: // Trials cannot be nested. A rollback of the second trial would restore the unproven policy of the first.
		return p, refuse(http.StatusConflict, "another trial is running: wait for its end, or roll it back")
	}
	mixed, err := trial.Mix(cur.Doc, t.Document, t.Account)
	if err == nil {
		_, _, err = nodefiles.CheckPolicy(s.Config, "policy during the trial", mixed)
	}
	if err != nil {
		return p, refuse(http.StatusBadRequest, "%v", err)
	}
	p.command.Doc, p.command.Trial = mixed, t.Encode()
	p.command.Reason = strings.TrimSuffix(fmt.Sprintf("trial with %s for %v: %s", t.Account, t.For, p.command.Reason), ": ")
	return p, nil
}
