package lookup

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/audit"
	"smppbridge/configs"
	"smppbridge/store/journal"
)

func TestWaitedFor(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2026, 1, 5, hour, 0, 0, 0, configs.ChinaTime) }
	pauses := []audit.Pause{
		{Kind: "account", Name: "shop", From: at(9), Until: at(11)},
		{Kind: "account", Name: "other", From: at(9), Until: at(13)},
		{From: at(14), Until: at(15)},
		{From: at(16)},
		{Kind: "template", Name: "SMS_1", From: at(17), Reason: "typo"},
	}
	for _, c := range []struct {
		accepted, left int
		step, want     string
	}{
		{7, 8, "call", "hours"},
		{7, 11, "call", "account_paused hours"},
		{9, 10, "ended", "account_paused"},
		{12, 13, "call", ""},
		{14, 15, "call", "sending_paused"},
		{17, 18, "ended", "template_paused typo"},
	} {
		m := adminapi.Message{Where: bridge.Where{SystemID: "shop", Template: "SMS_1", AcceptedAt: at(c.accepted)},
			Steps: []journal.Event{{Step: c.step, At: at(c.left)}}}
		reasons, pauseReasons := waitedFor(&m, func() []audit.Pause { return pauses }, configs.PromotionHours)
		if got := strings.Join(append(reasons, pauseReasons...), " "); got != c.want {
			t.Errorf("accepted at %d:00, %s at %d:00: reasons = %q, want %q", c.accepted, c.step, c.left, got, c.want)
		}
	}
}

func TestPromptMessageReadsNeitherPausesNorHours(t *testing.T) {
	now, reads := time.Now(), 0
	m := adminapi.Message{Where: bridge.Where{AcceptedAt: now}, Steps: []journal.Event{{Step: "call", At: now.Add(minDelay / 2)}}}
	waitedFor(&m, func() []audit.Pause { reads++; return nil }, func() configs.Hours { reads++; return configs.PromotionHours() })
	if reads != 0 {
		t.Errorf("reads of pauses and hours = %d, want 0", reads)
	}
}
