package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/httpapi/earlyrefusal"
	"smppbridge/bridge/httpapi/internal/dialect"
	"smppbridge/bridge/httpapi/internal/field"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/smpp"
)

// serveDialect answers a request if a dialect of the policy has its path, and reports whether it
// did.
func (h *handler) serveDialect(w http.ResponseWriter, r *http.Request) bool {
	doc := h.Policy.Load().Doc
	if doc == nil {
		return false
	}
	d := dialect.Find(doc.Dialects, r.URL.Path)
	if d == nil {
		return false
	}
	w.Header().Set("Cache-Control", "no-store")
	if !slices.Contains(d.Methods, r.Method) {
		list := strings.Join(d.Methods, ", ")
		body, _ := readBody(w, r) // Even its beginning may name the account.
		h.recordMethod(r, d.Read(r, body, h.Now()).Account, list)
		w.Header().Set("Allow", list)
		w.WriteHeader(http.StatusMethodNotAllowed)
		return true
	}
	sent, err := h.sendDialect(w, r, d)
	if err != nil {
		e, status := prepareError(w, err)
		d.Write(w, dialect.Outcome{Status: status, Code: e.Code, Message: e.Message})
		return true
	}
	d.Write(w, dialect.Outcome{Status: http.StatusOK, Message: "accepted", ID: sent.ID, Count: sent.Accepted})
	return true
}

func (h *handler) sendDialect(w http.ResponseWriter, r *http.Request, d *dialect.Dialect) (Sent, error) {
	body, bad := readBody(w, r)
	if bad != nil {
		q := d.Read(r, field.WithoutCutField(body), h.Now())
		detail := bad.Message
		if bad.Code == smpp.StatusInvCmdLen && d.Like == "alertmanager" {
			detail += "; set max_alerts to 1 in Alertmanager"
		}
		phones := d.Read(r, field.WithCutField(body), h.Now()).Phones
		h.recordBadBody(withLogin(r, &q), phones, bad.Code, detail)
		return Sent{}, bad
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), answerTimeout)
	defer cancel()
	q := d.Read(r, body, h.Now())
	unreadable := q.Fault != nil && q.Fault.Code == smpp.StatusInvOptParStream
	hasLogin := q.Account != "" && q.Password != ""
	if unreadable && !hasLogin { // The login may be in the unreadable part, so it must not count as failed.
		h.recordEarly(r, q.Account, "dialect", faultDetail(q.Fault).Error())
		return Sent{}, &Error{Code: q.Fault.Code, Message: q.Fault.Message}
	}
	anonymous := q.Account == "" && q.Password == ""
	hasFields := len(body) > 0 || r.URL.RawQuery != ""
	if anonymous && hasFields && !mayAwaitChallenge(r, d, &q) {
		h.recordEarly(r, "", "no_credentials", "the request has no login in the fields of the dialect "+d.Name)
	}
	c, err := h.Authenticate(withLogin(r, &q), body)
	if err != nil {
		return Sent{}, err
	}
	if c.Done != nil {
		defer c.Done()
	}
	client := accept.Client{Account: c.Account, From: c.From, Traceparent: r.Header.Get("Traceparent")}
	send := request{phones: q.Phones, draft: q.Draft}
	send.identify(c, r)
	content := cmp.Or(q.Draft.Text+q.Draft.Params, string(body))
	switch {
	case !h.mayUse(c.Account, d):
		detail := errors.New("the account's key dialects does not list " + d.Name)
		h.Refusals.Record(ctx, earlyrefusal.Refusal{Account: c.Account, From: c.From, Reason: "dialect", Detail: detail.Error()})
		return Sent{}, h.refuseMalformed(client, &send, errWrongLogin, malformed{detail, content})
	case q.Fault != nil:
		return Sent{}, h.refuseMalformed(client, &send, &Error{Code: q.Fault.Code, Message: q.Fault.Message}, malformed{faultDetail(q.Fault), content})
	case q.HidesAlerts: // After a refusal, Alertmanager would repeat the resolved alert for ever.
		h.noteIgnored(c, "truncated_alerts", "a resolved alert may have displaced a new one; set send_resolved to false in Alertmanager")
		return Sent{}, nil
	case q.Nothing:
		return Sent{}, nil
	case q.Callback:
		h.noteIgnored(c, "dlr_url", "the client expects callbacks, but the bridge does not call a dlr-url")
	}
	return h.submit(ctx, client, &send, h.Acceptor.SubmitWhole)
}

// mayAwaitChallenge reports whether a request without a login can succeed when its caller repeats
// it with Basic authentication, as many do only after a 401.
func mayAwaitChallenge(r *http.Request, d *dialect.Dialect, q *dialect.Request) bool {
	challenges := d.Status(http.StatusUnauthorized) == http.StatusUnauthorized
	return challenges && len(q.Phones) > 0 && r.Header.Get("Authorization") == ""
}

// withLogin returns a copy of r that has the dialect's login as Basic authentication.
func withLogin(r *http.Request, q *dialect.Request) *http.Request {
	login := r.Clone(r.Context())
	login.SetBasicAuth(q.Account, q.Password)
	for _, name := range [...]string{"Webhook-Id", "Webhook-Timestamp", "Webhook-Signature"} {
		login.Header.Del(name) // A dialect has no signed requests.
	}
	return login
}

// mayUse reports whether an account lists the dialect.
func (h *handler) mayUse(account string, d *dialect.Dialect) bool {
	a := h.Policy.Load().Accounts[account]
	return a != nil && slices.Contains(a.Dialects, d.Name)
}

// faultDetail describes a fault for the operator, because many callers show no answer. A dialect's
// fault never quotes the request.
func faultDetail(f *dialect.Fault) error { return errors.New("field " + f.Message) }

// errWrongLogin equals the answer to a wrong password, so it does not confirm a guessed one.
var errWrongLogin = &Error{Code: smpp.StatusInvPaswd, Message: "the account, password or signature is wrong"}

// noteIgnored tells the operator of something that the caller's answer does not show.
func (h *handler) noteIgnored(c Caller, reason, detail string) {
	if h.Tally != nil {
		h.Tally.Add(refusal.Event{Account: c.Account, Operation: refusal.OpIgnored, Reason: reason, Detail: detail, From: c.From, At: h.Now()})
	}
}
