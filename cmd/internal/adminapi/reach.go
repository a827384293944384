package adminapi

import (
	"net/http"
	"reflect"
	"strings"
)

// A Reach says how an operation is kept to the accounts of a limited user.
type Reach int

// These are the values of Spec.Limited.
const (
	Closed         Reach = iota // a limited user gets 403
	NoAccount                   // the operation concerns no account
	AccountInPath               // the wildcard {id} must be one of the user's accounts
	AccountInQuery              // the parameter "account" must be one of them
	AccountInBody               // the field "account" must be one of them
	// Filtered operations leave other accounts out of their work and their answer. The parameter or
	// field "account" is optional.
	Filtered
)

var reachNames = []string{"closed", "open", "path", "query", "body", "filtered"}

func (r Reach) String() string { return reachNames[r] }

// AccountOf returns the account that a request names, or "". The argument "in" is the decoded body.
func (s *Spec) AccountOf(r *http.Request, in any) string {
	switch {
	case s.Limited == AccountInPath:
		return NameIn(r.PathValue("id"))
	case s.Limited == AccountInQuery, s.Limited == Filtered && s.In == nil:
		return r.URL.Query().Get("account")
	case s.Limited == AccountInBody, s.Limited == Filtered:
		return accountField(reflect.ValueOf(in))
	}
	return ""
}

func accountField(body reflect.Value) string {
	for _, f := range reflect.VisibleFields(body.Type()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name == "account" {
			return body.FieldByIndex(f.Index).String()
		}
	}
	return ""
}
