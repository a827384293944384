package bridgetest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// multiPolicy has accounts for the failure cases of submit_multi.
const multiPolicy = `
signatures: [测试]
classes: {notice: {batch: 1}}
templates:
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1", workers: 4, qps: 1000}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: few, password_hash: "HASH", sign_name: 测试, daily_quota: 3}
  - {system_id: bare, password_hash: "HASH", sign_name: 测试, error_body: none, message_id: hex8}
  - {system_id: once, password_hash: "HASH", sign_name: 测试, dedupe: 60s}
  - {system_id: strict, password_hash: "HASH", sign_name: 测试, ack: submitted, ack_within: 5s}
`

func inMultiRig(t *testing.T, f func(*testing.T, *rig), change ...func(*bridge.Config)) {
	t.Helper()
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(multiPolicy)
		pass(time.Second)
		f(t, r)
	}, change...)
}

// submitMulti builds a submit_multi. A destination that begins with "@" is a distribution list.
func submitMulti(text string, to ...string) *smpp.SubmitMulti {
	m := &smpp.SubmitMulti{Message: *submitSM(text)}
	m.Message.DestinationAddr, m.Message.RegisteredDelivery = "", smpp.RegisteredDeliveryAlways
	for _, addr := range to {
		if list, ok := strings.CutPrefix(addr, "@"); ok {
			m.Destinations = append(m.Destinations, smpp.Destination{List: list})
			continue
		}
		m.Destinations = append(m.Destinations, smpp.Destination{TON: 1, NPI: 1, Addr: addr})
	}
	return m
}

// multi sends a submit_multi and returns its answer.
func (e *esme) multi(m *smpp.SubmitMulti) (smpp.Status, *smpp.SubmitMultiResp) {
	e.r.t.Helper()
	e.Send(m)
	h, p := e.Expect(smpp.SubmitMultiRespID)
	return h.Status, p.(*smpp.SubmitMultiResp)
}

// failures formats the refused destinations of a response.
func failures(resp *smpp.SubmitMultiResp) string {
	var list []string
	for _, f := range resp.Failed {
		list = append(list, fmt.Sprintf("%d/%d/%s %v", f.TON, f.NPI, f.Addr, f.Status))
	}
	return strings.Join(list, ", ")
}

// TestSubmitMulti checks that each destination becomes a separate message with its own receipt.
// All receipts have the same message_id, but different phone numbers.
func TestSubmitMulti(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		st, resp := e.multi(submitMulti("hello", "13800138001", "8613800138002", "13800138003"))
		if st != smpp.StatusOK || resp.MessageID != "0000000001" || len(resp.Failed) != 0 {
			t.Fatalf("status = %v, message_id = %q, refused destinations = %s; want ESME_ROK, 0000000001 and none", st, resp.MessageID, failures(resp))
		}
		pass(time.Second)
		if got := len(r.api.called()); got != 3 || statetest.Proposed[*store.Accept](r.node) != 1 {
			t.Errorf("API calls = %d, Accept proposals = %d; want 3 and 1", got, statetest.Proposed[*store.Accept](r.node))
		}
		for n := store.Number(3); n > 0; n-- {
			r.report(n)
		}
		sources := make(map[string]int)
		for range 3 {
			seq, receipt, m := e.receipt()
			e.Respond(seq, smpp.StatusOK, &smpp.DeliverSMResp{})
			sources[m.SourceAddr]++
			if receipt.MessageID != resp.MessageID {
				t.Errorf("receipt's message_id = %s, want %s", receipt.MessageID, resp.MessageID)
			}
		}
		for _, want := range []string{"13800138001", "8613800138002", "13800138003"} {
			if sources[want] != 1 {
				t.Errorf("got %d receipts for one of the destinations, want 1; the receipts name %d different phone numbers", sources[want], len(sources))
			}
		}
	})
}

// good is a valid phone number.
const good = "13800138001"

