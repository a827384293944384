package store

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// ownReferenceVersion is the cluster version from which nodes set Message.OwnReference.
const ownReferenceVersion = 13

// In a script, "a2" is part 2 of text a, and "4m" is a pause. All parts have one reference. A part
// with "+" has OwnReference, and one with "!" is refused. "other" continues on a second bind, and
// "unbind" closes the first.
func TestOwnReferenceAllowsLateParts(t *testing.T) {
	for _, tt := range []struct {
		name         string
		total        uint8
		timeout      time.Duration
		script, want string
	}{
		{"next part", 2, 5 * time.Minute, "a1+ 299s a2", "a1a2"},
		{"each part restarts the wait", 3, 5 * time.Minute, "a1+ 4m a2 4m a3", "a1a2a3"},
		{"any order", 4, 5 * time.Minute, "a1+ 2m a4 2m a3 2m a2", "a1a2a3a4"},
		{"only a later part has the flag", 3, 5 * time.Minute, "a1 a2+ 2m a3", "a1a2a3"},
		{"only a refused part has the flag", 3, 5 * time.Minute, "a1 a2+! 2m a3 a2", "a1a2a3"},
		{"no flag", 2, 5 * time.Minute, "a1 61s a2", ""},
		{"only the late part has the flag", 2, 5 * time.Minute, "a1 61s a2+", "a1a2"},
		{"the same, after the first bind has ended", 2, 5 * time.Minute, "a1 unbind other 61s a2+", "a1a2"},
		{"the same, beside the first bind", 2, 5 * time.Minute, "a1 other 61s b2+", ""},
		{"a flagged text on two binds", 2, 5 * time.Minute, "a1+ other 61s a2", "a1a2"},
		{"the reference was used before", 2, 5 * time.Minute, "a1+ a2+ b1+ 61s b2+", "a1a2"},
		{"the earlier text is forgotten", 2, 5 * time.Minute, "a1+ a2+ 5m b1+ 61s b2+", "a1a2 b1b2"},
		{"the position is taken", 3, 5 * time.Minute, "a1+ a2+ 2m b2+ 2m b3+", ""},
		{"the position is reserved", 2, 5 * time.Minute, "a1+ a2+! 2m b2+ a2+", "a1a2"},
		{"part 1 after a refused part", 2, 5 * time.Minute, "a2+! 2m a1 2m a2", "a1a2"},
		{"part 1 after a waiting part", 2, 5 * time.Minute, "a2+ 11s b1+ b2+", "b1b2"},
		{"too late", 2, 5 * time.Minute, "a1+ 5m a2+", ""},
		{"a larger timeout, in time", 3, 45 * time.Minute, "a1+ 299s a3 a2", "a1a2a3"},
		{"a larger timeout does not extend the wait", 3, 45 * time.Minute, "a1+ 5m a3 a2", ""},
		{"a larger timeout keeps its own wait", 2, 45 * time.Minute, "a1+ 8m a2", "a1a2"},
		{"a smaller timeout, in time", 2, 2 * time.Minute, "a1+ 119s a2", "a1a2"},
		{"a smaller timeout ends the text", 2, 2 * time.Minute, "a1+ 2m a2", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := newest(t)
			for session := range uint64(2) {
				h.apply(&BindOpen{Bind: Bind{Node: "n1", Incarnation: 7, Session: session + 1, Account: "shop", Since: h.now}})
			}
			session := uint64(1)
			for step := range strings.FieldsSeq(tt.script) {
				switch step {
				case "other":
					session = 2
					continue
				case "unbind":
					h.apply(&BindClose{Node: "n1", Incarnation: 7, Session: 1})
					continue
				}
				if pause, err := time.ParseDuration(step); err == nil {
					h.now += pause.Milliseconds()
					h.restart()
					continue
				}
				m := timedPart(7, tt.total, step[1]-'0', step[:2])
				m.Origin.Session = session
				m.PartsTimeout = tt.timeout.Milliseconds()
				m.OwnReference = strings.Contains(step, "+")
				if strings.Contains(step, "!") {
					m = refusedPart(m)
				}
				h.offer(m, 20)
			}
			if got := strings.Join(h.endJoined(), " "); got != tt.want {
				t.Errorf("%s: joined texts = %q, want %q", tt.script, got, tt.want)
			}
			h.wantNoPartsAfter(max(tt.timeout.Milliseconds(), historyRetention))
		})
	}
}

