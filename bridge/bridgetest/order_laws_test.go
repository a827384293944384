package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const (
	lawOrderAfterOutage = "law: after an outage, each phone gets its messages in order"
	lawSentAfterOutage  = "law: after an outage, each message is sent"

	// promises.md states these exceptions.
	limitBetweenCalls = "limit: the outage ends between the calls of two messages, and the first one's retry is beyond the bound"
	limitProbe        = "limit: later messages test whether a failed route works again"
)

// retriedErrors has one answer for each way in which the dispatcher retries a call.
var retriedErrors = map[string]provider.Answer{
	"no-credit":      {Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045"},
	"no-connection":  {Outage: true, Code: "unreachable", Err: "097"},
	"throttling":     {Throttled: true, Code: "Throttling.User", Err: "096"},
	"gateway-429":    {Throttled: true, Outage: true, Code: "proxy_limit", Err: "096"},
	"internal-error": {Outage: true, Internal: true, Code: "isp.SYSTEM_ERROR", Err: "008"},
	"unknown-code":   {Code: "other", Err: "099"},
}

// TestLawsOfOrder plays outages of 30 s to 10 minutes, with two to eight messages for each of a few phones.
func TestLawsOfOrder(t *testing.T) {
	lawTest{
		scenes:   100,
		generate: generateOrderScene,
		withPlayer: func(t *testing.T, f func(scenePlayer)) {
			f(func(scene lawScene) verdict { return playOutage(t, scene) })
		},
		budgets: map[string]float64{limitBetweenCalls: 125, limitProbe: 200},
	}.run(t)
}

// generateOrderScene returns a scene whose steps begin with their time, such as "12.5s send 2" and "1m0s end".
func generateOrderScene(seed uint64) lawScene {
	rnd := rand.New(rand.NewPCG(seed, 0))
	between := func(from, to time.Duration) time.Duration {
		return (from + time.Duration(rnd.Int64N(int64(to-from)))).Truncate(100 * time.Millisecond)
	}
	lasts := between(30*time.Second, []time.Duration{time.Minute, 3 * time.Minute, 10 * time.Minute}[rnd.IntN(3)])
	steps := lawScene{{lasts.String(), "end"}}
	for phone := range 1 + rnd.IntN(3) {
		for range 2 + rnd.IntN(7) {
			// Alarms come throughout an outage, and recoveries around its end.
			at := []time.Duration{between(0, lasts), between(0, lasts), between(lasts-10*time.Second, lasts), between(lasts, lasts+5*time.Second)}[rnd.IntN(4)]
			steps = append(steps, sceneStep{at.String(), "send", fmt.Sprint(phone)})
		}
	}
	slices.SortStableFunc(steps, func(a, b sceneStep) int { return int(timeOf(a) - timeOf(b)) })
	outage := stepPattern{"outage", "no-credit no-connection throttling gateway-429 internal-error unknown-code"}.draw(rnd)
	return append(lawScene{outage}, steps...)
}

func timeOf(step sceneStep) time.Duration {
	at, _ := time.ParseDuration(step[0]) // The generator has printed it.
	return at
}

// An outageLog is a provider that fails until its outage ends, and notes the calls for each phone.
type outageLog struct {
	failure provider.Answer

	mu       sync.Mutex // guards the fields below
	hasEnded bool
	sent     map[string][]string      // the parameters of each accepted message
	total    int                      // their number
	failedAt map[string]time.Time     // the last failed call
	silence  map[string]time.Duration // from that call to the first accepted one
}

func (o *outageLog) call(c provider.Call) provider.Answer {
	defer time.Sleep(100 * time.Millisecond) // in fake time
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.hasEnded {
		for _, to := range c.Recipients {
			o.failedAt[to.Phone] = time.Now()
		}
		return o.failure
	}
	for _, to := range c.Recipients {
		if len(o.sent[to.Phone]) == 0 {
			o.silence[to.Phone] = time.Since(o.failedAt[to.Phone])
		}
		o.sent[to.Phone] = append(o.sent[to.Phone], to.Params)
		o.total++
	}
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz" + c.OutID}
}

func (o *outageLog) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.hasEnded = true
}

func (o *outageLog) sentCount() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.total
}

// judge adds the verdict on one phone. The wanted parameters are in the order of the submits, and sorted.
func (o *outageLog) judge(broken verdict, phone string, want []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	got := o.sent[phone]
	switch detail := fmt.Sprint(got); {
	case slices.Equal(got, want):
	case !slices.Equal(slices.Sorted(slices.Values(got)), want):
		broken[lawSentAfterOutage] = detail
	case o.silence[phone] <= time.Second:
		broken[limitBetweenCalls] = detail
	case o.failure.Outage: // Only these errors open the circuit.
		broken[limitProbe] = detail
	default:
		broken[lawOrderAfterOutage] = detail
	}
}

func playOutage(t *testing.T, scene lawScene) verdict {
	broken := verdict{}
	isWhole := len(scene[0]) == 2 && slices.ContainsFunc(scene, func(s sceneStep) bool { return s.has("end") })
	if !isWhole { // The scene has shrunk too far.
		return broken
	}
	inRig(t, func(_ *testing.T, r *rig) {
		outage := &outageLog{
			failure: retriedErrors[scene[0][1]],
			sent:    map[string][]string{}, failedAt: map[string]time.Time{}, silence: map[string]time.Duration{},
		}
		outage.failure.Kind = store.OutcomeRetry
		outage.failure.Whole = true
		r.onCall(outage.call)
		began := time.Now()
		want := map[string][]string{}
		submitted := 0
		for _, step := range scene[1:] {
			pass(time.Until(began.Add(timeOf(step))))
			if step.has("end") {
				outage.end()
				continue
			}
			phone := "1390000000" + step.oneOf("0", "1", "2")
			text := fmt.Sprintf("alarm-%c", 'a'+submitted)
			r.post("phone="+phone+"&content="+text, 200, 0)
			want[phone] = append(want[phone], fmt.Sprintf(`{"content":%q}`, text))
			submitted++
		}
		for deadline := time.Now().Add(5 * time.Minute); outage.sentCount() < submitted && time.Now().Before(deadline); {
			pass(2 * time.Second)
		}
		pass(time.Second) // The last call returns.
		for phone := range want {
			outage.judge(broken, phone, want[phone])
		}
	})
	return broken
}
