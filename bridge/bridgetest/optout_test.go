package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// shopUp returns an incoming message for the account "shop".
func shopUp(text string, change ...func(*provider.IncomingMessage)) provider.IncomingMessage {
	m := up(text, change...)
	m.DestCode, m.SignName = "30690000", "商店"
	return m
}

func toPhone(phone string) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.DestinationAddr = phone }
}

// The helper "refused" submits a text and expects ESME_RINVDSTADR.
func (e *esme) refused(text, phone string) {
	e.r.t.Helper()
	e.submit(text, toPhone(phone))
	if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusInvDstAdr {
		e.r.t.Errorf("submit_sm to an opted-out number: got %v, want ESME_RINVDSTADR", h.Status)
	}
}

const advert, notice = "特价水果。拒收请回复R", "通知hello。"

// In TestOptOut, a subscriber replies to an ESME account with an opt-out keyword. The bridge
// must refuse that account's promotions to the subscriber, until the subscriber opts in again.
// Other message classes, accounts and phone numbers are not affected. The ESME receives both
// replies as incoming messages.
func TestOptOut(t *testing.T) {
	reg := prometheus.NewRegistry()
	inIncomingRig(t, func(t *testing.T, r *rig) {
		hears := r.bind("shop", smpp.Receiver)
		e := r.bind("shop", smpp.Transmitter)
		e.accepted(advert, toPhone(upPhone))
		// Wait until the promotion has been sent. The opt-out below would otherwise stop it.
		pass(time.Second)
		r.comes(shopUp("r "))
		if got := hears.hears(smpp.StatusOK); got != "r " {
			t.Errorf("the account received %q, want the unchanged opt-out text", got)
		}
		e.refused(advert, upPhone)
		e.refused(advert, "+86"+upPhone)
		e.accepted(notice, toPhone(upPhone))
		e.accepted(advert, toPhone("13900001235"))
		none := r.bind("none", smpp.Transmitter)
		none.accepted(advert, toPhone("+86"+upPhone))
		pass(time.Second)
		r.comes(shopUp("START", func(m *provider.IncomingMessage) { m.ID = "2" }))
		hears.hears(smpp.StatusOK)
		e.accepted(advert, toPhone(upPhone))
		page := metricsPage(t, reg)
		for _, want := range []string{`optout_refused_total 2`, `optouts_total{by="message",choice="out"} 1`, `optouts_total{by="message",choice="in"} 1`} {
			if !strings.Contains(page, "smppbridge_bridge_"+want+"\n") {
				t.Errorf("missing metric line: %s", want)
			}
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// TestOptOutLaterWordCounts checks that a repeated or delayed opt-out does not undo a newer
// opt-in.
func TestOptOutLaterWordCounts(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		out := shopUp("R")
		in := shopUp("START", func(m *provider.IncomingMessage) { m.ID, m.SentAt = "2", m.SentAt.Add(10*time.Second) })
		e := r.bind("shop", smpp.Transmitter)
		pass(20 * time.Second)
		for name, order := range map[string][]provider.IncomingMessage{"again": {out, in, out}, "late": {in, out}} {
			for _, m := range order {
				m.Phone = map[string]string{"again": "13900001240", "late": "13900001241"}[name]
				r.comes(m)
			}
		}
		out.Phone, in.Phone = "13900001242", "13900001242"
		r.comes(in, out)
		for i := range 3 {
			e.accepted(advert, toPhone(fmt.Sprintf("1390000124%d", i)))
		}
	})
}

// TestOptOutAfterAccept checks that an opt-out stops a promotion that is accepted but not yet
// sent. The receipt has the error code for opt-outs, 107.
func TestOptOutAfterAccept(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		r.Pause()
		e := r.bind("shop", smpp.Transceiver)
		n := e.accepted(advert, toPhone(upPhone))
		kept := e.accepted(notice, toPhone(upPhone))
		r.comes(shopUp("TD"))
		e.hears(smpp.StatusOK)
		r.Resume()
		pass(5 * time.Second)
		if got := e.take(smpp.StatusOK); got.MessageID != n.String() || got.State != smpp.StateRejected || got.Err != "107" {
			t.Errorf("receipt: message_id = %s, state = %v, err = %s; want %s, REJECTD and 107", got.MessageID, got.State, got.Err, n)
		}
		if calls := r.api.called(); len(calls) != 1 || r.status(kept).State != store.StateSent {
			t.Errorf("API calls = %d, want 1 (for the notice)", len(calls))
		}
	})
}

