package bridge

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A batchRefusal is a test scenario in which the API rejects every batch that contains a
// blacklisted phone number. The phone numbers are identified by their index, starting at 0.
type batchRefusal struct {
	messages  int
	class     string                        // extra policy settings for the messages' class
	route     string                        // extra policy settings for the routes
	arrears   bool                          // if true, the API rejects with "balance too low" instead, and only on routes other than b1
	sendsRest bool                          // the API still sends the other messages of a rejected batch
	refuses   func(phone int) bool          // reports whether a number is blacklisted; nil blacklists one number in a hundred
	lag       func(phone int) time.Duration // optional; delay until a sent message is listed in the API's query results
	noAnswer  func(phone int) bool          // optional; reports whether queries about a number fail
}

// refusingAPI is the fake API for a batchRefusal. Each request takes 30 ms, and no delivery
// report is pushed.
type refusingAPI struct {
	provider.Sender
	batchRefusal
	now func() time.Time

	mu   sync.Mutex
	sent map[int]map[string]time.Time // guarded by mu; time of sending, by phone and OutID
}

func phoneIndex(phone string) int {
	i, _ := strconv.Atoi(phone[len(phone)-8:])
	return i
}

func (a *refusingAPI) Send(_ context.Context, c provider.Call) provider.Answer {
	time.Sleep(30 * time.Millisecond)
	a.mu.Lock()
	defer a.mu.Unlock()
	answer := goesWell(c)
	refuses := func(i int) bool { return a.refuses(i) && (!a.arrears || c.Route != "b1") }
	for _, to := range c.Recipients {
		if refuses(phoneIndex(to.Phone)) {
			answer = provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "043", Whole: len(c.Recipients) == 1}
			if a.arrears {
				answer = provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045", Whole: answer.Whole}
			}
		}
	}
	for _, to := range c.Recipients {
		if i := phoneIndex(to.Phone); !refuses(i) && (a.sendsRest || answer.Kind == store.OutcomeAccepted) {
			if a.sent[i] == nil {
				a.sent[i] = make(map[string]time.Time)
			}
			a.sent[i][c.OutID] = a.now()
		}
	}
	return answer
}

func (a *refusingAPI) Find(_ context.Context, _, outID, phone string, _ time.Time) (provider.Found, error) {
	time.Sleep(30 * time.Millisecond)
	a.mu.Lock()
	defer a.mu.Unlock()
	i := phoneIndex(phone)
	if a.noAnswer != nil && a.noAnswer(i) {
		return provider.Found{}, errors.New("throttled")
	}
	at, ok := a.sent[i][outID]
	if !ok || a.lag != nil && a.now().Sub(at) < a.lag(i) {
		return provider.Found{}, nil
	}
	return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: at}, nil
}

// play queues all messages, starts sending, and runs f. The function check, which is passed to
// f, verifies how many messages were sent and rejected so far. It also fails the test if a
// phone got two SMS.
func (c batchRefusal) play(t *testing.T, f func(r *rig, check func(sent, rejected int))) {
	t.Helper()
	if c.refuses == nil {
		c.refuses = func(i int) bool { return i%100 == 7 }
	}
	a := &refusingAPI{batchRefusal: c, sent: make(map[int]map[string]time.Time)}
	inWays(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.NewReplacer("batch: 10}", "batch: 100"+c.class+"}", "workers: 4,", "workers: 64,"+c.route).Replace(waysPolicy))
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		var numbers []store.Number
		for i := range c.messages {
			numbers = append(numbers, e.accepted("批hello", to(i)))
		}
		r.Resume()
		f(r, func(wantSent, wantRejected int) {
			t.Helper()
			a.mu.Lock()
			defer a.mu.Unlock()
			twice, rejected := 0, 0
			for i, n := range numbers {
				if len(a.sent[i]) > 1 {
					twice++
				}
				if r.status(n).Err == "043" {
					rejected++
				}
			}
			if len(a.sent) != wantSent || rejected != wantRejected || twice > 0 {
				t.Errorf("%d sent, %d rejected, %d sent twice; want %d, %d, 0", len(a.sent), rejected, twice, wantSent, wantRejected)
			}
		})
	}, func(cfg *Config) { a.Sender, a.now, cfg.Sender = cfg.Sender, cfg.Steady, a })
}

func lagOf(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }

func TestRefusedBatchTakesSeconds(t *testing.T) {
	for name, c := range map[string]batchRefusal{
		"every batch":         {messages: 1000},
		"the first message":   {messages: 200, refuses: func(i int) bool { return i%100 == 0 }},
		"listed after 3 secs": {messages: 100, lag: lagOf(3 * time.Second)},
	} {
		for _, c.sendsRest = range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/rest sent %v", name, c.sendsRest), func(t *testing.T) {
				c.play(t, func(_ *rig, check func(int, int)) {
					pass(15 * time.Second)
					check(c.messages*99/100, c.messages/100)
				})
			})
		}
	}
}

