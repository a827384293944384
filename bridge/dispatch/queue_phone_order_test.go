package dispatch

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const orderCallTime = 100 * time.Millisecond

var serialInParams = regexp.MustCompile(`\d+`)

// An orderRig is a refusingRig whose calls take time, and which notes the order of each phone's SMS.
type orderRig struct {
	*refusingRig
	serial int
	taken  map[string][]int // the serial numbers that the API has taken, by phone; guarded by mu
	inCall map[string]int   // guarded by mu
	beside int              // calls that began during another one to the same phone; guarded by mu
}

func inOrderRig(t *testing.T, name, doc string, f func(*testing.T, *orderRig)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &orderRig{refusingRig: &refusingRig{rig: newRig(t, doc)}, taken: map[string][]int{}, inCall: map[string]int{}}
			r.sender = r
			ended := make(chan error)
			go func() { ended <- r.run(t.Context()) }()
			t.Cleanup(func() { <-ended })
			f(t, r)
		})
	})
}

// Send implements provider.Sender.
func (r *orderRig) Send(ctx context.Context, c provider.Call) provider.Answer {
	r.mu.Lock()
	for _, to := range c.Recipients {
		r.beside += min(r.inCall[to.Phone], 1)
		r.inCall[to.Phone]++
	}
	r.mu.Unlock()
	time.Sleep(orderCallTime)
	answer := r.refusingRig.Send(ctx, c)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, to := range c.Recipients {
		r.inCall[to.Phone]--
		if answer.Kind == store.OutcomeAccepted {
			serial, _ := strconv.Atoi(serialInParams.FindString(to.Params)) // Every text has one.
			r.taken[to.Phone] = append(r.taken[to.Phone], serial)
		}
	}
	return answer
}

// tell accepts the texts for each of the first phones, with one command.
func (r *orderRig) tell(account string, phones int, texts ...string) []store.Number {
	var messages []store.Submission
	for phone := range phones {
		for _, text := range texts {
			r.serial++
			messages = append(messages, r.submission(account, fmt.Sprint(text, r.serial), phone))
		}
	}
	return r.commit(messages)
}

// wantOrder checks that all messages were sent, and how many phones got them in another order.
func (r *orderRig) wantOrder(exceptions int) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	sent, unordered := 0, 0
	for _, serials := range r.taken {
		sent += len(serials)
		if !slices.IsSorted(serials) {
			unordered++
		}
	}
	r.t.Logf("%d SMS in %d calls, %d failed calls, %d of %d phones out of order", sent, len(r.sent), r.failed, unordered, len(r.taken))
	if sent != r.serial || unordered > exceptions {
		r.t.Errorf("sent = %d, phones out of order = %d; want %d and at most %d", sent, unordered, r.serial, exceptions)
	}
}

func withTemplate(code string) func(provider.Call) bool {
	return func(c provider.Call) bool { return c.Template == code }
}

func TestBacklogKeepsEachPhonesOrder(t *testing.T) {
	for name, doc := range map[string]string{
		"one route":          strings.Replace(refusalPolicy, "sign_name: 测试}", "sign_name: 测试, route: a1}", 1),
		"two equal routes":   strings.Replace(refusalPolicy, "qps: 1000, priority: 1", "qps: 1000", 1),
		"a split by percent": strings.Replace(refusalPolicy, "qps: 1000, priority: 1", "qps: 1000, percent: 50", 1),
	} {
		inOrderRig(t, name, doc, func(t *testing.T, r *orderRig) {
			r.tell("any", 1, "众")
			r.tell("any", 200, "批", "众", "批")
			pass(10 * time.Second)
			r.wantOrder(0)
			if len(r.sent) > 100 || r.beside > 0 {
				t.Errorf("calls = %d, of which %d overlap for a phone; want at most 100 and none", len(r.sent), r.beside)
			}
		})
	}
}

// The exceptions are probes, and the phones whose next message runs out of patience just when the outage ends.
func TestOutageKeepsEachPhonesOrder(t *testing.T) {
	for name, answer := range map[string]provider.Answer{
		"no credit":      noCredit,
		"no connection":  noConnection,
		"throttling":     {Kind: store.OutcomeRetry, Throttled: true, Whole: true, Err: "088"},
		"internal error": {Kind: store.OutcomeRetry, Outage: true, Internal: true, Whole: true, Err: "008"},
	} {
		answer.Whole = true
		for _, duration := range []time.Duration{5 * time.Second, 97 * time.Second, 20 * time.Minute} {
			inOrderRig(t, fmt.Sprint(name, " for ", duration), refusalPolicy, func(t *testing.T, r *orderRig) {
				r.fail(answer, allCalls)
				for _, text := range []string{"知", "众", "批"} {
					r.tell("main", 40, text)
					pass(duration / 3)
				}
				r.fail(answer, noCalls)
				pass(5 * time.Minute)
				r.wantOrder(6)
			})
		}
	}
}

