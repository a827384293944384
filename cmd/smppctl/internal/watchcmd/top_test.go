package watchcmd

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
)

func TestTopRanksByRate(t *testing.T) {
	var out strings.Builder
	v, table := topView{by: "account", rows: 1, words: wording.Languages()[cli.English]}, cli.NewTable(&out)
	for i, frame := range []struct{ day, big, busy int64 }{{0, 900, 10}, {0, 902, 31}, {1, 1, 3}} {
		v.addRates(table, journal.Counts{Since: time.Unix(frame.day*86400, 0), Groups: []journal.Group{
			{Key: map[string]string{"account": "big"}, Sums: journal.Sums{Accepted: frame.big}},
			{Key: map[string]string{"account": "busy"}, Sums: journal.Sums{Accepted: frame.busy}},
		}}, time.Unix(int64(2*i), 0))
	}
	cli.Must(table.Flush())
	text := strings.Join(strings.Fields(out.String()), " ")
	for _, part := range []string{"big", "busy 10.5 ", "busy - "} {
		if n := strings.Count(text, part); n != 1 {
			t.Errorf("the output contains %q %d times, want once:\n%s", part, n, &out)
		}
	}
}