// multiTests lists submit_multi requests that are partly or fully refused.
var multiTests = []struct {
	name, account string
	m             *smpp.SubmitMulti
	status        smpp.Status
	id            string
	failed        string
}{
	{"a bad number", "any", submitMulti("hello", good, "abc", "13800138002"), 0, "0000000001", "1/1/abc ESME_RINVDSTADR"},
	{"the first is bad", "any", submitMulti("hello", "abc", good), 0, "0000000001", "1/1/abc ESME_RINVDSTADR"},
	{"a list", "any", submitMulti("hello", "@friends", good), 0, "0000000001", "0/0/friends ESME_RCNTSUBDL"},
	{"a number twice", "any", submitMulti("hello", good, "+86 138 0013 8001", good), 0, "0000000001",
		"1/1/+86 138 0013 8001 ESME_RINVDSTADR, 1/1/13800138001 ESME_RINVDSTADR"},
	{"over the quota", "few", submitMulti("hello", "abc", good, "13800138002", "13800138003", "13800138004", "13800138005"), 0, "0000000001",
		"1/1/abc ESME_RINVDSTADR, 1/1/13800138004 ESME_RTHROTTLED, 1/1/13800138005 ESME_RTHROTTLED"},
	{"all refused", "any", submitMulti("hello", "abc", "def"), smpp.StatusInvDstAdr, "",
		"1/1/abc ESME_RINVDSTADR, 1/1/def ESME_RINVDSTADR"},
	{"all refused, for different reasons", "any", submitMulti("hello", "abc", "@friends"), smpp.StatusSubmitFail, "",
		"1/1/abc ESME_RINVDSTADR, 0/0/friends ESME_RCNTSUBDL"},
	{"all refused, error_body none", "bare", submitMulti("hello", "@friends"), smpp.StatusCntSubDL, "", ""},
	{"some refused, error_body none", "bare", submitMulti("hello", "@friends", good), 0, "00000001", "0/0/friends ESME_RCNTSUBDL"},
	{"empty text", "any", submitMulti("", good, "abc"), smpp.StatusInvDftMsgID, "", ""},
	{"transaction mode", "strict", func() *smpp.SubmitMulti {
		m := submitMulti("hello", good)
		m.Message.ESMClass = 2
		return m
	}(), smpp.StatusInvEsmClass, "", ""},
}

// TestSubmitMultiFails checks that an invalid destination gets its own status and does not
// affect other destinations. If the message itself is invalid, the whole request is refused.
func TestSubmitMultiFails(t *testing.T) {
	for _, tt := range multiTests {
		t.Run(tt.name, func(t *testing.T) {
			inMultiRig(t, func(t *testing.T, r *rig) {
				st, resp := r.bind(tt.account, smpp.Transmitter).multi(tt.m)
				if st != tt.status || resp.MessageID != tt.id || failures(resp) != tt.failed {
					t.Errorf("status = %v, message_id = %q, refused destinations = %s\nwant %v, %q and %s", st, resp.MessageID, failures(resp),
						tt.status, tt.id, tt.failed)
				}
				if want := len(tt.m.Destinations) - len(resp.Failed); st == smpp.StatusOK && r.stored() != want {
					t.Errorf("%d messages in the store, want %d", r.stored(), want)
				}
				if st != smpp.StatusOK && r.stored() != 0 {
					t.Errorf("%d messages in the store after a refusal, want 0", r.stored())
				}
			})
		})
	}
}

// In TestSubmitMultiAllOverLimit, the account has used up its daily quota. A further
// submit_multi must get ESME_RTHROTTLED, even if one destination is invalid.
func TestSubmitMultiAllOverLimit(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		e := r.bind("few", smpp.Transmitter)
		e.multi(submitMulti("hello", "13800138001", "13800138002", "13800138003"))
		st, resp := e.multi(submitMulti("hello", "abc", "13800138004"))
		if want := "1/1/abc ESME_RINVDSTADR, 1/1/13800138004 ESME_RTHROTTLED"; st != smpp.StatusThrottled || failures(resp) != want {
			t.Errorf("status = %v, refused destinations = %s; want ESME_RTHROTTLED and %s", st, failures(resp), want)
		}
	})
}

