package aliyun

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"smppbridge/bridge/aliyun/acs"
	"smppbridge/bridge/aliyun/sdkcodec"
	"smppbridge/bridge/internal/fault"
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
	if !r.SDK {
		return r.http.Do(ctx, r.sign(keys, q), q.writeBy)
	}
	signed := r.signWithSDK(keys, q)
	if signed == nil {
		return httpcall.Response{}, &httpcall.Failure{Code: codeNoCredentials, Detail: "the SDK made no request"}
	}
	return r.http.Do(ctx, signed, q.writeBy)
}

func (r *route) sign(keys Keys, q request) *http.Request {
	call := acs.Call{
		Endpoint: r.url, Action: q.action, Version: apiVersion, Query: q.query, Form: q.form,
		Time: r.signingTime(), Nonce: acs.NewNonce(),
	}
	if r.site != nil {
		call.Version = r.site.Version
	}
	if r.RPCV1 {
		return call.SignV1(keys.signingKey())
	}
	return call.SignV3(keys.signingKey())
}

// signingTime returns the timestamp for a request. It normally uses the local clock. If that
// clock is known to be wrong, signingTime uses the API server's time.
func (r *route) signingTime() time.Time { return correctedOr(r.corrected, time.Now) }

// query makes one read-only API call. Queries do not count towards the concurrency limit
// Route.Workers. The returned error contains no private data, so it is safe to log.
func (r *route) query(ctx context.Context, action string, params acs.Params) (reply, error) {
	keys, err := r.keys()
	if err != nil {
		return reply{}, &callError{action: action, code: codeNoCredentials, detail: err.Error()}
	}
	got := r.call(ctx, keys, request{action: action, query: params})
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
	return reply{}, &callError{action: action, code: code, status: got.status, detail: got.detail, said: got.answeredCode(), denied: denied}
}

// queryBody makes a query and decodes the response into T, a response type of Alibaba Cloud's
// SDK.
func queryBody[T any](ctx context.Context, r *route, action string, params acs.Params, decode func(*sdkcodec.Object) T) (body T, err error) {
	got, err := r.query(ctx, action, params)
	if err != nil {
		return body, err
	}
	return decodeReply(got, action, decode)
}

func decodeReply[T any](got reply, action string, decode func(*sdkcodec.Object) T) (body T, err error) {
	object := sdkcodec.Object{Fields: got.fields}
	if body = decode(&object); object.Invalid {
		err = &callError{action: action, code: codeBadAnswer}
	}
	return body, err
}
