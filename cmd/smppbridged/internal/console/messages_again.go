package console

import (
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/again"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/journal"
)

// These action names are also used in the URLs of the admin API.
const (
	actionRedeliver = "redeliver" // sends receipts again
	actionResend    = "resend"    // sends failed messages again
)

// An againPanel is a form that asks the user to confirm actionRedeliver or actionResend.
type againPanel struct {
	panel
	Notes   []string
	Nothing bool // whether the action would affect no messages
}

type againView struct {
	Verdict verdict
	Back    string
	Notes   []string
}

// offerAgain returns the confirmation panel of an action. Counting the affected messages can be
// slow, so offerAgain counts them only if quick is true. Otherwise the panel links to a
// separate page that does the counting.
func offerAgain(r *request, action string, f journal.Filter, quick bool) againPanel {
	p := againPanel{panel: panel{
		Label: r.t("again." + action), Effect: r.t("again.count_first"), Button: r.t("again.count"),
		URL: "/messages/" + action + "?" + filterValues(f).Encode(), Allowed: r.canOperate(),
	}}
	if quick && p.Allowed {
		// The error is ignored. After a failure, the panel still links to the counting page,
		// which tries again and shows any error.
		_ = p.count(r, action, f)
	}
	return p
}

// count does a dry run and shows the number of affected messages in the panel. It saves the
// time of the dry run in the hidden form field "ended_by". The real action skips messages that
// become final after that time.
func (p *againPanel) count(r *request, action string, f journal.Filter) error {
	counted, err := againOperation(action).Call(r.Context(), r, adminapi.AgainRequest{Filter: f, Options: again.Options{DryRun: true}}, nil)
	if err != nil {
		return err
	}
	p.Effect, p.Button = r.t("again."+action+".effect", counted.Count, r.currency().Total(counted.Cost)), r.t("again."+action+".button", counted.Count)
	p.Hidden = map[string]string{"ended_by": counted.EndedBy.Format(time.RFC3339Nano)}
	p.Notes, p.Nothing = againNotes(r, counted), counted.Count == 0
	if action == actionResend {
		p.Count, p.Danger = int64(counted.Count), true
	}
	return nil
}

func againOperation(action string) adminapi.Operation[adminapi.AgainRequest, adminapi.Again] {
	if action == actionResend {
		return adminapi.ResendMessages
	}
	return adminapi.RedeliverReceipts
}

func redeliverReceipts(r *request) error { return sendAgain(r, actionRedeliver) }
func resendMessages(r *request) error    { return sendAgain(r, actionResend) }

// sendAgain performs the action if the user has confirmed it. Otherwise it counts the affected
// messages and asks for confirmation.
func sendAgain(r *request, action string) error {
	f, err := readFilter(r)
	if err != nil {
		return err
	}
	v := againView{Verdict: verdict{IsTitle: true}, Back: messagesURL(f)}
	if endedBy, notCounted := time.Parse(time.RFC3339Nano, r.PostFormValue("ended_by")); notCounted != nil {
		err = v.offer(r, action, f)
	} else {
		err = v.perform(r, action, adminapi.AgainRequest{Filter: f, Options: again.Options{EndedBy: endedBy}})
	}
	if err != nil {
		return err
	}
	return r.render(page{Template: "messages_again.html", Title: v.Verdict.Sentence, View: v})
}

func (v *againView) offer(r *request, action string, f journal.Filter) error {
	p := offerAgain(r, action, f, false)
	err := p.count(r, action, f)
	v.Verdict.State, v.Verdict.Sentence, v.Verdict.Detail, v.Notes = stateWaits, r.t("again.counted"), r.t("again.nothing"), p.Notes
	if !p.Nothing {
		p.Primary = true
		v.Verdict.State, v.Verdict.Detail, v.Verdict.Panel = stateReady, p.Effect, &p.panel
	}
	return err
}

func (v *againView) perform(r *request, action string, req adminapi.AgainRequest) error {
	if action == actionResend {
		if _, err := r.confirmedCount(); err != nil {
			return err
		}
	}
	done, err := againOperation(action).Call(r.Context(), changing{r}, req, nil)
	v.Verdict.State, v.Verdict.Sentence, v.Notes = againState(done), r.t("again."+action+".done", done.Count), againNotes(r, done)
	return err
}

// againState is fine only if all that the user selected is sent again. What a limit has left can
// still be sent, so it needs the user.
func againState(done adminapi.Again) state {
	switch {
	case len(done.Left) > 0:
		return stateNeedsYou
	case done.Count == 0 || len(done.Skipped) > 0 || len(done.Missing) > 0 || done.Behind > 0:
		return stateWaits
	}
	return stateFine
}

// skipReason explains why a message or a receipt is not sent again.
func againNotes(r *request, a adminapi.Again) (notes []string) {
	add := func(key string, counts map[string]int) {
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			notes = append(notes, r.t(key, counts[name], r.words.SkipReason(name)))
		}
	}
	add("again.skipped", a.Skipped)
	add("again.left", a.Left)
	return slices.Concat(notes, missingRecordNotes(r, a.Missing), lagNotes(r, a.Behind))
}
