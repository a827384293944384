package session

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
)

// A refusalLog keeps an attacker from flooding the log with refused binds. It logs the first
// refusal of each refusalKind immediately. For further refusals of that kind, it logs only a
// count once a minute.
type refusalLog struct {
	log *slog.Logger
	now func() time.Time

	mu       sync.Mutex
	kinds    map[refusalKind]*refusalCount // guarded by mu
	overflow int                           // refusals that found the map full (guarded by mu)
}

// A refusalKind is the key by which refusals are grouped in the log.
type refusalKind struct {
	operation string // refusal.OpBind or refusal.OpHTTP
	// account is empty for an unknown system_id. Such a value is not logged, because it could
	// be a misplaced password.
	account string
	network netip.Prefix
	reason  string
}

type refusalCount struct {
	logged time.Time // time of the last log line for this kind
	more   int       // number of refusals after the last log line
}

const (
	refusalEvery = time.Minute // interval between two log lines of one kind
	maxKinds     = 10_000
)

func newRefusalLog(log *slog.Logger, now func() time.Time) *refusalLog {
	return &refusalLog{log: log, now: now, kinds: make(map[refusalKind]*refusalCount)}
}

// add counts a refused bind. Only the first refusal of each kind is logged immediately.
func (l *refusalLog) add(ctx context.Context, k refusalKind, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.kinds[k]; c != nil {
		c.more++
		return
	}
	if len(l.kinds) >= maxKinds {
		l.overflow++
		return
	}
	l.kinds[k] = &refusalCount{logged: l.now()}
	l.line(ctx, k, slog.String("err", err.Error()))
}

// flush logs the number of new refusals of each kind. Kinds without new refusals are forgotten.
func (l *refusalLog) flush(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	for k, c := range l.kinds {
		switch {
		case now.Sub(c.logged) < refusalEvery:
		case c.more == 0:
			delete(l.kinds, k)
		default:
			l.line(ctx, k, slog.Int("more", c.more))
			c.logged, c.more = now, 0
		}
	}
	if l.overflow > 0 {
		l.log.InfoContext(ctx, "binds refused from too many sources to log separately", "more", l.overflow)
		l.overflow = 0
	}
}

func (l *refusalLog) line(ctx context.Context, k refusalKind, last slog.Attr) {
	message := "account's bind refused"
	if k.operation == refusal.OpHTTP {
		message = "account's HTTP request refused"
	}
	if k.account == "" {
		l.log.InfoContext(ctx, "unknown "+message, "remote", policy.NetworkName(k.network), "reason", k.reason, last)
		return
	}
	l.log.InfoContext(ctx, message, "system_id", k.account, "remote", policy.NetworkName(k.network), "reason", k.reason, last)
}
