package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs/textfile"
	"smppbridge/store/journal"
	"smppbridge/store/journal/refused"
)

// maxMessageIDLength is the length of a message_id in its longest format.
const maxMessageIDLength = 10

type searchView struct {
	messageList
	Heading, Period string
	// Input is the search text. The page uses it to offer a search of all days. It is empty if
	// all days were already searched.
	Input string
	More  bool
}

// searchMessages handles the console's search form. It normally redirects to the page of a
// message or to a filtered list. However, phone numbers must not appear in URLs. If the URL
// would need a phone number, the results are rendered directly.
func searchMessages(r *request) (err error) {
	input := strings.TrimSpace(textfile.Fold(r.PostFormValue("q")))
	if input == "" {
		return r.redirect("/messages")
	}
	var since time.Time
	if r.PostFormValue("all") != "" {
		since = allDays
	}
	var byPhone, byID journal.Page
	_, notPhone := journal.PhoneCondition(input)
	if notPhone == nil {
		byPhone, err = findMessages(r, journal.Query{Filter: journal.Filter{Phone: input, Since: since}})
	}
	// The input could also be a message id. A search for a provider's message id must read all
	// messages. This slow search is usually skipped if the input looks like a phone number.
	mayBeID := notPhone != nil || len(input) <= maxMessageIDLength ||
		len(byPhone.Messages) == 0 && (!since.IsZero() || !provider.IsMainlandMobile(input))
	if err == nil && mayBeID {
		byID, err = findMessages(r, journal.Query{Filter: journal.Filter{ID: input, Since: since}})
	}
	switch {
	case err != nil:
		return err
	case len(byID.Messages) == 0 && isOnePhone(input, byPhone.Messages):
		return r.redirect(messagesURL(journal.Filter{SamePhone: shortRef(byPhone.Messages[0]), Since: since}))
	case len(byID.Messages) == 1 && len(byPhone.Messages) == 0:
		return r.redirect(messageURL(byID.Messages[0]))
	case len(byID.Messages) > 1 && notPhone != nil:
		return r.redirect(messagesURL(journal.Filter{ID: input, Since: since}))
	}
	v := newSearchView(r, byPhone, byID)
	if notPhone == nil {
		v.addRefused(r, refused.Query{Phone: input})
	}
	if len(v.Rows)+len(v.Notes) == 0 && len(v.Refused.Refused) > 0 {
		v.Heading = r.t("messages.only_refused")
	}
	if since.IsZero() {
		v.Input = input
	}
	return r.render(page{Template: "messages_search.html", Title: r.t("nav.messages"), View: v})
}

// isOnePhone reports whether all found messages went to the same phone number. It returns false
// for an input with wildcards, such as 138****0000. Such an input can match different numbers
// that look equal after masking.
func isOnePhone(input string, found []journal.Record) bool {
	return len(found) > 0 && !strings.ContainsAny(input, "*xX×•●") &&
		!slices.ContainsFunc(found, func(m journal.Record) bool { return m.Phone != found[0].Phone })
}

func newSearchView(r *request, a, b journal.Page) searchView {
	both := journal.Page{
		Messages: slices.Concat(a.Messages, b.Messages), Missing: slices.Concat(a.Missing, b.Missing),
		Since: cmp.Or(a.Since, b.Since), KeptFrom: cmp.Or(a.KeptFrom, b.KeptFrom),
	}
	slices.SortStableFunc(both.Messages, func(x, y journal.Record) int { return y.AcceptedAt.Compare(x.AcceptedAt) })
	v := searchView{messageList: newMessageList(r, both), Period: searchedPeriod(r, both, r.now), More: a.Next+b.Next != ""}
	switch {
	case len(v.Rows) > 0:
		v.Heading = r.t("messages.count", len(v.Rows))
	case len(both.Missing) > 0:
		v.Heading = r.t("messages.none_missing")
	default:
		v.Heading = r.t("messages.none")
	}
	return v
}
