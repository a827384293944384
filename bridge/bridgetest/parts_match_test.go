package bridgetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

const partsPolicy = promisePolicy + `
  - {system_id: narrow, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], window: 10}
  - {system_id: rated, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], rate: 1, burst: 1}
  - {system_id: patient, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], parts_timeout: 24h}
  - {system_id: deduped, password_hash: "HASH", sign_name: 测试, templates: [SMS_2], dedupe: 10m}
`

// partScripts are sequences of submits to one phone. All parts have the same concatenation
// reference. The step "a2" submits part 2 of message "a", with the text "a2". A step such as
// "2s" lets time pass, and "other" switches between two binds. A suffix marks a refused part:
//
//   - "!": the policy refuses the part.
//   - "?": the part cannot be committed.
//   - "-": the part is throttled.
var partScripts = []struct {
	name, account string
	total         uint8
	script, want  string
}{
	{"throttled first part", "rated", 2, "z1 z2 a1- 1s a2 1s b1 b2", "b1b2 z1z2"},
	{"throttled text, repeated whole", "rated", 3, "z1 z2 z3 500ms a1- 600ms a2- a3- a1 a2 a3", "a1a2a3 z1z2z3"},
	{"first part refused by the policy", "any", 2, "a1! a2 b1 b2 c1 c2", "b1b2 c1c2"},
	{"first part not committed", "any", 2, "a1? a2 b1 b2", "b1b2"},
	{"refused on another bind", "any", 2, "a1! other a2 b1 other b2", "b1b2"},
	{"first part refused after the second part", "any", 2, "a2 a1! b1 b2", "b1b2"},
	{"one part each of two messages", "any", 2, "a1 b1! b2", ""},
	{"middle part refused", "any", 3, "a1 a2! a3 b2 b1 b3", "b1b2b3"},
	{"old second part", "any", 2, "a2 11s b1 b2", "b1b2"},
	{"old first part", "any", 2, "a1 61s b2 b1", "b1b2"},
	{"message that is never completed", "any", 2, "a1 b1 b2 c2 c1", "b1b2 c1c2"},
	{"restarted client", "any", 2, "a2 reconnect b1 b2", "b1b2"},
	{"two clients", "any", 2, "a1 other b1 other a2 other b2", "a1a2 b1b2"},
	{"late retry of a part", "any", 2, "a1! a2 b1 b2 4m reconnect a1", "a1a2 b1b2"},
	{"retry between the parts of another message", "any", 2, "a1 a2! b1 2s a2 b2", "a1a2 b1b2"},
	{"all parts retried", "any", 2, "a1! a2 a1 a2 b1 b2", "a1a2 b1b2"},
	{"all parts retried after the last part was refused", "any", 2, "a1 a2! a1 2s a2 b1 b2", "a1a2 b1b2"},
	{"remaining parts after a reconnect", "any", 3, "a1 a2 reconnect 30s a2 a3", "a1a2a3"},
	{"last part again after a reconnect", "any", 2, "a1 a2 reconnect a2 b1 b2", "a1a2 b1b2"},
	{"last part again", "any", 2, "a1 a2 a2 b1 b2", "a1a2 b1b2"},
	{"same text twice", "any", 2, "a1 a2 a1 a2 a2 a1", "a1a2 a1a2 a1a2"},
	{"equal last parts", "any", 2, "a1 x2! b1 x2", "b1x2"},
	{"equal last parts in all messages", "any", 2, "z1 x2 a1 x2! b1 2s x2", "b1x2 z1x2"},
	{"quick retry between the parts of another message", "any", 2, "z1 z2 a1 a2! b1 a2 b2", "a1a2 b1b2 z1z2"},
	{"equal first parts", "any", 2, "x1! a2! x1 b2", "x1b2"},
	{"equal first parts, both refused", "any", 2, "x1! a2 x1! b2 c1 c2 1m x1 x1", "c1c2 x1a2 x1b2"},
	{"dedupe", "deduped", 2, "a1 2m a1 a2 a1 a2 a2 b1 b2", "a1a2 b1b2"},
	{"dedupe with equal last parts", "deduped", 2, "a1 x2 b1 x2", "a1x2 b1x2"},
	{"lost first part", "any", 2, "a1 a2 reconnect b2 2s c1 c2 2s d1 d2", "a1a2 c1c2 d1d2"},
	{"lost first part of the first text", "any", 2, "a2 2s b1 2s b2 2s c1 2s c2", "b1a2 c1c2"},
	{"the same, with three parts", "any", 3, "a2 a3 2s b1 2s b2 3s b3 2s c1 c2 c3", "b1a2a3 c1c2c3"},
	{"the same, with a bind for each text", "any", 2, "a2 2s other b1 b2 2s other c1 c2", "b1a2 c1c2"},
	{"lost first part after an unfinished text", "any", 3, "a1 a2 b2 b3 2s c1 c2 c3", "c1c2c3"},
	{"lost first part after a pause", "any", 2, "a1 a2 20s b2 2s c1 c2", "a1a2 c1c2"},
	{"lost first part after a spread text", "any", 2, "a1 other a2 b2 2s c1 c2", "a1a2 c1c2"},
	{"lost first part after a resumed text", "any", 2, "a1 reconnect a2 b2 2s other c1 c2", "a1a2 c1c2"},
	{"lost first part of a slow client that reverses", "any", 2, "a2 20s b2 2s b1", "b1b2"},
	{"lost last part of a client that reverses", "any", 3, "a3 a2 b3 b2 b1", "b1b2b3"},
	{"stray middle part", "any", 3, "a2 b1 b2 b3", "b1b2b3"},
	{"middle parts that overtake", "any", 3, "a2 other a1 b2 other b1 b3", "b1b2b3"},
	{"retry before the middle of another message", "any", 3, "a1! a2 a3! b1 a1 b2 b3 a3", "a1a2a3 b1b2b3"},
	{"equal first parts, with a retry after both", "any", 2, "x1! a2 x1 b2 x1", "x1a2 x1b2"},
	{"equal first parts, without a retry", "any", 2, "x1! a2 x1 b2 c1 c2", "c1c2 x1a2"},
	{"retry behind the first part of another message", "any", 3, "a1 a2! a3 b2 b1 a2 b3", "a1a2a3 b1b2b3"},
	{"one late part of a client that reverses", "any", 2, "a2 a1 b2 2s b1 20s c2 c1 20s d2 d1", "a1a2 c1c2 d1d2"},
	{"slow text after a reversed one", "any", 2, "a2 a1 b1 20s b2", "a1a2 b1b2"},
	{"slow text after a lost first part", "any", 2, "a1 a2 b2 2s c1 20s c2", "a1a2 c1c2"},
	{"stray part after parts out of order", "any", 4, "a1 a3 a2 b3 a4", ""},
	{"last part again on another bind, then a lost first part", "any", 3, "a1 a2 other a2 a3 b3 2s other c1 c2 c3", "a1a2a3 c1c2c3"},
	{"parts_timeout", "patient", 2, "a2 20m a1", "a1a2"},
}

