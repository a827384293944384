package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/httpapi/internal/dialect"
	"smppbridge/bridge/internal/earlyrefusal"
	"smppbridge/bridge/refusal"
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
		recordEarly(r, d.Read(r, nil, h.Now()).Account, "method", "this path allows only "+list)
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
		q := d.Read(r, withoutCutField(body), h.Now())
		detail := bad.Message
		if bad.Code == smpp.StatusInvCmdLen && d.Like == "alertmanager" {
			detail += "; set max_alerts to 1 in Alertmanager"
		}
		h.recordBadBody(withLogin(r, &q), bad.Code, detail)
		return Sent{}, bad
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), answerTimeout)
	defer cancel()
	q := d.Read(r, body, h.Now())
	if q.Password == "" && q.Fault != nil && q.Fault.Code == smpp.StatusInvOptParStream { // The login may be in the unreadable part.
		if h.mayUse(q.Account, d) {
			recordEarly(r, q.Account, "dialect", faultDetail(q.Fault).Error())
		}
		return Sent{}, &Error{Code: q.Fault.Code, Message: q.Fault.Message}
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
	content := q.Draft.Text + q.Draft.Params
	switch {
	case !h.mayUse(c.Account, d):
		detail := errors.New("the account's key dialects does not list " + d.Name)
		h.note(c, refusal.OpHTTP, "dialect", detail.Error())
		earlyrefusal.Log(ctx, earlyrefusal.Refusal{Account: c.Account, From: c.From, Reason: "dialect", Detail: detail.Error()})
		return Sent{}, h.refuseMalformed(client, &send, errWrongLogin, malformed{detail, content})
	case q.Fault != nil:
		return Sent{}, h.refuseMalformed(client, &send, &Error{Code: q.Fault.Code, Message: q.Fault.Message}, malformed{faultDetail(q.Fault), content})
	case q.Nothing:
		return Sent{}, nil
	case q.Callback:
		h.note(c, refusal.OpIgnored, "dlr_url", "the client expects callbacks, but the bridge does not call a dlr-url")
	}
	return h.submit(ctx, client, &send, h.Acceptor.SubmitWhole)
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

// note tells the operator of something that the caller's answer does not show.
func (h *handler) note(c Caller, operation, reason, detail string) {
	if h.Tally != nil {
		h.Tally.Add(refusal.Event{Account: c.Account, Operation: operation, Reason: reason, Detail: detail, From: c.From, At: h.Now()})
	}
}
