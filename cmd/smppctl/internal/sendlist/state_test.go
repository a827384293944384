package sendlist

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
)

// TestRequestStateForAllFacts has one cell for each record, entry and condition of the journal.
func TestRequestStateForAllFacts(t *testing.T) {
	names := [states]string{fresh: "fresh", cancelled: "cancel", undelivered: "undel", foreign: "list", unanswered: "again", unknown: "doubt",
		unrecorded: "lost", unchecked: "old", waiting: "waits", calling: "calls", sent: "sent"}
	now := time.Date(2027, 1, 5, 9, 0, 0, 0, time.UTC)
	lastRepeatable := now.Add(-refLifetime).Unix()
	entries := []entry{
		{State: stateAccepted, At: lastRepeatable - 1},
		{State: stateAccepted, At: lastRepeatable, Repeated: true},
		{State: stateStarted, At: lastRepeatable},
		{State: stateStarted, At: lastRepeatable - 1},
	}
	journals := []*history{{keptFrom: entries[0].earliest()}, {isBehind: true}, {keptFrom: now}}
	rehearsal := journal.Record{State: journal.StateDelivered, Segments: 1, Route: configs.RouteDryRun}
	for _, tt := range []struct {
		record   journal.Record
		isDryRun bool
		// The groups are the entries: accepted, repeated, started, and started too long ago.
		// In each, the journal is whole, lags, or begins after the entry.
		row string
	}{
		{journal.Record{}, false,
			"lost   lost   old      list   list   list     again  again  again    doubt  doubt  doubt"},
		{journal.Record{State: journal.StateWaiting}, false,
			"waits  lost   waits    list   list   list     again  again  again    waits  lost   waits"},
		{journal.Record{State: journal.StateSent}, false,
			"calls  calls  calls    list   list   list     again  again  again    calls  calls  calls"},
		{journal.Record{State: journal.StateSent, Segments: 1}, false,
			"sent   sent   sent     list   list   list     again  again  again    sent   sent   sent"},
		{journal.Record{State: journal.StateUnknown}, false,
			"doubt  doubt  doubt    list   list   list     again  again  again    doubt  doubt  doubt"},
		{journal.Record{State: journal.StateUnknown, Segments: 1}, false,
			"sent   sent   sent     list   list   list     again  again  again    sent   sent   sent"},
		{journal.Record{State: journal.StateDelivered, Segments: 1}, false,
			"sent   sent   sent     list   list   list     again  again  again    sent   sent   sent"},
		{journal.Record{State: journal.StateFailed}, false,
			"undel  undel  undel    list   list   list     again  again  again    undel  undel  undel"},
		{journal.Record{State: journal.StateFailed, Segments: 1}, false,
			"undel  undel  undel    list   list   list     again  again  again    undel  undel  undel"},
		{journal.Record{State: journal.StateCancelled}, false,
			"cancel cancel cancel   cancel cancel cancel   cancel cancel cancel   cancel cancel cancel"},
		{rehearsal, false,
			"fresh  fresh  fresh    fresh  fresh  fresh    fresh  fresh  fresh    fresh  fresh  fresh"},
		{rehearsal, true,
			"sent   sent   sent     list   list   list     again  again  again    sent   sent   sent"},
	} {
		l := &List{opts: Options{Now: func() time.Time { return now }}}
		l.account.DryRun = tt.isDryRun
		row := strings.Fields(tt.row)
		check(t, "cells of "+tt.row, len(row), len(entries)*len(journals))
		for column, want := range row {
			e := entries[column/len(journals)]
			h := journals[column%len(journals)]
			what := fmt.Sprintf("state of a %q message with %d segments, in column %d", tt.record.State, tt.record.Segments, column)
			check(t, what, names[l.requestState(e, tt.record, h)], want)
		}
	}
}
