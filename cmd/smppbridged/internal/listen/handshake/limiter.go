package handshake

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// These limits apply to each listener and minute. An address may have several lines, because an operator
// who tries one setting after another needs to see each new cause.
const (
	maxLines           = 20
	maxLinesPerAddress = 5
)

// A verdict says what to log about a failure.
type verdict int

const (
	logNothing  verdict = iota
	logIt               // the failure is new
	logOverflow         // the failure is the first that exceeds maxLines
)

// A limiter admits each cause once a minute for each address.
type limiter struct {
	mu     sync.Mutex              // guards the following fields
	since  time.Time               // start of the current minute
	causes map[netip.Addr][]string // logged in that minute
	lines  int                     // logged in that minute, including the line about the overflow
}

func (l *limiter) admit(from netip.Addr, cause string) verdict {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.since) >= time.Minute {
		l.since = time.Now()
		l.causes = map[netip.Addr][]string{}
		l.lines = 0
	}
	logged := l.causes[from]
	if slices.Contains(logged, cause) || len(logged) == maxLinesPerAddress || l.lines > maxLines {
		return logNothing
	}
	l.lines++
	if l.lines > maxLines {
		return logOverflow
	}
	l.causes[from] = append(logged, cause)
	return logIt
}
