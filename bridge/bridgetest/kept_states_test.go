package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/feature/deadnumbers"
	"smppbridge/bridge/feature/keptlist"
	"smppbridge/bridge/feature/resend"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

const retention = 72 * time.Hour

// button has the options of the console's button.
var button = operator.AgainOptions{Copies: true}

func (r *rig) keptTexts() []resend.KeptText {
	r.t.Helper()
	texts, err := r.Resender.KeptTexts(r.t.Context(), "lab")
	if err != nil {
		r.t.Fatal(err)
	}
	return texts
}

// wantStates compares the states of the kept texts, each with its reason. "=" marks a duplicate.
func (r *rig) wantStates(want string) {
	r.t.Helper()
	var got []string
	for _, k := range r.keptTexts() {
		got = append(got, strings.TrimSuffix(k.State+"/"+k.Reason, "/")+map[bool]string{true: "="}[k.Duplicate])
	}
	if strings.Join(got, " ") != want {
		r.t.Fatalf("states %v, want %s", got, want)
	}
}

func (r *rig) discard(want int, numbers ...store.Number) {
	r.t.Helper()
	if got, err := r.Resender.DiscardKept(r.t.Context(), "lab", numbers); got != want || err != nil {
		r.t.Fatalf("discard %v: got %d (%v), want %d", numbers, got, err, want)
	}
}

func (r *rig) closeAs(n store.Number, ending store.Ending) {
	r.t.Helper()
	item := store.CloseItem{Number: n, Revision: r.status(n).Revision, Ending: ending}
	if _, err := r.state.Commit(r.t.Context(), &store.Close{Items: []store.CloseItem{item}}); err != nil || r.status(n).Ending != ending {
		r.t.Fatalf("message %s has not ended as %d: %v", n, ending, err)
	}
}

func TestKeptTextWaitsUntilItMayHaveArrived(t *testing.T) {
	for _, tt := range []struct {
		end        func(*rig, store.Number)
		unsent     bool
		state, got string
	}{
		{func(*rig, store.Number) {}, false, "under_way", "0 map[resent:1]"},
		{(*rig).report, false, "done", "0 map[resent:1]"},
		{func(r *rig, n store.Number) { r.closeAs(n, store.EndUnknown) }, false, "done", "0 map[resent:1]"},
		{func(r *rig, n store.Number) { r.closeAs(n, store.EndDeleted) }, true, "done", "0 map[resent:1]"},
		{func(r *rig, n store.Number) { r.closeAs(n, store.EndRejected) }, true, "can_be_sent", "1 map[]"},
		{func(r *rig, _ store.Number) { r.jump(2, 13*time.Hour) }, true, "can_be_sent", "1 map[]"},
		{func(r *rig, n store.Number) { r.reportFailure(n, "110") }, false, "can_be_sent", "1 map[]"},
		{func(r *rig, n store.Number) { r.reportFailure(n, "102") }, false, "cannot_be_sent/no_such_number", "0 map[no_such_number:1]"},
	} {
		for _, byClient := range []bool{false, true} {
			inKept(t, "", func(t *testing.T, r *rig, e *esme) {
				n := e.accepted(labText)
				r.putKept("", labTemplate)
				if tt.unsent {
					r.halt(policy.PauseRoute, "main", policy.PauseHold)
				}
				if byClient {
					e.accepted("【测试】" + labText) // Only its template and values are the same.
					pass(time.Second)
				} else {
					r.wantResend(button, "1 map[] map[]", n)
				}
				r.wantStates("under_way")
				shown := operator.AgainOptions{Copies: true, EndedBy: r.node.Now()}
				pass(time.Second)
				tt.end(r, n+1)
				r.wantStates(tt.state)
				wantValue(t, "the warning", r.metric("kept_texts") == 1, strings.HasPrefix(tt.state, "can"))
				if !byClient {
					r.wantResend(operator.AgainOptions{}, "0 map[resent:1] map[]", n)
					r.wantResend(shown, "0 map[resent:1] map[]", n)
				}
				r.wantResend(button, tt.got+" map[]", n)
			})
		}
	}
}

func TestKeptTextAndAnOlderFailedTryGiveOneSMS(t *testing.T) {
	for _, byClient := range []bool{false, true} {
		inKept(t, "", func(t *testing.T, r *rig, e *esme) {
			n := e.accepted(labText)
			r.putKept("", labTemplate)
			if byClient {
				e.accepted(labText)
			} else {
				r.wantResend(button, "1 map[] map[]", n)
			}
			unselected := e.accepted(labText)
			pass(time.Second)
			r.reportFailure(n+1, "110")
			r.reportFailure(unselected, "101")
			r.wantResend(button, "1 map[resent:1] map[]", n, n+1)
			r.wantStates("under_way")
		})
	}
}

