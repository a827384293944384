package ref

import (
	"encoding/hex"
	"testing"
)

func TestFieldsDoNotRunTogether(t *testing.T) {
	if Digest("order-1", "13800138000") == Digest("order-11", "3800138000") {
		t.Error("two refs for two phones have one digest, so the second message is taken for a repeat")
	}
	if Same(Echo("order-1", "ab", "c"), Echo("order-1", "a", "bc")) {
		t.Error("two contents count as the same")
	}
}

// The state holds digests from earlier releases, and a repeated request must still match them.
func TestDigestIsFixed(t *testing.T) {
	const want = "bd57e33e6ad984caf6af4cc5414a1922"
	digest := Digest("order-1", "13800138000")
	if got := hex.EncodeToString(digest[:]); got != want {
		t.Errorf("digest = %s, want %s", got, want)
	}
}
