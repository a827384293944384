package findcmd

import (
	"context"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/journal"
)

// Each message is returned once, however long it was open.
func TestFollowerRounds(t *testing.T) {
	t.Parallel()
	at := func(id string, second int, state string) journal.Record {
		return journal.Record{MessageID: id, AcceptedAt: time.Unix(int64(1e9+second), 0), State: state}
	}
	var all []journal.Record
	w := &follower{shown: map[string]time.Time{}, find: func(_ context.Context, f journal.Filter, _ int) ([]journal.Record, error) {
		return slices.DeleteFunc(slices.Clone(all), func(m journal.Record) bool {
			return m.AcceptedAt.Before(f.Since) || !f.Before.IsZero() && !m.AcceptedAt.Before(f.Before) || f.State == "open" && m.State != "sent"
		}), nil
	}}
	for i, round := range []struct {
		changes []journal.Record
		want    []string
	}{
		{[]journal.Record{at("slow", 0, "sent"), at("quick", 0, "delivered")}, []string{"quick"}},
		{[]journal.Record{at("new", 100, "failed"), at("paused", 100, "waiting")}, []string{"new"}},
		{[]journal.Record{at("from a slow clock", 98, "delivered")}, []string{"from a slow clock"}},
		{[]journal.Record{at("slow", 0, "delivered")}, []string{"slow"}},
		{nil, nil},
	} {
		for _, m := range round.changes {
			all = append(slices.DeleteFunc(all, func(old journal.Record) bool { return old.MessageID == m.MessageID }), m)
		}
		ended, err := w.round(t.Context())
		var got []string
		for _, m := range ended {
			got = append(got, m.MessageID)
		}
		if err != nil || !slices.Equal(got, round.want) {
			t.Errorf("round %d = %q, %v; want %q", i, got, err, round.want)
		}
	}
}
