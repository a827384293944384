package lookup

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/operator"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/admin/audit"
	"smppbridge/configs"
)

func explainDelays(m *adminapi.Message, due time.Time, pauses func() []audit.Pause, hours func() configs.Hours) (reasons, pauseReasons []string) {
	list := delays(due, m.Steps)
	return waitedFor(pausesDuring(m, list, pauses), list, hours)
}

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
		m := adminapi.Message{Where: operator.Where{SystemID: "shop", Template: "SMS_1", AcceptedAt: at(c.accepted)},
			Steps: []journal.Event{{Step: c.step, At: at(c.left)}}}
		reasons, pauseReasons := explainDelays(&m, m.AcceptedAt, func() []audit.Pause { return pauses }, configs.PromotionHours)
		if got := strings.Join(append(reasons, pauseReasons...), " "); got != c.want {
			t.Errorf("accepted at %d:00, %s at %d:00: reasons = %q, want %q", c.accepted, c.step, c.left, got, c.want)
		}
	}
}

func TestPromptMessageReadsNeitherPausesNorHours(t *testing.T) {
	now, reads := time.Now(), 0
	m := adminapi.Message{Where: operator.Where{AcceptedAt: now}, Steps: []journal.Event{{Step: "call", At: now.Add(minDelay / 2)}}}
	explainDelays(&m, m.AcceptedAt, func() []audit.Pause { reads++; return nil }, func() configs.Hours { reads++; return configs.PromotionHours() })
	if reads != 0 {
		t.Errorf("reads of pauses and hours = %d, want 0", reads)
	}
}

func TestPauseDuringAPlannedWaitIsNoCause(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 1, 5, 10, minute, 0, 0, configs.ChinaTime) }
	pauses := func() []audit.Pause { return []audit.Pause{{Kind: "route", Name: "main", From: at(10), Until: at(20)}} }
	call := func(minute int) journal.Event { return journal.Event{Step: "call", At: at(minute)} }
	retry := func(minute int) journal.Event { return journal.Event{Step: "answer", At: at(0), NextAt: at(minute)} }
	for name, c := range map[string]struct {
		due   int
		steps []journal.Event
		want  string
	}{
		"schedule":                {30, []journal.Event{{Step: "accepted", At: at(0)}, call(30)}, ""},
		"phone limit":             {0, []journal.Event{{Step: "change", At: at(0), NextAt: at(30)}, call(30)}, ""},
		"retry after the pause":   {0, []journal.Event{call(0), retry(30), call(30)}, ""},
		"late report":             {0, []journal.Event{call(0), {Step: "answer", At: at(0)}, {Step: "ended", At: at(30)}}, ""},
		"retry during the pause":  {0, []journal.Event{call(0), retry(15), call(20)}, "route_paused"},
		"expiry during the pause": {0, []journal.Event{call(0), retry(12), {Step: "ended", At: at(15)}}, "route_paused"},
		"expiry after the pause":  {0, []journal.Event{{Step: "ended", At: at(30)}}, ""},
		"pause, then phone limit": {10, []journal.Event{{Step: "change", At: at(20), NextAt: at(30)}, call(30)}, "route_paused"},
	} {
		m := adminapi.Message{Where: operator.Where{Route: "main"}, Steps: c.steps}
		reasons, _ := explainDelays(&m, at(c.due), pauses, configs.PromotionHours)
		if got := strings.Join(reasons, " "); got != c.want {
			t.Errorf("%s: reasons = %q, want %q", name, got, c.want)
		}
	}
}

func TestCurrentPauseKeepsTheCause(t *testing.T) {
	m := &adminapi.Message{Where: operator.Where{SystemID: "shop", Template: "SMS_1"}}
	for pause, want := range map[audit.Pause]bool{
		{Kind: "account", Name: "shop"}:                         true,
		{Kind: "prefix", Name: "shop:+86138"}:                   true,
		{Kind: "account", Name: "bank"}:                         false,
		{Kind: "template", Name: "SMS_2"}:                       false,
		{Kind: "account", Name: "shop", Until: time.Unix(1, 0)}: false,
	} {
		if got := isPaused(m, []audit.Pause{pause}); got != want {
			t.Errorf("isPaused with %+v = %v, want %v", pause, got, want)
		}
	}
}
