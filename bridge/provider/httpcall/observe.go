package httpcall

import (
	"context"
	"net/http"
	"time"
)

// An Exchange is a finished request. Unlike a Failure, it holds private data and keys.
type Exchange struct {
	Request  *http.Request
	Response Response
	Failure  *Failure // nil if a whole response came
	Reused   bool     // the connection had carried an earlier request
	Closes   bool     // the response has announced the end of the connection
	Took     time.Duration
}

type observerKey struct{}

// WithObserver returns a context whose requests are shown to observe, each before its caller gets
// the result.
func WithObserver(ctx context.Context, observe func(Exchange)) context.Context {
	return context.WithValue(ctx, observerKey{}, observe)
}

func (c *Client) exchange(ctx context.Context, req *http.Request, writeBy time.Time) (Response, *Failure) {
	x, began := Exchange{Request: req}, time.Now()
	x.Response, x.Failure = c.send(ctx, req, writeBy, &x)
	if observe, ok := ctx.Value(observerKey{}).(func(Exchange)); ok {
		x.Took = time.Since(began)
		observe(x)
	}
	return x.Response, x.Failure
}
