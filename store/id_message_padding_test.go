package store

import (
	"fmt"
	"testing"
)

func TestZeroPaddedEqualsSprintf(t *testing.T) {
	for shift := range 65 {
		for _, v := range []uint64{1<<shift - 1, 1 << shift} {
			got := zeroPadded(v, 16, 8) + " " + zeroPadded(v, 16, 10) + " " + zeroPadded(v, 10, 10)
			if want := fmt.Sprintf("%08x %010x %010d", v, v, v); got != want {
				t.Errorf("padded forms of %d = %q, want %q", v, got, want)
			}
		}
	}
}