func TestMessageThatAlwaysFailsHoldsUpOthersBriefly(t *testing.T) {
	for name, answer := range map[string]provider.Answer{
		"refused":        noCredit,
		"internal error": {Kind: store.OutcomeRetry, Outage: true, Internal: true, Whole: true, Err: "008"},
	} {
		for _, phones := range []int{1, 20} {
			for _, age := range []time.Duration{0, 10 * time.Minute} {
				inOrderRig(t, fmt.Sprint(name, ", ", phones, " phones, after ", age), refusalPolicy, func(t *testing.T, r *orderRig) {
					r.fail(answer, withTemplate("SMS_2"))
					r.tell("main", phones, "知", "知")
					pass(age)
					began, later := time.Now(), r.tell("main", phones, "众")
					for time.Since(began) < time.Hour && slices.ContainsFunc(later, func(n store.Number) bool { return r.status(n).State != store.StateSent }) {
						pass(time.Second)
					}
					t.Log("waited", time.Since(began))
					if waited := time.Since(began); waited > 2*maxBackoff {
						t.Errorf("the later messages wait for %v", waited)
					}
				})
			}
		}
	}
}

func TestMessageWithAReasonOfItsOwnHoldsUpNoOther(t *testing.T) {
	for name, leave := range map[string]func(*orderRig, store.Number){
		"it is cancelled":        func(r *orderRig, n store.Number) { r.cancel(n) },
		"its template is paused": func(r *orderRig, _ store.Number) { r.pause(policy.PauseTemplate, "SMS_2") },
		"its route is down":      func(r *orderRig, _ store.Number) { r.trip("part") },
	} {
		inOrderRig(t, name, refusalPolicy, func(t *testing.T, r *orderRig) {
			r.fail(longRetry, withTemplate("SMS_2"))
			numbers := r.tell("mixed", 1, "知", "众")
			pass(5 * time.Second)
			if r.status(numbers[1]).Attempt != 0 {
				t.Fatal("the second message has overtaken a retry")
			}
			leave(r, numbers[0])
			r.wantSent(2*time.Second, numbers[1])
		})
	}
}

func TestFloodForOnePhone(t *testing.T) {
	inOrderRig(t, "other phones flow", strings.Replace(refusalPolicy, "workers: 4", "workers: 64", 1), func(_ *testing.T, r *orderRig) {
		r.tell("main", 1, slices.Repeat([]string{"批"}, 1000)...)
		pass(2 * time.Second)
		r.wantSent(atOnce, r.tell("main", 2, "众")[1])
		pass(orderPatience + 2*time.Second)
		r.wantOrder(1)
	})
}

// orderPolicy has templates of several classes.
var orderPolicy = strings.NewReplacer("classes:\n", `classes:
  alarm: {urgent: true}
  latest: {newest_only: true}
  morning: {hours: "09:00-21:00"}
`, "templates:\n", `templates:
  - {code: SMS_10, class: otp, text: "凭${n}进入", phone_limit: false}
  - {code: SMS_11, class: alarm, text: "主机${host}故障"}
  - {code: SMS_12, class: alarm, text: "主机${host}恢复"}
  - {code: SMS_16, class: notice, text: "${content}"}
  - {code: SMS_17, class: latest, text: "余额${n}"}
  - {code: SMS_18, class: latest, text: "欠费${n}"}
  - {code: SMS_19, class: morning, text: "早${n}"}
`).Replace(refusalPolicy) + `
  - {system_id: acked, password_hash: "HASH", sign_name: 测试, route: a1, ack: submitted}`

// longRetry is a failure that affects no other message, and is retried after 30 s.
var longRetry = provider.Answer{Kind: store.OutcomeRetry, After: 30 * time.Second, Whole: true}

// failOnce makes the next call fail with longRetry.
func (r *orderRig) failOnce() { r.fail(longRetry, func(provider.Call) bool { return r.failed == 0 }) }

