package mesh

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

func openPort(t *testing.T, self Identity) *port {
	t.Helper()
	return openPortLogging(t, self, io.Discard)
}

func openPortLogging(t *testing.T, self Identity, log io.Writer) *port {
	t.Helper()
	return openPortOf(t, func() Identity { return self }, log)
}

// openPortOf starts a cluster listener. The argument self is a function, so that a test can
// change the node's identity later.
func openPortOf(t *testing.T, self func() Identity, log io.Writer) *port {
	t.Helper()
	p, err := listenPort(Options{Self: self, Addr: "127.0.0.1:0", Log: slog.New(slog.NewTextHandler(log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	p.run()
	t.Cleanup(func() { _ = p.Close() })
	return p
}

// The cluster listener must close a connection that sends an invalid handshake. A silent
// connection must not delay other connections.
func TestPortDropsStrangers(t *testing.T) {
	p := openPort(t, Identity{Node: "n1"})
	connect := func() net.Conn {
		c, err := net.Dial("tcp", p.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	connect() // this connection sends nothing
	stranger := connect()
	if _, err := stranger.Write([]byte("GET / HTTP/1.1\r\n\r\n")); err != nil {
		t.Fatal(err)
	}
	_ = stranger.SetReadDeadline(time.Now().Add(waitTimeout))
	if _, err := io.Copy(io.Discard, stranger); isTimeout(err) {
		t.Errorf("the invalid connection was not closed: %v", err)
	}
}

// The cluster listener reads the handshake and then passes the connection to Raft. Closing the
// listener closes all open connections.
func TestPortCarriesRaft(t *testing.T) {
	p := openPort(t, Identity{Node: "n1"})
	self := raft.ServerAddress(p.Addr().String())
	out, err := p.Dial(self, waitTimeout)
	if err != nil {
		t.Fatal(err)
	}
	in, err := p.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := out.Write([]byte("x")); err != nil {
		t.Fatal(err)
	}
	var got [1]byte
	if _, err := io.ReadFull(in, got[:]); err != nil || got[0] != 'x' {
		t.Errorf("first byte after the handshake = %q, error = %v; want \"x\"", got, err)
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	if _, err := in.Read(got[:]); !errors.Is(err, net.ErrClosed) {
		t.Errorf("Read after Close = %v, want net.ErrClosed", err)
	}
	if _, err := p.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("Accept after Close = %v, want net.ErrClosed", err)
	}
	if _, err := p.Dial(self, time.Second); err == nil {
		t.Error("Dial succeeded after Close")
	}
}

func isTimeout(err error) bool {
	var ne net.Error
	return errors.As(err, &ne) && ne.Timeout()
}
