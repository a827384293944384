package lookup

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestLagIsNoGapButALostLeaderIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j, err := journal.Open(journal.Config{Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler), Now: time.Now})
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
		now := time.Now().UnixMilli()
		batch := store.StepBatch{First: 1, Last: 1, Until: now}
		batch.Add(&store.Step{Kind: store.StepAccepted, State: store.StateAccepted, Number: 1, Index: 1, At: now, AcceptedAt: now, Account: "shop"})
		hold, err := j.Hold(t.Context()) // stops the import
		if err := errors.Join(err, j.Append(&batch)); err != nil {
			t.Fatal(err)
		}
		m := Messages{Journal: j, Store: statetest.NewNode(t).Store, Sync: func(context.Context) error { return nil }}
		if _, missing, behind, err := m.Numbers(t.Context(), journal.Filter{Account: "shop"}); err != nil || len(missing) > 0 || behind == 0 {
			t.Errorf("gaps = %v, behind = %v, error = %v; want a lag and no gap", missing, behind, err)
		}
		syncs := 0
		m.Sync = func(context.Context) error {
			syncs++
			return errors.New("no leader")
		}
		waitFor := func(filters ...journal.Filter) time.Duration {
			began := time.Now()
			if _, _, _, err := m.Numbers(t.Context(), filters...); err != nil {
				t.Error(err)
			}
			return time.Since(began)
		}
		phone := journal.Filter{Phone: "13800138000"}
		if one, list := waitFor(journal.Filter{}), waitFor(slices.Repeat([]journal.Filter{phone}, 100)...); list > one || syncs != 2 {
			t.Errorf("one search waits %v and a list %v, with %d requests to the leader; want one wait and one request each", one, list, syncs)
		}
		_, missing, _, _ := m.Numbers(t.Context(), journal.Filter{})
		if counts, _ := m.Count(t.Context(), journal.CountQuery{}); len(missing) != 1 || len(counts.Missing) != 1 || counts.Behind == 0 {
			t.Errorf("without a leader: gaps = %v, counts = %+v; want one gap each, and the lag", missing, counts)
		}
		hold.Release()
		// The store has lost the open message, so it will never end.
		a, err := m.addSteps(t.Context(), journal.StepsQuery{MessageID: "0000000001", Wait: true}, operator.Where{AsOf: time.Now()}, store.ErrNotFound)
		if err != nil || a.Progress != "unknown" || !a.Purged || len(a.Missing) != 1 {
			t.Errorf("message = %+v, error = %v; want a purged one with an unknown result, and a gap", a, err)
		}
	})
}
