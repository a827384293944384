package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A batchRefusal is a test scenario. The provider's API rejects every batch that contains a
// blacklisted phone number. Each phone is identified by an index, starting at 0.
type batchRefusal struct {
	messages int
	class    string // extra policy settings for the messages' class
	route    string // extra policy settings for the routes
	// With arrears, the API's error is "balance too low", and route b1 accepts every batch.
	arrears   bool
	sendsRest bool                          // the API still sends to the batch's other phones
	refuses   func(phone int) bool          // the blacklist (default: one phone in a hundred)
	lag       func(phone int) time.Duration // optional delay before queries find a sent message
	noAnswer  func(phone int) bool          // optional, selects the phones whose queries fail
	rowAge    time.Duration                 // if not 0, phone 3 has an SMS of this age without an OutId
}

// refusingAPI is the fake API for a batchRefusal. Each request takes 30 ms, and no delivery
// report is pushed.
type refusingAPI struct {
	provider.Sender
	batchRefusal
	now func() time.Time

	mu   sync.Mutex
	sent map[int]map[string]time.Time // send times by phone and OutID, guarded by mu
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
	if !ok && i == 3 && a.rowAge != 0 {
		return provider.Found{WithoutOutID: []provider.SentSMS{{MinAge: a.rowAge}}, ListsOutIDs: true}, nil
	}
	if !ok || a.lag != nil && a.now().Sub(at) < a.lag(i) {
		return provider.Found{}, nil
	}
	return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: at}, nil
}

// play queues all messages, starts sending, and runs f. Inside f, call check to verify how many
// messages were sent and rejected so far. Each check also fails if a phone got two SMS.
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
	}, func(cfg *bridge.Config) { a.Sender, a.now, cfg.Sender = cfg.Sender, cfg.Steady, a })
}

func lagOf(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }

func TestRefusedBatchTakesSeconds(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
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

// The API rejects a small batch, and queries do not find the batch's messages. They may still
// have been sent, because query results can lag. So the bridge waits until the same route has
// sent a later SMS, the reference. Once queries find the reference, the results are up to date
// and the bridge can resend the batch.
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
	for class, want := range map[string]struct{ first, sent, rejected int }{
		", wait_after_refusal: true": {0, 19, 1},
		", on_uncertain: report":     {5, 5, 0}, // The caution sends the first five such messages alone.
	} {
		batchRefusal{messages: 20, class: class}.play(t, func(r *rig, check func(int, int)) {
			pass(time.Second)
			// Once queries find this later message, the bridge knows that the query results are
			// up to date.
			r.bind("any", smpp.Transmitter).accepted("知hello", to(50))
			r.jump(8, 30*time.Second)
			check(1+want.first, 0)
			r.jump(4, 30*time.Second)
			check(1+want.sent, want.rejected)
		})
	}
}

// TestBatchesLeaveAnAccountInArrears covers an Alibaba Cloud account without credit. Before
// resending a rejected batch, the bridge normally waits for a successful API call on the same
// route. Without credit, that never happens. The bridge must still resend the batches through
// route b1, which has credit.
func TestBatchesLeaveAnAccountInArrears(t *testing.T) {
	for route, within := range map[string]time.Duration{"": 15 * time.Second, " rest_at_once: true,": 3 * time.Second} {
		batchRefusal{messages: 150, arrears: true, route: route, refuses: func(int) bool { return true }}.play(t, func(_ *rig, check func(int, int)) {
			pass(within)
			check(150, 0)
		})
	}
}

// The API rejects a batch with "balance too low". Normally this error means that nothing was
// sent. Here it affects only a few phones, so the API may have sent the other messages. Every
// phone must get exactly one SMS.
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

// The API rejects a batch, but sends all except two of the messages. Queries do not find those
// two. The bridge knows that at least one of the two was not sent, but not which one. So it
// must wait before retrying either message.
func TestTwoRefusedNumbersInOneBatch(t *testing.T) {
	batchRefusal{messages: 20, sendsRest: true, refuses: func(i int) bool { return i%10 == 7 }}.play(t, func(r *rig, check func(int, int)) {
		pass(15 * time.Second)
		check(18, 0)
		r.jump(11, 30*time.Second)
		check(18, 2)
	})
}

func TestOnlyARowThatMayBeTheCallHoldsItsBatch(t *testing.T) {
	batchRefusal{messages: 20, rowAge: 65 * time.Second}.play(t, func(_ *rig, check func(sent, rejected int)) {
		pass(20 * time.Second)
		check(19, 1)
	})
	batchRefusal{messages: 20, rowAge: 5 * time.Second}.play(t, func(_ *rig, check func(sent, rejected int)) {
		pass(20 * time.Second)
		check(1, 0) // only the reference call
	})
}
