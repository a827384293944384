// Package earlyrefusal reports the HTTP requests that are refused before they become messages, for
// example because of their size or their path. Many callers show the answer to nobody. Package
// session reports failed logins itself.
package earlyrefusal

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"smppbridge/bridge/observe/refusal"
)

// A Refusal describes a refused request.
type Refusal struct {
	Account string // as the request names it, without proof
	From    net.Addr
	Reason  string // one of a fixed set of names
	Detail  string // never quotes the request
	// Routine marks a request that loses no message unless it names a known account, such as a
	// scanner's GET, or one that awaits a 401 challenge.
	Routine bool
}

// A Recorder writes refusals to their account and to the log. A nil Recorder does nothing.
type Recorder struct {
	HasAccount func(systemID string) bool
	Tally      *refusal.Tally
	Log        *slog.Logger
	Now        func() time.Time

	logged sync.Map // the minute of the last line, by logKey
}

type logKey struct{ account, reason string }

// Record counts a refusal for its account, and logs it. Without a known account, it only logs the
// refusal, and ignores a routine one.
func (rec *Recorder) Record(ctx context.Context, r Refusal) {
	if rec == nil {
		return
	}
	known := rec.HasAccount(r.Account)
	if known {
		rec.Tally.Add(refusal.Event{Account: r.Account, Operation: refusal.OpHTTP, Reason: r.Reason, Detail: r.Detail, From: r.From, At: rec.Now()})
	}
	if known || !r.Routine {
		rec.log(ctx, r)
	}
}

// log writes at most one line a minute for each account and reason.
func (rec *Recorder) log(ctx context.Context, r Refusal) {
	if !rec.HasAccount(r.Account) {
		r.Account = "" // It could be a misplaced password.
	}
	minute := rec.Now().Unix() / 60
	if last, _ := rec.logged.Swap(logKey{r.Account, r.Reason}, minute); last != minute {
		rec.Log.InfoContext(ctx, "HTTP request refused", "system_id", r.Account, "remote", fmt.Sprint(r.From), "reason", r.Reason, "err", r.Detail)
	}
}
