package outcome

import (
	"testing"
	"time"

	"smppbridge/store"
)

// A final state would prevent the second SMS of an uncertain code.
func TestUncertainCodeWaitsForItsSecondSMS(t *testing.T) {
	const usual, longer = time.Minute, 20*time.Second + secondWayMargin
	inRig(t, "with second_way", func(t *testing.T, r *rig) {
		for _, tt := range []struct {
			name, account, template string
			status                  store.Status
			want                    time.Duration
		}{
			{"a code", "bank", "SMS_3", store.Status{}, longer},
			{"a notice", "bank", "SMS_1", store.Status{}, usual},
			{"a code that has its second SMS", "bank", "SMS_3", store.Status{Partner: 2}, usual},
			{"a code whose second SMS was cancelled", "bank", "SMS_3", store.Status{NoSecond: true}, usual},
			{"a code of an account without the option", "shop", "SMS_3", store.Status{}, usual},
			{"a code of a removed account", "removed", "SMS_3", store.Status{}, usual},
		} {
			it := store.DueItem{Message: store.Message{Account: tt.account, TemplateCode: tt.template}, Status: tt.status}
			if got := unknownAfter(r.pol, &it); got != tt.want {
				t.Errorf("%s: ends as unknown after %v, want %v", tt.name, got, tt.want)
			}
		}
	})
}
