package aliyun

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"smppbridge/bridge/provider/httpcall"
	"smppbridge/bridge/provider/internal/elements"
)

// maxKeysAnswer is the maximum size of a response with credentials. Real responses are smaller
// than 2 KiB.
const maxKeysAnswer = 64 << 10

// newServiceClient returns an HTTP client for credentials and queues. The context of each request
// limits its time. The client follows no redirects, because they could leak an AccessKey.
// The optional dial makes the connections.
func newServiceClient(proxy *url.URL, dial dialFunc) *http.Client {
	return &http.Client{
		Transport:     httpcall.New(httpcall.Config{Proxy: proxy, Dial: dial, Timeout: time.Hour}),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// A refusal is an error response from an Alibaba Cloud service. The service's error message is
// not kept, because it may quote the signed request.
type refusal struct {
	status int
	// code is the service's error code. It is left empty if the value is unsafe to log.
	code string
}

// Error returns a text that is safe to log.
func (r *refusal) Error() string {
	s := fmt.Sprintf("refused with HTTP %d", r.status)
	if r.code != "" {
		s += " " + r.code
	}
	return s
}

// codeShape matches the error codes that are safe to log.
var codeShape = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]{0,63}$`)

// exchange sends a request and returns the response body. For a status other than 200, the
// error is a *refusal with the service's error code. Errors never contain the URL or other
// parts of the body.
func exchange(client *http.Client, request *http.Request) ([]byte, error) {
	status, body, err := roundTrip(client, request, maxKeysAnswer)
	if err != nil {
		return nil, err
	}
	if status != http.StatusOK {
		var response struct{ Code string }
		if json.Unmarshal(body, &response) != nil || !codeShape.MatchString(response.Code) {
			response.Code = ""
		}
		return nil, &refusal{status, response.Code}
	}
	return body, nil
}

// roundTrip sends a request and returns the status and body. It fails if the body is larger
// than the limit. Its errors contain no URL and no response data. It does not check the status,
// because each service uses different status codes.
func roundTrip(client *http.Client, request *http.Request, limit int64) (status int, body []byte, err error) {
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, plainError(err)
	}
	defer response.Body.Close()
	body, err = io.ReadAll(io.LimitReader(response.Body, limit+1))
	switch {
	case err != nil:
		return 0, nil, plainError(err)
	case int64(len(body)) > limit, elements.TooMany(body):
		return 0, nil, errors.New("the answer is too long")
	}
	return response.StatusCode, body, nil
}

// plainError returns the text of err without the URL, which may hold private data.
func plainError(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	text, _, _ := strings.Cut(err.Error(), ` "`) // net/http quotes an invalid Location header
	return errors.New(text)
}

// keysAnswer is the format in which the metadata service and STS return credentials.
type keysAnswer struct {
	AccessKeyID     string `json:"AccessKeyId"`
	AccessKeySecret string
	SecurityToken   string
	Expiration      string
}

var errNoSession = errors.New("the answer has no keys that can be used")

// session validates the answer and returns its credentials.
func (a keysAnswer) session() (session, error) {
	keys, err := newKeys(a.AccessKeyID, a.AccessKeySecret, a.SecurityToken)
	if err != nil || a.SecurityToken == "" {
		return session{}, errNoSession
	}
	expires, err := time.Parse(time.RFC3339, a.Expiration)
	if err != nil {
		return session{}, errNoSession
	}
	return session{keys, expires}, nil
}