func TestPartsOfDifferentTextsStayApart(t *testing.T) {
	for i, tt := range partScripts {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(partsPolicy)
				pass(time.Second)
				e, other := r.bind(tt.account, smpp.Transmitter), r.bind(tt.account, smpp.Transmitter)
				for step := range strings.FieldsSeq(tt.script) {
					switch d, err := time.ParseDuration(step); {
					case err == nil:
						r.skip(d)
					case step == "other":
						e, other = other, e
					case step == "reconnect":
						e.Close()
						pass(time.Second)
						e = r.bind(tt.account, smpp.Transmitter)
					case i%2 == 0:
						e.submitStep(step, udh16(7, tt.total, step[1]-'0'))
					default:
						e.submitStep(step, sar(7, tt.total, step[1]-'0'))
					}
				}
				if got := strings.Join(r.sentContents(), " "); got != tt.want {
					t.Errorf("%s: sent %q, want %q", tt.script, got, tt.want)
				}
			})
		})
	}
}

// submitStep executes one submit step from partScripts. If the step ends in "!", "?" or "-",
// the bridge must refuse the part. Otherwise the bridge must accept it.
func (e *esme) submitStep(step string, place func(*smpp.SubmitSM)) {
	changes := part{place}
	switch step[2:] {
	case "!":
		changes = append(changes, func(m *smpp.SubmitSM) { m.DataCoding = 4 })
	case "?":
		e.r.node.Decide(func(store.Command) fate { return noRoom })
		defer e.r.node.Decide(nil)
	}
	e.submit(step[:2], changes...)
	if h, _ := e.Expect(smpp.SubmitSMRespID); (h.Status == smpp.StatusOK) != (len(step) == 2) {
		e.r.t.Fatalf("step %s: unexpected status %v", step, h.Status)
	}
	pass(10 * time.Millisecond)
}

