package aliyun

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"smppbridge/bridge/provider"
)

// A FilingError is the error of a call to Alibaba Cloud's approval API. Such calls submit
// templates and SMS signatures (sender names) for approval, or query the result. If a
// permission is missing, the error wraps provider.ErrCatalogDenied.
type FilingError struct {
	Code string
	// Message is the API's explanation of the error. It can quote the request, so the Error
	// method omits it.
	Message string
	// Uncertain is true if the API may have executed the call.
	Uncertain bool

	cause error
}

// Error returns a text that is safe to log.
func (e *FilingError) Error() string { return e.cause.Error() }

// Unwrap returns the cause.
func (e *FilingError) Unwrap() error { return e.cause }

func filingError(action string, f failure, message string) *FilingError {
	f.code = cmp.Or(cleanID(f.code), codeOther)
	cause := &callError{action: action, code: f.code, status: f.status, detail: f.detail, said: f.answeredCode()}
	e := &FilingError{Code: f.code, Message: message, cause: cause}
	e.cause = denied(e.cause)
	e.Uncertain = f.status >= 500 || slices.Contains([]string{codeTimeout, codeConnectionLost, codeRedirected,
		codeBadAnswer, codeOther, "isp.SYSTEM_ERROR", "isv.SYSTEM_ERROR", "InternalError", "UnknownError",
		"ServiceUnavailable", "SignatureNonceUsed"}, f.code)
	return e
}

// callJSON makes one call and decodes the answer into out. It omits empty parameters. Every error
// is a *FilingError.
func (c *Client) callJSON(ctx context.Context, routeName, action string, params map[string]string, out any) error {
	r := c.route(routeName)
	if r == nil {
		return filingError(action, failure{code: codeNoRoute}, "")
	}
	if ctx.Err() != nil {
		return filingError(action, failure{code: codeCanceled}, "")
	}
	keys, err := r.keys()
	if err != nil {
		return filingError(action, failure{code: codeNoCredentials, detail: err.Error()}, "")
	}
	maps.DeleteFunc(params, func(_, value string) bool { return value == "" })
	if strings.HasPrefix(action, "Create") || strings.HasPrefix(action, "Update") {
		// An API call that changes data is never interrupted, because its outcome would be
		// unknown.
		ctx = context.WithoutCancel(ctx)
	}
	got := r.call(ctx, keys, untyped(apiVersion, action, params))
	switch {
	// HTTP errors come from Alibaba Cloud's API gateway. Their Message is omitted, because it
	// can quote the credentials.
	case got.Status != http.StatusOK:
		return filingError(action, got.failure, "")
	case got.code != codeOK:
		return filingError(action, got.failure, got.text("Message"))
	case json.Unmarshal(got.Body, out) != nil:
		return filingError(action, failure{code: codeBadAnswer}, "")
	}
	return nil
}

// auditState parses a TemplateStatus or a SignStatus.
func (s scalar) auditState() provider.AuditState {
	states := map[scalar]provider.AuditState{
		"0": provider.AuditPending, "1": provider.AuditPassed, "2": provider.AuditRejected, "10": provider.AuditWithdrawn,
	}
	return cmp.Or(states[s], provider.AuditOther)
}
