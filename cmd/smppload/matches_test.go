package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"smppbridge/smpp"
)

func TestParseMessageID(t *testing.T) {
	tests := []struct {
		in   string
		want messageID
	}{
		{"0000000000", messageID{numeric: true}},
		{"000000002a", messageID{numeric: true, number: 42}},
		{"ffffffffff", messageID{numeric: true, number: 1<<40 - 1}},
		{"000000002A", messageID{text: "000000002A"}}, // Upper-case ids are stored as text.
		{"2a", messageID{text: "2a"}},
		{"00000000002a", messageID{text: "00000000002a"}},
		{"00000000-a", messageID{text: "00000000-a"}},
		{"", messageID{}},
	}
	for _, tt := range tests {
		if got := parseMessageID(tt.in); got != tt.want {
			t.Errorf("parseMessageID(%q) = %+v, want %+v", tt.in, got, tt.want)
		}
		if got := parseMessageID([]byte(tt.in)); got != tt.want {
			t.Errorf("parseMessageID([]byte(%q)) = %+v, want %+v", tt.in, got, tt.want)
		}
	}
}

func count(yes bool) uint64 {
	if yes {
		return 1
	}
	return 0
}

// anyID returns a text id for every tenth i, and a numeric id otherwise.
func anyID(i int) messageID {
	if i%10 == 0 {
		return messageID{text: fmt.Sprintf("id-%d", i)}
	}
	return messageID{numeric: true, number: 1<<32 + uint64(i)}
}

// TestMatchesEveryOrder uses a simple model to check how receipts are matched to submit_sm_resp
// PDUs. Both arrive in random order. Some receipts are missing, some are duplicates, and some
// have an unknown id.
func TestMatchesEveryOrder(t *testing.T) {
	rnd := rand.New(rand.NewPCG(3, 4))
	for round := range 20 {
		const n = 5000
		m := newMatches(false)
		accepted, receipted := make(map[messageID]bool), make(map[messageID]bool)
		var doubled, early, wantEarly uint64
		for range 3 * n {
			i := rnd.IntN(n)
			id := anyID(i)
			if rnd.IntN(2) == 0 {
				if !accepted[id] {
					wantEarly += count(receipted[id])
					early += count(m.accept(id, time.Duration(i)*time.Millisecond, 0))
				}
				accepted[id] = true
				continue
			}
			match, at, _ := m.receive(id, 0)
			want := matchEarly
			switch {
			case receipted[id]:
				want = matchRepeat
				doubled++
			case accepted[id]:
				want = matchFirst
			}
			if left := time.Duration(i) * time.Millisecond; match != want || match == matchFirst && at != left {
				t.Fatalf("round %d: receive(%v): match = %d, send time = %v; want %d and %v", round, id, match, at, want, left)
			}
			receipted[id] = true
		}
		var both uint64
		for id := range accepted {
			if receipted[id] {
				both++
			}
		}
		got := [...]uint64{m.missing(), m.unknown(), m.both, m.duplicates, early, m.repeated}
		want := [...]uint64{uint64(len(accepted)) - both, uint64(len(receipted)) - both, both, doubled, wantEarly, 0}
		if got != want {
			t.Fatalf("round %d: counters (missing receipts, unknown ids, matched, duplicate receipts, early receipts, duplicate ids) = %v, want %v", round, got, want)
		}
	}
}

func TestRepeatedIDIsNotedOnce(t *testing.T) {
	m := newMatches(false)
	id := messageID{numeric: true, number: 7}
	m.accept(id, 0, 0)
	m.accept(id, time.Second, 0)
	if match, at, _ := m.receive(id, 0); match != matchFirst || at != 0 {
		t.Errorf("send time = %v, match = %v; want 0 (the first message) and matchFirst", at, match)
	}
	if m.repeated != 1 || m.accepted != 1 || m.missing() != 0 {
		t.Errorf("duplicate ids = %d, accepted messages = %d, missing receipts = %d; want 1, 1 and 0", m.repeated, m.accepted, m.missing())
	}
}

func TestMissingIDsAreSpelledAsGiven(t *testing.T) {
	m := newMatches(false)
	for _, id := range []string{"00000004d2", "a-uuid", "00000004d1", "0000000001", "another"} {
		m.accept(parseMessageID(id), 0, 0)
	}
	m.receive(parseMessageID("0000000001"), 0)
	m.receive(parseMessageID("another"), 0)
	m.receive(parseMessageID("00000000ff"), 0) // No accepted message has this id.
	if got := fmt.Sprint(m.missingIDs(5)); got != "[00000004d1 00000004d2 a-uuid]" {
		t.Errorf("missingIDs(5) = %s, want [00000004d1 00000004d2 a-uuid]", got)
	}
	if got := fmt.Sprint(m.missingIDs(1)); got != "[00000004d1]" {
		t.Errorf("missingIDs(1) = %s, want [00000004d1]", got)
	}
}

func TestLedgerCompletesOnce(t *testing.T) {
	l := newLedger(nil, nil)
	id := messageID{numeric: true, number: 1}
	l.record(&batch{answers: []answer{{id: id, at: time.Second}}, now: 2 * time.Second})
	done := l.await()
	select {
	case <-done:
		t.Fatal("the wait ended although a receipt is missing")
	default:
	}
	l.record(&batch{receipts: []receipt{{id: id, state: smpp.StateEnroute}}, now: 3 * time.Second})
	select {
	case <-done:
		t.Fatal("an intermediate notification was counted as the final receipt")
	default:
	}
	l.record(&batch{receipts: []receipt{{id: id, state: smpp.StateDelivered}}, now: 4 * time.Second})
	<-done
	l.record(&batch{receipts: []receipt{{id: id, state: smpp.StateDelivered}}, now: 5 * time.Second})
	if got := l.delay.quantile(1); got != 3*time.Second {
		t.Errorf("receipt latency = %v, want 3s", got)
	}
	if l.matches.duplicates != 1 || l.states[smpp.StateDelivered] != 2 {
		t.Errorf("duplicate receipts = %d, DELIVRD receipts = %d; want 1 and 2", l.matches.duplicates, l.states[smpp.StateDelivered])
	}
}
