package policychange

import (
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/store"
)

// checkUnsent is stricter than checkWaiting, which follows it. It also counts the messages that can
// return to the queue, and the incomplete ones, whose template is still unknown. lacksSuccessor says
// that t is withdrawn, and that the search for a replacement has failed.
func (s *Service) checkUnsent(ctx context.Context, d *draft, t adminapi.Template, lacksSuccessor bool) error {
	next, err := configs.ParsePolicy("policy", []byte(d.text))
	if err != nil {
		return nil // The policy's checks follow, and explain the fault.
	}
	ends, err := policy.EndsMessage(d.old, next)
	if err != nil {
		return adminapi.WithStatus(http.StatusBadRequest, err)
	}
	use := d.answer.Successor
	before, after := templateFinder(d.old), templateFinder(next)
	blocking := map[store.Number]bool{}
	unfit := 0 // those of them for which waiting does not help
	err = s.eachUnsent(ctx, d.old, func(it *store.DueItem) {
		isIncomplete := it.Status.State == store.StatePart && slices.Contains(t.Accounts, it.Message.Account)
		isMoved := use != "" && before(it.Message).Code == t.Code
		isInCall := it.Status.Action == store.ActionCall || it.Status.Action == store.ActionResolve
		switch {
		case isIncomplete, isMoved && isInCall:
			blocking[it.Number] = true
		// A long message is matched again, so stricter vars could hand it to a template for any text.
		case ends(&it.Message), isMoved && after(it.Message).Text != t.Text:
			blocking[it.Number] = true
			unfit++
		}
	})
	count := strconv.Itoa(len(blocking))
	switch {
	case err != nil, len(blocking) == 0:
		return err
	case lacksSuccessor:
		return Refuse(http.StatusConflict, "", "template_stranded", t.Code, count)
	case use == "":
		return Refuse(http.StatusConflict, "", "template_needed", count)
	case unfit > 0:
		return Refuse(http.StatusConflict, "use", "successor_unfit", use, t.Code, strconv.Itoa(unfit))
	}
	return Refuse(http.StatusConflict, "", "template_busy", count)
}

// templateFinder returns a function that gives a stored message's template under a policy, or the zero value.
func templateFinder(doc *configs.Policy) func(store.Message) configs.Template {
	byCode := map[string]configs.Template{}
	for _, t := range doc.Templates {
		byCode[t.Code] = t
	}
	explainers := map[string]*policy.Explainer{}
	return func(m store.Message) configs.Template {
		if len(m.Parts) > 0 {
			x, isCompiled := explainers[m.Account]
			if !isCompiled {
				x, _ = policy.NewExplainer(doc, m.Account, "") // A removed account has none.
				explainers[m.Account] = x
			}
			if x != nil {
				_, _ = x.Account().MatchJoined(&m) // Without a match, m keeps its code.
			}
		}
		return byCode[doc.CurrentTemplate(m.TemplateCode)]
	}
}

// eachUnsent visits the messages that wait, are in a call, or are uncertain. It can visit one twice.
func (s *Service) eachUnsent(ctx context.Context, doc *configs.Policy, visit func(*store.DueItem)) (err error) {
	note := func(items []store.DueItem) {
		for i := range items {
			visit(&items[i])
		}
	}
	for i := range doc.Accounts {
		var cursor store.WaitCursor
		for more := true; more && ctx.Err() == nil; {
			var items []store.DueItem
			items, cursor, more, err = s.Store.Waiting(doc.Accounts[i].SystemID, cursor, waitingPage, func(*store.Message) bool { return true })
			if err != nil {
				return err
			}
			note(items)
		}
	}
	for _, action := range []store.Action{store.ActionCall, store.ActionResolve} {
		var cursor store.DueCursor
		for more := true; more && ctx.Err() == nil; {
			var items []store.DueItem
			if items, cursor, err = s.Store.DueOf(action, "", cursor, math.MaxInt64, waitingPage); err != nil {
				return err
			}
			note(items)
			more = len(items) == waitingPage
		}
	}
	return ctx.Err()
}
