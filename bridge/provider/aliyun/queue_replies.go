package aliyun

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/provider"
)

// mergeWait is how long received replies wait for the other polls, which may be bringing earlier ones.
// A stalled poll costs each merge no more than this.
const mergeWait = 500 * time.Millisecond

// A replyMerger commits the replies of concurrent polls together, in the order of the queue. A receiver
// polls again only after the commit, so each merge has later replies than the one before.
type replyMerger struct {
	receivers  int
	committing chan struct{} // a lock that orders the commits (capacity 1)

	mu   sync.Mutex
	open *merge // the merge that new batches join, or nil; guarded by mu
}

// A merge has the batches of one commit.
type merge struct {
	batches  []*queueBatch // guarded by replyMerger.mu while the merge is open
	complete chan struct{} // closed when each receiver has added a batch
	done     chan struct{} // closed when err is set
	err      error
}

func newReplyMerger(receivers int) *replyMerger {
	return &replyMerger{receivers: receivers, committing: make(chan struct{}, 1)}
}

// commit returns when the batch has been passed to sink. It waits for no other poll once stopping is closed.
func (r *replyMerger) commit(ctx context.Context, stopping <-chan struct{}, batch *queueBatch, sink provider.Sink) error {
	m, isFirst := r.join(batch)
	if !isFirst {
		<-m.done
		return m.err
	}
	defer close(m.done)
	select {
	case <-m.complete:
	case <-time.After(mergeWait):
	case <-stopping:
	}
	r.committing <- struct{}{}
	defer func() { <-r.committing }()
	r.mu.Lock()
	r.open = nil
	r.mu.Unlock()
	m.err = sink.Incoming(ctx, m.replies())
	return m.err
}

func (r *replyMerger) join(batch *queueBatch) (m *merge, isFirst bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		r.open = &merge{complete: make(chan struct{}), done: make(chan struct{})}
	}
	m = r.open
	m.batches = append(m.batches, batch)
	if len(m.batches) == r.receivers {
		close(m.complete)
	}
	return m, len(m.batches) == 1
}

// replies joins the batches in the order in which they entered the queue. Within one millisecond, only
// the decimal sequence_id can tell that order.
func (m *merge) replies() (list []provider.IncomingMessage) {
	slices.SortStableFunc(m.batches, func(a, b *queueBatch) int {
		idA, idB := a.incoming[0].ID, b.incoming[0].ID
		return cmp.Or(cmp.Compare(a.enqueued, b.enqueued), cmp.Compare(len(idA), len(idB)), cmp.Compare(idA, idB))
	})
	for _, batch := range m.batches {
		list = append(list, batch.incoming...)
	}
	return list
}
