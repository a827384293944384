package httpcall

import (
	"crypto/tls"
	"errors"
	"net"
	"reflect"
	"strings"
	"syscall"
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
}

// NotSent reports whether the request was definitely not sent. Only then is a retry safe.
func (f *Failure) NotSent() bool {
	return f.Code == Unreachable || f.Code == TLS || f.Code == TooLate || f.Code == Unsupported
}

// classify converts a transport error to a Failure. Some error types prove that the request was
// not sent. All other errors become timeouts or lost connections.
func classify(err error) *Failure {
	var (
		operation *net.OpError
		record    tls.RecordHeaderError
		untrusted *tls.CertificateVerificationError
	)
	switch {
	case errors.As(err, &untrusted):
		return &Failure{Code: TLS, Detail: "certificate not verified"}
	// crypto/tls sets Conn only if the server's first TLS record is invalid. At that point, no
	// request has been sent.
	case errors.As(err, &record) && record.Conn != nil:
		return &Failure{Code: TLS, Detail: "the endpoint does not speak TLS"}
	case errors.As(err, &operation):
		return classifyOperation(operation)
	case isTimeout(err):
		return &Failure{Code: Timeout}
	}
	return &Failure{Code: ConnectionLost, Detail: errnoText(err)}
}

// classifyOperation handles errors that name the network operation.
func classifyOperation(op *net.OpError) *Failure {
	var lookup *net.DNSError
	switch {
	case op.Op == "dial" && errors.As(op, &lookup):
		return &Failure{Code: Unreachable, Detail: "name not resolved"}
	case op.Op == "dial" && op.Timeout():
		return &Failure{Code: Unreachable, Detail: "connect timed out"}
	case op.Op == "dial":
		return &Failure{Code: Unreachable, Detail: errnoText(op)}
	case op.Op == "proxyconnect" || strings.HasPrefix(op.Op, "socks"):
		return &Failure{Code: Unreachable, Detail: "proxy: " + errnoText(op)}
	case op.Op == "remote error" && isHandshakeAlert(op.Err):
		return &Failure{Code: TLS, Detail: "refused by the endpoint"}
	case op.Timeout():
		return &Failure{Code: Timeout}
	}
	return &Failure{Code: ConnectionLost, Detail: errnoText(op)}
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
