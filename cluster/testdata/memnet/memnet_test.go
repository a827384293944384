package memnet

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

const latency = time.Millisecond

// connected runs a test in a bubble, with a connection from the machine "client" to "server".
func connected(t *testing.T, test func(t *testing.T, client, server *Conn)) {
	synctest.Test(t, func(t *testing.T) {
		n := New()
		l, err := n.NewProcess("server", "127.0.0.2").Listen("tcp", ":0")
		wantError(t, err, nil)
		p := n.NewProcess("client", "127.0.0.1")
		p.Latency = func(netip.AddrPort) time.Duration { return latency }
		client, err := p.Dial(t.Context(), "tcp", l.Addr().String())
		wantError(t, err, nil)
		server, err := l.Accept()
		wantError(t, err, nil)
		test(t, client.(*Conn), server.(*Conn))
	})
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got the error %v, want %v", got, want)
	}
}

func write(c *Conn, text string) error {
	_, err := io.WriteString(c, text)
	return err
}

func wantRest(t *testing.T, c *Conn, want string) {
	t.Helper()
	if got, err := io.ReadAll(c); string(got) != want || err != nil {
		t.Errorf("read %q, %v; want %q", got, err, want)
	}
}

func TestHalfClosedConnectionGetsItsAnswer(t *testing.T) {
	connected(t, func(t *testing.T, client, server *Conn) {
		wantError(t, errors.Join(write(client, "question"), client.CloseWrite()), nil)
		wantRest(t, server, "question")
		wantError(t, errors.Join(write(server, "answer"), server.Close()), nil)
		wantRest(t, client, "answer")
	})
}

func TestCutHoldsDataBack(t *testing.T) {
	connected(t, func(t *testing.T, client, server *Conn) {
		client.owner.net.Cut(Link{"client", "server"})
		wantError(t, errors.Join(write(client, "late"), client.Close()), nil)
		server.SetDeadline(time.Now().Add(time.Hour))
		_, err := io.ReadAll(server)
		wantError(t, err, os.ErrDeadlineExceeded)
		server.SetDeadline(time.Time{})
		time.AfterFunc(time.Hour, client.owner.net.Heal)
		wantRest(t, server, "late")
	})
}

func TestFullBufferHoldsTheWriter(t *testing.T) {
	connected(t, func(t *testing.T, client, server *Conn) {
		server.SetReadBuffer(4)
		client.SetDeadline(time.Now().Add(time.Hour))
		wantError(t, write(client, "full"), nil)
		wantError(t, write(client, "lost"), os.ErrDeadlineExceeded)
		client.SetDeadline(time.Time{})
		time.AfterFunc(time.Hour, func() { wantRest(t, server, "full again") })
		wantError(t, errors.Join(write(client, " again"), client.Close()), nil)
		time.Sleep(2 * latency)
	})
}

func TestKillClosesPortsAndConnections(t *testing.T) {
	connected(t, func(t *testing.T, client, server *Conn) {
		addr := server.LocalAddr().String()
		_, err := client.owner.Listen("tcp", addr)
		wantError(t, err, syscall.EADDRINUSE)
		server.owner.Kill()
		wantError(t, write(server, "lost"), net.ErrClosed)
		wantRest(t, client, "")
		wantError(t, write(client, "first"), nil)
		_, err = client.owner.Dial(t.Context(), "tcp", addr)
		wantError(t, err, syscall.ECONNREFUSED)
		wantError(t, write(client, "second"), syscall.EPIPE)
	})
}
