package audit

import (
	"slices"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

func TestPausesIgnoreFailedAndRepeatedActions(t *testing.T) {
	const shop, resume = "kind=account name=shop", "DELETE brakes/{kind}/{name}"
	entries := []adminapi.AuditEntry{
		{Action: resume, Target: shop},
		{Action: "POST brakes", Target: shop + " mode=hold"},
		{Action: "POST brakes", Target: shop + " mode=refuse"},
		{Action: resume, Target: shop},
		{Action: resume, Target: shop, Failed: "503"},
		{Action: resume, Target: shop},
		{Action: "POST pause"},
	}
	for i := range entries {
		entries[i].At = time.Unix(int64(i), 0)
	}
	want := []Pause{{"account", "shop", entries[1].At, entries[5].At}, {From: entries[6].At}}
	if got := pausesOf(entries); !slices.Equal(got, want) {
		t.Errorf("pauses = %v, want %v", got, want)
	}
}
