package aliyun

import (
	"fmt"
	"net"
	"syscall"
	"testing"
	"time"

	"smppbridge/store"
)

// If connecting times out, the request was not sent and can be retried. The test takes one
// second, which is the client's minimum ConnectTimeout.
func TestDialHangs(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	route := plainRoute(t, "http://"+fullListener(t))
	route.ConnectTimeout = time.Millisecond
	a := send(t, newClient(t, nil, route), testCall())
	if a.Kind != store.OutcomeRetry || a.Code != "unreachable" {
		t.Errorf("outcome kind = %d, cause = %v; want OutcomeRetry with the code unreachable", a.Kind, a.Cause)
	}
}

// fullListener returns the address of a listener with a full accept queue. The kernel ignores
// further SYNs.
func fullListener(t *testing.T) string {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Close(fd) })
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Listen(fd, 0); err != nil {
		t.Fatal(err)
	}
	name, err := syscall.Getsockname(fd)
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprintf("127.0.0.1:%d", name.(*syscall.SockaddrInet4).Port)
	for range 8 {
		// The timeout is long, so that a busy machine is not mistaken for a full accept queue.
		conn, err := net.DialTimeout("tcp", address, 2*time.Second)
		if err != nil {
			return address
		}
		t.Cleanup(func() { _ = conn.Close() })
	}
	t.Skip("this kernel does not enforce the listen backlog")
	return ""
}
