package outcome

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/store"
)

func TestReceiptForABusyPhone(t *testing.T) {
	for _, tt := range []struct {
		name          string
		bizID, quoted string // in the submit_sm_resp and in the receipt
		later         int    // calls to the same phone
	}{
		{"the call is among the recent ones", "c/MsgX", "c/MSGX", receiptLookBack - 1},
		{"the call is older", "c/msgx", "c/MSGX", receiptLookBack},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			m := rigMessage()
			want := r.call("centre", acceptedAs(tt.bizID), m)
			for i := range tt.later {
				r.call("centre", acceptedAs(fmt.Sprint("c/", i)), m)
			}
			got, _ := r.attempts.attemptByPhone(&store.DeliveryReport{BizID: tt.quoted, Phone: m.Phone, DoneAt: time.Now().UnixMilli()})
			if got.ID != want.ID {
				t.Errorf("attempt = %d, want %d", got.ID, want.ID)
			}
		})
	}
}

// The receipt has no phone number, and only its second id names a call.
func TestSecondIDOfAReceipt(t *testing.T) {
	for _, tt := range []struct {
		name, first, second string
		want                bool
	}{
		{"both are numbers, perhaps the same in two bases", "c/ff", "c/255", false},
		{"only the first is a number", "c/255", "c/msgx", true},
		{"only the second is a number", "c/msgx", "c/255", true},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			r.call("centre", acceptedAs(tt.second), rigMessage())
			a := r.attempts.attemptWithoutPhone(&store.DeliveryReport{BizID: tt.first, OutID: tt.second, DoneAt: time.Now().UnixMilli()})
			if got := a.ID != 0; got != tt.want {
				t.Errorf("the call was found = %t, want %t", got, tt.want)
			}
		})
	}
}
