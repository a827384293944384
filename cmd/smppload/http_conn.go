package main

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"
)

// An httpConn is a keep-alive connection to the HTTP API. It builds its request once, and
// overwrites only a few digits for each message. An http.Client would use more CPU time, which
// would slow down a node on the same machine.
type httpConn struct {
	net.Conn
	in      *bufio.Reader
	timeout time.Duration
	headers string        // header lines that all requests share
	request []byte        // complete POST request, including the body
	places  []placeholder // positions of the digits that change for each message
}

var httpPlaceholder = regexp.MustCompile(`\{n\}|\{code\}`)

func newHTTPConn(conn net.Conn, host string, o *httpOptions) *httpConn {
	c := &httpConn{Conn: conn, in: bufio.NewReader(conn), timeout: o.timeout}
	credentials := base64.StdEncoding.EncodeToString([]byte(o.systemID + ":" + o.password))
	c.headers = "Host: " + host + "\r\nAuthorization: Basic " + credentials + "\r\n"
	c.appendBody(o)
	head := fmt.Appendf(nil, "POST /api/sms/send HTTP/1.1\r\n%sContent-Type: application/json\r\nContent-Length: %d\r\n\r\n",
		c.headers, len(c.request))
	for i := range c.places {
		c.places[i].at += len(head)
	}
	c.request = append(head, c.request...)
	return c
}

// appendBody appends the JSON body to c.request.
func (c *httpConn) appendBody(o *httpOptions) {
	c.appendNumber(`{"phone":"`+o.destPrefix, phoneDigits-len(o.destPrefix), false)
	if o.ref {
		// The node uses "ref" to detect duplicates. The random prefix keeps the values unique
		// across load tests.
		c.appendNumber(`","ref":"`+rand.Text()[:8]+"-", numberDigits, false)
	}
	text, _ := json.Marshal(o.text) // Encoding a string cannot fail.
	rest := `","content":` + string(text) + "}"
	for _, name := range httpPlaceholder.FindAllString(rest, -1) {
		var before string
		before, rest, _ = strings.Cut(rest, name)
		if name == "{code}" {
			c.appendNumber(before, codeDigits, true)
		} else {
			c.appendNumber(before, numberDigits, false)
		}
	}
	c.request = append(c.request, rest...)
}

// appendNumber appends the prefix to the request, followed by zeros. The send method later
// overwrites the zeros with a number.
func (c *httpConn) appendNumber(prefix string, digits int, code bool) {
	c.request = append(c.request, prefix+strings.Repeat("0", digits)...)
	c.places = append(c.places, placeholder{at: len(c.request) - 1, digits: digits, stride: 1, code: code, divisor: 1})
}

// logIn checks the credentials by querying a message that does not exist. A node verifies a
// password slowly the first time, and then caches the result. Calling logIn first keeps that
// delay out of the measurement.
func (c *httpConn) logIn() error {
	var body bytes.Buffer
	status, err := c.roundTrip([]byte("GET /api/sms/messages/0 HTTP/1.1\r\n"+c.headers+"\r\n"), &body)
	if err == nil && status != http.StatusNotFound {
		return fmt.Errorf("HTTP %d: %#q", status, bytes.TrimSpace(body.Bytes()))
	}
	return err
}

// send posts message n and returns the HTTP status.
func (c *httpConn) send(n int64) (int, error) {
	putAll(c.request, c.places, n)
	return c.roundTrip(c.request, io.Discard)
}

// roundTrip writes a request, copies the response's body to the writer, and returns the status.
func (c *httpConn) roundTrip(request []byte, body io.Writer) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	if _, err := c.Write(request); err != nil {
		return 0, err
	}
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	_, err = io.Copy(body, io.LimitReader(resp.Body, 1<<10))
	return resp.StatusCode, err
}
