package accept

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/smpp"
	"smppbridge/store"
)

// addAsync starts a goroutine that adds a submission of n bytes to q. The goroutine blocks
// while q is full.
func addAsync(q *queue, n int64, timeout time.Duration) <-chan error {
	result := make(chan error, 1)
	go func() { result <- q.add(&submission{session: new(session.Session), memBytes: n}, timeout) }()
	synctest.Wait()
	return result
}

// The helper "got" returns the result from c, or errPending if there is none yet.
func got(c <-chan error) error {
	synctest.Wait()
	select {
	case err := <-c:
		return err
	default:
		return errPending
	}
}

var errPending = errors.New("still waiting")

// Blocked submissions must enter the queue in order of arrival, regardless of their size. A
// submission larger than the queue's limit can enter only an empty queue.
func TestBlockedSubmissionsEnterInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1000)
		for range 2 {
			if err := q.add(&submission{session: new(session.Session), memBytes: 500}, time.Minute); err != nil {
				t.Fatal(err)
			}
		}
		small, large, last := addAsync(q, 100, time.Hour), addAsync(q, 5000, time.Hour), addAsync(q, 1, time.Hour)
		q.release(500)
		if got(small) != nil || got(large) != errPending || got(last) != errPending {
			t.Fatal("with 500 bytes free, only the first waiting submission must be admitted")
		}
		if got(addAsync(q, 1, time.Second)) != errPending {
			t.Error("a new submission overtook the waiting submissions")
		}
		q.release(500)
		q.release(100)
		if got(large) != nil || got(last) != errPending {
			t.Error("the empty queue must admit the large submission, but not the submission after it")
		}
		time.Sleep(2 * time.Second)
		q.release(5000)
		if got(last) != nil || q.memBytes.Load() != 1 || q.waiting.length != 5 {
			t.Errorf("final queue size = %d bytes and %d submissions, want 1 and 5", q.memBytes.Load(), q.waiting.length)
		}
	})
}

// A large submission must time out if the queue stays too full. The next waiting submission is
// small enough, and must then enter the queue.
func TestBlockedSubmissionTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1000)
		if err := q.add(&submission{session: new(session.Session), memBytes: 600}, time.Minute); err != nil {
			t.Fatal(err)
		}
		large, small := addAsync(q, 700, 8*time.Second), addAsync(q, 300, time.Hour)
		time.Sleep(7 * time.Second)
		if got(large) != errPending || got(small) != errPending {
			t.Fatal("add returned before its timeout although the queue is full")
		}
		time.Sleep(time.Second)
		if err := got(large); err != errNoRoom {
			t.Errorf("add after the timeout = %v, want %v", err, errNoRoom)
		}
		if err := got(small); err != nil || q.memBytes.Load() != 900 {
			t.Errorf("add of the next submission = %v, bytes in use = %d; want nil and 900", err, q.memBytes.Load())
		}
	})
}

// queue.close must return the queued submissions. Blocked calls of add must fail, and so must
// later calls.
func TestQueueCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1000)
		if err := q.add(&submission{session: new(session.Session), memBytes: 1000}, time.Minute); err != nil {
			t.Fatal(err)
		}
		waits := addAsync(q, 1, time.Hour)
		if left := q.close(); len(left) != 1 {
			t.Errorf("close returned %d submissions, want 1", len(left))
		}
		if err := got(waits); err != session.ErrStopping {
			t.Errorf("blocked add = %v, want %v", err, session.ErrStopping)
		}
		if err := q.add(&submission{session: new(session.Session)}, time.Hour); err != session.ErrStopping {
			t.Errorf("add after close = %v, want %v", err, session.ErrStopping)
		}
	})
}

// takeGroup must limit the messages and the bytes in each group. The messages of a submit_multi
// must stay in the same group.
func TestGroupsAreBounded(t *testing.T) {
	plain := func(text int) *submission {
		return &submission{session: new(session.Session), message: store.Message{Text: strings.Repeat("x", text)}}
	}
	many := func(n int) *submission {
		return &submission{session: new(session.Session), multi: &multi{pdu: &smpp.SubmitMulti{}, messages: make([]store.Message, n)}}
	}
	tests := []struct {
		name string
		in   []*submission
		want []int // number of submissions in each group
	}{
		{"few", []*submission{plain(1), plain(1)}, []int{2}},
		{"messages", slicesRepeat(plain(1), 1000), []int{400, 400, 200}},
		{"octets", slicesRepeat(plain(64<<10), 5), []int{2, 2, 1}},
		{"submit_multi", []*submission{plain(1), many(254), many(254), many(254)}, []int{3, 1}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			q := newQueue(0)
			for _, s := range tt.in {
				if err := q.add(s, time.Hour); err != nil {
					t.Fatal(err)
				}
			}
			for i, want := range tt.want {
				group, _, more := q.takeGroup(time.Time{})
				if len(group) != want || more != (i < len(tt.want)-1) {
					t.Errorf("group %d: size = %d, more groups waiting = %v; want size %d", i, len(group), more, want)
				}
			}
			if q.waiting.ring != nil || q.length.Load() != 0 {
				t.Errorf("queue length = %d, want 0 and no remaining session queues", q.length.Load())
			}
		})
	}
}

func slicesRepeat(s *submission, n int) (list []*submission) {
	for range n {
		list = append(list, s)
	}
	return list
}

func TestConcurrentRequestsOfAnAccountDoNotStarveASession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, account := newQueue(1000), new(policy.Account)
		results, began := make(chan error, 100), time.Now()
		for range cap(results) {
			go func() {
				results <- q.add(&submission{account: account, direct: new(direct), memBytes: 1000}, time.Minute)
			}()
		}
		synctest.Wait()
		other := addAsync(q, 1000, time.Minute)
		for range 2 {
			q.release(1000)
			synctest.Wait()
		}
		if err := got(other); err != nil {
			t.Errorf("add for the SMPP session = %v, want nil after space was freed twice", err)
		}
		q.release(1000)
		admitted := 0
		for range cap(results) {
			if <-results == nil {
				admitted++
			}
		}
		if waited := time.Since(began); admitted != 3 || waited != time.Minute {
			t.Errorf("admitted requests = %d, longest wait = %v; want 3 and 1m", admitted, waited)
		}
	})
}