func TestDeliveredRepeatCountsWithoutItsTemplate(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		e.accepted(labText)
		r.putKept("", labTemplate)
		e.delivered(labText)
		r.putKept("", "")
		r.wantStates("done")
	})
}

func signedBy(sign string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(0x1402, sign) }
}

// putSigned applies a policy with two signatures, of which sign is the sign_name.
func (r *rig) putSigned(sign, templates string) {
	r.putPolicy(strings.NewReplacer("[测试]", "[测试, 新名]", "sign_name: 测试", "sign_name: "+sign, "KEYS", "", "MORE", templates).Replace(keptPolicy))
	pass(time.Second)
}

func TestOnlyNamedSignaturesTellRepeatsApart(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putSigned("测试", "")
		e := r.bind("lab", smpp.Transmitter)
		e.accepted(labText, phoneOf(1))
		named := signedBy("新名")
		e.accepted(labText, phoneOf(2), named)
		e.accepted(labText, phoneOf(3))
		e.accepted(labText, phoneOf(4))
		e.accepted(labText, phoneOf(4), named)
		r.putSigned("测试", labTemplate)
		e.delivered(labText, phoneOf(1))
		e.delivered(labText, phoneOf(2))
		e.accepted(labText, phoneOf(3), named)
		r.wantStates("done can_be_sent can_be_sent can_be_sent can_be_sent")

		r.putSigned("新名", labTemplate) // The copies for the last two phones would now be equal to the named ones.
		r.Resender.Kept = keptlist.New(r.state, r.policy, retention)
		r.wantStates("done can_be_sent under_way can_be_sent= can_be_sent")
	})
}

func TestSignaturesOfLongRepeatsAndInWords(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putSigned("测试", "")
		e := r.bind("lab", smpp.Transmitter)
		e.accepted(labText, phoneOf(1), signedBy("测试"))
		e.accepted("报告新名已出，请查收", phoneOf(2))
		e.accepted("【新名】"+labText, phoneOf(3))
		r.putSigned("测试", labTemplate)
		e.acceptedInParts(phoneOf(1))
		e.accepted("报告新名已出，请查收", phoneOf(2), signedBy("新名"))
		e.accepted("【新名】"+labText, phoneOf(3))
		pass(time.Minute)
		r.wantStates("under_way can_be_sent under_way")
		r.putSigned("新名", labTemplate)
		r.wantStates("under_way under_way under_way")
		r.putSigned("测试", "")
		r.wantStates("under_way needs_template/no_template under_way")
	})
}

func TestUnsignedTextsDoNotRepeatANamedOne(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putSigned("测试", "")
		e := r.bind("lab", smpp.Transmitter)
		e.accepted(labText, signedBy("新名"))
		e.accepted(labText)
		r.wantStates("needs_template/no_template needs_template/no_template")
		r.putSigned("测试", labTemplate)
		e.acceptedInParts()
		pass(time.Minute)
		r.wantStates("can_be_sent under_way")
	})
}

func TestLongRepeatCountsUnderItsMatchedSignature(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putSigned("测试", "")
		e := r.bind("lab", smpp.Transmitter)
		e.accepted("【新名】" + labText)
		e.accepted(labText)
		r.putSigned("测试", labTemplate)
		e.accepted("【 新名 】", udh8(1, 2, 1))
		e.accepted(labText, udh8(1, 2, 2))
		pass(time.Minute)
		r.wantStates("under_way can_be_sent")
	})
}

func TestCopyThatDedupeStopsEndsTheWait(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		r.putKept("dedupe: 1h", labTemplate)
		e.delivered(labText)
		r.putKept("dedupe: 1h", "")
		n := e.accepted(labText)
		r.putKept("dedupe: 1h", labTemplate)
		r.wantResend(button, "0 map[resent:1] map[]", n)
		r.wantStates("done")
	})
}

func TestDiscardCoversOlderDuplicatesAndCopies(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		older, shown, later := e.accepted(labText), e.accepted(labText), e.accepted(labText)
		r.discard(1, shown)
		r.discard(0, shown, 99)
		r.wantStates("discarded/discarded= discarded/discarded= needs_template/no_template")
		r.putKept("", labTemplate)
		r.wantResend(operator.AgainOptions{}, "0 map[discarded:2] map[]", older, shown)
		r.wantResend(button, "1 map[] map[]", later)
		r.discard(0, later)
		r.reportFailure(later+1, "110")
		r.discard(1, later)
		r.wantResend(button, "0 map[discarded:4] map[]", older, shown, later, later+1)

		r.jump(4, retention/2)
		pass(time.Minute)
		wantValue(t, "records after the purge", r.state.Store.RecordCount("discarded-texts"), 0)
		r.metric("kept_texts")
		r.wantLogged(0, "kept texts are lost")
	})
}

