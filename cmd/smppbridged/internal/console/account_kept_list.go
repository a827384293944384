package console

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// The page shows so many texts of each wording at first, and then on each further page.
const (
	firstKeptTexts   = 20
	furtherKeptTexts = 200
)

type keptView struct {
	Heading           string
	Notes             []string
	Offer             keptOffer
	Wordings          []keptWording
	Texts             link
	IsAdmin, Unmasked bool
	Part              bool // the page has the further texts of one wording
}

type keptWording struct {
	adminapi.KeptWording
	Badge            state
	Age, Cause, Step string
	Draft            *link
	Panels           []panel
	More             string // the numbers of the texts that are not shown
}

func keptPage(r *request) error { return showKept(r, keptView{}, adminapi.KeptQuery{}) }

// readKept shows each text beside its whole phone number.
func readKept(r *request) (err error) {
	q := adminapi.KeptQuery{Limit: firstKeptTexts}
	if q.Numbers, err = postedNumbers(r); err != nil {
		return err
	}
	if q.Numbers != nil {
		q.Limit = furtherKeptTexts
	}
	return showKept(r, keptView{Unmasked: true, Part: q.Numbers != nil}, q)
}

func discardKept(r *request) error {
	numbers, err := postedNumbers(r)
	if err != nil {
		return err
	}
	req := adminapi.DiscardRequest{Numbers: numbers, Reason: r.PostFormValue("reason")}
	done, err := adminapi.DiscardKept.Call(r.Context(), changing{r}, req, nil, r.PathValue("id"))
	if err != nil {
		return keptError(r, r.PathValue("id"), err)
	}
	return showKept(r, keptView{Heading: r.t("kept.discarded", done.Count)}, adminapi.KeptQuery{})
}

func showKept(r *request, v keptView, q adminapi.KeptQuery) (err error) {
	id := r.PathValue("id")
	v.IsAdmin = r.caller.Role >= adminapi.ListKept.Unmasked
	q.Unmasked = v.IsAdmin
	if v.Offer, err = offerKept(r, id, q); err != nil {
		return err
	}
	if v.Heading == "" {
		v.Heading = r.t("kept.title")
	}
	v.Offer.Here, v.Texts = true, r.linkTo(refusedTextsURL(id), "texts.label")
	for _, w := range v.Offer.Wordings {
		v.Wordings = append(v.Wordings, v.describe(r, w))
	}
	return r.render(page{Template: "account_kept.html", Title: v.Heading, View: v})
}

func (v *keptView) describe(r *request, w adminapi.KeptWording) keptWording {
	row := keptWording{KeptWording: w, Badge: keptState(w.KeptState), Age: r.words.Duration(max(r.now.Sub(w.Oldest).Round(time.Second), time.Second)),
		Cause: r.words.KeptCause(w.KeptState), Step: r.words.KeptStep(w.KeptState)}
	if v.Unmasked {
		row.More = encodeNumbers(w.Numbers[len(w.Texts):])
	}
	count := len(w.Numbers)
	hidden := map[string]string{"numbers": encodeNumbers(w.Numbers), "ended_by": v.Offer.CountedAt}
	switch w.State {
	case adminapi.KeptNeedsTemplate:
		row.Draft = new(r.linkTo(v.Texts.URL, "cure.add_templates"))
	case adminapi.KeptCanBeSent:
		row.Panels = append(row.Panels, panel{Label: r.t("kept.send_wording") + "…", Button: r.t("kept.send_wording"),
			Effect: r.t("kept.send_effect", count, r.currency().Total(w.Cost), r.t("kept.effect")), URL: v.Offer.URL, Hidden: hidden, Allowed: true})
	}
	if w.Waits() && v.IsAdmin {
		row.Panels = append(row.Panels, panel{Label: r.t("kept.discard_label"), Button: r.t("kept.discard", count), Effect: r.t("kept.discard_effect"),
			URL: v.Offer.URL + "/discard", Hidden: hidden, Reason: true, Danger: true, Allowed: true})
	}
	return row
}

func keptState(s adminapi.KeptState) state {
	switch s.State {
	case adminapi.KeptCanBeSent:
		return stateReady
	case adminapi.KeptNeedsTemplate:
		return stateNeedsYou
	case adminapi.KeptCannotBeSent, adminapi.KeptLost:
		return stateLost
	}
	return stateWaits
}

// encodeNumbers puts ascending numbers into a form, each as its distance from the one before. So a form
// acts on the texts that its page has counted, whatever has been kept since.
func encodeNumbers(numbers []store.Number) string {
	steps, last := make([]string, len(numbers)), store.Number(0)
	for i, n := range numbers {
		steps[i], last = strconv.FormatUint(uint64(n-last), 10), n
	}
	return strings.Join(steps, ".")
}

// postedNumbers returns nil if the form names no texts.
func postedNumbers(r *request) (numbers []store.Number, err error) {
	if !r.PostForm.Has("numbers") {
		return nil, nil
	}
	last := store.Number(0)
	for word := range strings.SplitSeq(r.PostFormValue("numbers"), ".") {
		step, err := strconv.ParseUint(word, 10, 63)
		if err != nil {
			return nil, r.refuse(http.StatusBadRequest, "error.form")
		}
		last += store.Number(step)
		numbers = append(numbers, last)
	}
	return numbers, nil
}

// addKept adapts a message's page to a kept text. The journal usually lacks that text, and only an admin
// may read it in the state.
func (v *messageView) addKept(r *request, k *adminapi.KeptMessage) {
	if k.Waits() {
		r.suggest(&v.Verdict, "kept.label", keptURL(v.Account))
	}
	if !k.IsText {
		return
	}
	if v.Verdict.State = keptState(k.KeptState); k.Result == "delivered" {
		v.Verdict.State = stateFine
	}
	if v.OnlyAdminReads = r.caller.Role < adminapi.ListKept.Unmasked; v.OnlyAdminReads {
		return
	}
	if v.KeepsTexts = true; v.Unmasked && v.Text == "" {
		q := adminapi.KeptQuery{Numbers: []store.Number{k.Number}, Unmasked: true, Limit: 1}
		list, err := adminapi.ListKept.Call(r.Context(), r, q, nil, v.Account)
		if err != nil || len(list.Wordings) == 0 {
			v.Notes = append(v.Notes, r.t("kept.unreadable"))
			return
		}
		v.Text = list.Wordings[0].Texts[0].Text
	}
}
