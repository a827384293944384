package audit

import (
	"slices"
	"testing"
	"time"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cmd/internal/adminapi"
)

func TestPausesIgnoreFailedAndRepeatedActions(t *testing.T) {
	const shop, resume = "kind=account name=shop", "DELETE brakes/{kind}/{name}"
	entries := []adminapi.AuditEntry{
		{Action: resume, Target: shop},
		{Action: "POST brakes", Target: shop + " mode=hold", Reason: "leak"},
		{Action: "POST brakes", Target: shop + " mode=refuse"},
		{Action: resume, Target: shop},
		{Action: resume, Target: shop, Failed: "503"},
		{Action: resume, Target: shop},
		{Action: "POST pause"},
	}
	for i := range entries {
		entries[i].At = time.Unix(int64(i), 0)
	}
	want := []Pause{{"account", "shop", entries[1].At, entries[5].At, "leak"}, {From: entries[6].At}}
	if got := pausesOf(entries, sameCode); !slices.Equal(got, want) {
		t.Errorf("pauses = %v, want %v", got, want)
	}
}

func TestPauseHistoryReadsEachEntryOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startCluster(t, 1)
		l := openLog(c, 0, true)
		var h History
		for i, request := range []string{"POST /v1/pause", "POST /v1/resume"} {
			call(l, request, "")
			list(t, l, "") // This waits until the entry is committed.
			pauses, err := h.Pauses(c.Store(0), sameCode)
			if err != nil || len(pauses) != 1 || pauses[0].Until.IsZero() != (i == 0) {
				t.Errorf("after %s: pauses = %v, error = %v; want one pause that the resume ends", request, pauses, err)
			}
		}
		if len(h.entries) != 2 {
			t.Errorf("cached entries = %d, want 2", len(h.entries))
		}
	})
}

// sameCode stands for a policy without former templates.
func sameCode(code string) string { return code }
