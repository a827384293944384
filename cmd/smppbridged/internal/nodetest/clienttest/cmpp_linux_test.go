package clienttest

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/cmpp"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// SMProxy never answers an ACTIVE_TEST. At the bind limit, it must lose its place only if its
// connection is dead.
func TestCMPPLoginReplacesOnlyADeadConnection(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	s := StartCMPP(t, []string{"one"})
	RootOf(s).Expect(200, `POST /v1/accounts/one/settings {"settings":{"binds":"1"}}`)
	first := s.Login(cmpp.V2, "one")
	logsIn := func() bool { return DialCMPP(t, s.CMPPAddr.String(), cmpp.V2).Login("one", CMPPSecret) == nil }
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
	first.Accepts(CMPPSubmit("hello", Phone))

	// No packet has such a high TTL. So the socket drops them all, like a firewall that has
	// forgotten the connection. Unlike a socket filter, this needs no privilege.
	raw, err := first.Conn.(*net.TCPConn).SyscallConn()
	first.Must(err)
	first.Must(raw.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_MINTTL, 255)
	}))
	first.Must(err)
	s.Eventually("a second client logs in", logsIn)
}
