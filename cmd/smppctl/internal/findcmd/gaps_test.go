package findcmd

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

func TestShortGapEndsAfterItsStart(t *testing.T) {
	from := time.Date(2026, 1, 5, 1, 30, 7, 0, time.UTC)
	for _, length := range []time.Duration{-time.Second, 0, time.Millisecond, time.Second} {
		gaps := []journal.Gap{{From: from, Until: from.Add(length)}}
		var warning strings.Builder
		var cmd cobra.Command
		cmd.SetErr(&warning)
		warnOfGaps(&cmd, gaps)
		for _, got := range []string{warning.String(), gapPeriod(wording.Languages()[wording.English], gaps[0]), adminapi.NoMessage(errors.New("not found"), gaps).Error} {
			if !strings.Contains(got, ":30:07") || !strings.Contains(got, ":30:08") {
				t.Errorf("a journal gap of length %v is described as %q, want a period from :30:07 to :30:08", length, got)
			}
		}
	}
}
