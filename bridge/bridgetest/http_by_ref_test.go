package bridgetest

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/feature/deadnumbers"
	"smppbridge/bridge/journal"
	"smppbridge/store"
)

// byRef returns the answer for a ref as "ID STATE;" for each number.
func (r *rig) byRef(method, name string) (s string) {
	r.t.Helper()
	for _, p := range r.request("any", method+" refs/"+name, "", 200, 0).Data.Phones {
		s += fmt.Sprintf("%s %s;", p.ID[8:], p.State)
	}
	return s
}

func TestHTTPPartlyAcceptedListByRef(t *testing.T) {
	for _, imported := range []bool{false, true} {
		inRig(t, func(t *testing.T, r *rig) {
			j, err := journal.Open(journal.Config{Dir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			defer j.Close()
			if imported {
				store.ReportSteps(r.state.Store, false, j.Append)
				defer store.ReportSteps(r.state.Store, false, func(*store.StepBatch) error { return nil })
				r.refIndex = j
			}
			r.setAny("rate: 2, burst: 2")
			list := "phone=13900139001,13900139002,13900139003&content=hello&ref=a" + sendAtField(time.Hour)
			wantValue(t, "ids of the first answer", len(r.post(list, 200, 0).Data.IDs), 0)
			pass(2 * time.Second)
			r.post(helloForm+"&ref=ab", 200, 0)
			if err := j.Sync(t.Context()); err != nil {
				t.Fatal(err)
			}
			wantValue(t, "ids of the repeat", fmt.Sprint(r.post(list, 200, 0).Data.IDs), "[0000000001 0000000004]")
			r.request("otp", "DELETE refs/a", "", 404, 12)
			r.request("any", "GET refs/A", "", 404, 12)
			wantValue(t, "GET", r.byRef("GET", "a"), "01 waiting;01 waiting;04 waiting;")
			for range 2 {
				wantValue(t, "DELETE", r.byRef("DELETE", "a"), "01 failed;01 failed;04 failed;")
			}
			r.jump(2, time.Hour)
			wantValue(t, "API calls", len(r.api.called()), 1)
		})
	}
}

func TestHTTPRefShowsNewestMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.post(helloRef+sendAtField(time.Hour), 200, 0)
		r.byRef("DELETE", "order-1")
		r.post(helloRef, 200, 0)
		pass(time.Second)
		wantValue(t, "GET", r.byRef("GET", "order-1"), "02 sent;")
		r.request("any", "DELETE refs/order-1", "", 409, 17)

		r.post(helloForm+"&ref=13800138000"+sendAtField(time.Hour), 200, 0)
		r.post("phone=13900139000&content=hello&ref=order-1"+sendAtField(time.Hour), 200, 0)
		got := r.request("any", "DELETE refs/order-1", "", 200, 0).Data
		wantValue(t, "newest id, sent and cancelled numbers", fmt.Sprintln(got.ID, got.Sent, got.Failed), "0000000004 1 1\n")
		if _, err := r.state.PutRecord(t.Context(), store.PutItem{Space: deadnumbers.SpaceForgotten, Key: "13800138000", Value: []byte{1}}); err != nil {
			t.Fatal(err)
		}
		r.request("any", "GET refs/13800138000", "", 404, 12)
		wantValue(t, "number after forget", r.request("any", "GET messages/0000000003", "", 200, 0).Data.Phones[0].Phone, "****")
		wantValue(t, "DELETE after forget", r.byRef("DELETE", "13800138000"), "03 failed;")
		r.request("any", "DELETE refs/13800138000", "", 404, 12)
	})
}

func TestHTTPRefOfTooManyMessages(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.post(helloRef+sendAtField(time.Hour), 200, 0)
		m, _, _ := r.state.Store.Lookup(1)
		m.Digest = [16]byte{}
		more := &store.Accept{Messages: make([]store.Submission, 9_999)}
		for i := range more.Messages {
			more.Messages[i] = store.Submission{Message: m, Charges: -1}
		}
		if _, err := r.node.Apply(more); err != nil {
			t.Fatal(err)
		}
		r.post("phone=13900139000&content=hello&ref=order-1", 200, 0)
		r.request("any", "DELETE refs/order-1", "", 400, 51)
	})
}

func TestHTTPDeleteByRefOnLaggingNode(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.at(3).hold()
		f.at(1).post(helloRef+sendAtField(time.Hour), 200, 0)
		f.at(3).request("any", "DELETE refs/order-1", "", 503, 8)
		f.at(3).request("any", "GET messages/0000000001", "", 503, 8)
		var caller sync.WaitGroup
		caller.Go(func() { wantValue(t, "DELETE", f.at(3).byRef("DELETE", "order-1"), "01 failed;") })
		pass(time.Second)
		f.at(3).release()
		caller.Wait()
	})
}

func TestHTTPIdempotencyKey(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		post := func(key, body string) string {
			t.Helper()
			r.header = http.Header{"Idempotency-Key": {key}}
			return r.post(body, 200, 0).Data.ID[8:]
		}
		const key = `"订单 1/=="`

		wantValue(t, "a repeat, another key, another text", post(key, helloForm)+post(key, helloForm)+post("b", helloForm)+post(key, helloForm+"2"), "01010203")
		wantValue(t, "two refs", post(key, helloRef)+post(key, helloRef+"b"), "0405")
		r.setAny("dedupe: 60s")
		wantValue(t, "two keys within dedupe", post("c", helloForm+"3")+post("d", helloForm+"3")+post("", helloForm+"3"), "060606")
		pass(2 * time.Minute)
		wantValue(t, "three keys after dedupe", post("c", helloForm+"3")+post("d", helloForm+"3")+post("e", helloForm+"3"), "060607")
		r.putPolicy(strings.Replace(promisePolicy, "templates: [SMS_2]", "templates: [SMS_1]", 1))
		wantValue(t, "a repeat that the policy now refuses", post(key, helloForm), "01")
	})
}

func TestHTTPIdempotencyKeyLastsOneDayAfterSendTime(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.header = http.Header{"Idempotency-Key": {"a"}}
		body := "phone=13800138000,13900139000&content=hello" + sendAtField(time.Hour)
		r.post(body, 200, 0)
		wantValue(t, "stored messages", r.stored(), 2)
		r.jump(1, time.Hour)
		r.report(1)
		r.report(2)
		r.jump(1, 24*time.Hour+9*time.Minute)
		wantValue(t, "id of a late repeat", r.post(body, 200, 0).Data.ID, "0000000001")
		r.jump(1, time.Minute)
		r.post(body, 400, 97)
	})
}

func TestHTTPSignedReplay(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		body, now := helloForm+sendAtField(time.Hour), time.Now().Unix()
		post := func(seconds int64) string {
			t.Helper()
			r.header = http.Header{"Webhook-Id": {"request-1"}, "Webhook-Timestamp": {strconv.FormatInt(now+seconds, 10)}}
			return r.post(body, 200, 0).Data.ID[8:]
		}
		wantValue(t, "two tries", post(-20)+post(-10), "0101")
		r.byRef("DELETE", "request-1")
		r.jump(1, 9*time.Minute) // Another node's clock can be behind.
		wantValue(t, "replays, and a late try", post(-20)+post(-10)+post(-15), "010101")
		wantValue(t, "a later timestamp", post(-9), "02")
		body += "&ref=own"
		wantValue(t, "a signed request with its own ref", post(0)+r.byRef("DELETE", "own")+post(0), "0303 failed;03")
	})
}
