package httpcall

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// stagger is the head start of each address before the next one is tried (RFC 8305, 5). DNS gets
	// the same head start before the kept addresses are tried.
	stagger = 250 * time.Millisecond
	// maxRanks bounds the memory for addresses that DNS no longer gives.
	maxRanks = 1024
)

// families are looked up separately, because some name servers never answer for IPv6.
var families = [...]string{"ip4", "ip6"}

// The type "addresses" makes TCP connections by name. net.Dialer would wait for both DNS answers,
// and try the addresses of one family one after the other.
type addresses struct {
	lookup func(ctx context.Context, family, host string) ([]netip.Addr, error)
	dial   func(ctx context.Context, network, address string) (net.Conn, error)

	mu     sync.Mutex
	kept   map[question][]netip.Addr // the last answers of DNS; guarded by mu
	ranks  map[netip.Addr]int        // a lower rank is tried first; guarded by mu
	events int                       // the number of changes to ranks; guarded by mu
}

type question struct{ family, host string }

type resolved struct {
	list []netip.Addr
	err  error
}

type dialled struct {
	conn net.Conn
	err  error
}

// connect returns the first connection that any address of the host accepts. It calls found before
// it tries an address. Lookups that are slower than that connection go on until ctx ends.
func (a *addresses) connect(ctx context.Context, address string, found func()) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if _, err := netip.ParseAddr(host); err == nil {
		found()
		return a.dial(ctx, "tcp", address)
	}
	answers := make(chan resolved, len(families))
	for _, family := range families {
		go func() { answers <- a.resolve(ctx, question{family, host}) }()
	}
	dialCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		results            = make(chan dialled)
		tried, queue       []netip.Addr
		lookups, dials     = len(families), 0
		lookupErr, dialErr error
		due                = true // the next address may be tried
		timer              = time.NewTimer(stagger)
	)
	defer timer.Stop()
	for {
		select {
		case answer := <-answers:
			lookups--
			queue, lookupErr = append(queue, answer.list...), cmp.Or(lookupErr, answer.err)
		case r := <-results:
			if r.err == nil {
				return r.conn, nil
			}
			dials, due, dialErr = dials-1, true, cmp.Or(dialErr, r.err)
		case <-timer.C:
			if due = true; lookups > 0 {
				queue = append(queue, a.last(host)...)
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		queue = slices.DeleteFunc(queue, func(ip netip.Addr) bool { return slices.Contains(tried, ip) })
		if due && len(queue) > 0 {
			ip := a.best(queue)
			found()
			tried, dials, due = append(tried, ip), dials+1, false
			timer.Reset(stagger)
			go a.try(dialCtx, net.JoinHostPort(ip.String(), port), results)
		}
		if lookups+dials == 0 {
			return nil, cmp.Or[error](dialErr, lookupErr, &net.DNSError{Err: "no address", IsNotFound: true})
		}
	}
}

// try dials one address. If ctx ends first, nobody needs the connection.
func (a *addresses) try(ctx context.Context, address string, results chan<- dialled) {
	conn, err := a.dial(ctx, "tcp", address)
	select {
	case results <- dialled{conn, err}:
	case <-ctx.Done():
		if err == nil {
			_ = conn.Close()
		}
	}
}

// resolve asks DNS. If that fails, it returns the last good answer with the error.
func (a *addresses) resolve(ctx context.Context, q question) resolved {
	list, err := a.lookup(ctx, q.family, q.host)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.kept[q] = nil
		for _, ip := range list {
			a.kept[q] = append(a.kept[q], ip.Unmap())
		}
	}
	return resolved{a.kept[q], err}
}

// last returns the addresses of the host's last good answers.
func (a *addresses) last(host string) (list []netip.Addr) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, family := range families {
		list = append(list, a.kept[question{family, host}]...)
	}
	return list
}

// best prefers the address that worked last, then unknown ones, then the one that failed first.
func (a *addresses) best(list []netip.Addr) netip.Addr {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.MinFunc(list, func(x, y netip.Addr) int { return cmp.Compare(a.ranks[x], a.ranks[y]) })
}

func (a *addresses) trust(remote net.Addr)    { a.rank(remote, -1) }
func (a *addresses) distrust(remote net.Addr) { a.rank(remote, +1) }

func (a *addresses) rank(remote net.Addr, sign int) {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.ranks) >= maxRanks {
		clear(a.ranks)
	}
	a.events++
	a.ranks[tcp.AddrPort().Addr().Unmap()] = sign * a.events
}