func TestLostTextsAreLoggedOnce(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		start := r.node.Now()
		lostAfter := func() time.Duration {
			return time.Unix(int64(r.metric("kept_texts_deletion_timestamp_seconds")), 0).Sub(start).Round(time.Minute)
		}
		for i, validity := range []string{"000000010000000R", "000005000000000R", "", ""} {
			e.accepted(labText, phoneOf(min(i, 2)), validFor(validity))
		}
		wantValue(t, "the first loss", lostAfter(), time.Hour)
		r.skip(2 * time.Hour)
		wantValue(t, "the next loss", lostAfter(), retention)
		r.wantStates("lost/too_late needs_template/no_template needs_template/no_template= needs_template/no_template")
		r.jump(4, retention/2)
		pass(time.Minute)
		for range 2 {
			wantValue(t, "waiting texts", r.metric("kept_texts"), 0)
		}
		r.wantLogged(1, "count=1 reason=too_late")
		r.wantLogged(1, "count=2 reason=purged")
		r.wantStates("")
	})
}

func TestForgottenPhoneStaysHidden(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		e.accepted(labText, toPhone("13900000001"))
		if _, err := r.state.PutRecord(t.Context(), store.PutItem{Space: deadnumbers.SpaceForgotten, Key: "13900000001", Value: []byte{1}}); err != nil {
			t.Fatal(err)
		}
		k := r.keptTexts()[0]
		wantValue(t, "state, phone and text", k.State+k.Phone+k.Text, "discarded")
	})
}

func TestLongTextsPassTheSameTestForCodes(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		for i, text := range []string{"登录验证码|482913", "482913，|5分钟内有效", "机房甲|告警", "请到甲|号窗口", "您的取件码|为4821"} {
			first, second, _ := strings.Cut(text, "|")
			isKept := e.answer(first+second, phoneOf(9)) == smpp.StatusOK
			e.accepted(first, phoneOf(i), udh8(1, 2, 1))
			e.accepted(second, phoneOf(i), udh8(1, 2, 2))
			pass(time.Second)
			n := r.state.Store.LastNumber()
			wantValue(t, text+" is listed", slices.ContainsFunc(r.keptTexts(), func(k resend.KeptText) bool { return k.Number == n }), isKept)
			if !isKept {
				r.wantResend(button, "0 map[one_time_code:1] map[]", n)
			}
		}
	})
}

func TestScheduledRepeatIsCountedOnce(t *testing.T) {
	const pause = 5 * time.Minute
	for later, want := range map[time.Duration]float64{0: 1, pause: 1, 45 * time.Second: 2, time.Hour: 2} {
		inKept(t, "", func(t *testing.T, r *rig, e *esme) {
			sendAt := time.Now().Add(24 * time.Hour)
			e.accepted(labText, scheduled(sendAt))
			r.skip(pause)
			e.accepted(labText, scheduled(sendAt.Add(later)))
			wantValue(t, fmt.Sprint("texts with a repeat that is due later by ", later), r.metric("kept_texts"), want)
		})
	}
}

func TestFailedRepeatDoesNotMergeReminders(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		first := e.accepted(labText, scheduled(time.Now().Add(time.Hour)))
		second := e.accepted(labText, scheduled(time.Now().Add(5*time.Hour)))
		r.putKept("", labTemplate)
		repeat := e.accepted(labText)
		pass(time.Second)
		r.wantStates("under_way under_way")
		r.reportFailure(repeat, "110")
		r.wantResend(button, "2 map[] map[]", first, second)
		r.wantResend(button, "0 map[resent:3] map[]", first, second, repeat)
	})
}

// A keptModel plays one text to a few phones, and knows the law without the product's code.
type keptModel struct {
	*rig
	client      *esme
	random      *rand.Rand
	hasTemplate bool
	messages    []*modelMessage // in the order of acceptance
}

type modelMessage struct {
	number store.Number
	phone  string
	state  string // "kept" or "discarded" for a kept text; otherwise "open", "failed" or "arrived"
}

func TestKeptTextsInRandomOrders(t *testing.T) {
	seeds := uint64(12)
	if testing.Short() {
		seeds = 4
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			inKept(t, "", func(t *testing.T, r *rig, e *esme) {
				m := &keptModel{rig: r, client: e, random: rand.New(rand.NewPCG(seed, 0))}
				steps := []func(){m.submit, m.submit, m.switchTemplate, m.press, m.press, m.finish, m.finish, m.discardOne, m.restart}
				for range 70 {
					steps[m.random.IntN(len(steps))]()
					m.compare()
				}
			})
		})
	}
}

func (m *keptModel) submit() {
	if to := phoneOf(m.random.IntN(4)); m.random.IntN(4) == 0 {
		m.client.acceptedInParts(to)
	} else {
		m.client.accepted(labText, to)
	}
	pass(time.Second)
	m.note(m.state.Store.LastNumber())
}

