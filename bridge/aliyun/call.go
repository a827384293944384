package aliyun

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/alibabacloud-go/tea/tea"

	"smppbridge/bridge/aliyun/acs"
)

// apiVersion is the version of Dysmsapi.
const apiVersion = "2017-05-25"

// call signs and sends one request. Every call of Dysmsapi uses this method.
func (r *route) call(ctx context.Context, keys Keys, q request) reply {
	response, f := r.http.Do(ctx, r.sign(keys, q), q.writeBy)
	if f != nil {
		return reply{failure: failure{code: f.Code, detail: f.Detail}, Response: response}
	}
	got := r.classify(response)
	if refreshes(got.code) {
		r.refreshKeys()
	}
	return got
}

func (r *route) sign(keys Keys, q request) *http.Request {
	call := acs.Call{
		Endpoint: r.url, Action: q.action, Version: apiVersion, Query: q.query, Form: q.form,
		Time: r.signingTime(), Nonce: acs.NewNonce(),
	}
	if r.RPCV1 {
		return call.SignV1(keys.signingKey())
	}
	return call.SignV3(keys.signingKey())
}

// signingTime returns the machine's time, or the API's time if the machine's clock is wrong.
func (r *route) signingTime() time.Time {
	if r.corrected != nil {
		if now := r.corrected(); !now.IsZero() {
			return now
		}
	}
	return time.Now()
}

// query makes one read-only call and decodes the answer into body, which points to a response
// type of the SDK. Queries do not wait for a free worker. The errors are safe to log.
func (r *route) query(ctx context.Context, action string, params acs.Params, body any) error {
	keys, err := r.keys()
	if err != nil {
		return &callError{action: action, code: codeNoCredentials, detail: err.Error()}
	}
	got := r.call(ctx, keys, request{action: action, query: params})
	switch {
	case got.code == codeOK:
		return convertFields(action, got.fields, body)
	case errors.Is(ctx.Err(), context.Canceled):
		return ctx.Err()
	}
	return &callError{action, builtin.lookup(got.code, got.status).code, got.status, got.detail}
}

// convertFields fills body with the SDK's decoder, which converts between strings and numbers.
// The decoder's errors and panics are replaced, because they may quote the answer.
func convertFields(action string, fields map[string]any, body any) (err error) {
	defer func() {
		if recover() != nil {
			err = &callError{action: action, code: codePanic}
		}
	}()
	if tea.Convert(fields, body) != nil {
		return &callError{action: action, code: codeBadAnswer}
	}
	return nil
}