// TestSubmitMultiIsOneAccept queues a submit_multi with 254 destinations behind other submits.
// All destinations must be committed together and get one response.
func TestSubmitMultiIsOneAccept(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				<-committed
			}
			return applied
		})
		e := r.bind("any", smpp.Transmitter)
		for i := range 350 {
			e.submit(fmt.Sprintf("hello %d", i))
		}
		var to []string
		for i := range smpp.MaxDestinations {
			to = append(to, fmt.Sprint(13800139000+i))
		}
		for range 2 {
			e.Send(submitMulti("hello", to...))
		}
		pass(time.Second)
		commit()
		for range 350 {
			e.number()
		}
		for range 2 {
			h, p := e.Expect(smpp.SubmitMultiRespID)
			resp := p.(*smpp.SubmitMultiResp)
			head, err := store.ParseNumber(resp.MessageID)
			if err != nil || h.Status != smpp.StatusOK || len(resp.Failed) != 0 {
				t.Fatalf("status = %v, refused destinations = %s; want ESME_ROK and none", h.Status, failures(resp))
			}
			if group, err := r.state.Store.Group(head); err != nil || len(group) != smpp.MaxDestinations {
				t.Errorf("group of %d messages (%v), want %d", len(group), err, smpp.MaxDestinations)
			}
		}
	}, func(c *bridge.Config) { c.Paused = true })
}

// TestSubmitMultiUnderAChangedPolicy changes the policy just before a submit_multi is
// committed. The bridge must check all destinations again, against the new policy.
func TestSubmitMultiUnderAChangedPolicy(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		r.node.Decide(firstly(func() { r.putPolicy(strings.Replace(multiPolicy, "daily_quota: 3", "daily_quota: 1", 1)) }))
		e := r.bind("few", smpp.Transmitter)
		st, resp := e.multi(submitMulti("hello", "13800138001", "abc", "13800138002"))
		want := "1/1/abc ESME_RINVDSTADR, 1/1/13800138002 ESME_RTHROTTLED"
		if st != smpp.StatusOK || failures(resp) != want || r.stored() != 1 {
			t.Errorf("status = %v, refused destinations = %s, stored messages = %d; want ESME_ROK, %s and 1", st, failures(resp), r.stored(), want)
		}
	})
}

// firstly returns a hook that runs f before the first Accept command is applied.
func firstly(f func()) func(store.Command) fate {
	var once sync.Once
	return func(cmd store.Command) fate {
		if _, ok := cmd.(*store.Accept); ok {
			once.Do(f)
		}
		return applied
	}
}

// TestSubmitMultiUnsettled makes the commit of a submit_multi return an error. If the outcome
// of the commit is unknown, the bridge closes the session without a response. If the messages
// were certainly not stored, the ESME gets an error response.
func TestSubmitMultiUnsettled(t *testing.T) {
	for name, what := range map[string]fate{"unknown": hidden, "never proposed": refused, "no room": noRoom} {
		t.Run(name, func(t *testing.T) {
			inMultiRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Accept](what, 1_000_000))
				e := r.bind("any", smpp.Transmitter)
				e.Send(submitMulti("hello", "13800138001", "13800138002"))
				if what == hidden {
					expectClosedUnanswered(t, e)
					return
				}
				want := map[fate]smpp.Status{refused: smpp.StatusSysErr, noRoom: smpp.StatusMsgQFul}[what]
				if h, _ := e.Expect(smpp.SubmitMultiRespID); h.Status != want {
					t.Errorf("response status = %v, want %v", h.Status, want)
				}
			})
		})
	}
}

