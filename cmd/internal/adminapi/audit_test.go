package adminapi

import "testing"

func TestReadableTarget(t *testing.T) {
	for target, want := range map[string]string{
		"kind=account name=shop mode=hold":                                           "account=shop",
		"kind=prefix name=shop:+234 mode=refuse":                                     "prefix=shop:+234 mode=refuse",
		"name=duty1 role=view":                                                       "name=duty1 role=view",
		"since=today before=2026-99-05T00:00:00Z":                                    "since=today before=2026-99-05T00:00:00Z",
		"since=2026-01-05T09:00:00+08:00 before=2026-01-05T17:00:00.123Z force=true": "since=2026-01-05 09:00:00 before=2026-01-06 01:00:00 force=true",
	} {
		if got := (AuditEntry{Target: target}).ReadableTarget(); got != want {
			t.Errorf("ReadableTarget of %q = %q, want %q", target, got, want)
		}
	}
}
