package journal

import (
	"os"
	"testing"
	"time"
)

func TestInventoryOpensOnlyChangedDays(t *testing.T) {
	n, day := loneNode(t, 0, 1), dayAt(importNoon)
	longAgo := time.Unix(1e9, 0)
	expect := func(when string, messages int64, opens bool) {
		t.Helper()
		n.must(os.Chtimes(n.cfg.Dir, longAgo, longAgo))
		before := fileStamp(n.cfg.Dir) // SQLite creates files beside a day that it opens.
		inv, err := takeInventory(t.Context(), n.Journal)
		n.must(err)
		got, opened := inv.day(day).Messages, fileStamp(n.cfg.Dir) != before
		if got != messages || opened != opens {
			t.Errorf("%s: messages = %d, opened = %v; want %d, %v", when, got, opened, messages, opens)
		}
	}
	n.must(os.Chtimes(n.Path(day), longAgo, longAgo))
	expect("at first", 1, true)
	expect("unchanged", 1, false)
	n.deliver(0, 2)
	n.must(os.Chtimes(n.Path(day), longAgo, longAgo))
	expect("after an import", 2, true)
	n.must(os.Chtimes(n.Path(day), longAgo, longAgo.Add(time.Hour)))
	expect("after another program's write", 2, true)
	n.must(os.Chtimes(n.Path(day), longAgo, time.Now().Add(time.Hour)))
	expect("not settled", 2, true)
	expect("still not settled", 2, true)
}
