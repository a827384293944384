package cluster

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// commitNotice is the delay before an idle leader sends the commit index to its followers.
// Under load, the index is sent with the next entries.
//
// Raft adds a random extra delay, so a follower's store lags by up to twice this value. Raft's
// default of 50 ms would slow down Node.Sync and delay receipts on followers.
const commitNotice = 5 * time.Millisecond

// raftTransport wraps Raft's transport with workarounds. They concern hanging pipelines (this file), requests
// (raft_outgoing.go), retries (raft_retry_peer.go), heartbeats (raft_heartbeat.go) and transfers (transfer_failed.go).
//
// When a follower rejects entries or a connection ends, Raft stops reading the pipeline's
// answers but does not close the pipeline. A concurrent AppendEntries call then blocks forever
// (hashicorp/raft 1.7.3, issue 612). The follower gets heartbeats but no entries, and the
// leader cannot shut down.
type raftTransport struct {
	*raft.NetworkTransport
	unreachable *unreachablePeers
	synced      func() uint64                      // index up to which this node's log is on its disk
	state       func() (term uint64, follows bool) // Raft's term, and whether this node is a follower

	electionTimeout func() time.Duration
}

// AppendEntriesPipeline implements raft.Transport.
func (t raftTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, prepare: t.prepare, answers: make(chan raft.AppendFuture), closed: make(chan struct{})}
	go p.pass() // the goroutine ends when Raft stops reading answers or closes the pipeline
	return p, nil
}

// A pipeline closes itself when Raft stops reading its answers. A blocked sender then gets an
// error instead of hanging.
type pipeline struct {
	raft.AppendPipeline
	prepare func(*raft.AppendEntriesRequest) (*raft.AppendEntriesRequest, error)
	answers chan raft.AppendFuture
	once    sync.Once
	closed  chan struct{} // closed by Close

	// These fields hold the indexes last sent to the follower, the time of sending, and the number
	// of requests skipped since. Only AppendEntries uses them.
	last, commit uint64
	told         time.Time
	skipped      int
}

// resendInterval is how often an idle leader resends an unchanged commit index. Resending
// reveals a broken connection before the next entry has to be sent.
const resendInterval = 100 * time.Millisecond

// maxQuickSkips is more than an idle leader skips in resendInterval. During a leadership transfer,
// Raft repeats a request without a pause until the follower has answered. Further skips therefore
// wait, or that loop would occupy a processor.
const maxQuickSkips = 2 * int(resendInterval/commitNotice)

// AppendEntries implements raft.AppendPipeline. Raft calls it every few milliseconds
// (commitNotice), even if nothing has changed. An unchanged request is sent at most once per
// resendInterval. A skipped call returns a nil future, which is safe because Raft uses only the
// error.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	args, err := p.prepare(args)
	if err != nil {
		return nil, err
	}
	last, now := args.PrevLogEntry+uint64(len(args.Entries)), time.Now()
	known := len(args.Entries) == 0 && last == p.last && args.LeaderCommitIndex == p.commit
	if known && now.Sub(p.told) < resendInterval {
		if p.skipped++; p.skipped > maxQuickSkips {
			time.Sleep(time.Millisecond)
		}
		return nil, nil
	}
	p.last, p.commit, p.told, p.skipped = last, args.LeaderCommitIndex, now, 0
	return p.AppendPipeline.AppendEntries(args, resp)
}

// pass forwards the follower's responses to Raft.
func (p *pipeline) pass() {
	for {
		select {
		case a := <-p.AppendPipeline.Consumer():
			select {
			case p.answers <- a:
			case <-p.closed:
				return
			}
			if resp := a.Response(); !resp.Success || resp.Term > a.Request().Term {
				// Raft stops reading after this answer. Closing the pipeline unblocks a waiting
				// sender.
				_ = p.AppendPipeline.Close()
				return
			}
		case <-p.closed:
			return
		}
	}
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.closed) })
	return p.AppendPipeline.Close()
}