// TestSubmitMultiRepeated checks that duplicates are detected per destination. If all
// destinations are duplicates, the response has the original message_id.
func TestSubmitMultiRepeated(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		e := r.bind("once", smpp.Transmitter)
		_, first := e.multi(submitMulti("hello", "13800138001", "13800138002"))
		if st, again := e.multi(submitMulti("hello", "13800138001", "13800138002")); st != smpp.StatusOK || again.MessageID != first.MessageID {
			t.Errorf("duplicate: status = %v, message_id = %s; want ESME_ROK and %s", st, again.MessageID, first.MessageID)
		}
		st, more := e.multi(submitMulti("hello", "13800138002", "13800138003"))
		if st != smpp.StatusOK || more.MessageID != "0000000003" || len(more.Failed) != 0 {
			t.Errorf("request with one new destination: status = %v, message_id = %s, refused destinations = %s; want ESME_ROK, 0000000003 and none", st, more.MessageID, failures(more))
		}
		if n := e.accepted("hello", func(m *smpp.SubmitSM) { m.DestinationAddr = "13800138002" }); n.String() != first.MessageID {
			t.Errorf("a duplicate submit_sm got message_id %s, want %s", n, first.MessageID)
		}
		if got := r.stored(); got != 3 {
			t.Errorf("%d messages in the store, want 3", got)
		}
	})
}

// With the account setting "ack: submitted", the response to a submit_sm waits for the
// provider's answer. This setting must not apply to submit_multi. The bridge must respond as
// soon as the messages are stored.
func TestSubmitMultiIsNotAnsweredLate(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		answer, give := r.gate()
		r.api.send = func(provider.Call) provider.Answer {
			<-answer
			return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033"}
		}
		e := r.bind("strict", smpp.Transceiver)
		st, resp := e.multi(submitMulti("hello", "13800138001", "13800138002"))
		if st != smpp.StatusOK {
			t.Fatalf("unexpected response status %v", st)
		}
		give()
		for range 2 { // The ESME learns about the API's errors from the receipts.
			if got := e.take(smpp.StatusOK); got.MessageID != resp.MessageID || got.Err != "033" {
				t.Errorf("receipt's message_id = %s, err = %s; want the id of the submit_multi and 033", got.MessageID, got.Err)
			}
		}
	})
}

// TestLongSubmitMulti checks that the parts of a long message are joined separately for each
// destination.
func TestLongSubmitMulti(t *testing.T) {
	inMultiRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		var ids []string
		for seq, text := range []string{"hello ", "to all"} {
			m := submitMulti(text, "13800138001", "13800138002")
			m.Message.ESMClass = smpp.ESMClassUDHI
			m.Message.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: uint8(seq + 1)}.AppendUDH(nil)) + m.Message.ShortMessage
			st, resp := e.multi(m)
			if st != smpp.StatusOK {
				t.Fatalf("status of part %d = %v, want ESME_ROK", seq+1, st)
			}
			ids = append(ids, resp.MessageID)
		}
		pass(time.Second)
		calls := r.api.called()
		if len(calls) != 2 {
			t.Fatalf("API calls = %d, want 2", len(calls))
		}
		for _, c := range calls {
			if got := c.Recipients[0].Params; got != `{"content":"hello to all"}` {
				t.Errorf("the API call does not contain the reassembled text (its parameters have %d bytes)", len(got))
			}
		}
		for n := store.Number(1); n <= 6; n++ { // The store has four parts and two reassembled messages.
			if st := r.status(n); st.State == store.StateSent {
				r.report(n)
			}
		}
		count := make(map[string]int)
		for range 4 {
			count[e.take(smpp.StatusOK).MessageID]++
		}
		if count[ids[0]] != 2 || count[ids[1]] != 2 {
			t.Errorf("receipts by id: %v, want two of %s and two of %s", count, ids[0], ids[1])
		}
	})
}
