package aliyun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/provider"
)

// mnsNoQueue is the error code for a queue that does not exist.
const mnsNoQueue = "QueueNotExist"

// TryQueue checks that the AccessKey gets the credentials of the queues that cfg names, and that
// these queues exist. It takes no message from them, so it does not disturb a node.
//
// A key may be allowed to receive messages, but not to look at them. So if only such a look has
// failed, the error has the method OnlyLook.
func (c *Client) TryQueue(ctx context.Context, cfg Queue) error {
	readers, err := c.queueReaders(cfg)
	if err != nil {
		return err
	}
	var failedLook error
	for _, r := range readers {
		err := r.try(ctx)
		if _, onlyLook := err.(lookError); err != nil && !onlyLook {
			return err
		}
		failedLook = cmp.Or(failedLook, err)
	}
	return failedLook
}

// A lookError is the failure of a look into a queue that may exist.
type lookError struct{ error }

func (e lookError) Unwrap() error { return e.error }

// OnlyLook marks the error for the callers of TryQueue.
func (lookError) OnlyLook() {}

// FindReport searches the queue cfg.Reports for a delivery report. It returns nil if none matches
// among the first 320 messages, or within about 10 s. It deletes nothing, but each message that it
// sees stays hidden from a node for the queue's visibility timeout.
func (c *Client) FindReport(ctx context.Context, cfg Queue, matches func(provider.IncomingReport) bool) (*provider.IncomingReport, error) {
	const (
		maxPolls, maxEmptyPolls = 20, 5
		wait                    = 2 * time.Second
	)
	cfg.Incoming = ""
	readers, err := c.queueReaders(cfg)
	if err != nil {
		return nil, err
	}
	r := readers[0]
	defer r.closeConnections()
	for polls, empty := 0, 0; polls < maxPolls && empty < maxEmptyPolls; polls++ {
		keys, err := r.token.keys(ctx)
		if err != nil {
			return nil, err
		}
		list, err := r.client.receiveWithin(ctx, keys, wait)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			empty++
		}
		var batch queueBatch
		for i := range list {
			batch.add(r, list[i].MessageBody)
		}
		if i := slices.IndexFunc(batch.reports, matches); i >= 0 {
			return &batch.reports[i], nil
		}
	}
	return nil, nil
}

// queueReaders returns readers that neither log nor count.
func (c *Client) queueReaders(cfg Queue) ([]*queueReader, error) {
	queues, err := c.NewQueues(nil, nil)
	if err != nil {
		return nil, err
	}
	return queues.newReaders(cfg)
}

func (r *queueReader) try(ctx context.Context) error {
	defer r.closeConnections()
	keys, err := r.token.keys(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, mnsTimeout)
	defer cancel()
	if _, err = r.client.get(ctx, keys, "numOfMessages=1&peekonly=true"); err == nil {
		return nil
	}
	err = fmt.Errorf("PeekMessage: %w", err)
	if AnsweredCode(err) == mnsNoQueue {
		return err
	}
	return lookError{err}
}

func (r *queueReader) closeConnections() {
	r.token.client.CloseIdleConnections()
	r.client.client.CloseIdleConnections()
}
