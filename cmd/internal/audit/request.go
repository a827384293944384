package audit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"smppbridge/bridge/provider"
)

const (
	maxBody  = 32 << 20 // maximum size of a request body in the admin API, in bytes
	maxField = 500      // maximum bytes per field, so that a whole entry fits in store.MaxAuditEntry
)

// A requestBody lists the request fields that are allowed in an audit entry. Other fields are
// never recorded. It is a struct and not a map, because the HTTP handlers also decode into
// structs. So the audit log and the handler see the same values, even if a JSON key is repeated
// or in upper case.
type requestBody struct {
	By, Reason string

	Kind, Name, Mode, Role, Node, Addr, Level, First            string
	Account, Template, Route, Class, Sign, State, Err, Code, ID string
	Since, Before, Phone, Number                                string
	Add, Remove                                                 []string
	Version, Base, Seconds                                      json.Number
	Unmasked, Force, Token, Password                            bool

	SystemID        string `json:"system_id"`
	SamePhone       string `json:"same_phone"`
	Slower, Receipt string
	DryRun          bool `json:"dry_run"`
	EndWaiting      bool `json:"end_waiting"`
}

// peek decodes a request's body, and leaves it readable for the handler.
func peek(r *http.Request) (b requestBody, err error) {
	var read bytes.Buffer
	err = json.NewDecoder(io.TeeReader(io.LimitReader(r.Body, maxBody), &read)).Decode(&b)
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(&read, r.Body), r.Body}
	return b, err
}

// target describes the object of a request, for example "kind=account name=shop".
func target(pattern string, u *url.URL, b *requestBody) string {
	var pairs []string
	add := func(key string, value any) {
		if value != false && fmt.Sprint(value) != "" {
			pairs = append(pairs, key+"="+maskField(key, fmt.Sprint(value)))
		}
	}
	path := strings.Split(u.EscapedPath(), "/")
	for i, part := range strings.Split(pattern, "/") {
		if strings.HasPrefix(part, "{") && i < len(path) {
			value, _ := url.PathUnescape(path[i]) // cannot fail, because EscapedPath returns valid escapes
			add(strings.Trim(part, "{}."), value)
		}
	}
	for _, f := range []struct {
		key   string
		value any
	}{
		{"kind", b.Kind}, {"name", b.Name}, {"mode", b.Mode}, {"role", b.Role}, {"token", b.Token}, {"password", b.Password},
		{"node", b.Node}, {"addr", b.Addr}, {"force", b.Force}, {"level", b.Level}, {"seconds", b.Seconds},
		{"version", b.Version}, {"base", b.Base}, {"first", b.First}, {"end_waiting", b.EndWaiting},
		{"account", b.Account}, {"system_id", b.SystemID}, {"template", b.Template}, {"route", b.Route},
		{"class", b.Class}, {"sign", b.Sign}, {"state", b.State}, {"err", b.Err}, {"code", b.Code}, {"id", b.ID},
		{"same_phone", b.SamePhone}, {"slower", b.Slower}, {"receipt", b.Receipt},
		{"since", b.Since}, {"before", b.Before}, {"phone", phones(b.Phone)}, {"number", phones(b.Number)},
		{"add", phones(b.Add...)}, {"remove", phones(b.Remove...)}, {"unmasked", b.Unmasked},
	} {
		add(f.key, f.value)
	}
	query := u.Query()
	for _, key := range []string{"account", "day", "file", "full", "all"} {
		add(key, query.Get(key))
	}
	return strings.Join(pairs, " ")
}

// numericMessageID matches a message_id of ten digits, optionally followed by a dot and the
// internal message number. The leading zero distinguishes such an id from an international
// phone number.
var numericMessageID = regexp.MustCompile(`^0\d{9}(\.\d{1,10})?$`)

// maskField is like maskNumbers, but does not mask a message_id in the fields "id" and
// "same_phone".
func maskField(key, value string) string {
	if (key == "id" || key == "same_phone") && numericMessageID.MatchString(value) {
		return value
	}
	return maskNumbers(value)
}

// phones formats a list of phone numbers. It returns the first number, masked, followed by the
// count of the others, such as "(+2)".
func phones(list ...string) string {
	switch {
	case len(list) > 1:
		return fmt.Sprintf("%s(+%d)", provider.MaskNumber(list[0]), len(list)-1)
	case len(list) == 0 || list[0] == "":
		return ""
	}
	return provider.MaskNumber(list[0])
}

// digitRuns finds possible phone numbers. Its last alternative captures ten or more digits,
// with optional separators. The other alternatives match template codes, dates and the
// timestamps in trace file names. They capture nothing, so maskNumbers leaves their matches
// unchanged.
var digitRuns = regexp.MustCompile(`SMS_\d+|\b20\d\d-\d\d-\d\d|\b20\d{6}-\d{6}\b|(\p{Nd}(?:[ ()-]{0,2}\p{Nd}){9,})`)

// maskNumbers masks the phone numbers in text that an operator typed.
func maskNumbers(s string) string {
	return digitRuns.ReplaceAllStringFunc(s, func(run string) string {
		if digitRuns.FindStringSubmatch(run)[1] == "" {
			return run
		}
		digits := []rune(run)
		return string(digits[:3]) + "****" + string(digits[len(digits)-4:])
	})
}

func shorten(s string) string {
	if len(s) <= maxField {
		return s
	}
	return strings.ToValidUTF8(s[:maxField], "") + "…"
}