// sentContents returns the texts that were sent with template SMS_2, sorted.
func (r *rig) sentContents() (texts []string) {
	pass(2 * time.Second)
	for _, c := range r.api.called() {
		for _, to := range c.Recipients {
			texts = append(texts, strings.TrimSuffix(strings.TrimPrefix(to.Params, `{"content":"`), `"}`))
		}
	}
	slices.Sort(texts)
	return texts
}

func TestPartRefusedOnAnotherNode(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		one, two := f.at(2).bind("any", smpp.Transmitter), f.at(3).bind("any", smpp.Transmitter)
		one.submitStep("a1!", udh8(7, 2, 1))
		two.submitStep("a2", udh8(7, 2, 2))
		two.submitStep("b1", udh8(7, 2, 1))
		one.submitStep("b2", udh8(7, 2, 2))
		pass(time.Second)
		f.sentOnce(t, `{"content":"b1b2"}`)
	})
}

func TestIncompleteTextFailsAfterFiveMinutes(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		first := e.accepted("a1", udh8(7, 3, 1))
		r.skip(40 * time.Second)
		second := e.accepted("a2", udh8(7, 3, 2))
		r.skip(20 * time.Second)
		e.submitStep("a3!", udh8(7, 3, 3))
		r.skip(279 * time.Second)
		if got := r.status(first).State; got != store.StatePart {
			t.Fatalf("message state after 299 s = %v, want StatePart", got)
		}
		pass(3 * time.Second)
		if got := r.status(first).State; got != store.StateFinal {
			t.Fatalf("message state after 302 s = %v, want final", got)
		}
		receiver := r.bind("any", smpp.Receiver)
		for _, n := range []store.Number{first, second} {
			if got := receiver.take(smpp.StatusOK); got.MessageID != n.String() || got.State != smpp.StateExpired {
				t.Errorf("receipt %+v, want EXPIRED for %s", got, n)
			}
		}
	})
}

func TestStartedTextsPassTheWindow(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(partsPolicy)
		pass(time.Second)
		e := r.bind("narrow", smpp.Transmitter)
		for seq := uint8(1); seq <= 3; seq++ {
			for i := range 12 {
				want := smpp.StatusOK
				if i >= 10 {
					want = smpp.StatusMsgQFul
				}
				e.submit(fmt.Sprint("p", seq), udh8(7, 3, seq), to(i))
				if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != want {
					t.Fatalf("part %d of message %d: got status %v, want %v", seq, i, h.Status, want)
				}
			}
		}
		if got := r.sentContents(); !slices.Equal(got, slices.Repeat([]string{"p1p2p3"}, 10)) {
			t.Errorf("sent texts = %q, want 10 complete messages", got)
		}
	})
}

// skip advances the bridge's clock by d. Only one second passes for timers, so the sessions
// send no enquire_link.
func (r *rig) skip(d time.Duration) {
	r.node.Ahead.Add(int64(d - time.Second))
	r.node.Spent.Add(int64(d - time.Second))
	pass(time.Second)
}
