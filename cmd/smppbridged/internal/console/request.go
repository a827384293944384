package console

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/admin/access"
)

// Pages refresh themselves at one of these intervals. The same values limit the age of cached
// query results.
const (
	statusInterval = 10 * time.Second
	everyMinute    = time.Minute
)

const sharedQueryWithin = 30 * time.Second

// A request is one user's request for a page. Its form is already parsed.
type request struct {
	*http.Request
	words   *wording.Language
	console *Console
	w       http.ResponseWriter
	caller  access.Caller
	now     time.Time // time of the request, in UTC+8

	isAdmitted bool  // the user may open the page, and its form has been read
	replayed   *post // nil unless the request shows the response to an earlier form again
	result     changeResult
}

// t translates a key into the language of the user.
func (r *request) t(key string, args ...any) string { return r.words.Text(key, args...) }

// canOperate reports whether the user is allowed to make changes.
func (r *request) canOperate() bool { return r.caller.Role >= adminapi.Operate }

// Exchange implements [adminapi.Asker]: it calls the admin API as the user. Use [statusOf] to
// get the HTTP status from a returned error.
func (r *request) Exchange(ctx context.Context, op *adminapi.Spec, path string, body any) ([]byte, error) {
	encoded, err := encodeBody(body)
	if err != nil {
		return nil, err
	}
	call := func() ([]byte, error) { return r.exchange(ctx, op.Method(), path, bytes.NewReader(encoded)) }
	if isChange(op, encoded) {
		return r.change(op, call)
	}
	return call()
}

// A changing request is for calls that modify something. It clears the query cache, so that the
// next page shows the effect.
type changing struct{ *request }

// Exchange implements [adminapi.Asker].
func (r changing) Exchange(ctx context.Context, op *adminapi.Spec, path string, body any) ([]byte, error) {
	defer r.console.cache.clear()
	return r.request.Exchange(ctx, op, path, body)
}

// A shared request caches its results for up to maxAge. All users with the same rights and language share them.
// Callers should round any timestamps in the query, so that later queries hit the cache. Do not
// share audited queries, because a cache hit writes no audit entry.
type shared struct {
	*request
	maxAge time.Duration
}

// Exchange implements [adminapi.Asker].
func (r shared) Exchange(ctx context.Context, op *adminapi.Spec, path string, body any) ([]byte, error) {
	encoded, err := encodeBody(body)
	if err != nil {
		return nil, err
	}
	key := r.cacheKey(path, string(encoded), r.maxAge)
	return r.console.cache.get(key, r.now, func() ([]byte, error) {
		// Other viewers wait for this result, so the query continues if this viewer disconnects.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sharedQueryWithin)
		defer cancel()
		return r.exchange(ctx, op.Method(), path, bytes.NewReader(encoded))
	})
}

// exchange returns the raw response of the admin API.
func (r *request) exchange(ctx context.Context, method, path string, body io.Reader) ([]byte, error) {
	ctx = wording.NewContext(access.WithCaller(ctx, r.caller), r.words)
	in, err := http.NewRequestWithContext(ctx, method, path, body)
	if err != nil {
		return nil, r.refuse(http.StatusBadRequest, "error.form")
	}
	in.Header, in.Host, in.RemoteAddr, in.TLS = r.Header.Clone(), r.Host, r.RemoteAddr, r.TLS
	in.Header.Set("Content-Type", "application/json")
	out := &apiResponse{header: http.Header{}, status: http.StatusOK}
	r.console.cfg.API.ServeHTTP(out, in)
	for _, cookie := range out.header.Values("Set-Cookie") {
		r.w.Header().Add("Set-Cookie", cookie)
	}
	if out.status >= http.StatusMultipleChoices {
		return nil, r.apiRefusal(max(out.status, http.StatusBadRequest), out.Bytes())
	}
	return out.Bytes(), nil
}

func (r *request) apiRefusal(status int, body []byte) error {
	// Some error bodies are not JSON, such as the 404 of http.ServeMux. For those, the error
	// text is the name of the HTTP status.
	reason := adminapi.Reason{Error: http.StatusText(status)}
	_ = json.Unmarshal(body, &reason)
	return &statusError{status, r.words.APIError(status, reason), body}
}

func encodeBody(body any) ([]byte, error) {
	if body == nil {
		return nil, nil
	}
	encoded, err := json.Marshal(body)
	if err != nil {
		return nil, fmt.Errorf("encode a request to the admin API: %w", err)
	}
	return encoded, nil
}

// An apiResponse is an http.ResponseWriter that keeps the response in memory.
type apiResponse struct {
	bytes.Buffer
	header http.Header
	status int
}

func (a *apiResponse) Header() http.Header    { return a.header }
func (a *apiResponse) WriteHeader(status int) { a.status = status }
