package findcmd

import (
	"slices"
	"testing"
)

// A search by phone gets an audit entry, which would be false for an id.
func TestOnlyPossibleNumbersAreSearchedAsPhones(t *testing.T) {
	for value, want := range map[string]bool{
		"0000000008": false, "00012345": false, "'0000000008'": false, "000000000a": false,
		"0008": true, "13900139001": true, "008613900139001": true, "0912345678": true, "139****9001": true,
	} {
		if got := meaningsOf(value); slices.Contains(got, "phone") != want {
			t.Errorf("meanings of %s = %v, want a phone among them: %v", value, got, want)
		}
	}
}