func TestRefusedBatchListedLateIsSentOnce(t *testing.T) {
	for name, lag := range map[string]func(int) time.Duration{
		"all listed after 20 s":                               lagOf(20 * time.Second),
		"all listed after 4 min":                              lagOf(4 * time.Minute),
		"each message listed later than the previous message": func(i int) time.Duration { return time.Duration(i) * 2 * time.Second },
		"only the last message listed late":                   func(i int) time.Duration { return time.Duration(i/19) * 4 * time.Minute },
		"all except the first message listed late":            func(i int) time.Duration { return time.Duration(min(i, 1)) * 5 * time.Second },
	} {
		for _, rest := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/rest sent %v", name, rest), func(t *testing.T) {
				batchRefusal{messages: 20, sendsRest: rest, lag: lag}.play(t, func(r *rig, check func(int, int)) {
					pass(30 * time.Second)
					r.jump(30, 10*time.Second)
					check(19, 1)
				})
			})
		}
	}
}

func TestRefusedBatchWithFailingQueries(t *testing.T) {
	batchRefusal{messages: 20, noAnswer: func(i int) bool { return i == 3 }}.play(t, func(_ *rig, check func(int, int)) {
		pass(15 * time.Second)
		check(18, 1)
	})
}

// The API rejects a small batch, and queries do not find its messages. This does not prove that
// they were not sent, because query results can lag. So the bridge waits for a later successful
// call on the same route (the reference call). When queries find that call, their results are
// up to date, and the bridge can resend the messages.
func TestRefusedBatchWaitsForAReference(t *testing.T) {
	batchRefusal{messages: 8}.play(t, func(r *rig, check func(int, int)) {
		pass(12 * time.Second)
		check(0, 0)
		r.bind("any", smpp.Transmitter).accepted("知hello", to(50))
		pass(10 * time.Second)
		check(7+1, 1)
	})
}

func TestRefusedBatchFollowsItsClass(t *testing.T) {
	for class, want := range map[string][2]int{", wait_after_refusal: true": {19, 1}, ", on_uncertain: report": {0, 0}} {
		batchRefusal{messages: 20, class: class}.play(t, func(r *rig, check func(int, int)) {
			pass(time.Second)
			r.bind("any", smpp.Transmitter).accepted("知hello", to(50)) // When queries find this message, the bridge knows that the query results are up to date.
			r.jump(8, 30*time.Second)
			check(1, 0)
			r.jump(4, 30*time.Second)
			check(1+want[0], want[1])
		})
	}
}

// TestBatchesLeaveAnAccountInArrears covers an Alibaba Cloud account without credit. The bridge
// normally resends a rejected batch only after another call on the same route has succeeded.
// Without credit, no call can succeed. The bridge must still resend the batches, on route b1.
func TestBatchesLeaveAnAccountInArrears(t *testing.T) {
	for route, within := range map[string]time.Duration{"": 15 * time.Second, " rest_at_once: true,": 3 * time.Second} {
		batchRefusal{messages: 150, arrears: true, route: route, refuses: func(int) bool { return true }}.play(t, func(_ *rig, check func(int, int)) {
			pass(within)
			check(150, 0)
		})
	}
}

// The API rejects a batch with "balance too low", which normally applies to all its messages.
// Here the error applies to only a few phones, so the API may have sent the other messages.
// Every phone must get exactly one SMS.
func TestAccountRefusalOfSomeMembers(t *testing.T) {
	for name, c := range map[string]batchRefusal{
		"small batch, listed late": {messages: 8, lag: lagOf(4 * time.Minute)},
		"large batch, listed late": {messages: 20, lag: lagOf(4 * time.Minute)},
		"the first message too":    {messages: 20, lag: lagOf(9 * time.Second), refuses: func(i int) bool { return i%10 == 0 }},
	} {
		t.Run(name, func(t *testing.T) {
			c.arrears, c.sendsRest = true, true
			c.play(t, func(r *rig, check func(int, int)) {
				pass(30 * time.Second)
				r.jump(30, 10*time.Second)
				check(c.messages, 0)
			})
		})
	}
	batchRefusal{messages: 20, arrears: true}.play(t, func(_ *rig, check func(int, int)) {
		pass(15 * time.Second)
		check(20, 0)
	})
}

// The API rejects a batch, but sends all its messages except two. Queries do not find those
// two. The rejection proves that at least one of them was not sent, but either one could still
// appear in a later query. So the bridge must wait before it retries them.
func TestTwoRefusedNumbersInOneBatch(t *testing.T) {
	batchRefusal{messages: 20, sendsRest: true, refuses: func(i int) bool { return i%10 == 7 }}.play(t, func(r *rig, check func(int, int)) {
		pass(15 * time.Second)
		check(18, 0)
		r.jump(11, 30*time.Second)
		check(18, 2)
	})
}
