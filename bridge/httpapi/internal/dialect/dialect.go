// Package dialect translates for HTTP callers that were written for another gateway. It reads
// their request, and words the answer that they expect. Package httpapi does all that lies
// between: authentication, limits and the submit.
//
//	dialect.go  turns fields into a message
//	builtin.go  has the rules of Kannel, Jasmin and Alertmanager
//	form.go     holds the fields, and converts them to UTF-8
//	answer.go   writes the answer
//
// A query holds a password, a number and a text. So no error of this package quotes a request.
package dialect

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/httpapi/internal/field"
	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A Dialect is a dialect of the policy, completed by the built-in rules that it names.
type Dialect struct {
	configs.Dialect
	Methods []string // the HTTP methods that send

	separators string // characters between two numbers
	firstWins  bool   // the first value of a repeated field counts
	// prepare changes the fields before they are read. It may be nil.
	prepare func(f *form, r *http.Request, body []byte)
	// content reads the text and all fields that only this gateway has.
	content func(d *Dialect, f *form, q *Request, now time.Time)
	// statuses replaces HTTP statuses of the HTTP API.
	statuses map[int]int
	// wrongLogin replaces the body for a wrong account or password, unless it is empty.
	wrongLogin string
}

// Find returns the dialect that serves a path, or nil.
func Find(list []configs.Dialect, path string) *Dialect {
	i := slices.IndexFunc(list, func(d configs.Dialect) bool { return d.Path == path })
	if i < 0 {
		return nil
	}
	d := builtin(list[i].Like)
	fields, answer := d.Fields, d.Answer
	d.Dialect = list[i]
	f, a := &d.Fields, &d.Answer
	f.Account, f.Password = cmp.Or(f.Account, fields.Account), cmp.Or(f.Password, fields.Password)
	f.Phone, f.Content = cmp.Or(f.Phone, fields.Phone), cmp.Or(f.Content, fields.Content)
	if a.Refused != "" {
		d.wrongLogin = ""
	}
	a.OK, a.Refused = cmp.Or(a.OK, answer.OK), cmp.Or(a.Refused, answer.Refused)
	return d
}

// A Request is a caller's request in the terms of the bridge.
type Request struct {
	Account, Password string
	Phones            []string
	Draft             policy.Draft
	Callback          bool // the caller expects a call of its dlr-url
	Nothing           bool // the request is valid, but asks for no SMS
	HidesAlerts       bool // with Nothing: the caller has left out alerts, which may be firing
	// Fault says why the request is refused, or is nil. The other fields are filled as far as
	// possible, so that the refusal can be recorded for its account and numbers.
	Fault *Fault
}

// A Fault is the reason why a request is malformed.
type Fault struct {
	Code    smpp.Status
	Message string
}

// Read translates a request.
func (d *Dialect) Read(r *http.Request, body []byte, now time.Time) (q Request) {
	f := d.newForm(r)
	if d.prepare != nil {
		d.prepare(f, r, body)
	} else {
		f.addBody(body)
	}
	q.Account, q.Password = d.Account, f.literal(d.Fields.Password)
	if q.Account == "" {
		q.Account = f.literal(d.Fields.Account)
	}
	prefersBasic := q.Password == "" || f.values[d.Fields.Password].sent.AfterDamage
	if account, password, ok := r.BasicAuth(); ok && prefersBasic {
		q.Account, q.Password = cmp.Or(d.Account, account), password
	}
	q.Phones = d.phones(f)
	d.content(d, f, &q, now)
	if d.URLEncoded {
		q.Draft.Text = f.urlDecode(d.Fields.Content, q.Draft.Text)
	}
	if q.Draft.Text == "" && !q.Nothing {
		f.refuse(smpp.StatusInvDftMsgID, d.Fields.Content, "a text is required")
	}
	if d.Fields.Ref != "" {
		q.Draft.Ref = validRef(f.literal(d.Fields.Ref))
	}
	for _, name := range d.Empty {
		if strings.TrimSpace(f.get(name).octets) != "" {
			f.refuse(smpp.StatusInvOptParamVal, name, "is not supported, and must be empty")
		}
	}
	q.Fault = f.fault
	return q
}

func (d *Dialect) phones(f *form) (phones []string) {
	name := d.Fields.Phone
	v := f.get(name)
	if v.sent.Format != field.Multipart {
		v.octets = v.sent.PhoneList()
	}
	for phone := range v.sent.SplitPhones(f.toUTF8(name, v, f.decode), d.separators) {
		if len(phones) == field.MaxPhones {
			break
		}
		phones = append(phones, phone)
	}
	if len(phones) > accept.MaxDrafts {
		f.refuse(smpp.StatusInvNumDests, name, "a list must have 1 to 200 numbers")
	}
	if field.HasExtensions(strings.Join(phones, ",")) {
		f.refuse(smpp.StatusInvDstAdr, name, field.NoExtensions)
	}
	if phones == nil {
		f.refuse(smpp.StatusInvDstAdr, name, "a number is required")
	}
	return phones
}

// validRef replaces a name that the HTTP API would refuse by its hash, because the caller cannot
// choose another one.
func validRef(name string) string {
	if name == "" || ref.Valid(name) {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:])
}
