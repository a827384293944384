package findcmd

import (
	"testing"
	"time"

	"smppbridge/cmd/smppctl/internal/cli"
)

func TestMonthsAreInChinaTime(t *testing.T) {
	now := time.Date(2025, 12, 31, 17, 0, 0, 0, time.UTC)
	for in, want := range map[string]string{"this": "2026-01", "last": "2025-12", "2025-3": "2025-03", "２０２５年3月": "2025-03"} {
		if got, err := parseMonth(in, now); err != nil || cli.TimeCell(got) != want+"-01 00:00:00" {
			t.Errorf("parseMonth(%q) = %v, %v; want the start of %s", in, got, err, want)
		}
	}
}
