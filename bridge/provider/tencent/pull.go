package tencent

import (
	"context"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
)

const (
	pullInterval = time.Second            // delay after an error or a page that is not full
	pullPause    = 10 * time.Millisecond  // delay after a full page (Tencent allows 100 requests per second)
	pullGrace    = 500 * time.Millisecond // time left to commit a page after losing leadership
)

// Pull fetches delivery reports and replies from Tencent's queues until ctx ends. It does so
// for each route that has the setting "pull: true".
func (c *Client) Pull(ctx context.Context, sink provider.Sink) error {
	var readers sync.WaitGroup
	defer readers.Wait()
	var previous map[string]*route
	for {
		routes := *c.routes.Load()
		for name, r := range routes {
			if r.Pull && previous[name] != r {
				readers.Go(func() { c.readQueue(ctx, r, "PullSmsSendStatus", sink) })
				readers.Go(func() { c.readQueue(ctx, r, "PullSmsReplyStatus", sink) })
			}
		}
		previous = routes
		if !state.Sleep(ctx, pullInterval) {
			return ctx.Err()
		}
	}
}

// readQueue polls one of Tencent's queues until ctx ends or a new policy replaces the route.
func (c *Client) readQueue(ctx context.Context, r *route, action string, sink provider.Sink) {
	pageCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(pullGrace, cancel) })()
	var warnedAt time.Time
	for ctx.Err() == nil && c.route(r.name) == r {
		c.pulls.WithLabelValues(r.name).Inc()
		count, failure := c.readPage(pageCtx, r, action, sink)
		if failure != nil && ctx.Err() == nil && time.Since(warnedAt) >= time.Minute {
			warnedAt = time.Now()
			c.cfg.Log.WarnContext(ctx, "cannot read a queue of Tencent Cloud", "route", r.name, "queue", action, "err", failure)
		}
		if count < pageSize {
			state.Sleep(ctx, pullInterval)
		} else {
			state.Sleep(ctx, pullPause)
		}
	}
}

// readPage reads one page of a queue and commits the entries to the sink. It returns the number
// of entries. Tencent returns each entry only once, so a failed commit is retried until ctx
// ends. If the node crashes before the commit, the SMS replies in the page are lost. Delivery
// reports are not lost, because Query can still fetch them.
func (c *Client) readPage(ctx context.Context, r *route, action string, sink provider.Sink) (int, *callError) {
	resp, failure := c.call(ctx, r, request{action: action, params: map[string]any{"SmsSdkAppId": r.AppID, "Limit": pageSize}})
	if failure != nil {
		return 0, failure
	}
	var b batch
	for _, entry := range resp.PullSmsSendStatusSet {
		b.addReport(entry, c.now())
	}
	for _, entry := range resp.PullSmsReplyStatusSet {
		b.addReply(entry)
	}
	count := b.size() + b.invalid
	for c.commit(ctx, sink, &b) != nil {
		if !state.Sleep(ctx, pullInterval) {
			break
		}
	}
	return count, nil
}
