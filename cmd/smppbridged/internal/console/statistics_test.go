package console

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
	"smppbridge/store"
)

// The journal has stored sums for whole days. The message of tomorrow is from a clock that was ahead.
func TestStatisticsCountWholeDays(t *testing.T) {
	now := time.Date(2026, 1, 5, 15, 12, 40, 0, configs.ChinaTime)
	var messages []store.Step
	for _, hours := range []time.Duration{-30, -20, -3, -1, 20} {
		messages = append(messages, store.Step{AcceptedAt: now.Add(hours * time.Hour).UnixMilli(), Ending: store.EndDelivered, Err: "000", Segments: 1})
	}
	r, j := trafficRequest(t, now, messages)
	api := r.console.cfg.API
	r.console.cfg.API = http.HandlerFunc(func(w http.ResponseWriter, call *http.Request) {
		body, _ := io.ReadAll(call.Body)
		var q journal.CountQuery
		if err := json.Unmarshal(body, &q); err != nil || !q.Before.Equal(journal.DayOf(q.Before).Start()) {
			t.Errorf("%q counts with %s (%v), want whole days", r.URL.RawQuery, body, err)
		}
		call.Body = io.NopCloser(bytes.NewReader(body))
		api.ServeHTTP(w, call)
	})
	for query, want := range map[string]int64{"": 4, "period=today": 2, "period=yesterday": 2, "period=week": 4, "from=2026-01-05": 2} {
		r.URL.RawQuery = query
		linked, counts, err := new(statisticsView).count(r)
		if err != nil {
			t.Fatal(err)
		}
		listed, err := j.Count(t.Context(), journal.CountQuery{Filter: linked})
		if err != nil || counts.Total != listed.Total || counts.Total.Accepted != want {
			t.Errorf("%q counts %+v, and links to %+v (%v); want the same %d messages", query, counts.Total, listed.Total, err, want)
		}
	}
}
