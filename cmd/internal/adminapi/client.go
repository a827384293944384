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
		refusal := fmt.Errorf("the node answers %s%s", resp.Status, reason(b)+c.refusalAdvice(req, resp.StatusCode, string(b)))
		return nil, statusError{error: refusal, code: resp.StatusCode, body: string(b), socket: c.Socket}
	}
	return resp, nil
}

// A statusError is a node's refusal of a request.
type statusError struct {
	error
	code   int
	body   string
	socket string // the client's Socket
}

// HasStatus reports whether err is a response with this HTTP status.
func HasStatus(err error, code int) bool {
	var refusal statusError
	return errors.As(err, &refusal) && refusal.code == code
}

// HasAdminSocket reports whether err is a refusal by a local node whose admin socket the client
// would use as root.
func HasAdminSocket(err error) bool {
	refusal, _ := errors.AsType[statusError](err)
	// An ordinary user cannot look into the data directory.
	_, err = os.Stat(refusal.socket)
	return err == nil || errors.Is(err, os.ErrPermission)
}

// AnswerIn returns the HTTP status of a node's refusal, and the node's translation of it, if any.
// The status is 0 for other errors.
func AnswerIn(err error) (status int, translation string) {
	refusal, _ := errors.AsType[statusError](err)
	var body TranslatedError
	_ = json.Unmarshal([]byte(refusal.body), &body) // A body that is not JSON has no translation.
	return refusal.code, body.Translation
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

// reason formats the JSON of an [Error] as a suffix for an error message.
func reason(body []byte) string {
	var e Error
	if json.Unmarshal(body, &e) != nil || e.Error == "" {
		return ""
	}
	if e.Status == nil || e.Until.IsZero() {
		return ": " + e.Error
	}
	return fmt.Sprintf(": %s (of %s, until %s)", e.Error, strings.TrimSpace(e.SystemID+" "+e.Number), e.Until.Format(time.TimeOnly))
}
