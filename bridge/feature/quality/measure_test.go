package quality

import (
	"context"
	"testing"
	"time"

	"smppbridge/bridge/journal"
)

// A busyJournal is a fake message journal with 30,000 messages per minute. Its field "read" is
// the total time range of all detailed queries. A detailed query is one that groups by several
// columns.
type busyJournal struct{ read time.Duration }

func (j *busyJournal) Count(_ context.Context, q journal.CountQuery) (c journal.Counts, _ error) {
	if len(q.By) > 1 {
		j.read += q.Before.Sub(q.Since)
		return c, nil
	}
	for at := q.Since; at.Before(q.Before); at = at.Add(time.Minute) {
		key := map[string]string{"minute": at.UTC().Add(8 * time.Hour).Format("2006-01-02 15:04")}
		c.Groups = append(c.Groups, journal.Group{Key: key, Sums: journal.Sums{Accepted: 30_000}})
		c.Total.Accepted += 30_000
	}
	return c, nil
}

func TestEachPeriodIsSampledOnce(t *testing.T) {
	j, now := &busyJournal{}, time.Unix(1_800_000_000, 0)
	m := meter{journal: j}
	for _, tt := range []struct {
		accounts []string
		want     time.Duration
	}{{nil, 0}, {[]string{"bank"}, periodCount * 3 * time.Minute}, {[]string{"bank"}, 3 * time.Minute}} {
		j.read, now = 0, now.Add(period)
		if err := m.advance(t.Context(), tt.accounts, now); err != nil || j.read != tt.want {
			t.Errorf("accounts %v: the detailed queries covered %v (error %v), want %v", tt.accounts, j.read, err, tt.want)
		}
	}
}
