package provider

import "testing"

func TestMaskPrefixes(t *testing.T) {
	const text = "+1 +86 +234 +86170 +8617012 shop:+861701234 +2348031 SMS_1234567"
	const want = "+1 +86 +234 +86170 +86170** shop:+86170**** +234**** SMS_1234567"
	if got := MaskPrefixes(text); got != want {
		t.Errorf("MaskPrefixes = %q, want %q", got, want)
	}
}
