package bridgetest

import (
	"context"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Bridge.Uncertain lists a message as long as the outcome of its API call is unknown. The list
// contains neither the SMS text nor the full phone number.
func TestUncertainIsListed(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} }
		notices, codes := r.bind("any", smpp.Transmitter), r.bind("otp", smpp.Transmitter)
		first := notices.accepted("hello", to(1))
		pass(100 * time.Millisecond)
		second := codes.accepted("您的验证码是4711。", to(2))
		pass(100 * time.Millisecond)
		list, total, err := r.Uncertain(t.Context(), 0, 10)
		if err != nil || total != 2 || len(list) != 2 {
			t.Fatalf("listed messages = %d, total = %d (%v); want 2 and 2", len(list), total, err)
		}
		now := r.node.Now()
		for i, want := range []operator.Uncertain{
			{MessageID: first.String(), SystemID: "any", Phone: "139****0001", Class: "notice", Template: "SMS_2", Then: "resend", Number: uint64(first)},
			{MessageID: second.String(), SystemID: "otp", Phone: "139****0002", Class: "otp", Template: "SMS_1", Then: "report", Number: uint64(second)},
		} {
			got := list[i]
			if got.OutID == "" || now.Sub(got.Since) > time.Second || !got.AskAt.After(now) {
				t.Errorf("unexpected OutID, Since or AskAt: %+v", got)
			}
			want.Route, want.Messages, want.OutID, want.Since, want.AskAt = "main", 1, got.OutID, got.Since, got.AskAt
			if got != want {
				t.Errorf("got  %+v\nwant %+v", got, want)
			}
		}
		if list, total, err := r.Uncertain(t.Context(), uint64(first), 1); err != nil || total != 2 || len(list) != 1 || list[0].Number != uint64(second) {
			t.Errorf("second page = %+v, total = %d (%v); want the second message and 2", list, total, err)
		}
		r.api.mu.Lock()
		r.api.find = func(string) (provider.Found, error) {
			return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: r.node.Now()}, nil
		}
		r.api.mu.Unlock()
		pass(time.Minute)
		if list, total, err := r.Uncertain(t.Context(), 0, 10); err != nil || total != 0 || len(list) != 0 {
			t.Errorf("after the provider confirmed delivery: list = %+v, total = %d (%v); want no messages", list, total, err)
		}
	})
}

// A silentQuerier finds no message, which proves nothing.
type silentQuerier struct{}

func (silentQuerier) Query(context.Context, provider.Query) (provider.Found, error) {
	return provider.Found{}, nil
}

func TestUncertainAnnouncesWhatHappens(t *testing.T) {
	for _, tt := range []struct {
		name, route string
		querier     provider.Querier
		want        string
	}{
		{"dysmsapi", `endpoint: "127.0.0.1:1"`, nil, "resend"},
		{"aliyun-intl", "kind: aliyun-intl", silentQuerier{}, "report"},
		{"smpp", `kind: smpp, endpoint: "127.0.0.1:1", credentials: smsc`, nil, "report"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(`
signatures: [测试]
templates: [{code: SMS_2, class: notice, text: "hello ${name}", aliyun_intl: {id: SMS_72}}]
routes: [{name: only, ` + tt.route + `}]
accounts: [{system_id: any, password_hash: "HASH", sign_name: 测试}]
`)
				pass(time.Second)
				if tt.name == "smpp" {
					r.api.find = func(string) (provider.Found, error) { return provider.Found{}, provider.ErrCannotAsk }
				}
				r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
				r.bind("any", smpp.Transmitter).accepted("hello Li")
				pass(time.Second)
				r.onCall(nil)
				list, _, err := r.Uncertain(t.Context(), 0, 1)
				if err != nil || len(list) != 1 {
					t.Fatalf("uncertain messages = %v (%v), want one", list, err)
				}
				wantValue(t, "the announcement", list[0].Then, tt.want)
				pass(10 * time.Minute)
				wantValue(t, "it is sent again", len(r.api.called()) > 1, tt.want == "resend")
			}, func(c *bridge.Config) { c.QuerierOf = func(string) provider.Querier { return tt.querier } })
		})
	}
}

func TestUncertainAnnouncesNoResendAfterTheExpiry(t *testing.T) {
	for ttl, want := range map[string]string{"120": "report", "3600": "resend"} {
		inRig(t, func(t *testing.T, r *rig) {
			r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
			r.post("phone=13900000001&content=alarm&ttl="+ttl, 200, 0)
			pass(time.Second)
			r.onCall(nil)
			list, _, err := r.Uncertain(t.Context(), 0, 1)
			if err != nil || len(list) != 1 {
				t.Fatalf("uncertain messages = %v (%v), want one", list, err)
			}
			wantValue(t, "the announcement with ttl "+ttl, list[0].Then, want)
			pass(10 * time.Minute)
			wantValue(t, "it is sent again with ttl "+ttl, len(r.api.called()) > 1, want == "resend")
		})
	}
}

// inCancel runs f on a bridge whose sending is paused. Account "any" has 607 queued messages,
// and account "main" has 3.
func inCancel(t *testing.T, f func(t *testing.T, r *rig, e *esme)) {
	inWays(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		e.submits("知hello", 600)
		e.submits("批hello", 7)
		r.bind("main", smpp.Transmitter).submits("知hello", 3)
		f(t, r, e)
	}, func(c *bridge.Config) { c.QueueOctets = 1 << 30 })
}