// TestOptOutOfParts sends a two-part promotion to a number that has opted out. The bridge
// cannot recognize a promotion from a single part, so it accepts both parts. The bridge must
// reject the message after reassembly.
func TestOptOutOfParts(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		r.comes(shopUp("退订"))
		e := r.bind("shop", smpp.Transmitter)
		half := len("特价水果。")
		for i, text := range []string{advert[:half], advert[half:]} {
			e.accepted(text, func(m *smpp.SubmitSM) {
				m.DestinationAddr, m.ESMClass = upPhone, smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: uint8(i + 1)}.AppendUDH(nil)) + m.ShortMessage
			})
		}
		pass(5 * time.Second)
		if calls := r.api.called(); len(calls) != 0 {
			t.Errorf("API calls = %d, want none", len(calls))
		}
		if st := r.status(1); st.Ending != store.EndRejected || st.Err != "107" {
			t.Errorf("Ending = %v, Err = %s; want rejected and 107", st.Ending, st.Err)
		}
	})
}

// TestOptOutOfDestinations checks that only the opted-out destinations of a submit_multi are
// refused.
func TestOptOutOfDestinations(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		r.comes(shopUp("R"))
		e := r.bind("shop", smpp.Transmitter)
		e.Send(&smpp.SubmitMulti{Message: *submitSM(advert), Destinations: []smpp.Destination{{Addr: "13900001235"}, {Addr: upPhone}}})
		h, p := e.Expect(smpp.SubmitMultiRespID)
		failed := p.(*smpp.SubmitMultiResp).Failed
		if h.Status != smpp.StatusOK || len(failed) != 1 || failed[0].Addr != upPhone || failed[0].Status != smpp.StatusInvDstAdr {
			t.Errorf("status = %v, refused destinations = %d; want ESME_ROK and 1", h.Status, len(failed))
		}
	})
}

// TestOptOutCommit makes the Raft commit of an opt-out fail. Bridge.Incoming must retry the
// commit, and return an error if all retries fail. The error makes the provider deliver the
// subscriber's reply again.
func TestOptOutCommit(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost, "applied but result lost": hidden} {
		t.Run(name, func(t *testing.T) {
			inIncomingRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.Put](what, 1<<30))
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				m := shopUp("R")
				if err := r.Incoming(ctx, []provider.IncomingMessage{m}); err == nil {
					t.Error("Incoming succeeded without a confirmed commit")
				}
				if got := r.state.Store.Figures().Incoming; got != 0 {
					t.Errorf("%d incoming messages were queued before the opt-out was committed, want 0", got)
				}
				r.node.Decide(first[*store.Put](what, 3))
				r.comes(m)
				wantValue(t, "messages in the outbox", r.state.Store.Figures().Incoming, 1)
				r.bind("shop", smpp.Transmitter).refused(advert, upPhone)
			})
		})
	}
}

