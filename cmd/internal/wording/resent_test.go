package wording

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/errcode"
)

func TestNeedlessCopyIsNoFailure(t *testing.T) {
	now := time.Now()
	original := journal.Record{MessageID: "a", State: journal.StateFailed, Err: errcode.PhoneOff, AcceptedAt: now}
	ended := journal.Record{MessageID: "b", State: journal.StateFailed, Err: errcode.Superseded, AcceptedAt: now}
	for name, c := range map[string]struct {
		record journal.Record
		live   adminapi.Message
		want   string
	}{
		"late report":            {original, adminapi.Message{LateReportAt: now, Repeat: adminapi.RepeatDone}, "has reached your phone"},
		"late report, copied":    {original, adminapi.Message{LateReportAt: now, Copy: &ended}, "has reached your phone"},
		"late report, the copy":  {ended, adminapi.Message{LateReportAt: now, CopyOf: "a"}, "has reached your phone"},
		"resubmitted":            {original, adminapi.Message{Copy: &ended}, "has taken its place"},
		"resubmitted, the copy ": {ended, adminapi.Message{CopyOf: "a"}, "smppctl where a"},
	} {
		s := Languages()[English].Summarize(c.record, c.live, now)
		if text := s.Heading + s.NextStep + s.Customer; !strings.Contains(text, c.want) || strings.Contains(s.Customer, "not delivered") {
			t.Errorf("%s: summary = %+v, want %q and no failure for the customer", name, s, c.want)
		}
	}
}
