package console

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"smppbridge/bridge/again"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/store/journal"
)

// keptAges are the ages up to which the admin can choose to send kept texts.
var keptAges = []time.Duration{time.Hour, 6 * time.Hour, 24 * time.Hour, 72 * time.Hour, 7 * 24 * time.Hour, 30 * 24 * time.Hour}

// A keepStep offers the key keep_unmatched, or shows that it is set.
type keepStep struct {
	URL      string
	On       bool
	NoEffect bool // the account has "ack: submitted"
	End      panel
}

func keptURL(id string) string { return accountURL(id) + "/kept" }

func newKeepStep(r *request, a *configs.Account) keepStep {
	url := keptURL(a.SystemID)
	return keepStep{URL: url, On: a.KeepUnmatched, NoEffect: a.Ack == policy.AckSubmitted, End: panel{
		Label: r.t("kept.end") + "…", Effect: r.t("kept.end_effect"), Button: r.t("kept.end"),
		URL: url + "/key", Hidden: map[string]string{"end": "yes"}, Danger: true, Allowed: true,
	}}
}

// setKeepUnmatched sets or removes the key.
func setKeepUnmatched(r *request) error {
	id, value, heading := r.PathValue("id"), "true", "kept.begun"
	if r.PostFormValue("end") != "" {
		value, heading = "", "kept.ended"
	}
	change := adminapi.AccountChange{Settings: adminapi.Settings{"keep_unmatched": value}}
	done, err := adminapi.ChangeAccount.Call(r.Context(), changing{r}, change, nil, id)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t(heading, id), Links: []link{r.linkTo(textsURL(id), "texts.back")}})
}

// A keptOffer is the data for the HTML template "kept-offer".
type keptOffer struct {
	adminapi.Kept
	Account, URL, ListURL string
	CountedAt             string
	Choices               []keptChoice // each includes the ones before it
	Notes                 []string
}

// A keptChoice is a button that sends the matching texts up to an age.
type keptChoice struct {
	Age         time.Duration // 0 = any
	Since, Cost string
	Count       int
}

// offerKept counts the account's kept texts that would be sent now.
func offerKept(r *request, id string) (o keptOffer, err error) {
	if o.Kept, err = callKept(r, r, id, adminapi.KeptRequest{DryRun: true}); err != nil {
		return o, err
	}
	o.Account, o.URL, o.CountedAt = id, keptURL(id), o.EndedBy.Format(time.RFC3339Nano)
	o.ListURL = messagesURL(journal.Filter{Account: id, State: journal.StateFailed, Err: "031"})
	o.Notes = keptNotes(r, o.Result)
	offered := 0
	for _, age := range keptAges {
		if offered == o.Count {
			break
		}
		since := r.now.Add(-age)
		young, err := callKept(r, r, id, adminapi.KeptRequest{DryRun: true, Since: since, EndedBy: o.EndedBy})
		if err != nil {
			return o, err
		}
		if young.Count > offered {
			offered = young.Count
			o.Choices = append(o.Choices, keptChoice{age, since.Format(time.RFC3339Nano), r.currency().Total(young.Cost), young.Count})
		}
	}
	if offered < o.Count {
		o.Choices = append(o.Choices, keptChoice{Cost: r.currency().Total(o.Cost), Count: o.Count})
	}
	return o, nil
}

func callKept(r *request, via adminapi.Asker, id string, q adminapi.KeptRequest) (adminapi.Kept, error) {
	answer, err := adminapi.SendKept.Call(r.Context(), via, q, nil, id)
	switch statusOf(err) {
	case http.StatusNotFound:
		err = r.refuse(http.StatusNotFound, "account.unknown", id)
	case http.StatusConflict:
		err = r.refuse(http.StatusConflict, "kept.off", id)
	}
	return answer, err
}

// keptNotes names the texts that are not sent. Some reasons have their own words for kept texts.
func keptNotes(r *request, result again.Result) (notes []string) {
	for _, name := range slices.Sorted(maps.Keys(result.Skipped)) {
		notes = append(notes, r.t("again.skipped", result.Skipped[name], r.words.Word("kept.skip."+name, r.skipReason(name))))
	}
	return append(notes, againNotes(r, adminapi.Again{Result: again.Result{Left: result.Left}})...)
}

// showTemplatesAdded is like showDone, and offers the kept texts of the accounts that got templates.
// The templates are in force, so a failure to count only leaves a link.
func showTemplatesAdded(r *request, v doneView, accounts ...string) error {
	lead := "texts.not_resent"
	inForce, _ := adminapi.GetPolicy.Call(r.Context(), r, adminapi.Empty{}, nil)
	for _, a := range policytext.Parse([]byte(inForce.Document)).Accounts {
		if !a.KeepUnmatched || !slices.Contains(accounts, a.SystemID) {
			continue
		}
		lead = "kept.added"
		switch offer, err := offerKept(r, a.SystemID); {
		case err != nil:
			v.Links = append(v.Links, r.linkTo(keptURL(a.SystemID), "kept.label"))
		case offer.Unsent+offer.Count > 0:
			v.Kept = append(v.Kept, offer)
		}
	}
	if len(accounts) > 0 {
		v.Lead = cmp.Or(v.Lead, r.t(lead))
	}
	return r.showDone(v)
}

type keptView struct {
	Heading string
	Notes   []string
	Offer   keptOffer
	Texts   link
}

func keptPage(r *request) error { return showKept(r, r.t("kept.title", r.PathValue("id")), nil) }

func showKept(r *request, heading string, notes []string) error {
	id := r.PathValue("id")
	offer, err := offerKept(r, id)
	if err != nil {
		return err
	}
	v := keptView{Heading: heading, Notes: notes, Offer: offer, Texts: r.linkTo(refusedTextsURL(id), "texts.label")}
	return r.render(page{Template: "account_kept.html", Title: heading, View: v})
}

// sendKept sends the texts that a page has counted. The store takes one copy of each text, so
// repeating the request is safe.
func sendKept(r *request) error {
	var q adminapi.KeptRequest
	var badEnd, badSince error
	if q.EndedBy, badEnd = hiddenTime(r, "ended_by"); r.PostFormValue("since") != "" {
		q.Since, badSince = hiddenTime(r, "since")
	}
	if err := cmp.Or(badEnd, badSince); err != nil {
		return err
	}
	done, err := callKept(r, changing{r}, r.PathValue("id"), q)
	if err != nil {
		return err
	}
	// The new offer names the skipped texts.
	return showKept(r, r.t("kept.done", done.Count), keptNotes(r, again.Result{Left: done.Left}))
}
