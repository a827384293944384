package delivery

import (
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
)

// An ESME replies to an incoming message by submitting to that message's source_addr. The reply
// must reach the same phone, regardless of the account's country_code setting.
func TestIncomingSourceCanBeAnswered(t *testing.T) {
	for _, country := range []string{"86", "852"} {
		for _, phone := range []string{upPhone, "85261234567", "4915112345678"} {
			a := &policy.Account{Account: configs.Account{CountryCode: country}}
			source := addressFor(a, phone)
			if got, err := policy.NormalizePhone(source.Addr, source.TON, country); err != nil || got != phone {
				t.Errorf("country_code %s, TON %d, address %s: NormalizePhone = %q, %v; want %s", country, source.TON, source.Addr, got, err, phone)
			}
		}
	}
}
