package cluster_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A load proposes messages on the current leader from several goroutines. Each message is
// retried until the leader acknowledges it.
type load struct {
	ctx  context.Context
	end  context.CancelFunc
	wg   sync.WaitGroup
	size int // padding of each text, in bytes

	mu    sync.Mutex
	nodes []*cluster.Node // guarded by mu
	acked []string        // texts of the acknowledged messages, guarded by mu
}

func startLoad(t *testing.T, lanes, size int, nodes ...*cluster.Node) *load {
	l := &load{nodes: nodes, size: size}
	l.ctx, l.end = context.WithCancel(context.Background())
	for lane := range lanes {
		l.wg.Go(func() { l.lane(lane) })
	}
	t.Cleanup(func() { l.end(); l.wg.Wait() })
	return l
}

func (l *load) lane(lane int) {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for seq := uint64(1); ; seq++ {
		text := fmt.Sprintf("lane %d message %d %s", lane, seq, strings.Repeat("x", l.size))
		cmd := acceptCommand(fmt.Sprint("lane", lane), seq, text)
		pace()
		for !l.try(cmd) {
			select {
			case <-tick.C:
			case <-l.ctx.Done():
				return
			}
		}
		l.mu.Lock()
		l.acked = append(l.acked, text)
		l.mu.Unlock()
	}
}

// pace lets fake time pass between a client's proposals. Computing takes none.
func pace() {
	if faketime.Active() {
		time.Sleep(10 * time.Millisecond)
	}
}

func (l *load) try(cmd store.Command) bool {
	l.mu.Lock()
	nodes := slices.Clone(l.nodes)
	l.mu.Unlock()
	for _, n := range nodes {
		if !n.IsLeader() {
			continue
		}
		ctx, cancel := context.WithTimeout(l.ctx, time.Second)
		_, err := n.Propose(ctx, cmd)
		cancel()
		return err == nil
	}
	return false
}

func (l *load) use(nodes ...*cluster.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes = nodes
}

func (l *load) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acked)
}

// The method "more" waits until the leader has acknowledged n further messages. Each has its own
// timeout, so that a slow disk does not look like a stall.
func (l *load) more(t *testing.T, n int) {
	t.Helper()
	for have, want := l.count(), l.count()+n; have < want; have = l.count() {
		clustertest.Eventually(t, fmt.Sprintf("%d more acknowledgements", want-have), func() bool { return l.count() > have })
	}
}

// stop ends the load. It checks that each store has every acknowledged message and no
// duplicates.
func (l *load) stop(t *testing.T, stores ...*store.Store) {
	t.Helper()
	l.end()
	l.wg.Wait()
	t.Logf("%d messages acknowledged", len(l.acked))
	for i, st := range stores {
		found := texts(t, st)
		for _, text := range l.acked {
			if found[text] != 1 {
				t.Errorf("store %d has %.30q %d times, want once", i, text, found[text])
			}
		}
		for text, n := range found {
			if n > 1 {
				t.Errorf("store %d has %.30q %d times, want no duplicates", i, text, n)
			}
		}
	}
}
