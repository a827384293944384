package aliyunsim

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// maxBody limits the size of a request body. A call with 100 recipients is much smaller.
const maxBody = 1 << 20

// A param is one decoded parameter.
type param struct{ name, value string }

// A call is a decoded API request.
type call struct {
	r      *http.Request
	id     string // RequestId for the response
	action string
	v1     bool    // whether the request has an RPC v1 signature
	query  []param // URL parameters, sorted by name
	params []param // URL and form parameters, sorted by name
	body   []byte

	account *account
	queue   *mnsQueue // the requested message queue, or nil
}

var errBadEncoding = errors.New("parameters are not well encoded")

func (s *Server) readCall(r *http.Request) (*call, error) {
	c := &call{r: r, id: s.ids.request()}
	var err error
	if c.query, err = appendParams(make([]param, 0, 24), r.URL.RawQuery); err != nil {
		return c, err
	}
	if r.ContentLength != 0 {
		if c.body, err = io.ReadAll(io.LimitReader(r.Body, maxBody+1)); err != nil {
			return c, err
		}
		if len(c.body) > maxBody {
			return c, errBadEncoding
		}
	}
	c.params = c.query
	if len(c.body) > 0 && isForm(r.Header) {
		if c.params, err = appendParams(slices.Clone(c.query), string(c.body)); err != nil {
			return c, err
		}
	}
	c.v1 = r.Header.Get("Authorization") == "" && c.get("Signature") != ""
	c.action = r.Header.Get("X-Acs-Action")
	if c.v1 || c.action == "" {
		c.action = c.get("Action")
	}
	return c, nil
}

func isForm(h http.Header) bool {
	return strings.HasPrefix(strings.ToLower(h.Get("Content-Type")), "application/x-www-form-urlencoded")
}

// appendParams parses URL-encoded parameters and appends them to the list. It sorts the list by
// name and then by value, because request signatures are computed in that order.
func appendParams(list []param, raw string) ([]param, error) {
	for raw != "" {
		var pair string
		pair, raw, _ = strings.Cut(raw, "&")
		if pair == "" {
			continue
		}
		name, value, _ := strings.Cut(pair, "=")
		name, err := url.QueryUnescape(name)
		if err != nil {
			return list, errBadEncoding
		}
		if value, err = url.QueryUnescape(value); err != nil {
			return list, errBadEncoding
		}
		list = append(list, param{name, value})
	}
	slices.SortFunc(list, func(a, b param) int {
		if n := strings.Compare(a.name, b.name); n != 0 {
			return n
		}
		return strings.Compare(a.value, b.value)
	})
	return list, nil
}

// get returns the value of the named parameter, or "" if it is missing.
func (c *call) get(name string) string {
	for i := range c.params {
		if c.params[i].name == name {
			return c.params[i].value
		}
	}
	return ""
}

// hasPhone reports whether any phone number in c ends in suffix.
func (c *call) hasPhone(suffix string) bool {
	if suffix == "" {
		return true
	}
	numbers := strings.Split(c.get("PhoneNumbers"), ",")
	if text := c.get("PhoneNumberJson"); text != "" {
		_ = json.Unmarshal([]byte(text), &numbers) // Invalid JSON is rejected later.
	}
	numbers = append(numbers, c.get("PhoneNumber"), c.get("To"))
	return slices.ContainsFunc(numbers, func(n string) bool { return strings.HasSuffix(n, suffix) })
}