// JSON cannot hold the years of the impossible times, so one of them would break the whole list.
func TestOptOutListReplacesImpossibleTimes(t *testing.T) {
	for name, tt := range map[string]struct {
		sentAt  func(now time.Time) time.Time
		wantAge time.Duration
	}{
		"an hour ago":  {func(now time.Time) time.Time { return now.Add(-time.Hour) }, time.Hour},
		"milliseconds": {func(now time.Time) time.Time { return time.Unix(now.UnixMilli(), 0) }, 0},
		"nanoseconds":  {func(now time.Time) time.Time { return time.Unix(now.UnixNano(), 0) }, 0},
		"year -1":      {func(time.Time) time.Time { return time.Date(-1, 12, 31, 16, 0, 0, 0, time.UTC) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			inIncomingRig(t, func(t *testing.T, r *rig) {
				reply := shopUp("R")
				reply.SentAt = tt.sentAt(time.Now())
				r.comes(reply)
				list, _, err := r.OptOuts("shop", "", 10)
				if err != nil || len(list) != 1 {
					t.Fatalf("opt-outs = %v, error = %v; want one", list, err)
				}
				wantValue(t, "age", time.Since(list[0].Since).Round(time.Minute), tt.wantAge)

				pass(time.Minute)
				changed, err := r.SetOptOuts(t.Context(), "shop", []string{upPhone}, false)
				if err != nil || changed != 1 {
					t.Errorf("a later opt-in changed %d numbers, error = %v; want 1", changed, err)
				}
			})
		})
	}
}

// TestOptOutList checks the operator's methods for opt-outs. SetOptOuts accepts phone numbers
// in several formats. OptOuts lists one account's opt-outs page by page.
func TestOptOutList(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		ctx := context.Background()
		set := func(account string, out bool, numbers ...string) int {
			n, err := r.SetOptOuts(ctx, account, numbers, out)
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		var numbers []string
		for i := range 25 {
			numbers = append(numbers, fmt.Sprintf("+86 139 0000 %04d", i))
		}
		if n := set("shop", true, numbers...); n != 25 {
			t.Errorf("changed opt-outs = %d, want 25", n)
		}
		if n := set("shop", true, "13900000003", "+85261234567", "13900000003"); n != 1 {
			t.Errorf("changed opt-outs = %d, want 1", n)
		}
		set("bank", true, "13900000001")
		pass(time.Second)
		if n := set("shop", false, "13900000007", "13911111111"); n != 1 {
			t.Errorf("changed opt-outs = %d, want 1", n)
		}
		r.comes(shopUp("R"))
		var got []string
		for after := ""; ; {
			list, next, err := r.OptOuts("shop", after, 10)
			if err != nil {
				t.Fatal(err)
			}
			for _, o := range list {
				if o.Since.IsZero() || o.By != map[bool]string{true: "message", false: "operator"}[o.Phone == upPhone] {
					t.Errorf("unexpected opt-out for %s: Since = %v, By = %s", o.Phone, o.Since, o.By)
				}
				got = append(got, o.Phone)
			}
			if after = next; after == "" {
				break
			}
			if len(list) != 10 {
				t.Errorf("page size = %d, want 10", len(list))
			}
		}
		if len(got) != 26 || got[0] != "13900000000" || got[25] != "85261234567" || strings.Contains(strings.Join(got, " "), "13900000007") {
			t.Errorf("listed %d numbers from %s to %s, want 26 from 13900000000 to 85261234567", len(got), got[0], got[len(got)-1])
		}
		if list, next, err := r.OptOuts("bank", "", 10); err != nil || len(list) != 1 || next != "" {
			t.Errorf("other account: opt-outs = %d, cursor = %q, error = %v; want 1 opt-out and no cursor", len(list), next, err)
		}
		r.bind("shop", smpp.Transmitter).refused(advert, "13900000001")
		_, err := r.SetOptOuts(ctx, "shop", []string{"13900000099", "nobody"}, true)
		var bad *bridge.BadNumber
		if !errors.As(err, &bad) || bad.Index != 1 || strings.Contains(err.Error(), "nobody") {
			t.Errorf("error for an invalid entry = %v, want a BadNumber with index 1", err)
		}
		for _, decimal := range []string{"+447700900123.000\u202c", "+447700900123．５"} {
			if _, err := r.SetOptOuts(ctx, "shop", []string{decimal}, true); !errors.As(err, &bad) {
				t.Errorf("error for %q = %v, want a BadNumber", decimal, err)
			}
		}
		if _, err := r.SetOptOuts(ctx, "nobody", nil, true); !errors.Is(err, bridge.ErrNoAccount) {
			t.Errorf("error for an unknown account = %v, want ErrNoAccount", err)
		}
		r.bind("shop", smpp.Transmitter).accepted(advert, toPhone("13900000099"))
	})
}

