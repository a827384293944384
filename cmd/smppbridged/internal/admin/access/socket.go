package access

import (
	"context"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"syscall"

	"smppbridge/cmd/internal/adminapi"
)

// ListenSocket opens the admin socket. It replaces a socket file that a crashed process left
// behind. The caller must open the store first. The store's file lock proves that no running
// node owns the old socket.
func ListenSocket(ctx context.Context, dataDir string) (net.Listener, error) {
	path, err := filepath.Abs(filepath.Join(dataDir, adminapi.SocketName))
	if err != nil {
		return nil, err
	}
	if info, err := os.Lstat(path); err == nil && info.Mode().Type() == fs.ModeSocket {
		_ = os.Remove(path) // a failure here makes Listen fail below
	}
	// Set the file mode before bind(2), so that other users never have a chance to connect.
	// This works on Linux. Other systems rely on the Chmod below.
	config := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { _ = syscall.Fchmod(int(fd), 0o600) })
	}}
	l, err := config.Listen(ctx, "unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// OnSocket reports whether r arrived on the admin socket.
func OnSocket(r *http.Request) bool {
	_, ok := r.Context().Value(http.LocalAddrContextKey).(*net.UnixAddr)
	return ok
}

// isRoot reports whether r has the rights of the admin socket. A request with a token has only the token's.
func isRoot(r *http.Request) bool { return OnSocket(r) && r.Header.Get("Authorization") == "" }
