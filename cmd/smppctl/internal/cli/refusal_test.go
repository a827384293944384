package cli

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/cmd/internal/wording"
)

func TestRefusedDrainKeepsTheMembersReasons(t *testing.T) {
	err := errors.New("the node answers 409 Conflict: no other node accepts messages (n2: draining; n3: no answer); " +
		"start or undrain another node first, or use --force")
	const want = "受理短信 (n2: draining; n3: no answer)；"
	if got := explainRefusal(wording.Languages()["zh"], err); !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}
