package tencent

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"smppbridge/bridge/provider/fault"
	"smppbridge/bridge/provider/httpcall"
)

const (
	apiVersion = "2021-01-11"
	pageSize   = 100 // maximum number of entries in a response
)

var requestIDShape = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)

type request struct {
	action  string
	params  map[string]any
	writeBy time.Time // optional deadline for writing the request
}

// A response combines the response fields of all API actions. Error messages are not decoded,
// because they can contain phone numbers and message texts.
type response struct {
	RequestID string `json:"RequestId"`
	Error     *struct{ Code string }

	SendStatusSet             []struct{ Code, SerialNo string }
	PullSmsSendStatusSet      []report
	PullSmsReplyStatusSet     []reply
	SendRecordSet             []sendRecord
	DescribeTemplateStatusSet []catalogEntry
	DescribeSignListStatusSet []catalogEntry
}

// A callError describes a failed API call. It is safe to log.
type callError struct {
	code    string // error code, always a key of the map "rules"
	apiCode string // Tencent's own error code, set only when "rules" lacks that code
	detail  string

	transport *httpcall.Failure // set if there is no whole response
	fault     string            // what a response suggests about the way to the API
	fromAPI   bool              // whether the API itself has returned the error
}

// Denied reports whether the API itself has refused a request. Package liveness uses it.
func (e *callError) Denied() bool {
	internal := rules[e.code].class == classUncertain && e.code != codeOther
	return e.fromAPI && !internal
}

func (e *callError) Error() string {
	if more := e.apiCode + e.detail; more != "" {
		return e.code + ": " + more
	}
	return e.code
}

// call sends one request and never repeats it.
func (c *Client) call(ctx context.Context, r *route, req request) (response, *callError) {
	k, err := r.keyFile.load()
	if err != nil {
		return response{}, &callError{code: codeNoCredentials, detail: err.Error()}
	}
	signed, err := r.signedRequest(req, k, c.now())
	if err != nil {
		return response{}, &callError{code: httpcall.Unsupported}
	}
	got, failure := r.http.Do(ctx, signed, req.writeBy)
	if failure != nil {
		if !failure.NotSent() && ctx.Err() == nil {
			c.closeSuspectConnections(r)
		}
		return response{}, &callError{code: failure.Code, detail: failure.Detail, transport: failure}
	}
	resp, e := decodeResponse(got)
	switch {
	case e == nil:
	case got.Status == http.StatusProxyAuthRequired:
		e.fault = fault.ProxyLogin
	case resp.Error == nil:
		e.fault = fault.ForeignAnswer
		c.closeSuspectConnections(r)
	case resp.Error.Code == "AuthFailure.SignatureFailure":
		e.fault = fault.Signature
	}
	return resp, e
}

// signedRequest builds an HTTP request with a TC3-HMAC-SHA256 signature.
func (r *route) signedRequest(req request, k key, now time.Time) (*http.Request, error) {
	body, err := json.Marshal(req.params)
	if err != nil {
		return nil, err
	}
	out, err := http.NewRequest(http.MethodPost, r.url.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	date, timestamp := now.UTC().Format(time.DateOnly), strconv.FormatInt(now.Unix(), 10)
	scope := date + "/sms/tc3_request"
	canonical := fmt.Appendf(nil, "POST\n/\n\ncontent-type:application/json\nhost:%s\n\ncontent-type;host\n%x", out.Host, sha256.Sum256(body))
	toSign := fmt.Sprintf("TC3-HMAC-SHA256\n%s\n%s\n%x", timestamp, scope, sha256.Sum256(canonical))
	signature := []byte("TC3" + k.secret)
	for _, part := range []string{date, "sms", "tc3_request", toSign} {
		mac := hmac.New(sha256.New, signature)
		mac.Write([]byte(part))
		signature = mac.Sum(nil)
	}
	h := out.Header
	h.Set("Authorization", fmt.Sprintf("TC3-HMAC-SHA256 Credential=%s/%s, SignedHeaders=content-type;host, Signature=%x", k.id, scope, signature))
	h.Set("Content-Type", "application/json")
	h.Set("X-TC-Action", req.action)
	h.Set("X-TC-Version", apiVersion)
	h.Set("X-TC-Region", r.Region)
	h.Set("X-TC-Timestamp", timestamp)
	if k.token != "" {
		h.Set("X-TC-Token", k.token)
	}
	return out, nil
}

// decodeResponse parses an API response. The API uses HTTP status 200 even for errors, so any
// other status probably comes from a proxy. Unless the proxy refused the request, Tencent may
// still have executed it.
func decodeResponse(got httpcall.Response) (response, *callError) {
	if page := httpcall.Page(got.Status); page != nil && !bytes.Contains(got.Body, []byte(`"RequestId"`)) {
		return response{}, &callError{code: page.Code, detail: page.Detail}
	}
	if got.Status != http.StatusOK {
		return response{}, &callError{code: httpcall.BadAnswer, detail: "HTTP status " + strconv.Itoa(got.Status)}
	}
	var body struct{ Response response }
	if json.Unmarshal(got.Body, &body) != nil || body.Response.RequestID == "" {
		return response{}, &callError{code: httpcall.BadAnswer, detail: "the body is not in the API's format"}
	}
	resp := body.Response
	resp.RequestID = requestIDShape.FindString(resp.RequestID)
	if resp.Error != nil {
		e := apiError(resp.Error.Code)
		e.fromAPI = true
		return resp, e
	}
	return resp, nil
}
