package bridgetest

import (
	"encoding/json"
	"strings"
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

// TestTextsAreKeptOnlyWhereAsked checks that the store erases the text when a message reaches a
// final state. The account setting keep_texts turns this off.
func TestTextsAreKeptOnlyWhereAsked(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for account, want := range map[string]string{"any": "", "keep": "hello"} {
			e := r.bind(account, smpp.Transceiver)
			n := e.delivered("hello")
			m, st, err := r.state.Store.Lookup(n)
			if err != nil {
				t.Fatal(err)
			}
			if st.State != store.StateFinal || m.Text != want {
				t.Errorf("%s: message state = %v, text length = %d; want final and %d", account, st.State, len(m.Text), len(want))
			}
		}
	})
}

// Bridge.Where describes a message's progress. Its result must contain neither the SMS text nor
// the full phone number.
func TestWhereShowsNoNumber(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		w, err := r.Where(t.Context(), r.bind("keep", smpp.Transmitter).accepted("hello").String())
		if err != nil {
			t.Fatal(err)
		}
		b, err := json.Marshal(w)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(b), "13800138000") || strings.Contains(string(b), "hello") || !strings.Contains(string(b), "138****8000") {
			t.Error("the result of Where must contain 138****8000, and neither the text nor the full number")
		}
	})
}
