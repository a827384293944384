package upstream

import (
	"testing"

	"smppbridge/configs/testdata/memtest"
)

func TestLoginFileMemory(t *testing.T) {
	for _, element := range []string{"a\n", "a=\n"} {
		memtest.Check(t, element, maxFile, 150, func() {
			if _, err := parseLogin(memtest.Fill(maxFile, "", element, "")); err == nil {
				t.Errorf("%q: found a login", element)
			}
		})
	}
}