// count returns the number of messages that s selects.
func (r *rig) count(s operator.Selection) int {
	r.t.Helper()
	got, err := r.CancelMany(r.t.Context(), s, true)
	if err != nil || got.Cancelled != 0 {
		r.t.Fatalf("dry run of CancelMany(%+v) = %+v, %v; want no cancellations", s, got, err)
	}
	return got.Messages
}

// TestCancelManyCounts checks that a dry run counts the selected messages and changes nothing.
func TestCancelManyCounts(t *testing.T) {
	inCancel(t, func(t *testing.T, r *rig, e *esme) {
		half := r.node.Now()
		pass(time.Second)
		e.submits("知hello", 5)
		e.accepted("知hel", udh8(1, 2, 1)) // a long message that stays incomplete
		for _, tt := range []struct {
			s    operator.Selection
			want int
		}{
			{operator.Selection{Account: "any"}, 613},
			{operator.Selection{Account: "any", Template: "SMS_2"}, 605},
			{operator.Selection{Account: "any", Class: "many"}, 7},
			{operator.Selection{Account: "any", Template: "SMS_2", Class: "many"}, 0},
			{operator.Selection{Account: "any", Before: half}, 607},
			// Selection.Route matches a message only if it has no other route. The account
			// "any" has several routes.
			{operator.Selection{Account: "any", Route: "a1"}, 0},
			{operator.Selection{Account: "main", Route: "a1"}, 3},
			{operator.Selection{Account: "main", Route: "b1"}, 0},
			{operator.Selection{Account: "one"}, 0},
		} {
			if got := r.count(tt.s); got != tt.want {
				t.Errorf("%+v: %d messages, want %d", tt.s, got, tt.want)
			}
		}
		for _, bad := range []operator.Selection{{}, {Template: "SMS_2"}, {Account: "nobody"}, {Account: "any", Template: "SMS_9"},
			{Account: "any", Class: "none"}, {Account: "any", Route: "nowhere"}} {
			if got, err := r.CancelMany(t.Context(), bad, false); err == nil {
				t.Errorf("CancelMany(%+v) = %+v, want an error", bad, got)
			}
		}
	})
}

// CancelMany must cancel the selected messages and queue a receipt for each. The other messages
// must still be sent.
func TestCancelMany(t *testing.T) {
	inCancel(t, func(t *testing.T, r *rig, e *esme) {
		e.accepted("知hel", udh8(1, 2, 1))
		got, err := r.CancelMany(t.Context(), operator.Selection{Account: "any", Template: "SMS_2"}, false)
		if err != nil || got.Messages != 600 || got.Cancelled != 600 || got.Before.IsZero() {
			t.Fatalf("unexpected result of CancelMany: %+v, %v", got, err)
		}
		receipts, err := r.state.Store.Outbox("any", 0, 1000)
		if err != nil || len(receipts) != 600 || receipts[599].Ending != store.EndDeleted {
			t.Errorf("receipts = %d (%v), want 600 with state DELETED", len(receipts), err)
		}
		_, p := e.Expect(smpp.DeliverSMID)
		if text := p.(*smpp.DeliverSM).ShortMessage; !strings.Contains(text, "stat:DELETED") {
			t.Errorf("unexpected receipt: %q", text)
		}
		if got, err := r.CancelMany(t.Context(), operator.Selection{Account: "any", Template: "SMS_2"}, false); err != nil || got.Messages != 0 {
			t.Errorf("second CancelMany = %+v, %v; want no selected messages", got, err)
		}
		r.Resume()
		pass(10 * time.Second)
		if two, three := r.callsOf("SMS_2"), r.callsOf("SMS_3"); two != 3 || three != 7 {
			t.Errorf("sent %d messages with the template SMS_2 and %d with SMS_3, want 3 and 7", two, three)
		}
		if got := r.count(operator.Selection{Account: "any"}); got != 1 { // the incomplete long message remains
			t.Errorf("waiting messages = %d, want 1", got)
		}
		if got, err := r.CancelMany(t.Context(), operator.Selection{Account: "any"}, false); err != nil || got.Cancelled != 1 {
			t.Errorf("CancelMany for the incomplete message = %+v, %v; want 1 cancelled", got, err)
		}
	})
}

// TestCancelManyOrSent calls CancelMany while the dispatcher is sending and retrying messages.
// Each message must be either sent or cancelled, never both.
func TestCancelManyOrSent(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inCancel(t, func(t *testing.T, r *rig, e *esme) {
		r.api.send = func(c provider.Call) provider.Answer { // sending is paused, so this assignment needs no lock
			time.Sleep(10 * time.Millisecond)
			if len(r.api.called())%3 == 0 {
				return provider.Answer{Kind: store.OutcomeRetry, Whole: true}
			}
			return goesWell(c)
		}
		r.Resume()
		for len(r.api.called()) < 50 {
			pass(10 * time.Millisecond)
		}
		got, err := r.CancelMany(t.Context(), operator.Selection{Account: "any"}, false)
		if err != nil || got.Cancelled == 0 || got.Cancelled > got.Messages {
			t.Fatalf("unexpected result of CancelMany: %+v, %v", got, err)
		}
		pass(time.Minute)
		deleted, sent := 0, 0
		for n := store.Number(1); int(n) <= r.stored(); n++ {
			switch st := r.status(n); {
			case st.State == store.StateFinal && st.Ending == store.EndDeleted:
				deleted++
			case st.State == store.StateSent:
				sent++
			default:
				t.Errorf("message %s: unexpected status %+v", n, st)
			}
		}
		if deleted != got.Cancelled || sent+deleted != 610 || sent < 4 {
			t.Errorf("%d messages were cancelled and %d sent; want 610 in total, and agreement with the result of CancelMany: %+v", deleted, sent, got)
		}
	})
}
