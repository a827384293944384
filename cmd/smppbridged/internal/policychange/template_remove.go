package policychange

import (
	"context"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/store"
)

// RemoveTemplate removes a template with its caps, and takes it out of the lists of accounts and
// routes. It refuses while a message may still need the template.
func (s *Service) RemoveTemplate(ctx context.Context, code string, req adminapi.TemplateRemoval) (adminapi.PolicyEdit, error) {
	req.EndWaiting = false
	command := adminapi.NewPolicyCommand(adminapi.CommandTemplateRemove, shorten(code))
	out, err := s.edit(ctx, req.EditOptions, command, func(d *draft) error {
		t, known := adminapi.TemplateOf(d.old, code)
		if !known {
			return Refuse(http.StatusNotFound, "", "template_unknown", shorten(code))
		}
		if err := d.removeTemplate(code); err != nil || d.err != nil {
			return err
		}
		return s.checkUnsent(ctx, d, t)
	})
	return withoutWarning(ctx, out, templateRemoved(code)), err
}

func (d *draft) removeTemplate(code string) error {
	for i := range d.old.Accounts {
		a := &d.old.Accounts[i]
		switch {
		case a.FallbackTemplate == code:
			return Refuse(http.StatusConflict, "", "template_in_key", a.SystemID, "fallback_template")
		case slices.Contains(slices.Collect(maps.Values(a.DefaultMsgIDs)), code):
			return Refuse(http.StatusConflict, "", "template_in_key", a.SystemID, "default_msg_ids")
		}
		if !d.unlist(policytext.Path{"accounts", a.SystemID, "templates"}, a.Templates, code) {
			return Refuse(http.StatusConflict, "", "last_of_account", a.SystemID)
		}
	}
	for i := range d.old.Routes {
		r := &d.old.Routes[i]
		if !d.unlist(policytext.Path{"routes", r.Name, "templates"}, r.Templates, code) {
			return Refuse(http.StatusConflict, "", "last_of_route", r.Name)
		}
	}
	for _, c := range d.old.Caps {
		if c.Template == code {
			d.keep(policytext.RemoveEntry(d.text, policytext.Path{"caps"}, c.Name))
		}
	}
	d.keep(policytext.RemoveEntry(d.text, policytext.Path{"templates"}, code))
	return nil
}

// unlist takes a TemplateCode out of a list. It returns false if nothing would remain, because an
// empty list allows all templates.
func (d *draft) unlist(path policytext.Path, list []string, code string) bool {
	rest := slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other == code })
	switch len(rest) {
	case len(list):
		return true
	case 0:
		return false
	}
	d.keep(policytext.Set(d.text, path, "["+strings.Join(rest, ", ")+"]"))
	return true
}

// checkUnsent is stricter than checkWaiting, which follows it. It also counts the messages that can
// return to the queue, and the incomplete ones, whose template is still unknown.
func (s *Service) checkUnsent(ctx context.Context, d *draft, t adminapi.Template) error {
	next, err := configs.ParsePolicy("policy", []byte(d.text))
	if err != nil {
		return nil // The policy's checks follow, and explain the fault.
	}
	ends, err := policy.EndsMessage(d.old, next)
	if err != nil {
		return adminapi.WithStatus(http.StatusBadRequest, err)
	}
	unsent := map[store.Number]bool{}
	note := func(items []store.DueItem) {
		for i := range items {
			it := &items[i]
			isIncomplete := it.Status.State == store.StatePart && slices.Contains(t.Accounts, it.Message.Account)
			if isIncomplete || ends(&it.Message) {
				unsent[it.Number] = true
			}
		}
	}
	for i := range d.old.Accounts {
		var cursor store.WaitCursor
		for more := true; more && ctx.Err() == nil; {
			var items []store.DueItem
			items, cursor, more, err = s.Store.Waiting(d.old.Accounts[i].SystemID, cursor, waitingPage, func(*store.Message) bool { return true })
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
	if len(unsent) > 0 {
		return Refuse(http.StatusConflict, "", "template_needed", strconv.Itoa(len(unsent)))
	}
	return ctx.Err()
}