// In TestPartIsNoOptOut, one part of a long incoming message happens to equal the opt-out
// keyword "R". The bridge must deliver the part to the ESME, and must not treat it as an
// opt-out.
func TestPartIsNoOptOut(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		hears, e := r.bind("shop", smpp.Receiver), r.bind("shop", smpp.Transmitter)
		for _, text := range []string{"(2/2) R", "R"} {
			r.comes(shopUp(text, func(m *provider.IncomingMessage) { m.Part = true }))
			if got := hears.hears(smpp.StatusOK); got != text {
				t.Errorf("the account received %q, want %q", got, text)
			}
		}
		e.accepted(advert, toPhone(upPhone))
	})
}

const keywordPolicy = `
signatures: [测试, 商店]
templates:
  - {code: SMS_1, class: promotion, text: "图书五折。回N退订", phone_limit: false}
  - {code: SMS_2, class: promotion, text: "水果特价。拒收请回复R", phone_limit: false}
  - {code: SMS_3, class: notice, text: "明日复诊，确认回Y，取消回N", phone_limit: false}
  - {code: SMS_4, class: notice, text: "${n}号请于明日回访", phone_limit: false}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: shop, password_hash: "HASH", sign_name: 测试}
  - {system_id: clinic, password_hash: "HASH", sign_name: 测试, signatures: [测试], incoming: {dest_codes: ["10690001"]}}
`

func TestAdvertisedKeywordOptsOut(t *testing.T) {
	const books, fruit, question, reminder = "图书五折。回N退订", "水果特价。拒收请回复R", "明日复诊，确认回Y，取消回N", "7号请于明日回访"
	for name, tt := range map[string]struct {
		sent          []string
		reply         string
		dest, sign    string
		edit, optsOut bool
	}{
		"the keyword":           {sent: []string{books}, reply: "n", optsOut: true},
		"in a phrase":           {sent: []string{books}, reply: "回N退订", optsOut: true},
		"to a signature":        {sent: []string{books}, reply: "N", sign: "商店", optsOut: true},
		"after other messages":  {sent: []string{question, books, fruit, reminder}, reply: "N", optsOut: true},
		"after an edit":         {sent: []string{books}, reply: "N", edit: true, optsOut: true},
		"another word":          {sent: []string{books}, reply: "No"},
		"another advertisement": {sent: []string{fruit}, reply: "N"},
		"a later question":      {sent: []string{books, question}, reply: "N"},
		"to another sender":     {sent: []string{reminder, "【商店】" + books}, reply: "N", dest: "10690001"},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			r.putPolicy(keywordPolicy)
			pass(time.Second)
			shop, clinic := r.bind("shop", smpp.Transmitter), r.bind("clinic", smpp.Transmitter)
			for _, text := range tt.sent {
				switch {
				case text == question, text == reminder:
					clinic.accepted(text, toPhone(upPhone))
				case tt.sign != "":
					shop.accepted("【"+tt.sign+"】"+text, toPhone(upPhone))
				default:
					shop.accepted(text, toPhone(upPhone))
				}
				pass(time.Second)
			}
			if tt.edit {
				r.putPolicy(replaceOne(t, keywordPolicy, "回N退订", "回T退订"))
				pass(time.Second)
			}
			r.comes(up(tt.reply, func(m *provider.IncomingMessage) { m.DestCode, m.SignName = tt.dest, tt.sign }))
			pass(time.Second)
			if optsOut := shop.answer(fruit, toPhone(upPhone)) == smpp.StatusInvDstAdr; optsOut != tt.optsOut {
				t.Errorf("%s: opted out = %t, want %t", name, optsOut, tt.optsOut)
			}
		})
	}
}
