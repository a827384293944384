package outcome

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// Eight places start 48 queries of 900 ms within five seconds.
const lowRateQuery = 900 * time.Millisecond

func TestRouteWithFewPlacesDelaysNoOther(t *testing.T) {
	inRig(t, "both have a backlog", func(t *testing.T, r *rig) {
		r.sentAgo("api", NextPoll(0), rigCodes(100)...)
		r.sentAgo("other", NextPoll(0), rigBatch(5*baseQPS)...)
		slow, fast := r.askSlowly(r.poll, 5*time.Second, func(phone string) time.Duration {
			if strings.HasPrefix(phone, "137") {
				return lowRateQuery
			}
			return 50 * time.Millisecond
		}).counts()
		if slow < 48 || fast != 5*baseQPS {
			t.Errorf("%d polls on the slow route and %d on the fast one, want at least 48 and %d", slow, fast, 5*baseQPS)
		}
	})
}

func TestCodePassesTheQueuedPollsOfAList(t *testing.T) {
	inRig(t, "query_qps 20", func(t *testing.T, r *rig) {
		r.sentAgo("api", NextPoll(0), rigBatch(pollPage)...)
		r.sentAgo("api", 0, rigCode())
		if codes, _ := r.askSlowly(r.poll, askEarlyAfter[0]+pollEvery, always(lowRateQuery)).counts(); codes != 1 {
			t.Errorf("%d queries about the code, want 1", codes)
		}
	})
}

func TestPollQueuesStayShort(t *testing.T) {
	inRig(t, "the budget exceeds the places", func(t *testing.T, r *rig) {
		r.sentAgo("api", NextPoll(0), slices.Concat(rigCodes(200), rigBatch(200))...)
		r.sender = &slowAPI{takes: always(lowRateQuery)}
		p := newPoller(r.Outcomes)
		defer p.wait()
		for range 10 {
			p.pollOnce(t.Context())
			time.Sleep(pollEvery)
			wantShortQueue(t, p.urgent.queueOf("api"))
			wantShortQueue(t, p.others.queueOf("api"))
		}
	})
}

func wantShortQueue(t *testing.T, q *pollQueue) {
	t.Helper()
	q.mu.Lock()
	defer q.mu.Unlock()
	distinct := map[queryKey]bool{}
	for _, poll := range q.waiting {
		distinct[poll.key] = true
	}
	if n := len(q.waiting); n > 40 || n != len(distinct) {
		t.Errorf("%d polls wait for %d queries, want at most 40 without duplicates", n, len(distinct))
	}
}