func TestOwnReferenceIsStored(t *testing.T) {
	want := Message{Account: "a", Segment: Segment{Ref: 1, Total: 2, Seq: 1}, PartsTimeout: maxTime, RefusedPart: 5, OwnReference: true}
	raw := appendMessage(nil, &want)
	got, err := decodeMessage(raw)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("decodeMessage: error = %v\n got %+v\nwant %+v", err, got, want)
	}
	for n := range len(raw) {
		if _, err := viewMessage(raw[:n]); !errors.Is(err, errCodec) {
			t.Errorf("viewMessage of %d of %d bytes = %v, want errCodec", n, len(raw), err)
		}
	}
}

// interruptedOrders returns the orders of each habit with long pauses, and with a drain that throttles
// neighbouring parts. Like Kannel, the client reconnects after 10 s, and retries those parts later.
func interruptedOrders(fixed bool) (orders []order) {
	for _, habit := range habits {
		for i, script := range []string{habit.two, habit.three} {
			add := func(mishap string, steps []string) {
				orders = append(orders, order{kind: habit.name + ", " + mishap, steps: steps, total: 2 + i, fixed: fixed}.variants()...)
			}
			steps := strings.Fields(script)
			withMishaps(steps, 2+i, func(mishap string, steps []string) {
				for _, pace := range [][2]string{{"70s", "0s"}, {"0s", "70s"}} {
					add(fmt.Sprintf("%s, pace %s/%s", mishap, pace[0], pace[1]), paced(steps, pace))
				}
			})
			for to := 1; to <= len(steps); to++ {
				for from := range to {
					var throttled []string
					for _, step := range steps[from:to] {
						throttled = append(throttled, step+"!")
					}
					prompt := func(steps []string) []string { return paced(steps, paces[0]) }
					beforeRetry := slices.Concat(prompt(steps[:from]), prompt(throttled), []string{"|", "10s"}, prompt(steps[to:]))
					add("drain", slices.Concat(beforeRetry, []string{"70s"}, prompt(steps[from:to])))
				}
			}
		}
	}
	return orders
}

func TestOrdersWithOwnReferencesSurviveInterruptions(t *testing.T) {
	before, now, worse := compareVersions(t, ownReferenceVersion, sampleOf(interruptedOrders(false)))
	if now.mixed > 0 || now.doubled > before.doubled || now.lost >= before.lost {
		t.Error("want no mixed texts, no more doubled ones, and fewer lost ones")
	}
	if len(worse) > 0 {
		t.Error("some orders are no longer right")
	}
}

// The hash is that of the release e2d60821, whose members must reach the same state.
func TestOrdersWithAFixedReferenceKeepTheirResults(t *testing.T) {
	const want uint64 = 0x847ddb6ea5dba9c0
	orders := everyNth(29, interruptedOrders(true))
	sentBefore, hash := playOrders(t, ownReferenceVersion-1, orders)
	if hash != want {
		t.Errorf("hash = %#x, want %#x", hash, want)
	}
	if *allOrders {
		orders = slices.Concat(interruptedOrders(true), clientOrders(true))
		sentBefore, _ = playOrders(t, ownReferenceVersion-1, orders)
	}
	sentNow, _ := playOrders(t, ownReferenceVersion, orders)
	for i, o := range orders {
		if !slices.Equal(sentNow[i], sentBefore[i]) {
			t.Errorf("%v: sent %q, want %q", o, sentNow[i], sentBefore[i])
		}
	}
}
