package journal

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestContainsIDAgreesWithLowerCaseSearch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	word := func(limit int) (b []byte) {
		for range random.IntN(limit) {
			b = append(b, "aAb1-"[random.IntN(5)])
		}
		return b
	}
	for range 20000 {
		steps, id := word(20), word(6)
		want := bytes.Contains(bytes.ToLower(steps), bytes.ToLower(id))
		if got := containsID(steps, id, longestWithoutLetters(id)); got != want {
			t.Fatalf("containsID(%q, %q) = %v, want %v", steps, id, got, want)
		}
	}
}
