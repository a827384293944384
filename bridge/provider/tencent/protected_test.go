package tencent

import (
	"testing"

	"smppbridge/store"
	"smppbridge/store/errcode"
)

// No other provider may bypass a block list, a content filter or a phone's limit.
func TestProtectiveRefusalsAllowNoOtherRoute(t *testing.T) {
	c := New(Config{})
	for code, want := range map[string]bool{
		"FailedOperation.SignatureIncorrectOrUnapproved": true,
		"InvalidParameter": true,
		"UnsupportedOperation.GlobalTemplateToChineseMainlandPhone": true, // It has the err of a blocked country.
		"LimitExceeded.AppCountryOrRegionInBlacklist":               false,
		"FailedOperation.PhoneNumberInBlacklist":                    false,
		"FailedOperation.ContainSensitiveWord":                      false,
		"LimitExceeded.PhoneNumberDailyLimit":                       false,
		"LimitExceeded.PhoneNumberSameContentDailyLimit":            false,
		"LimitExceeded.DeliveryFrequencyLimit":                      false,
	} {
		a := c.failedAnswer(apiError(code))
		if a.Kind != store.OutcomeRejected { // A retried message can move whatever its err.
			t.Errorf("%s: kind = %v, want a rejection", code, a.Kind)
		}
		if mayMove := a.ProviderOnly || errcode.Has(a.Err, errcode.MayConcernRoute); a.Code != code || mayMove != want {
			t.Errorf("%s: code = %s, the message may move = %t; want %t", code, a.Code, mayMove, want)
		}
	}
}
