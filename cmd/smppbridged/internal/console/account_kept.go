package console

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/store"
)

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
	if value == "" && sampleNeedsLearn(r, id) {
		change.Settings["learn"] = collectFor
	}
	done, err := adminapi.ChangeAccount.Call(r.Context(), changing{r}, change, nil, id)
	if err != nil {
		return showTexts(r, r.editFault(err))
	}
	return r.showDone(doneView{PolicyEdit: done, Heading: r.t(heading, id), Links: []link{r.linkTo(textsURL(id), "texts.back")}})
}

// sampleNeedsLearn reports whether an account that stops keeping must get the key "learn". Without it,
// the nodes delete the sample, and the messages that are still kept get no draft.
func sampleNeedsLearn(r *request, id string) bool {
	current, _ := settingsOf(r, id) // After an error, the sample stays.
	list, err := adminapi.ListKept.Call(r.Context(), r, adminapi.KeptQuery{}, nil, id)
	isOff := statusOf(err) == http.StatusConflict
	mayWait := list.Waiting > 0 || err != nil && !isOff
	return mayWait && current.Settings["learn"] == ""
}

// A keptOffer is the data for the HTML template "kept-offer".
type keptOffer struct {
	adminapi.KeptList
	Account, URL string
	CountedAt    string
	Here         bool // the page has the list of the texts
	Sendable     int
	ToSend       []keptWording // the entries that can be sent
	Numbers      string        // of their texts
	Choices      []keptChoice  // each includes the ones before it
	Ended        []string      // counts the texts that no longer wait
}

// A keptChoice is a button that sends the matching texts up to an age.
type keptChoice struct {
	Age         time.Duration // 0 = any
	Since, Cost string
	Count       int
}

// offerKept counts the account's kept texts that would be sent now. It sorts the entries for the console.
func offerKept(r *request, id string, q adminapi.KeptQuery) (o keptOffer, err error) {
	o.KeptList, err = adminapi.ListKept.Call(r.Context(), r, q, nil, id)
	if err != nil {
		return o, keptError(r, id, err)
	}
	o.Account = id
	o.URL = keptURL(id)
	o.CountedAt = o.EndedBy.Format(time.RFC3339Nano)
	o.Sendable = o.States[adminapi.KeptCanBeSent]
	slices.SortFunc(o.Wordings, newestFirst)
	var sendable []store.Number
	for _, w := range o.Wordings {
		if w.State == adminapi.KeptCanBeSent {
			o.ToSend = append(o.ToSend, newKeptWording(r, w))
			sendable = append(sendable, w.Numbers...)
		}
	}
	o.Numbers = encodeNumbers(sendable)
	for _, age := range o.Ages {
		c := keptChoice{Age: time.Duration(age.Hours) * time.Hour, Cost: r.costOfResend(age.Cost), Count: age.Count}
		if !age.Since.IsZero() {
			c.Since = age.Since.Format(time.RFC3339Nano)
		}
		o.Choices = append(o.Choices, c)
	}
	for _, name := range []string{adminapi.KeptUnderWay, adminapi.KeptDone, adminapi.KeptDiscarded, adminapi.KeptLost} {
		if count := o.States[name]; count > 0 {
			o.Ended = append(o.Ended, r.t("kept.in_state", r.t("kept.state."+name), count))
		}
	}
	return o, nil
}

func newestFirst(a, b adminapi.KeptWording) int {
	return cmp.Compare(b.Numbers[len(b.Numbers)-1], a.Numbers[len(a.Numbers)-1])
}

func keptError(r *request, id string, err error) error {
	switch statusOf(err) {
	case http.StatusNotFound:
		return r.refuse(http.StatusNotFound, "account.unknown", id)
	case http.StatusConflict:
		return r.refuse(http.StatusConflict, "kept.off", id)
	}
	return err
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
		offer, err := offerKept(r, a.SystemID, adminapi.KeptQuery{Unmasked: r.mayReadKept()})
		switch {
		case err != nil:
			v.Links = append(v.Links, r.linkTo(keptURL(a.SystemID), "kept.label"))
		case offer.Waiting > 0:
			v.Kept = append(v.Kept, offer)
		}
	}
	if len(accounts) > 0 {
		v.Lead = cmp.Or(v.Lead, r.t(lead))
	}
	return r.showDone(v)
}

// sendKept sends the texts that a page has counted. The store takes one copy of each text, so
// repeating the request is safe.
func sendKept(r *request) error {
	var q adminapi.KeptRequest
	var badEnd, badSince, badNumbers error
	if q.EndedBy, badEnd = hiddenTime(r, "ended_by"); r.PostFormValue("since") != "" {
		q.Since, badSince = hiddenTime(r, "since")
	}
	q.Numbers, badNumbers = postedNumbers(r)
	if err := cmp.Or(badEnd, badSince, badNumbers); err != nil {
		return err
	}
	done, err := adminapi.SendKept.Call(r.Context(), changing{r}, q, nil, r.PathValue("id"))
	if err != nil {
		return keptError(r, r.PathValue("id"), err)
	}
	left := againNotes(r, adminapi.Again{AgainResult: operator.AgainResult{Left: done.Left}}) // The list has the skipped texts.
	return showKept(r, keptView{Heading: r.t("kept.done", done.Count), Notes: left}, adminapi.KeptQuery{})
}
