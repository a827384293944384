package bridgetest

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A flood is a set of sessions that submit 500-character texts at full speed. It counts their
// responses by status.
type flood struct {
	mu       sync.Mutex
	statuses map[smpp.Status]int // guarded by mu
	done     sync.WaitGroup
}

func (r *rig) flood(sessions, n int) *flood {
	f := &flood{statuses: make(map[smpp.Status]int)}
	for i := range sessions {
		e := r.bind("any", smpp.Transmitter)
		f.done.Go(func() {
			for k := range n {
				m := submitSM("")
				m.TLVs = m.TLVs.With(smpp.TagMessagePayload, submitSM(fmt.Sprintf("%0500d", i*n+k)).ShortMessage)
				e.Send(m)
			}
		})
		f.done.Go(func() {
			for left := n; left > 0; {
				h, _ := e.Next()
				if h.ID == smpp.SubmitSMRespID {
					f.mu.Lock()
					f.statuses[h.Status]++
					f.mu.Unlock()
					left--
				}
			}
		})
	}
	return f
}

func (f *flood) answered() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, k := range f.statuses {
		n += k
	}
	return n
}

// TestFloodIsBounded floods a node with submits while Raft commits are blocked. The submit
// queue must stay within its memory limit. When commits resume, the node must accept every
// submit.
func TestFloodIsBounded(t *testing.T) {
	const sessions, n, limit = 20, 100, 256 << 10
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "{system_id: any,", "{system_id: any, binds: 100,", 1))
		pass(time.Second)
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				<-committed
			}
			return applied
		})
		before := heap()
		f := r.flood(sessions, n)
		pass(3 * time.Second)
		if held := int64(r.metric("queue_bytes")); held > limit || held < limit/2 {
			t.Errorf("%d bytes are in use, want nearly %d", held, limit)
		}
		if grown := heap() - before; grown > 4<<20 { // Without the limit, the submits would use more than 10 MiB.
			t.Errorf("heap growth = %d KiB, want at most 4 MiB", grown>>10)
		}
		if got := r.Congestion(); got < 95 {
			t.Errorf("congestion is %d, want nearly 100", got)
		}
		wantValue(t, "responses before the first commit", f.answered(), 0)
		commit()
		f.done.Wait()
		if got := f.statuses[smpp.StatusOK]; got != sessions*n {
			t.Errorf("responses by status = %v, want ESME_ROK for all %d submits", f.statuses, sessions*n)
		}
		pass(time.Second)
		if held, busy := int64(r.metric("queue_bytes")), r.Congestion(); held != 0 || busy != 0 {
			t.Errorf("after the flood: queue_bytes = %d, congestion = %d; want 0 and 0", held, busy)
		}
	}, func(c *bridge.Config) { c.QueueOctets, c.Paused = limit, true })
}

func heap() int {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// If Raft commits stall, every submit must time out with a temporary error. The test covers
// submits at three stages: waiting to enter the submit queue, queued, and being committed.
func TestStalledClusterIsAnswered(t *testing.T) {
	const sessions, n = 20, 5
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "{system_id: any,", "{system_id: any, binds: 100,", 1))
		pass(time.Second)
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				// Some submits are waiting for room in the queue, and should time out. Refusing
				// this command would make room for them, so delay the refusal.
				time.Sleep(state.AcceptTimeout + time.Millisecond)
				return refused
			}
			return applied
		})
		f := r.flood(sessions, n)
		pass(0)
		f.done.Go(func() { r.post(helloForm, 429, smpp.StatusMsgQFul) })
		pass(state.AcceptTimeout - time.Second)
		wantValue(t, "responses before the timeout", f.answered(), 0)
		pass(2 * time.Second)
		first := f.answered()
		if first < sessions+n {
			t.Errorf("%d responses after the timeout, want one for each submit that was read", first)
		}
		// The remaining submits may need two more timeout periods: one in the queue and one for
		// the commit.
		pass(2*state.AcceptTimeout + time.Second)
		wantValue(t, "responses", f.answered(), sessions*n)
		f.done.Wait()
		if f.statuses[smpp.StatusSysErr] == 0 || f.statuses[smpp.StatusMsgQFul] == 0 || len(f.statuses) != 2 {
			t.Errorf("responses by status = %v, want ESME_RSYSERR and ESME_RMSGQFUL", f.statuses)
		}
		if got := r.stored(); got != 0 {
			t.Errorf("%d refused messages are in the store", got)
		}
		pass(time.Second)
		if held := int64(r.metric("queue_bytes")); held != 0 {
			t.Errorf("all submits were answered, but queue_bytes = %d, want 0", held)
		}
	}, func(c *bridge.Config) { c.QueueOctets = 256 << 10 })
}

// TestFloodDoesNotDelayOtherSessions lets one session flood the submit queue. Another session
// must still get a prompt response.
func TestFloodDoesNotDelayOtherSessions(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				time.Sleep(10 * time.Millisecond)
			}
			return applied
		})
		f := r.flood(1, 300)
		quiet := r.bind("keep", smpp.Transmitter)
		pass(100 * time.Millisecond)
		before := f.answered()
		quiet.accepted("hello")
		if got := f.answered() - before; got > 30 {
			t.Errorf("%d submits of the flood were answered before the other session's submit", got)
		}
		f.done.Wait()
	}, func(c *bridge.Config) { c.QueueOctets, c.Paused = 16<<10, true })
}

// TestStopEndsReadersBlockedOnAFullQueue stops the bridge while the submit queue is full. Two
// sessions have a reader goroutine that is waiting for room. The ESME of one session has
// already disconnected. Both goroutines must exit.
func TestStopEndsReadersBlockedOnAFullQueue(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				<-committed
			}
			return applied
		})
		inside, gone, waits := r.bind("single", smpp.Transmitter), r.bind("any", smpp.Transmitter), r.bind("keep", smpp.Transmitter)
		// After this loop, two submits are being committed and the third is queued.
		for i := range 3 {
			inside.submit("hello", to(i))
			pass(100 * time.Millisecond)
		}
		var read [2]atomic.Int32
		for at, e := range []*esme{gone, waits} {
			go func() { // the pipe has no buffer, so Write blocks until the server reads
				for i := range uint32(12) {
					_, _ = e.Conn().Write(smpp.Append(nil, smpp.StatusOK, 100+i, submitSM(strings.Repeat("x", 100))))
					read[at].Add(1)
				}
			}()
		}
		pass(time.Second)
		for at := range read {
			if n := read[at].Load(); n == 0 || n == 12 {
				t.Fatalf("test setup failed: the server read %d of 12 submits, want 1 to 11", n)
			}
		}
		gone.Close()
		pass(time.Second)
		stopped := make(chan struct{})
		go func() { r.stopRun(); close(stopped) }()
		pass(time.Second)
		before := time.Now()
		expectClosedUnanswered(t, waits)
		commit()
		for range 2 { // The two submits that were being committed get responses.
			inside.number()
		}
		expectClosedUnanswered(t, inside)
		await(t, "the end of Run", stopped)
		if took := time.Since(before); took > 5*time.Second {
			t.Errorf("closing the sessions took %v, want at most 5 s", took)
		}
	}, func(c *bridge.Config) { c.QueueOctets = 16 << 10 })
}
