package httpapi

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/httpapi/earlyrefusal"
	"smppbridge/bridge/httpapi/internal/field"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
	"smppbridge/smpp"
)

// Config configures the handler that [New] returns.
type Config struct {
	// Authenticate identifies the sender of a request. The handler has already read the body.
	// To refuse the request, return an [*Error].
	Authenticate func(r *http.Request, body []byte) (Caller, error)
	// Ready returns nil if this node accepts messages. Its result is served at PathReady.
	Ready func() error
	// OpenAPI is the document at PathOpenAPI.
	OpenAPI []byte
	// Journal makes a search by ref quick. If it is nil, a search reads the stored messages.
	Journal RefIndex
}

// A Caller is the authenticated sender of a request.
type Caller struct {
	Account string
	From    net.Addr // the caller's address, recorded with refused messages
	// Nonce is the unique id of a signed request. It serves as the idempotency key if the body
	// has no "ref" field.
	Nonce    string
	SignedAt time.Time // the timestamp of a signed request
	Done     func()    // optional function to call after the response is written
}

// A Backend holds the parts of the bridge that the handler uses.
type Backend struct {
	Refs     Refs
	Acceptor *accept.Acceptor
	Policy   *policy.Current
	Messages Messages
	Now      func() time.Time
	Tally    *refusal.Tally         // counts problems for `smppctl accounts`; may be nil
	Refusals *earlyrefusal.Recorder // may be nil
}

// answerTimeout ensures that a request is answered in less than 10 s.
const answerTimeout = 9500 * time.Millisecond

type handler struct {
	Config
	Backend
}

// New returns the handler for all paths of the API.
func New(cfg Config, b Backend) http.Handler { return &handler{cfg, b} }

// An operation answers an authenticated request.
type operation func(ctx context.Context, c Caller, r *http.Request, body []byte) (Answer[any], error)

// ServeHTTP routes a request. It does not use http.ServeMux, whose errors and redirects are not
// JSON.
func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	id, isMessage := strings.CutPrefix(r.URL.Path, PathMessages)
	switch path := r.URL.Path; {
	case path == PathSend:
		if h.allow(w, r, http.MethodPost) {
			h.serve(w, r, h.send)
		}
	case isMessage && id != "" && !strings.Contains(id, "/"):
		if h.allow(w, r, http.MethodGet, http.MethodDelete) {
			h.serve(w, r, h.message)
		}
	case strings.HasPrefix(path, PathRefs):
		if h.allow(w, r, http.MethodGet, http.MethodDelete) {
			h.serve(w, r, h.byRef)
		}
	case path == PathOpenAPI:
		if h.allow(w, r, http.MethodGet, http.MethodHead) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write(h.OpenAPI) // An error means that the caller has disconnected.
		}
	case path == PathReady:
		if h.allow(w, r, http.MethodGet, http.MethodHead) {
			h.serveReady(w)
		}
	case !h.serveDialect(w, r):
		h.recordPath(r)
		WriteError(w, &Error{Code: smpp.StatusInvCmdID, Message: "no such path; GET /api/sms/openapi.json lists the paths"})
	}
}

// allow reports whether the request uses one of the given HTTP methods. If not, allow responds
// with status 405.
func (h *handler) allow(w http.ResponseWriter, r *http.Request, methods ...string) bool {
	if slices.Contains(methods, r.Method) {
		return true
	}
	list := strings.Join(methods, ", ")
	h.recordMethod(r, namedAccount(r), list)
	w.Header().Set("Allow", list)
	writeAnswer(w, http.StatusMethodNotAllowed, Answer[any]{Code: smpp.StatusInvCmdID, Message: "this path allows only " + list})
	return false
}

func (h *handler) serveReady(w http.ResponseWriter) {
	if err := h.Ready(); err != nil {
		WriteError(w, err)
		return
	}
	writeAnswer(w, http.StatusOK, Answer[any]{Message: "ready"})
}

// serve authenticates a request and runs op. The operation continues even if the caller
// disconnects. The request's messages may still be accepted, and op must then count them in the
// metrics.
func (h *handler) serve(w http.ResponseWriter, r *http.Request, op operation) {
	body, bad := readBody(w, r)
	if bad != nil {
		q, _ := decodeRequest(field.WithCutField(body), r.Header.Get("Content-Type")) // Only its numbers matter.
		h.recordBadBody(r, q.phones, bad.Code, bad.Message)
		WriteError(w, bad)
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), answerTimeout)
	defer cancel()
	caller, err := h.Authenticate(r, body)
	if err != nil {
		WriteError(w, err)
		return
	}
	if caller.Done != nil {
		defer caller.Done()
	}
	answer, err := op(ctx, caller, r, body)
	if err != nil {
		WriteError(w, err)
		return
	}
	writeAnswer(w, http.StatusOK, answer)
}

// readBody returns the body. With an error, it returns the beginning.
func readBody(w http.ResponseWriter, r *http.Request) ([]byte, *Error) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxBody))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return body, &Error{Code: smpp.StatusInvCmdLen, Message: "the body is larger than 64 KiB"}
	}
	if err != nil {
		return body, &Error{Code: smpp.StatusInvOptParStream, Message: "the body is incomplete"}
	}
	return body, nil
}