func (m *keptModel) note(n store.Number) {
	stored, _, _ := m.state.Store.Lookup(n)
	state := map[bool]string{true: "open", false: "kept"}[m.hasTemplate]
	m.messages = append(m.messages, &modelMessage{n, stored.Phone, state})
}

func (m *keptModel) switchTemplate() {
	m.hasTemplate = !m.hasTemplate
	m.putKept("", map[bool]string{true: labTemplate}[m.hasTemplate])
}

// press lets two admins send at once. The second has an older page, with only some of the texts.
func (m *keptModel) press() {
	var all []store.Number
	for _, k := range m.keptTexts() {
		all = append(all, k.Number)
	}
	before, waiting := m.state.Store.LastNumber(), m.waitingPhones()
	var admins sync.WaitGroup
	for _, numbers := range [][]store.Number{all, all[:m.random.IntN(len(all)+1)]} {
		admins.Go(func() {
			if _, err := m.Resender.Resend(m.t.Context(), numbers, button); err != nil {
				m.t.Error(err)
			}
		})
	}
	admins.Wait()
	pass(time.Second)
	for n := before + 1; n <= m.state.Store.LastNumber(); n++ {
		m.note(n)
		phone := m.messages[len(m.messages)-1].phone
		if !waiting[phone] {
			m.t.Fatalf("the copy %s is a second SMS, or one for a text that does not wait", n)
		}
		delete(waiting, phone)
	}
	if m.hasTemplate && len(waiting) > 0 {
		m.t.Fatalf("the button has left out %v", waiting)
	}
}

// pick returns the index of a random message in a state, or -1.
func (m *keptModel) pick(state string) int {
	for _, i := range m.random.Perm(len(m.messages)) {
		if m.messages[i].state == state {
			return i
		}
	}
	return -1
}

func (m *keptModel) finish() {
	i := m.pick("open")
	if i < 0 {
		return
	}
	x := m.messages[i]
	call, _ := m.state.Store.Attempt(m.status(x.number).Attempt)
	report := provider.IncomingReport{OutID: call.OutID, Phone: x.phone, Ending: store.EndDelivered, DoneAt: m.node.Now()}
	switch x.state = "arrived"; m.random.IntN(6) {
	case 0:
	case 1:
		m.closeAs(x.number, store.EndUnknown)
		return
	default:
		x.state, report.Ending, report.Err = "failed", store.EndUndeliverable, "101"
	}
	if err := m.Report(m.t.Context(), []provider.IncomingReport{report}); err != nil {
		m.t.Fatal(err)
	}
}

func (m *keptModel) discardOne() {
	i := m.pick("kept")
	if i < 0 {
		return
	}
	if m.stateOf(i) != "waits" {
		m.discard(0, m.messages[i].number)
		return
	}
	m.discard(1, m.messages[i].number)
	for _, x := range m.messages[:i+1] {
		if x.phone == m.messages[i].phone && x.state == "kept" {
			x.state = "discarded"
		}
	}
}

// restart drops all that the node remembers of the texts. The metrics keep the first list, like a node
// that has run all the time.
func (m *keptModel) restart() { m.Resender.Kept = keptlist.New(m.state, m.policy, retention) }

func (m *keptModel) stateOf(i int) string {
	laterIs := func(state string) bool {
		return slices.ContainsFunc(m.messages[i:], func(x *modelMessage) bool { return x.phone == m.messages[i].phone && x.state == state })
	}
	switch {
	case laterIs("arrived"):
		return "done"
	case laterIs("open"):
		return "under_way"
	case m.messages[i].state == "discarded":
		return "discarded"
	}
	return "waits"
}

func (m *keptModel) waitingPhones() map[string]bool {
	phones := map[string]bool{}
	for i, x := range m.messages {
		if x.state == "kept" && m.stateOf(i) == "waits" {
			phones[x.phone] = true
		}
	}
	return phones
}

// compare checks that each kept text has exactly one state, and that the warning agrees.
func (m *keptModel) compare() {
	waits := map[bool]string{true: "can_be_sent", false: "needs_template"}[m.hasTemplate]
	var got, want []string
	for i, x := range m.messages {
		if x.state == "kept" || x.state == "discarded" {
			want = append(want, x.number.String()+" "+strings.Replace(m.stateOf(i), "waits", waits, 1))
		}
	}
	for _, k := range m.keptTexts() {
		got = append(got, k.Number.String()+" "+k.State)
	}
	if warned := int(m.metric("kept_texts")); !slices.Equal(got, want) || warned != len(m.waitingPhones()) {
		m.t.Fatalf("states %q with a warning of %d, want %q and %d", got, warned, want, len(m.waitingPhones()))
	}
}
