package cmpp

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"
)

// ErrTerminated is returned by Client.Next after a TERMINATE or its response.
var ErrTerminated = errors.New("the session was terminated")

// TestTimestamp is the Timestamp of a login that tests an account. It is no date, so no other client
// sends it. The session gets only the reports of its own messages.
const TestTimestamp = 4_000_000_000

// A Client is one CMPP connection. It is not safe for concurrent use.
type Client struct {
	net.Conn
	Version Version
	In      *bufio.Reader
	// Owns is set in a session that tests another client's account. A DELIVER that it does not own
	// gets a temporary error, so the gateway keeps it.
	Owns func(*Deliver) bool
	seq  uint32
}

// NewClient returns a Client that has not logged in.
func NewClient(conn net.Conn, v Version) *Client {
	return &Client{Conn: conn, Version: v, In: bufio.NewReaderSize(conn, MaxPDU)}
}

// A LoginError is the Status of a refused login.
type LoginError uint32

func (e LoginError) Error() string { return fmt.Sprintf("CONNECT_RESP has the Status %d", uint32(e)) }

// Login sends a CONNECT, and checks the response and its authenticator.
func (c *Client) Login(account, secret string) error {
	now, _ := strconv.ParseUint(time.Now().Format("0102150405"), 10, 32)
	if c.Owns != nil {
		now = TestTimestamp
	}
	m := &Connect{Account: account, Authenticator: Authenticator(account, secret, uint32(now)), Version: c.Version, Timestamp: uint32(now)}
	if _, err := c.Request(ConnectID, m); err != nil {
		return err
	}
	var resp ConnectResp
	_, body, err := Read(c.In)
	if err == nil {
		err = Decode(body, c.Version, &resp)
	}
	switch {
	case err != nil:
		return fmt.Errorf("read CONNECT_RESP: %w", err)
	case resp.Status != 0:
		return LoginError(resp.Status)
	case resp.Authenticator != m.ServerAuthenticator(c.Version, secret):
		return errors.New("the gateway does not know the secret")
	}
	return nil
}

// Request sends a request, and returns its sequence number.
func (c *Client) Request(id Command, body Body) (seq uint32, err error) {
	c.seq++
	return c.seq, c.Send(Header{id, c.seq}, body)
}

// Send sends a PDU.
func (c *Client) Send(h Header, body Body) error {
	_, err := c.Write(Append(nil, c.Version, h, body))
	return err
}

// Next returns the next SUBMIT_RESP as a *Response, or the next DELIVER as a *Deliver. It answers
// all requests of the gateway, and skips other responses.
func (c *Client) Next() (seq uint32, _ Body, _ error) {
	for {
		h, body, err := Read(c.In)
		if err != nil {
			return 0, nil, err
		}
		answer := Header{h.Command | Resp, h.Sequence}
		switch h.Command {
		case SubmitID | Resp:
			m := new(Response)
			return h.Sequence, m, Decode(body, c.Version, m)
		case DeliverID:
			m := new(Deliver)
			if err := Decode(body, c.Version, m); err != nil {
				return 0, nil, err
			}
			resp := &Response{ID: m.ID}
			if c.Owns != nil && !c.Owns(m) {
				resp.Result = ResultLater
			}
			return h.Sequence, m, c.Send(answer, resp)
		case ActiveTestID:
			if err := c.Send(answer, Raw("\x00")); err != nil {
				return 0, nil, err
			}
		case TerminateID:
			return 0, nil, errors.Join(ErrTerminated, c.Send(answer, nil))
		case TerminateID | Resp:
			return 0, nil, ErrTerminated
		}
	}
}
