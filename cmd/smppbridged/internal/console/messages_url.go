package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/humantime"
	"smppbridge/configs"
)

// messagesURL returns the URL of the message list for filter f. It omits f.Phone, because a
// phone number must not appear in a URL. To filter by phone number, set f.SamePhone to the id
// of any message that was sent to that number.
func messagesURL(f journal.Filter) string {
	return strings.TrimSuffix("/messages?"+filterValues(f).Encode(), "?")
}

// filterFields maps the parameters of a URL to the text fields of f.
func filterFields(f *journal.Filter) map[string]*string {
	return map[string]*string{
		"account": &f.Account, "template": &f.Template, "route": &f.Route, "class": &f.Class, "sign": &f.Sign,
		"state": &f.State, "err": &f.Err, "code": &f.Code, "id": &f.ID,
		"same_phone": &f.SamePhone, "slower": &f.Slower, "receipt": &f.Receipt, "numbers": &f.Numbers,
	}
}

func filterValues(f journal.Filter) url.Values {
	since, before := filterTime(f.Since), filterTime(f.Before)
	fields, values := filterFields(&f), url.Values{}
	fields["since"], fields["before"] = &since, &before
	for name, value := range fields {
		if *value != "" {
			values.Set(name, *value)
		}
	}
	return values
}

// filterTime formats t in UTC+8 without rounding it. It returns "" for the zero time.
func filterTime(t time.Time) string {
	switch t = t.In(configs.ChinaTime); {
	case t.IsZero():
		return ""
	case t.Nanosecond() != 0:
		return t.Format(time.RFC3339Nano)
	case t.Second() != 0:
		return t.Format("2006-01-02T15:04:05")
	}
	return t.Format("2006-01-02T15:04")
}

// typedTime is like filterTime, for an input field.
func typedTime(t time.Time) string { return strings.Replace(filterTime(t), "T", " ", 1) }

// readFilter parses the URL parameters that filterValues produces.
func readFilter(r *request) (f journal.Filter, err error) {
	for name, field := range filterFields(&f) {
		*field = strings.TrimSpace(r.FormValue(name))
	}
	f.Since, f.Before, err = readTimes(r)
	return f, err
}

// readTimes parses the parameters "since" and "before", in any format that "smppctl find" accepts.
// Unlike there, a date in "before" includes that day, as it does in a period.
func readTimes(r *request) (since, before time.Time, _ error) {
	now, beforeText := r.now.Truncate(time.Second), strings.TrimSpace(r.FormValue("before"))
	since, sinceErr := humantime.Parse(strings.TrimSpace(r.FormValue("since")), now)
	before, beforeErr := humantime.ParseEnd(beforeText, now)
	if cmp.Or(sinceErr, beforeErr) != nil {
		return since, before, r.refuse(http.StatusBadRequest, "messages.bad_time")
	}
	isOneMoment := beforeText == r.FormValue("since")
	if !before.IsZero() && !since.Before(before) && !isOneMoment {
		return since, before, r.refuse(http.StatusBadRequest, "messages.reversed")
	}
	return since, before, nil
}

// isMidnight reports whether a day begins at t.
func isMidnight(t time.Time) bool { return !t.IsZero() && t.Equal(journal.DayOf(t).Start()) }

// lastDay returns the date of the last moment before a time.
func lastDay(before time.Time) string {
	return wording.FormatTime(before.Add(-time.Millisecond), time.DateOnly)
}

// unknownName says which account, template or route of a filter is not in the policy, or returns "".
// It explains an empty result. A removed one can still have messages.
func (r *request) unknownName(f journal.Filter) string {
	if f.Account+f.Template+f.Route == "" {
		return ""
	}
	names, err := adminapi.ListNames.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return ""
	}
	for _, kind := range []string{"account", "template", "route"} {
		name := *filterFields(&f)[kind]
		isHidden := kind == "route" && r.caller.IsLimited()
		if name != "" && !isHidden && !slices.Contains(names[kind], name) {
			return r.t(kind+".unknown", name)
		}
	}
	return ""
}

func messageURL(m journal.Record) string { return "/messages/" + url.PathEscape(m.ShortRef()) }
