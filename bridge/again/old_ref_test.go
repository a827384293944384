package again

import (
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/ref"
	"smppbridge/store"
)

func TestMessageWithAnExpiredRefIsSkipped(t *testing.T) {
	e := finalMessage{
		message: store.Message{Text: "hello", Echo: ref.Echo("order-1"), DedupeFor: ref.Period.Milliseconds()},
		status:  store.Status{Ending: store.EndRejected},
	}
	for age, want := range map[time.Duration]string{23 * time.Hour: "", ref.Period: skipOldRef} {
		if got := e.whyNotResend(new(policy.Policy), false, time.Unix(0, 0).Add(age)); got != want {
			t.Errorf("message age %v: whyNotResend = %q, want %q", age, got, want)
		}
	}
}
