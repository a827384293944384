package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestBodyLimitAndReadiness(t *testing.T) {
	h := New(Config{
		Authenticate: func(*http.Request, []byte) (Caller, error) { return Caller{}, &Error{Code: smpp.StatusInvPaswd} },
		Ready:        func() error { return errors.New("no leader") },
	}, Backend{})
	for _, c := range []struct {
		method, path string
		size, want   int
	}{{"POST", PathSend, 64 << 10, 401}, {"POST", PathSend, 64<<10 + 1, 413}, {"GET", PathReady, 0, 503}, {"HEAD", PathReady, 0, 503}} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(c.method, c.path, strings.NewReader(strings.Repeat(" ", c.size))))
		if w.Code != c.want || strings.Contains(w.Body.String(), "no leader") {
			t.Errorf("%+v: answer = %d %s, want no internal error text", c, w.Code, w.Body)
		}
	}
	w := httptest.NewRecorder()
	if h.ServeHTTP(w, httptest.NewRequest("POST", PathSend, iotest.TimeoutReader(strings.NewReader("phone=1&content=hal")))); w.Code != 400 {
		t.Errorf("status for an incomplete body = %d, want 400", w.Code)
	}
}

func TestRetryAfterReachesTheEndOfTheLimit(t *testing.T) {
	now := time.Date(2026, 1, 5, 17, 0, 10, 5e8, time.UTC) // 01:00:10.5 on the next day in China
	for reason, want := range map[refusal.Reason]string{refusal.DailyQuota: "82790", refusal.Cap: "50", refusal.Budget: "50", refusal.Window: "1"} {
		w := httptest.NewRecorder()
		WriteError(w, &Error{Code: reason.Status, RetryAfter: retryAfter(reason.Because(errors.New("limit")), now)})
		if got := w.Header().Get("Retry-After"); got != want {
			t.Errorf("%s: Retry-After = %q, want %s", reason.Name, got, want)
		}
	}
}

func TestProgressCountsEachState(t *testing.T) {
	changed, done := time.Unix(2, 0).UTC(), time.Unix(3, 0).UTC()
	final := func(e store.Ending) store.Status {
		return store.Status{State: store.StateFinal, Ending: e, Err: "038", ChangedAt: 2500, DoneAt: 3500}
	}
	got := progress("a", []Message{
		{Status: store.Status{ChangedAt: 2500}, WaitsFor: "schedule", Until: time.UnixMilli(3500)},
		{Status: final(store.EndUnknown), Code: "X"}, {Status: final(store.EndRejected)}, {Status: store.Status{ChangedAt: 2500}},
	})
	phones := []PhoneState{
		{State: "waiting", Reason: "schedule", At: changed, Until: done},
		{State: "unknown", At: done}, {State: "failed", Reason: "038", At: done}, {State: "sent", At: changed},
	}
	if want := (Progress{ID: "a", Waiting: 1, Sent: 1, Failed: 1, Unknown: 1, Phones: phones}); !reflect.DeepEqual(got, want) {
		t.Errorf("progress = %+v, want %+v", got, want)
	}
}

func TestIDsOfARepeatedList(t *testing.T) {
	old := func(n store.Number) accept.Result { return accept.Result{Number: n, Duplicate: true} }
	for want, results := range map[string][]accept.Result{
		"0000000001 []":                      {{Err: errors.New("refused")}, old(1), old(1)},
		"0000000001 [0000000001 0000000002]": {old(1), old(2)},
		"0000000003 [0000000003 0000000001]": {{Number: 3}, old(1), {Number: 4}, old(1)},
	} {
		if got := fmt.Sprint(messageID(results), " ", messageIDs(results)); got != want {
			t.Errorf("id and ids = %s, want %s", got, want)
		}
	}
}
