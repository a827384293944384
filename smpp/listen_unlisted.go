package smpp

import (
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"
)

// maxUnlisted is the maximum number of addresses that unlistedProxies logs per minute. Without
// a limit, any peer could flood the log by sending PROXY headers.
const maxUnlisted = 16

// unlistedProxies warns about peers that send a PROXY header but are not listed in
// Proxies.From. It logs each address at most once a minute.
type unlistedProxies struct {
	mu     sync.Mutex
	since  time.Time           // start of the current minute (guarded by mu)
	logged map[netip.Addr]bool // addresses logged in that minute (guarded by mu)
}

// warn logs a warning if an unlisted peer sent a PROXY header. The last argument holds the
// first four bytes from the peer.
func (u *unlistedProxies) warn(log *slog.Logger, conn net.Conn, start []byte) {
	if s := string(start); s != "PROX" && s != "\r\n\r\n" || proxyLayer(conn) != nil {
		return
	}
	from := ipOf(conn.RemoteAddr())
	u.mu.Lock()
	defer u.mu.Unlock()
	if time.Since(u.since) >= time.Minute {
		u.since, u.logged = time.Now(), make(map[netip.Addr]bool)
	}
	if u.logged[from] || len(u.logged) >= maxUnlisted {
		return
	}
	u.logged[from] = true
	log.Warn("refused a PROXY header from an address that is not in smpp.proxy.from", "remote", from.String())
}