func TestWhatWaitsForARetry(t *testing.T) {
	for _, tt := range []struct {
		name, first, second string
		waits               bool
	}{
		{"a recovery in an urgent class", "主机db1故障", "主机db1恢复", true},
		{"newest_only with another template", "欠费1", "余额2", true},
		{"newest_only with the same template", "余额1", "余额2", false},
		{"the class otp", "主机db1故障", "凭a2进入", false},
		{"a notice that mentions a code", "知1", "请勿泄露验证码2", true},
	} {
		inOrderRig(t, tt.name, orderPolicy, func(t *testing.T, r *orderRig) {
			r.failOnce()
			first := r.acceptTo("main", tt.first, 0)
			pass(time.Second)
			second := r.acceptTo("main", tt.second, 0)
			if !tt.waits {
				r.wantSent(atOnce, second)
				return
			}
			pass(25 * time.Second)
			if r.status(second).Attempt != 0 {
				t.Error("the second message has overtaken a retry")
			}
			r.wantSent(5*time.Second, first, second)
		})
	}
}

// With newest_only, the phone's last SMS must be the newest one.
func TestNewestMessageWaitsForARunningCall(t *testing.T) {
	inOrderRig(t, "the same template", orderPolicy, func(t *testing.T, r *orderRig) {
		r.tell("main", 1, "余额")
		pass(orderCallTime / 2)
		r.tell("main", 1, "余额")
		pass(time.Second)
		r.wantOrder(0)
		if r.beside > 0 {
			t.Error("the calls overlap")
		}
	})
}

func TestOutdatedMessagesInLineAreNotSent(t *testing.T) {
	for name, texts := range map[string][]string{
		"behind a notice":       append([]string{"知"}, slices.Repeat([]string{"余额"}, 20)...),
		"two templates in turn": slices.Repeat([]string{"欠费", "余额"}, 20),
	} {
		inOrderRig(t, name, orderPolicy, func(t *testing.T, r *orderRig) {
			numbers := r.tell("main", 1, texts...)
			r.wantSent(2*time.Second, numbers[len(numbers)-1])
			pass(time.Minute)
			if len(r.sent) != 2 {
				t.Errorf("calls = %d, want 2", len(r.sent))
			}
		})
	}
}

func TestMessageDoesNotExpireInLine(t *testing.T) {
	inOrderRig(t, "behind a retry", strings.Replace(rigPolicy, "validity: 1m", "validity: 20s", 1), func(_ *testing.T, r *orderRig) {
		r.failOnce()
		r.wantSent(atOnce, r.tell("main", 1, "批", "知")[1])
	})
}

func TestPatienceIsForTheWholeLine(t *testing.T) {
	inOrderRig(t, "the earlier one has a full route", rigPolicy, func(t *testing.T, r *orderRig) {
		r.setRunning("rest", 4)
		later := r.tell("mixed", 1, "批", "知")[1]
		pass(orderPatience - 2*time.Second)
		if r.status(later).Attempt != 0 {
			t.Error("the second message has overtaken the first")
		}
		r.wantSent(4*time.Second, later)
	})
	inOrderRig(t, "twenty always fail", refusalPolicy, func(_ *testing.T, r *orderRig) {
		r.fail(noCredit, withTemplate("SMS_2"))
		r.tell("main", 1, slices.Repeat([]string{"知"}, 20)...)
		r.wantSent(2*orderPatience, r.tell("main", 1, "众")...) // It also waits for one short retry.
	})
	inOrderRig(t, "a later one has the full route too", rigPolicy, func(_ *testing.T, r *orderRig) {
		r.setRunning("rest", 4)
		r.wantSent(orderPatience+time.Second, r.tell("mixed", 1, "批", "知", "批")[1])
	})
	inOrderRig(t, "the clock is set back", rigPolicy, func(_ *testing.T, r *orderRig) {
		r.setRunning("rest", 4)
		later := r.tell("mixed", 1, "批", "知")[1]
		pass(time.Second)
		r.cluster.Ahead.Add(-int64(time.Hour))
		r.wantSent(orderPatience, later)
	})
	doc := strings.NewReplacer("batch: 10", "batch: 100", "workers: 4", "workers: 64").Replace(rigPolicy)
	inOrderRig(t, "more phones wait than a review checks", doc, func(_ *testing.T, r *orderRig) {
		const phones = 2 * maxReviews
		r.setRunning("part", 64)
		r.tell("mixed", phones, "知")
		r.wantSent(orderPatience+time.Second, r.tell("mixed", phones, "批")...)
	})
}

