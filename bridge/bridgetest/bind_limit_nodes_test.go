package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// TestBindLimitOverNodes lets many clients bind at once on different nodes. The account allows
// two binds, so exactly two clients must be bound. Meanwhile leaders change, nodes crash, and
// Raft proposals get lost. After all clients have disconnected, the store must list no binds.
func TestBindLimitOverNodes(t *testing.T) {
	inStorm(t, func(t *testing.T, s *storm) {
		const limit = 2
		held := make(map[*esme]*member)
		for round := range 60 {
			s.bindTrouble(t, round, held)
			var asking []*esme
			for _, m := range s.members {
				for range 2 {
					e := m.dial()
					e.Send(&smpp.Bind{Type: smpp.Transceiver, SystemID: "single", Password: rigPassword})
					asking = append(asking, e)
				}
			}
			had, got := len(held), 0
			for i, e := range asking {
				h, _ := e.Next()
				if h.Status != smpp.StatusOK {
					e.Close()
					continue
				}
				got++
				e.answering()
				held[e] = s.members[i/2]
			}
			if len(held) > limit || len(s.book.Binds("single")) > limit {
				t.Fatalf("round %d: bound sessions = %d, bind records = %d; want at most %d", round, len(held), len(s.book.Binds("single")), limit)
			}
			if len(held) < limit {
				t.Errorf("round %d: existing binds = %d, successful new binds = %d of %d; want %d binds in total", round, had, got, len(asking), limit)
			}
		}
		for e := range held {
			e.Close()
		}
		pass(5 * time.Second)
		if got := s.book.AllBinds(); len(got) != 0 {
			t.Errorf("all sessions are closed, but the store still lists the binds %v", got)
		}
	})
}

// bindTrouble ends some sessions. The round number selects the kind of fault.
func (s *storm) bindTrouble(t *testing.T, round int, held map[*esme]*member) {
	t.Helper()
	leave := func(of *member) {
		for e, m := range held {
			if of == nil || m == of {
				e.Close()
				delete(held, e)
			}
		}
	}
	other := s.members[round%3]
	switch round % 6 {
	case 1: // one ESME disconnects
		for e := range held {
			e.Close()
			delete(held, e)
			break
		}
	case 2: // All ESMEs disconnect. The next three Raft proposals have unknown outcomes.
		left := 3
		s.decide(func(_ *member, c store.Command) fate {
			if _, ok := c.(*store.Accept); ok {
				return applied
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			if left--; left < 0 {
				return applied
			}
			return []fate{hidden, lost, hidden}[left]
		})
		leave(nil)
	case 3: // A node crashes. Its immediate restart removes its old binds.
		leave(other)
		s.crashed(other)
		other.start()
	case 4: // A node crashes. The leader removes that node's binds.
		leave(other)
		s.crashed(other)
		pass(reapAfter)
		s.reap(other)
		other.start()
	case 5:
		leave(other)
		s.lead(nil)
		time.AfterFunc(300*time.Millisecond, func() { s.lead(other) })
	}
}

// The helper "crashed" kills node m and makes another node the leader.
func (s *storm) crashed(m *member) {
	m.crash()
	for _, o := range s.members {
		if o != m {
			s.lead(o)
			return
		}
	}
}
