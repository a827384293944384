package policy

import (
	"strings"
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

// The daily quota resets at midnight UTC+8.
func TestQuotaIsOfTheDayInChina(t *testing.T) {
	for _, c := range compiled(t).Accounts["otp"].Charges {
		if !strings.HasPrefix(c.Key, "quota/") {
			continue
		}
		r := c.Rules[0]
		if r.Kind != store.RuleWindow || r.Limit != 100 || r.Period != 86_400_000 || r.Offset != 28_800_000 {
			t.Errorf("quota rule = %+v, want a limit of 100 per day in UTC+8", r)
		}
		return
	}
	t.Error("the account has no quota")
}

// A sending limit (cap) can apply to all phone numbers with a prefix, such as 86139. The prefix
// starts with the country code. Mainland Chinese numbers are stored without the country code
// 86, but must still match.
func TestCapPrefix(t *testing.T) {
	tests := []struct {
		phone, digits string
		want          bool
	}{
		{"13912345678", "", true},
		{"13912345678", "86", true},
		{"13912345678", "8", true},
		{"13912345678", "86139", true},
		{"13912345678", "86138", false},
		{"13912345678", "139", false},
		{"13912345678", "1", false},
		{"13912345678", "87", false},
		{"85261234567", "852", true},
		{"85261234567", "86", false},
		{"12125550100", "1212", true},
	}
	for _, tt := range tests {
		if got := hasPrefix(tt.phone, tt.digits); got != tt.want {
			t.Errorf("hasPrefix(%s, %s) = %v, want %v", tt.phone, tt.digits, got, tt.want)
		}
	}
}

// Each limit of an account (a store.Charge) has its own SMPP status for refusing a submit. The
// status matters, because clients treat "throttled" and "queue full" differently.
func TestChargeStatus(t *testing.T) {
	a := compiled(t).Accounts["otp"]
	want := []smpp.Status{smpp.StatusThrottled, smpp.StatusMsgQFul, smpp.StatusThrottled}
	if len(a.Charges) != len(want) {
		t.Fatalf("the account has %d limits, want %d", len(a.Charges), len(want))
	}
	for i, st := range want {
		if a.chargeErrors[i].Status != st {
			t.Errorf("the limit %s has the status %v, want %v", a.Charges[i].Key, a.chargeErrors[i].Status, st)
		}
	}
	if r := a.Charges[0].Rules[0]; r.Limit != 5000 || r.Period != 1_000_000 || r.Burst != 7 {
		t.Errorf("rate is %+v, want 5000 per 1,000,000 ms, burst 7", r)
	}
}
