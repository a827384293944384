package aliyun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"

	"smppbridge/bridge/provider/fault"
	"smppbridge/bridge/provider/httpcall"
)

// apiVersion is the version of Dysmsapi, Alibaba Cloud's SMS API.
const apiVersion = "2017-05-25"

// The call method signs and sends one request. All Dysmsapi requests go through this method.
func (r *route) call(ctx context.Context, keys Keys, q request) reply {
	response, f := r.exchange(ctx, keys, q)
	if f != nil {
		if !f.NotSent() && ctx.Err() == nil {
			r.closeSuspectConnections()
		}
		return reply{failure: failure{code: f.Code, detail: f.Detail}, Response: response, transport: f}
	}
	got := r.classify(response)
	if got.fault() == fault.ForeignAnswer {
		r.closeSuspectConnections()
	}
	if refreshes(got.code) {
		r.refreshKeys()
	}
	return got
}

// fault names what a response suggests about the way to the API, or returns "".
func (p reply) fault() string {
	switch {
	case p.Status == http.StatusProxyAuthRequired:
		return fault.ProxyLogin
	case p.code == codeBadAnswer || p.code == httpcall.Blocked || p.code == httpcall.ProxyLimit:
		return fault.ForeignAnswer
	case p.code == "SignatureDoesNotMatch" || p.code == "IncompleteSignature":
		return fault.Signature
	}
	return ""
}

func (r *route) exchange(ctx context.Context, keys Keys, q request) (httpcall.Response, *httpcall.Failure) {
	signed, err := q.sign(r.url, keys, r.signingTime())
	if err != nil {
		return httpcall.Response{}, &httpcall.Failure{Code: codeNoCredentials, Detail: err.Error()}
	}
	return r.http.Do(ctx, signed, q.writeBy)
}

// signingTime returns the timestamp for a request. It normally uses the local clock. If that
// clock is known to be wrong, signingTime uses the API server's time.
func (r *route) signingTime() time.Time { return correctedOr(r.corrected, time.Now) }

// query makes one read-only API call. Queries do not count towards the concurrency limit
// Route.Workers. The returned error contains no private data, so it is safe to log.
func (r *route) query(ctx context.Context, q request) (reply, error) {
	keys, err := r.keys()
	if err != nil {
		return reply{}, &callError{action: q.action, code: codeNoCredentials, detail: err.Error()}
	}
	got := r.call(ctx, keys, q)
	switch {
	case got.code == codeOK:
		return got, nil
	case errors.Is(ctx.Err(), context.Canceled):
		return reply{}, ctx.Err()
	}
	code := builtin.lookup(got.code, got.status).code
	if r.site != nil {
		code = cmp.Or(r.site.Equivalent(got.code), code)
	}
	denied := got.fromAPI() && builtin.lookup(code, got.status).class != classUncertain
	return reply{}, &callError{action: q.action, code: code, status: got.status, detail: got.detail, said: got.answeredCode(), denied: denied}
}

// queryInto makes a query, and decodes the response into body.
func (r *route) queryInto(ctx context.Context, q request, body any) (reply, error) {
	got, err := r.query(ctx, q)
	if err == nil && json.Unmarshal(got.Body, body) != nil {
		err = &callError{action: q.action, code: codeBadAnswer}
	}
	return got, err
}

// A count is a whole number, with or without quotes.
type count int64

// UnmarshalJSON implements json.Unmarshaler.
func (c *count) UnmarshalJSON(b []byte) error {
	return json.Unmarshal([]byte(cmp.Or(strings.Trim(string(b), `"`), "0")), (*int64)(c))
}
