package enroll

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/setup"
)

const (
	handshakeWithin = 20 * time.Second
	acceptPause     = 100 * time.Millisecond
	maxTransfer     = 64 << 20 // all that one side reads
)

// An Offer is the member's first message. The new machine checks it, and sends a Reply.
type Offer struct {
	setup.Bundle
	Endpoints []adminapi.Endpoint // the routes and queues of the policy in force
}

// A Commit is the member's second message. It comes when all machines have passed their checks. The
// new machine writes the files, and sends a Reply.
type Commit struct{}

// A Reply says how a step ended on the new machine.
type Reply struct {
	Error    string
	Findings []doctor.Finding // the checks that have failed
	Started  bool             // after a Commit: the service runs, so the operator need not start the node
}

// A Conn carries the messages as JSON.
type Conn struct {
	net.Conn
	in *json.Decoder
}

func newConn(c net.Conn) *Conn { return &Conn{c, json.NewDecoder(io.LimitReader(c, maxTransfer))} }

// Arrival returns this machine's own address in the connection.
func (c *Conn) Arrival() net.IP { return c.LocalAddr().(*net.TCPAddr).IP }

// Send sends a message.
func (c *Conn) Send(message any) error { return json.NewEncoder(c).Encode(message) }

// Receive waits for a message. It closes the connection if ctx ends first.
func (c *Conn) Receive(ctx context.Context, message any) error {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	return c.in.Decode(message)
}

// Dial connects once to the machine that has the token.
func (t Token) Dial(ctx context.Context, addr string) (*Conn, error) {
	config, err := t.config()
	if err != nil {
		return nil, err
	}
	return dial(ctx, addr, config)
}

// Answers reports whether a node with the cluster's shared certificate listens at addr.
func Answers(ctx context.Context, addr string, shared tls.Certificate) bool {
	c, err := dial(ctx, addr, pinned(shared))
	if err == nil {
		_ = c.Close()
	}
	return err == nil
}

func dial(ctx context.Context, addr string, config *tls.Config) (*Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeWithin)
	defer cancel()
	d := tls.Dialer{NetDialer: &net.Dialer{Timeout: 3 * time.Second}, Config: config}
	c, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return newConn(c), nil
}

// Accept returns the first connection that proves the token, and closes l. Handshakes run side by
// side, so a silent or foreign client neither delays the member nor uses up the token. The first
// connection with another token is passed to refused.
func (t Token) Accept(ctx context.Context, l net.Listener, refused func(from net.Addr)) (*Conn, error) {
	defer l.Close()
	config, err := t.config()
	if err != nil {
		return nil, err
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	proven, first := make(chan net.Conn), new(sync.Once)
	shakeHands := func(c *tls.Conn) {
		limited, cancel := context.WithTimeout(ctx, handshakeWithin)
		defer cancel()
		if err := c.HandshakeContext(limited); err == nil {
			select {
			case proven <- c:
				return
			case <-ctx.Done():
			}
		} else if limited.Err() == nil && c.ConnectionState().ServerName == serverName {
			first.Do(func() { refused(c.RemoteAddr()) })
		}
		_ = c.Close()
	}
	running.Go(func() {
		for ctx.Err() == nil {
			c, err := l.Accept()
			if err != nil { // for example, too many open files
				time.Sleep(acceptPause)
				continue
			}
			running.Go(func() { shakeHands(tls.Server(c, config)) })
		}
	})
	context.AfterFunc(ctx, func() { _ = l.Close() })
	select {
	case c := <-proven:
		return newConn(c), nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
