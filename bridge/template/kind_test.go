package template

import (
	"strings"
	"testing"
)

func TestEachKindIsDescribed(t *testing.T) {
	for k := range kinds {
		got := VarRule{Kind: k, Min: 8, Max: 8}.Describe()
		if characters, ok := strings.CutPrefix(got, "8 "); !ok || characters == "" || strings.Contains(got, "8 to 8") {
			t.Errorf("description of the kind %s = %q; want the length 8, then the allowed characters", k, got)
		}
	}
}
