package bridgetest

import (
	"testing"

	"smppbridge/bridge/provider"
)

func TestSamePhone(t *testing.T) {
	for _, s := range []string{"13800138000", "8613800138000", "+8613800138000", "008613800138000"} {
		if !provider.SameNumber("13800138000", s) {
			t.Errorf("SameNumber(13800138000, %q) = false, want true", s)
		}
	}
	if provider.SameNumber("13800138000", "13800138001") || provider.SameNumber("85291234567", "91234567") {
		t.Error("SameNumber = true for different numbers")
	}
}

func TestMaskNumber(t *testing.T) {
	for in, want := range map[string]string{"13800138000": "138****8000", "12345": "****", "": "****"} {
		if got := provider.MaskNumber(in); got != want {
			t.Errorf("maskNumber(%q) = %q, want %q", in, got, want)
		}
	}
}
