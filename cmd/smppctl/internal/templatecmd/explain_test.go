package templatecmd

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

func TestPipedExplanationHasItsCure(t *testing.T) {
	var out strings.Builder
	err := PrintExplanation(&out, wording.Languages()[wording.English], &adminapi.Explanation{Cure: "set shorten"})
	if err != nil || !strings.Contains(out.String(), "shorten") {
		t.Errorf("output = %q, error = %v", out.String(), err)
	}
}
