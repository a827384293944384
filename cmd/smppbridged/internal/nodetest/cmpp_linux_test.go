package nodetest

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/cmpp"
)

// SMProxy never answers an ACTIVE_TEST. At the bind limit, it must lose its place only if its
// connection is dead.
func TestCMPPLoginReplacesOnlyADeadConnection(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	s := startCMPP(t, []string{"one"})
	rootOf(s).expect(200, `POST /v1/accounts/one/settings {"settings":{"binds":"1"}}`)
	first := s.login(cmpp.V2, "one")
	logsIn := func() bool { return dialCMPP(t, s.CMPPAddr.String(), cmpp.V2).Login("one", cmppSecret) == nil }
	probed := make(chan struct{})
	go func() {
		defer close(probed)
		_, _, _ = cmpp.Read(first.In) // The exchange below finds any error.
	}()
	s.Eventually("the first client is probed", func() bool {
		Want(t, "a second client logs in", logsIn(), false)
		select {
		case <-probed:
			return true
		default:
			return false
		}
	})
	first.accepts(sms("hello", Phone))

	// No packet has such a high TTL. So the socket drops them all, like a firewall that has
	// forgotten the connection. Unlike a socket filter, this needs no privilege.
	raw, err := first.Conn.(*net.TCPConn).SyscallConn()
	first.must(err)
	first.must(raw.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_MINTTL, 255)
	}))
	first.must(err)
	s.Eventually("a second client logs in", logsIn)
}
