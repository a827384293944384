//go:build linux

package main

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
)

func TestJournalIsJudged(t *testing.T) {
	const phone = "13800138000"
	at := time.Unix(1e9, 0)
	gap := []journal.Gap{{Until: at.Add(time.Second)}}
	record := func(phone, state string) map[string]journal.Record {
		return map[string]journal.Record{"1": {Account: "notice", Phone: phone, State: state}}
	}
	for name, tt := range map[string]struct {
		listing
		restored, good bool
	}{
		"right":              {listing{byID: record(phone, "delivered")}, false, true},
		"absent":             {listing{}, false, false},
		"no final state":     {listing{byID: record(phone, "sent")}, false, false},
		"wrong phone number": {listing{byID: record("13900000000", "delivered")}, false, false},
		"unexpected gap":     {listing{record(phone, "delivered"), gap}, false, false},
		"reported gap":       {listing{gaps: gap}, true, true},
		"unreported gap":     {listing{}, true, false},
	} {
		b := newBook(new(atomic.Int64))
		m := b.compose("notice", phone, "text", 1)
		*m.parts[0] = part{of: m, answer: accepted, id: "1", sent: at, receipts: []receipt{{state: smpp.StateDelivered}}}
		if tt.restored {
			b.allowLosses()
		}
		err := b.judgeJournal(tt.listing, map[string][]aliyunsim.Entry{m.key(): {{ErrCode: "DELIVERED"}}})
		if (err == nil) != tt.good {
			t.Errorf("%s: judgeJournal = %v, want success = %t", name, err, tt.good)
		}
	}
}
