package policy

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestFollowPausesSignalsAChangeThatAnotherReaderSawFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCurrent(statetest.NewNode(t), Hooks{}, nil)
		go c.FollowPauses(t.Context())
		<-c.Changed
		synctest.Wait()

		// The other reader's result is stored early, so that it always wins the race.
		pause := Pause{Kind: PauseAccount, Name: "shop", Mode: PauseHold, At: store.FromMillis(1).UTC()}
		c.paused.Store(&Pauses{List: []Pause{pause}})
		item, err := pause.PutItem()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.node.Cluster.Propose(t.Context(), &store.Put{Items: []store.PutItem{item}}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if len(c.Changed) == 0 {
			t.Error("no signal after a new pause")
		}
	})
}

func TestJoinedPauseKeepsEachReasonOnce(t *testing.T) {
	for want, pauses := range map[string][]string{ // each is "author reason"
		"wrong texts":                        {"wang wrong texts", "wang wrong texts", "wang "},
		"drill; wang: wrong texts":           {"wang wrong texts", "li drill", "li drill"},
		"drill; wang: drill":                 {"wang drill", "li drill"},
		"dri; wang: drill":                   {"wang drill", "wang dri"},
		"test; li: -; wang: wrong texts":     {"wang wrong texts", "li ", "zhao test"},
		"backup; wang: wrong texts":          {"cron backup", "wang wrong texts", "cron backup"},
		"wrong texts; cron: backup":          {"cron backup", "wang wrong texts", "cron backup", "wang wrong texts"},
		"drill; wang: wrong texts; ask Zhao": {"wang wrong texts; ask Zhao", "wang wrong texts; ask Zhao", "li drill"},
	} {
		var got Pause
		for i, pause := range pauses {
			by, reason, _ := strings.Cut(pause, " ")
			later := Pause{By: by, Reason: reason, At: time.UnixMilli(int64(i))}
			if i == 0 {
				got = later
			}
			got = got.Joined(later)
			if got.By != by || got.At != later.At {
				t.Errorf("%q: pause %d = %+v, want the author and time of the latest", pauses, i, got)
			}
		}
		if got.Reason != want {
			t.Errorf("%q: reason = %q, want %q", pauses, got.Reason, want)
		}
	}
}

func TestRepeatedPausesDoNotDisplaceTheFirstReason(t *testing.T) {
	x := Pause{By: "wang", Reason: "wrong texts"}
	for i := range 1000 {
		x = x.Joined(Pause{By: "cron", Reason: fmt.Sprint("run ", i)})
	}
	hasBothEnds := strings.HasPrefix(x.Reason, "run 999; …; ") && strings.HasSuffix(x.Reason, "; wang: wrong texts")
	if !hasBothEnds || len(x.Reason) > maxEarlierReasons+20 {
		t.Errorf("reason of %d bytes = %q", len(x.Reason), x.Reason)
	}
}
