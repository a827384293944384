package bridgetest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestHTTPRefLastsOneDayAfterSendTime(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		body := helloRef + "&ttl=7200" + sendAtField(72*time.Hour)
		first := r.post(body, 200, 0).Data.ID
		r.jump(2, 24*time.Hour)
		wantValue(t, "id after 2 days", r.post(body, 200, 0).Data.ID, first)
		wantValue(t, "API calls after 2 days", len(r.api.called()), 0)
		r.jump(1, 24*time.Hour)
		pass(time.Second)
		r.report(1)
		r.jump(1, 23*time.Hour)
		wantValue(t, "id after the ttl", r.post(body, 200, 0).Data.ID, first)
		r.post(helloRef, 409, 19)
		wantValue(t, "API calls", len(r.api.called()), 1)
		r.jump(1, time.Hour+9*time.Minute)
		wantValue(t, "id of a late replay", r.post(body, 200, 0).Data.ID, first)
		r.jump(1, time.Minute)
		wantValue(t, "id after 4 days", r.post(helloRef, 200, 0).Data.ID, "0000000002")
	})
}

func TestHTTPRefWithOtherContent(t *testing.T) {
	var recorded []string
	inRig(t, func(t *testing.T, r *rig) {
		first := r.post(helloRef, 200, 0).Data.ID
		wantValue(t, "id for the same request in another format", r.post(`{"phone":"+8613800138000","content":"hello","ref":"order-1"}`, 200, 0).Data.ID, first)
		list := r.post("phone=13800138000,13900139000&content=other&ref=order-1", 200, 0).Data
		if list.ID == first || list.Accepted != 1 || len(list.Refused) != 1 || list.Refused[0].Code != 19 {
			t.Errorf("list = %+v, want a new id and one refusal with code 19", list)
		}
		wantValue(t, "recorded refusals", fmt.Sprint(recorded), "[any 13800138000 ref_reused]")
		for _, change := range []string{"&ttl=60", "&sign=测试", sendAtField(time.Hour)} {
			wantValue(t, "id in the 409 response", r.post(helloRef+change, 409, 19).Data.ID, first)
		}
		r.post("phone=13800138000,12&content=other&ref=order-1", 400, 69)
		list = r.post(`{"phone":[13800138000],"content":"b","ref":"order-1"}`, 409, 19).Data
		wantValue(t, "id and refusals for a list of one", fmt.Sprint(list.ID, len(list.Refused)), first+"1")
		wantValue(t, "id in another account", r.request("hex8", "POST send", helloRef, 200, 0).Data.ID, "00000003")
		code := "phone=13800138000&template=SMS_1&ref=" + strings.Repeat("a", 63) // The longest ref counts in full.
		id := r.request("otp", "POST send", code+`1&params={"code":4711}`, 200, 0).Data.ID
		wantValue(t, "id of the repeat", r.request("otp", "POST send", code+`1&params={"code":4711}`, 200, 0).Data.ID, id)
		r.request("otp", "POST send", code+`1&params={"code":4712}`, 409, 19)
		r.request("otp", "POST send", code+`2&params={"code":4712}`, 200, 0)
	}, func(c *bridge.Config) {
		c.OnRefusal = func(s refusal.Submit) { recorded = append(recorded, s.Account, s.Phone, s.Reason) }
	})
}

func TestHTTPRefSendsAgainAfterFailure(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.post(helloRef, 200, 0)
		pass(time.Second)
		r.reportFailure(1, "101")
		r.Pause()
		r.post(helloRef+"&ttl=60", 200, 0)
		reason := func(n store.Number) string {
			return r.request("any", "GET messages/"+n.String(), "", 200, 0).Data.Phones[0].Reason
		}
		wantValue(t, "reason", reason(2), "sending_paused")
		pass(61 * time.Second)
		r.Resume()
		pass(time.Second)
		wantValue(t, "reasons", reason(1)+" "+reason(2), "101 expired")
		wantValue(t, "id after the expiry", r.post(helloRef+"&ttl=18446744074", 200, 0).Data.ID, "0000000003")
		pass(time.Second)
		m, s, _ := r.state.Store.Lookup(3)
		wantValue(t, "validity", time.Duration(m.Expires-s.AcceptedAt)*time.Millisecond, 24*time.Hour)
	})
}

// The field "ref" is the idempotency key of an HTTP request. Here a request is accepted, and
// then the policy forbids the message's template. Repeating the request must still return the
// first response's id. If the bridge refused the repeat, the client would wrongly conclude that
// no SMS was sent.
func TestHTTPRefIsAnsweredAfterPolicyChange(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		first := r.post(helloRef, 200, 0).Data.ID
		pass(time.Second)
		r.putPolicy(strings.Replace(promisePolicy, "templates: [SMS_2]", "templates: [SMS_1], message_id: hex8", 1))
		wantValue(t, "id", r.post(helloRef, 200, 0).Data.ID, first)
		r.post(helloRef+"-new", 400, 99)
		pass(time.Second)
		wantValue(t, "stored messages", r.stored(), 1)
	})
}

func TestHTTPRefOfPurgedMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		first := r.post("phone=13800138000,13900139000&content=hello&ref=a", 200, 0).Data.ID
		pass(time.Second)
		purge := func(n store.Number) {
			if _, err := r.node.Apply(&store.Close{Items: []store.CloseItem{{Number: n, Revision: r.status(n).Revision, Ending: store.EndUnknown}}}); err != nil {
				t.Fatal(err)
			}
			r.jump(2, time.Hour)
			pass(2 * time.Minute)
			if _, _, err := r.state.Store.Lookup(n); err == nil {
				t.Fatalf("message %s is not purged", n)
			}
		}
		const other = "phone=13800138000&content=other&ref=a"
		purge(1)
		wantValue(t, "id after one message was purged", r.post(other, 409, 19).Data.ID, first)
		purge(2)
		wantValue(t, "id after both messages were purged", r.post(other, 200, 0).Data.ID, first)
	}, func(c *bridge.Config) { c.Retention = time.Hour })
}

func TestHTTPSharesLimitsWithSMPP(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.setAny("rate: 2, daily_quota: 4, dedupe: 60s")
		const list = "phone=13900139001,13900139002,13900139003&content=hello&ref=a"
		r.bind("any", smpp.Transmitter).accepted("by SMPP")
		wantValue(t, "accepted", r.post(list, 200, 0).Data.Accepted, 1)
		wantValue(t, "Retry-After for the rate", r.post(helloForm, 429, 88).header.Get("Retry-After"), "1")
		pass(time.Second)
		rest := r.post(list, 200, 0).Data
		wantValue(t, "id and number of accepted messages", fmt.Sprint(rest.ID, " ", rest.Accepted), "0000000003 3")
		pass(time.Second)
		midnight := 86400 - (time.Now().Unix()+8*3600)%86400
		wantValue(t, "Retry-After for the quota", r.post(helloForm, 429, 88).header.Get("Retry-After"), fmt.Sprint(midnight))
		wantValue(t, "id of a repeat after the quota", r.post(list, 200, 0).Data.ID, "0000000002")
		r.jump(1, time.Duration(midnight)*time.Second)
		first := r.post(helloForm, 200, 0).Data.ID
		wantValue(t, "id within the dedupe window", r.post(helloForm, 200, 0).Data.ID, first)
		r.setAny("window: 1")
		r.post(helloRef, 200, 0)
		r.post(helloForm, 429, 20)
	})
}

func TestHTTPCommitFails(t *testing.T) {
	for _, tt := range []struct {
		fate   statetest.Fate
		status int
		code   smpp.Status
	}{{statetest.Refused, 503, 8}, {statetest.NoRoom, 429, 20}, {statetest.Lost, 504, 255}, {statetest.Hidden, 504, 255}} {
		inRig(t, func(t *testing.T, r *rig) {
			scheduled := r.post(helloForm+sendAtField(time.Hour), 200, 0).Data.ID
			r.node.Decide(func(c store.Command) statetest.Fate {
				switch c.(type) {
				case *store.Accept:
					return tt.fate
				case *store.Close:
					return statetest.Lost
				}
				return statetest.Applied
			})
			r.post(helloRef, tt.status, tt.code)
			r.request("any", "DELETE messages/"+scheduled, "", 504, 255)
			r.node.Decide(func(store.Command) statetest.Fate { return statetest.Applied })
			r.post(helloRef, 200, 0)
			pass(time.Second)
			wantValue(t, "API calls", len(r.api.called()), 1)
		})
	}
}

func TestHTTPRefOnThreeNodes(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.at(3).hold()
		var callers sync.WaitGroup
		for i := range 20 {
			callers.Go(func() { wantValue(t, "id", f.at(1+i%3).post(helloRef, 200, 0).Data.ID, "0000000001") })
		}
		pass(time.Second)
		// Node 3 lags, so its store does not yet know that this ref is in use.
		callers.Go(func() { f.at(3).post(helloRef+"&ttl=60", 409, 19) })
		pass(time.Second)
		f.at(3).release()
		callers.Wait()
		wantValue(t, "API calls", len(f.at(1).api.called()), 1)
	})
}

func TestHTTPRefIsNotInDeliverSM(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.post(helloForm, 200, 0) // The account has no webhook yet, so this message gets no receipt.
		r.setAny(`webhook: "http://127.0.0.1:1/", bind: {types: [http]}`)
		id := r.post("phone=+86 - 138 - 0013 - 8000&content=hello&ref=order-1", 200, 0).Data.ID
		m, _, _ := r.state.Store.Lookup(2)
		wantValue(t, "results that the webhook gets", m.Wants, store.WantsSuccess|store.WantsFailure)
		r.setAny("rate: 10")
		e := r.bind("any", smpp.Receiver)
		r.report(1)
		r.report(2)
		_, receipt := e.Expect(smpp.DeliverSMID)
		if got := fmt.Sprintf("%q", receipt); !strings.Contains(got, id) || strings.Contains(got, "order-1") {
			t.Errorf("deliver_sm = %s, want the id %s and no ref", got, id)
		}
	})
}
