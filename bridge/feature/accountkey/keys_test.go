package accountkey

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestReplacedKeysExpire(t *testing.T) {
	n := statetest.NewNode(t)
	began := n.Now()
	for range 10 { // The keys are an hour apart, and each has its own 24 hours.
		if key, err := New(t.Context(), n, "shop"); err != nil || len(key) != 32 {
			t.Fatalf("New returned %d bytes and %v, want 32 bytes", len(key), err)
		}
		n.Cluster.(*statetest.Cluster).Ahead.Add(int64(time.Hour))
	}
	if _, err := New(t.Context(), n, "shop"); !errors.Is(err, ErrConflict) {
		t.Errorf("creating an eleventh key: error = %v, want ErrConflict", err)
	}
	for after, want := range map[time.Duration]int{25*time.Hour - time.Second: 10, 25*time.Hour + 30*time.Minute: 9, 34 * time.Hour: 1} {
		if got := len(Valid(n.Store, "shop", began.Add(after))); got != want {
			t.Errorf("after %v, the account has %d valid keys, want %d", after, got, want)
		}
	}
	offErr := Off(t.Context(), n, "shop")
	record, _ := n.Store.Record(spaceKeys, "shop")
	_, newErr := New(t.Context(), n, "shop")
	if got := len(Valid(n.Store, "shop", n.Now())); errors.Join(offErr, newErr) != nil || len(record.Value) > 0 || got != 1 {
		t.Errorf("Off = %v and keeps %q; then New = %v and leaves %d keys; want only the new key", offErr, record.Value, newErr, got)
	}
	n.Cluster.(*statetest.Cluster).Decide(func(store.Command) statetest.Fate { return statetest.Lost })
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Off(ctx, n, "shop"); err == nil {
		t.Error("Off reports success without a commit")
	}
}

func TestConcurrentNewDoesNotUndoOff(t *testing.T) {
	n := statetest.NewNode(t)
	_, newErr := New(t.Context(), n, "shop")
	offErr := Off(t.Context(), n, "shop") // An earlier Off must not weaken the next one.
	if _, err := New(t.Context(), n, "shop"); errors.Join(newErr, offErr, err) != nil {
		t.Fatal(newErr, offErr, err)
	}
	cluster := n.Cluster.(*statetest.Cluster)
	cluster.Decide(func(store.Command) statetest.Fate {
		cluster.Decide(nil)
		if err := Off(t.Context(), n, "shop"); err != nil {
			t.Error(err)
		}
		return statetest.Applied
	})
	_, err := New(t.Context(), n, "shop")
	if valid := len(Valid(n.Store, "shop", n.Now())); valid != 0 || !errors.Is(err, ErrConflict) {
		t.Errorf("valid keys = %d, error = %v; want 0 and ErrConflict", valid, err)
	}
}

func TestCMPPSecretsOverlapAndSignNothing(t *testing.T) {
	n := statetest.NewNode(t)
	set := func(secret string, overlap bool, now, tomorrow string) {
		t.Helper()
		if err := SetCMPPSecret(t.Context(), n, "shop", secret, overlap); err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%s %s", CMPPSecrets(n.Store, "shop", n.Now()), CMPPSecrets(n.Store, "shop", n.Now().Add(Overlap)))
		if want := now + " " + tomorrow; got != want {
			t.Errorf("after setting %s: secrets now and tomorrow = %s, want %s", secret, got, want)
		}
	}
	set("a", true, "[a]", "[a]")
	if err := Off(t.Context(), n, "shop"); err != nil {
		t.Fatal(err)
	}
	set("b", true, "[b a]", "[b]")
	set("b", true, "[b a]", "[b]")
	set("c", false, "[c]", "[c]")
	if keys := Valid(n.Store, "shop", n.Now()); keys != nil {
		t.Errorf("signing keys = %s, want none", keys)
	}
}
