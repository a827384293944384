package adminapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"
)

const (
	askWithin = 10 * time.Second
	maxAnswer = 16 << 20 // maximum size of a JSON response in bytes
)

// A Client sends requests to the admin listener of one node.
type Client struct {
	Addr string // host:port, a URL, or the path of a socket
	// Socket is the optional path of a Unix socket. If that socket accepts connections, the
	// client uses it instead of Addr.
	Socket string
	CAFile string // PEM file of the trusted CAs (default: the system's CAs)
	Tokens Tokens
	HTTP   *http.Client // default: a client built from Addr and CAFile
	// Language is the optional value of [LanguageHeader]. Leave it empty if a program reads the responses.
	Language string
	// IgnoresEnvOnSocket keeps a token in [TokenEnv] from the admin socket. It is for command
	// lines that name the socket, or that work on the node's own files.
	IgnoresEnvOnSocket bool

	secret bool // whether the request or its response contains a secret
}

// Exchange implements [Asker].
func (c Client) Exchange(ctx context.Context, op *Spec, path string, body any) ([]byte, error) {
	if op.Timeout != NoTimeout {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, op.Timeout)
		defer cancel()
	}
	c.secret = c.secret || op.Secret
	resp, err := c.do(ctx, op.Method(), path, body)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return nil, fmt.Errorf("read the node's response: %w", err)
	}
	return b, nil
}

// Download begins a download, without a timeout. The caller must close the response's body.
func (c Client) Download(ctx context.Context, op *Spec, query url.Values, args ...string) (*http.Response, error) {
	return c.do(ctx, op.Method(), op.Path(query, args...), nil)
}

// do sends a request. For any status except 200 and 202, it returns an error that includes the
// node's error message.
func (c Client) do(ctx context.Context, method, path string, body any) (*http.Response, error) {
	c.Addr = c.Address()
	if isSocket(c.Addr) {
		c.Tokens = c.tokensOnSocket()
	}
	var octets []byte
	if body != nil {
		var err error
		if octets, err = json.Marshal(body); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, baseURL(c.Addr)+path, bytes.NewReader(octets))
	if err != nil {
		return nil, fmt.Errorf("contact the node: %w", err)
	}
	if c.Language != "" {
		req.Header.Set(LanguageHeader, c.Language)
	}
	resp, err := c.send(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusAccepted {
		defer resp.Body.Close()
		b, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // best effort: the body only adds detail to the error
		return nil, c.newStatusError(req, resp, b)
	}
	return resp, nil
}

// causeTooOld is the cause that a client gives to the 404 of http.ServeMux.
const causeTooOld = "too_old"

// A statusError is a node's refusal of a request.
type statusError struct {
	error
	code   int
	body   string
	reason Reason
	// hasAdvice is true if the client has added advice to the node's text.
	hasAdvice bool
	socket    string // the client's Socket
}

func (c Client) newStatusError(req *http.Request, resp *http.Response, body []byte) statusError {
	var answer Error
	_ = json.Unmarshal(body, &answer) // A body that is not JSON has no reason.
	e := statusError{code: resp.StatusCode, body: string(body), reason: answer.Reason, socket: c.Socket}
	lacksRoute := e.code == http.StatusNotFound && strings.HasPrefix(e.body, "404 page not found")
	if lacksRoute {
		e.reason.Cause = causeTooOld
	}
	advice := c.refusalAdvice(req, e)
	e.hasAdvice = advice != ""
	e.error = fmt.Errorf("the node answers %s%s%s", resp.Status, answer.suffix(), advice)
	return e
}

// HasStatus reports whether err is a response with this HTTP status.
func HasStatus(err error, code int) bool { return StatusIn(err) == code }

// SudoWouldHelp reports whether err is a local node's demand for a login, which root would avoid
// through the admin socket. It is false if the error has more specific advice.
func SudoWouldHelp(err error) bool {
	refusal, _ := errors.AsType[statusError](err)
	if refusal.reason.Cause != CauseNoLogin || refusal.hasAdvice {
		return false
	}
	// An ordinary user cannot look into the data directory.
	_, err = os.Stat(refusal.socket)
	return err == nil || errors.Is(err, os.ErrPermission)
}

// StatusIn returns the HTTP status of a node's refusal, and 0 for other errors.
func StatusIn(err error) int {
	refusal, _ := errors.AsType[statusError](err)
	return refusal.code
}

// IsBareRefusal reports whether err is a node's refusal without advice from the client or text from a wrapping error.
func IsBareRefusal(err error) bool {
	refusal, ok := errors.AsType[statusError](err)
	return ok && !refusal.hasAdvice && refusal.Error() == err.Error()
}

// NotFoundIn returns the response in an error of [GetMessage].
func NotFoundIn(err error) (body MessageNotFound) {
	refusal, _ := errors.AsType[statusError](err)
	_ = json.Unmarshal([]byte(refusal.body), &body) // Other errors have no such response.
	return body
}

// PausedIn returns the response in an error of [Pause] or [Resume], with sorted members.
func PausedIn(err error) (body Paused) {
	refusal, _ := errors.AsType[statusError](err)
	_ = json.Unmarshal([]byte(refusal.body), &body) // Other errors have no such response.
	slices.Sort(body.NotReached)
	return body
}

// suffix formats the response as the end of an error message.
func (e Error) suffix() string {
	if e.Error == "" {
		return ""
	}
	if e.Status == nil || e.Until.IsZero() {
		return ": " + e.Error
	}
	return fmt.Sprintf(": %s (of %s, until %s)", e.Error, strings.TrimSpace(e.SystemID+" "+e.Number), e.Until.Format(time.TimeOnly))
}
