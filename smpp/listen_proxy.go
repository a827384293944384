package smpp

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"sync/atomic"

	"github.com/pires/go-proxyproto"
)

// maxProxyHeader is the size limit of a PROXY header. It leaves room for the optional fields of
// protocol version 2, such as TLS details.
const maxProxyHeader = 4 << 10

// Errors for a missing or unsupported PROXY header.
var (
	errNoHeader = errors.New("the load balancer did not send the required PROXY header")
	errNotTCP   = errors.New("the PROXY header does not describe a TCP connection")
)

// looseV1 matches a v1 header that may have IPv6 zones, ports with a plus or leading zeros, or
// further fields. The library refuses these, but our releases accept them.
// The groups are the standard's fields.
var looseV1 = regexp.MustCompile(`^(PROXY TCP[46]) ([^ %]+)\S* ([^ %]+)\S* \+?0*(\d+) \+?0*(\d+)(?: .*)?\r\n$`)

// localV2 starts a v2 header with the command LOCAL, as in a health check. The address family
// follows and means nothing. The library refuses some families that our releases accept.
const localV2 = "\r\n\r\n\x00\r\nQUIT\n\x20"

// A proxyConn is a connection from a trusted load balancer. The fields "local" and "rest" are
// used only by the session's reader goroutine.
type proxyConn struct {
	net.Conn
	required bool
	local    bool                        // the PROXY header names no client (LOCAL or UNKNOWN)
	rest     []byte                      // bytes that were read past the end of the header
	client   atomic.Pointer[net.TCPAddr] // the ESME's address from the header, or nil
}

// readHeader reads the header and keeps any following bytes for Read. It blocks until the
// header arrives or the connection is closed.
//
// A v1 header must arrive in a single read. The PROXY protocol allows this restriction.
func (c *proxyConn) readHeader() error {
	var received bytes.Buffer
	r := bufio.NewReaderSize(io.TeeReader(c.Conn, &received), maxProxyHeader)
	h, err := proxyproto.Read(r)
	header := received.Bytes()[:received.Len()-r.Buffered()]
	if err != nil && looseV1.Match(header) {
		standard := looseV1.ReplaceAll(header, []byte("$1 $2 $3 $4 $5\r\n"))
		h, err = proxyproto.Read(bufio.NewReader(bytes.NewReader(standard)))
	}
	if errors.Is(err, proxyproto.ErrUnsupportedAddressFamilyAndProtocol) && bytes.HasPrefix(header, []byte(localV2)) {
		h, err = &proxyproto.Header{Command: proxyproto.LOCAL}, skipV2Payload(r)
	}
	switch {
	case errors.Is(err, proxyproto.ErrNoProxyProtocol):
		if c.required {
			return errNoHeader
		}
	case err != nil:
		return fmt.Errorf("read PROXY header: %w", err)
	case h.Command.IsLocal():
		c.local = true
	default:
		client, ok := h.SourceAddr.(*net.TCPAddr)
		if !ok {
			return errNotTCP
		}
		c.client.Store(client)
	}
	if n := r.Buffered(); n > 0 {
		c.rest = received.Bytes()[received.Len()-n:]
	}
	return nil
}

// skipV2Payload discards the end of a v2 header: a length, and that many bytes.
func skipV2Payload(r *bufio.Reader) error {
	var length uint16
	if err := binary.Read(r, binary.BigEndian, &length); err != nil {
		return err
	}
	if length > maxProxyHeader {
		return proxyproto.ErrInvalidLength
	}
	_, err := r.Discard(int(length))
	return err
}

func (c *proxyConn) Read(p []byte) (int, error) {
	if len(c.rest) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.rest)
	if c.rest = c.rest[n:]; len(c.rest) == 0 {
		c.rest = nil
	}
	return n, nil
}

// RemoteAddr returns the ESME's address if it is known, and otherwise the load balancer's
// address.
func (c *proxyConn) RemoteAddr() net.Addr {
	if client := c.client.Load(); client != nil {
		return client
	}
	return c.Conn.RemoteAddr()
}

// NetConn returns the load balancer's connection.
func (c *proxyConn) NetConn() net.Conn { return c.Conn }

// CloseWrite closes the sending side of the connection.
func (c *proxyConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
