package httpcall

import (
	"errors"
	"net"
	"reflect"
	"syscall"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/fault"
)

// These values of Failure.Code mean that the server did not receive the request.
const (
	Unreachable = "unreachable" // no connection to the endpoint or proxy
	TLS         = "tls"         // the TLS handshake failed
	TooLate     = "too_late"    // the deadline for writing had passed
	Unsupported = "unsupported" // the caller passed an invalid request
)

// These values of Failure.Code mean that the server may have executed the request.
const (
	Timeout        = "timeout"
	ConnectionLost = "connection_lost"
	Redirected     = "redirected"
	BadAnswer      = "bad_answer"
)

// A Failure describes a call that got no usable response. It is safe to log.
type Failure struct {
	Code   string
	Detail string // an optional fixed text or system error text

	fault string // a name from package fault, or ""
	pool  *pool  // set if the call got no connection

	certificate error // why the certificate was not verified, or nil
}

// NotSent reports whether the request was definitely not sent. Only then is a retry safe.
func (f *Failure) NotSent() bool {
	return f.Code == Unreachable || f.Code == TLS || f.Code == TooLate || f.Code == Unsupported
}

// Explain adds to the answer of the failed call what the dispatcher needs: the fault's name for the
// operator, and the means to wait for a connection. f may be nil.
func (f *Failure) Explain(a *provider.Answer) {
	if f == nil {
		return
	}
	a.Fault = f.fault
	if f.pool != nil {
		a.Reconnector = f.pool
	}
}

// A failureError is the error of Client.RoundTrip.
type failureError struct{ *Failure }

func (e failureError) Error() string {
	text := e.Code
	if e.Code == Timeout {
		text = "the request timed out"
	}
	if e.Detail != "" {
		text += ": " + e.Detail
	}
	if e.pool != nil && e.fault != "" {
		text += ". " + fault.Advice(e.fault)
	}
	return text
}

// Fault returns the name of the fault, as in provider.Answer.
func (e failureError) Fault() string { return e.fault }

// Unwrap returns only errors of certificates, because others can quote the request or response.
func (e failureError) Unwrap() error { return e.certificate }

// classify converts the error of a request to a Failure.
func classify(err error) *Failure {
	// With TLS 1.3, the client can finish the handshake and write before the server refuses it.
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" && isHandshakeAlert(op.Err) {
		return &Failure{Code: TLS, Detail: "refused by the endpoint", fault: fault.Handshake}
	}
	if isTimeout(err) {
		return &Failure{Code: Timeout, fault: fault.NoAnswer}
	}
	return &Failure{Code: ConnectionLost, Detail: errnoText(err), fault: fault.NoAnswer}
}

// isHandshakeAlert reports whether err is a TLS alert that occurs only during the handshake.
// The server has then not read the request. These alerts are handshake_failure,
// protocol_version, insufficient_security, inappropriate_fallback, unrecognized_name and
// no_application_protocol (RFC 8446, 6.2). Reflection is needed because crypto/tls does not
// export the alert type.
func isHandshakeAlert(err error) bool {
	v := reflect.ValueOf(err)
	if v.Kind() != reflect.Uint8 {
		return false
	}
	switch v.Uint() {
	case 40, 70, 71, 86, 112, 120:
		return true
	}
	return false
}

// errnoText returns the text of the syscall.Errno in err, or "" if there is none. Unlike
// err.Error, the text contains no network address.
func errnoText(err error) string {
	var number syscall.Errno
	if errors.As(err, &number) {
		return number.Error()
	}
	return ""
}

func isTimeout(err error) bool {
	network, ok := errors.AsType[net.Error](err)
	return ok && network.Timeout()
}
