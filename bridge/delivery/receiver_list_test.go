package delivery

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"smppbridge/bridge/session"
)

func mailboxWithReceivers(n int) (*mailbox, []session.Session) {
	m, sessions := new(mailbox), make([]session.Session, n)
	for i := range sessions {
		m.addReceiver(&sessions[i])
	}
	return m, sessions
}

func TestRemovingAReceiverDoesNotCopyTheList(t *testing.T) {
	m, sessions := mailboxWithReceivers(1000)
	if allocs := testing.AllocsPerRun(500, func() { m.removeReceiver(&sessions[0]); sessions = sessions[1:] }); allocs > 0 {
		t.Errorf("allocations per removal = %v, want 0", allocs)
	}
}

func TestReceiverListChangesOnlyBetweenRounds(t *testing.T) {
	var l receiverList
	random, sessions, want := rand.New(rand.NewPCG(1, 1)), make([]session.Session, 8), map[*session.Session]bool{}
	for round := range 1000 {
		current := l.beginRound()
		got, before := map[*session.Session]bool{}, slices.Clone(current)
		for _, r := range current {
			got[r.Session] = true
		}
		if len(current) != len(want) || !maps.Equal(got, want) {
			t.Fatalf("round %d: %d receivers with the sessions %v, want %v", round, len(current), got, want)
		}
		for range random.IntN(10) {
			if s := &sessions[random.IntN(len(sessions))]; !want[s] && random.IntN(2) == 0 {
				l.add(s)
				want[s] = true
			} else {
				l.remove(s)
				delete(want, s)
			}
		}
		if !slices.Equal(current, before) {
			t.Fatalf("round %d: the slice changed during the round", round)
		}
		if l.empty() != (len(want) == 0) {
			t.Fatalf("round %d: empty() = %v with %d receivers", round, l.empty(), len(want))
		}
	}
}

func BenchmarkAddAndRemoveReceivers(b *testing.B) {
	for _, n := range []int{2500, 10_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			order := rand.New(rand.NewPCG(1, 1)).Perm(n)
			for b.Loop() {
				m, sessions := mailboxWithReceivers(n)
				for _, i := range order {
					m.removeReceiver(&sessions[i])
					m.receivers.beginRound()
				}
			}
		})
	}
}
