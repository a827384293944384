package httpapi

import (
	"testing"

	"smppbridge/store"
	"smppbridge/store/errcode"
)

func TestReasonHidesTheMarkOfAForeignErr(t *testing.T) {
	for code, want := range map[string]string{"": "119", "UNDELIV:000": "UNDELIV:000"} {
		if _, got := FinalState(store.EndUndeliverable, errcode.MarkForeign("119", code), "119"); got != want {
			t.Errorf("reason for the code %q = %q, want %q", code, got, want)
		}
	}
}

// A client that retries every other reason would resend the old code.
func TestSupersededCodeHasTheReasonCancelled(t *testing.T) {
	if state, reason := FinalState(store.EndDeleted, "", errcode.Superseded); state != StateFailed || reason != "cancelled" {
		t.Errorf("state and reason = %q, %q; want failed, cancelled", state, reason)
	}
}
