package trial

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store"
)

func TestJudge(t *testing.T) {
	for _, tc := range []struct {
		failures, results, usualPercent int64
		afterEnd                        time.Duration
		incomplete                      string
		want                            verdict
	}{
		{9, 9, 0, -1, "", running},
		{10, 10, 0, -1, "", undone},
		{10, 200, 0, -1, "", running},
		{10, 199, 0, -1, "", undone},
		{20, 100, 10, 0, "", passed},
		{21, 100, 10, 0, "", undone},
		{11, 11, 50, -1, "", undone},
		{10, 14, 50, -1, "", running},
		{590, 1000, 50, 0, "", passed},
		{610, 1000, 50, 0, "", undone},
		{850, 1000, 70, 0, "", undone},
		{50, 50, 100, 0, "", undone},
		{0, 49, 0, 0, "", undone},
		{9, 50, 0, 0, "", passed},
		{900, 1000, 89, 0, "", passed},
		{901, 1000, 89, 0, "", undone},
		{0, 50, 0, 5*time.Minute - 1, "a gap", running},
		{0, 50, 0, 5 * time.Minute, "a gap", undone},
	} {
		trial := adminapi.Trial{
			Until: time.Unix(1e9, 0), Incomplete: tc.incomplete, Account: "crm", Unanswered: []string{"n2"},
			Current: adminapi.TrialResults{Failures: tc.failures, Results: tc.results},
			Usual:   adminapi.TrialResults{Failures: tc.usualPercent, Results: 100},
		}
		got, why := judge(&trial, trial.Until.Add(tc.afterEnd))
		if got != tc.want {
			t.Errorf("unexpected verdict %s in the case %+v", got, tc)
		}
		command := historyCommand(&trial, got, why)
		english := wording.Languages()["en"].ChangeCommand(command)
		chinese := wording.Languages()["zh"].ChangeReason(adminapi.PolicyVersion{Reason: english})
		if got != running && strings.ContainsAny(chinese, "aeiou") {
			t.Errorf("the history has English in %q; update words/history.yaml", chinese)
		}
		if fromFacts := wording.Languages()["zh"].ChangeCommand(command); got != running && fromFacts != chinese {
			t.Errorf("the verdict is %q, but its stored sentence reads %q", fromFacts, chinese)
		}
	}
}

func TestTypedWordsAreNoVerdict(t *testing.T) {
	const author, words = "user/" + Name, "trial of version 2 with a undone: why"
	for name, want := range map[string]bool{adminapi.CommandApply: false, adminapi.CommandPassed: false, adminapi.CommandUndone: true} {
		command := adminapi.NewPolicyCommand(name)
		if got := UndoneBy(store.Policy{Author: author, Reason: words, Command: command.Encode()}); got != want {
			t.Errorf("UndoneBy(%s) = %v, want %v", name, got, want)
		}
	}
	if !UndoneBy(store.Policy{Author: author, Reason: words}) {
		t.Error("a verdict from before cluster version 7 is not recognised")
	}
}

func TestSmallBaselineDoesNotRaiseTheLimit(t *testing.T) {
	for results, want := range map[int64]float64{8: 5, 49: 5, 50: 16} {
		if got := Limit(&adminapi.Trial{Usual: adminapi.TrialResults{Failures: 4, Results: results}}); got != want {
			t.Errorf("limit after 4 failures in %d results = %v%%, want %v%%", results, got, want)
		}
	}
}

func TestLeaderWithoutAJournalUndoesATrialUntilItSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := store.Open(t.TempDir()+"/state.db", store.Options{NoSync: true})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		trial := &store.ChangePolicy{PutPolicy: store.PutPolicy{Base: 1}, Trial: Plan{"shop", time.Hour, []byte("new")}.Encode()}
		for i, c := range []store.Command{&store.Raise{Version: store.Version}, &store.PutPolicy{Doc: []byte("old")}, trial} {
			if _, err := s.Apply([]store.Entry{{Index: uint64(i + 1), Term: 1, Command: store.Encode(time.Now().UnixMilli(), c)}}); err != nil {
				t.Fatal(err)
			}
		}
		m, start, got := Monitor{Store: s, Now: time.Now, Log: slog.New(slog.DiscardHandler)}, time.Now(), ""
		m.Commit = func(_ context.Context, c *store.ChangePolicy) error {
			got += fmt.Sprintf("%v: %s replaces %d. ", time.Since(start), c.Doc, c.Base)
			return store.ErrNotProposed
		}
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Second)
		defer cancel()
		if err, want := m.Run(ctx), "10s: old replaces 2. 20s: old replaces 2. "; got != want {
			t.Errorf("commits = %q, error = %v; want %q", got, err, want)
		}
	})
}