// In the store, a retry is due after all the messages that were submitted before its time.
func TestWaitForARetryDoesNotLastALaterBacklog(t *testing.T) {
	inOrderRig(t, "a list of a minute", refusalPolicy, func(_ *testing.T, r *orderRig) {
		r.fail(provider.Answer{Kind: store.OutcomeRetry, After: 3 * time.Second, Whole: true}, func(provider.Call) bool { return r.failed == 0 })
		alarms := r.tell("main", 1, "知", "众")
		pass(time.Second)
		r.tell("main", 2400, "知")
		r.wantSent(5*time.Second, alarms...)
		pass(2 * time.Minute)
		r.wantOrder(0)
	})
}

func TestUnresolvedBatchHoldsItsPhonesOnlyAtFirst(t *testing.T) {
	inOrderRig(t, "no query is answered", rigPolicy, func(t *testing.T, r *orderRig) {
		r.fail(provider.Answer{Kind: store.OutcomeUncertain}, withTemplate("SMS_3"))
		r.tell("main", 2, "批")
		pass(time.Second)
		early := r.acceptTo("main", "知1", 0)
		pass(orderPatience / 2)
		if r.status(early).Attempt != 0 {
			t.Error("a message has overtaken a batch that has just failed")
		}
		pass(maxBackoff)
		r.wantSent(atOnce, early, r.acceptTo("main", "知2", 0))
	})
}

// A message that is read in its turn, and finds no room, begins its group after the unread messages.
func TestUnreadMessageGoesBeforeALaterGroup(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		unread := r.acceptTo("main", "知1", 0)
		later := r.acceptTo("main", "知2", 1)
		p := r.planRound(1).calls[0].members[0]
		q := p.from
		q.readTo = store.DueCursor{}
		q.waiting = map[group]store.DueCursor{p.group(): before(&store.DueItem{Number: later, DueAt: r.status(later).DueAt})}
		if got := r.planRound(1).calls[0].members[0].Number; got != unread {
			t.Errorf("the only call has message %v, want the older %v", got, unread)
		}
	})
}

// A code waits for the round in which it is planned.
func TestLongLineKeepsARoundShort(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		messages := slices.Repeat([]store.Submission{r.submission("main", "批hello", 0)}, backlogReads)
		numbers := slices.Concat(r.commit(messages), r.commit(messages))
		q := r.planRound(4).calls[0].members[0].from
		q.turns = numbers
		plan := r.planRound(4)
		if read := len(numbers) - len(q.turns); read > backlogReads+maxRead || !plan.more {
			t.Errorf("turns read = %d, more = %t; want about %d, and the next round at once", read, plan.more, backlogReads)
		}
	})
}

func TestOrderWhileClientsWaitForTheCall(t *testing.T) {
	submit := func(r *orderRig, text string) store.Number {
		r.serial++
		s := r.submission("acked", fmt.Sprint(text, r.serial), 0)
		s.Message.AnswerBy = r.node.Now().Add(5 * time.Second).UnixMilli()
		return r.commit([]store.Submission{s})[0]
	}
	inOrderRig(t, "submits that wait together keep their order", orderPolicy, func(_ *testing.T, r *orderRig) {
		r.fail(provider.Answer{Kind: store.OutcomeRetry, Whole: true}, func(provider.Call) bool { return r.failed == 0 })
		submit(r, "知")
		submit(r, "众")
		pass(3 * time.Second)
		r.wantOrder(0)
	})
	inOrderRig(t, "old retries stall no client", orderPolicy, func(_ *testing.T, r *orderRig) {
		r.fail(longRetry, withTemplate("SMS_2"))
		for range 3 {
			submit(r, "知")
			pass(6 * time.Second)
			r.wantSent(atOnce, submit(r, "众"))
		}
	})
}

// A message that waits for its hours has no place in a line, and a split puts a phone's messages into different groups.
func TestOrderAfterTheSendingHoursBegin(t *testing.T) {
	doc := strings.Replace(orderPolicy, "qps: 1000, priority: 1", "qps: 1000, percent: 50", 1)
	inOrderRig(t, "a split by percent", doc, func(_ *testing.T, r *orderRig) {
		r.tell("any", 40, "早", "早", "早")
		pass(time.Hour + time.Minute)
		r.wantOrder(0)
	})
}
