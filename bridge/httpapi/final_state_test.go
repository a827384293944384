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
