package httpserver

import (
	"bufio"
	"bytes"
	"cmp"
	"html/template"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"smppbridge/cmd/internal/wording"
)

// plainHTTPPage ends with the sentence of package http. Users search for it, and
// "smppctl send --list" recognizes it together with the status 400.
var plainHTTPPage = template.Must(template.New("").Parse(`<!DOCTYPE html>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>smppbridge</title>
<p lang="zh">{{.Chinese}}</p>
<p lang="en">{{.English}}</p>
<p><a href="{{.Address}}">{{.Address}}</a></p>
<p lang="en"><small>Client sent an HTTP request to an HTTPS server.</small></p>
`))

// ExplainPlainHTTP wraps the listener below an HTTP server's TLS. A plain HTTP request then gets the
// status 400 with a page that links to the HTTPS address, and its handshake fails as usual. There is
// no redirect, because a client that sends its password unencrypted must not appear to work.
// Paths with one of the exempt prefixes keep the one-line response of package http.
func ExplainPlainHTTP(l net.Listener, exempt ...string) net.Listener {
	return &explainingListener{l, exempt}
}

type explainingListener struct {
	net.Listener
	exempt []string
}

func (l *explainingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &explainingConn{Conn: conn, exempt: l.exempt}, nil
}

// An explainingConn inspects the first bytes of the TLS handshake. It runs in the connection's
// goroutine, under the handshake's deadline.
type explainingConn struct {
	net.Conn
	exempt      []string
	isInspected bool
	isAnswered  bool
}

func (c *explainingConn) Read(p []byte) (int, error) {
	if c.isInspected {
		return c.Conn.Read(p)
	}
	c.isInspected = true
	n, err := c.Conn.Read(p)
	beginsWithMethod := n > 0 && 'A' <= p[0] && p[0] <= 'Z' // No TLS record begins with a letter.
	if !beginsWithMethod {
		return n, err
	}
	var received bytes.Buffer
	rest := io.TeeReader(io.LimitReader(c.Conn, operatorMaxHeader), &received)
	c.answer(io.MultiReader(bytes.NewReader(p[:n]), rest))
	return n + copy(p[n:], received.Bytes()), err
}

// Write discards the response of package http if the client already has ours.
func (c *explainingConn) Write(p []byte) (int, error) {
	if c.isAnswered {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// answer responds to a plain request, unless its path is exempt.
func (c *explainingConn) answer(request io.Reader) {
	r, err := http.ReadRequest(bufio.NewReader(request))
	if err != nil {
		return
	}
	isExempt := slices.ContainsFunc(c.exempt, func(prefix string) bool { return strings.HasPrefix(r.URL.Path, prefix) })
	if isExempt {
		return
	}
	// The link omits the query, which can contain a password or a phone number.
	address := url.URL{Scheme: "https", Host: cmp.Or(r.Host, c.LocalAddr().String()), Path: r.URL.Path, RawPath: r.URL.RawPath}
	var page bytes.Buffer
	_ = plainHTTPPage.Execute(&page, map[string]string{ // Writing strings to a buffer cannot fail.
		"Chinese": wording.Languages()["zh"].Text("plain_http"),
		"English": wording.Languages()[wording.English].Text("plain_http"),
		"Address": address.String(),
	})
	response := http.Response{
		StatusCode: http.StatusBadRequest, ProtoMajor: 1, Request: r, Close: true,
		Header:        http.Header{"Content-Type": {"text/html; charset=utf-8"}, "Cache-Control": {"no-store"}},
		ContentLength: int64(page.Len()), Body: io.NopCloser(&page),
	}
	c.isAnswered = true
	_ = response.Write(c.Conn) // An error means that the client has disconnected.
	// Closing a connection with unread data resets it, and the client could lose the page.
	_, _ = io.Copy(io.Discard, r.Body)
}
