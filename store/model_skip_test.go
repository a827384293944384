package store

import (
	"fmt"
	"slices"
)

// modelSkips models the store commands Skip and Hold. A store restored from a backup may have
// forgotten IDs that it already used, so Skip jumps over a range of IDs. If a provider later
// reports an ID in that range, Hold marks the waiting messages as possibly sent.
type modelSkips struct {
	skippedNumbers, skippedAttempts []modelRange

	gaps        []*modelGap // skipped ranges of API call IDs that the store still remembers
	recoveredAt int64
}

// A modelRange is an inclusive range of numbers.
type modelRange struct{ first, last uint64 }

func (r modelRange) has(n uint64) bool { return r.first <= n && n <= r.last }

// edges returns both ends of the range and the two numbers just outside it.
func (r modelRange) edges() []uint64 { return []uint64{r.first - 1, r.first, r.last, r.last + 1} }

type modelGap struct {
	modelRange
	newest     Number
	at, heldAt int64
}

// unskipped lists the numbers from 1 to last. To keep the list short, each skipped range is
// represented only by its last number.
func unskipped[T ~uint64](skipped []modelRange, last uint64) (list []T) {
	for n := uint64(1); n <= last; n++ {
		if len(skipped) > 0 && skipped[0].has(n) {
			n, skipped = skipped[0].last, skipped[1:]
		}
		list = append(list, T(n))
	}
	return list
}

func (m *model) givenNumbers() []Number { return unskipped[Number](m.skippedNumbers, m.numbers) }

func (m *model) skipNumbers(count uint64) {
	m.skippedNumbers = append(m.skippedNumbers, modelRange{m.numbers + 1, m.numbers + count})
	m.numbers += count
}

func (m *model) skip() Result {
	g := &modelGap{modelRange: modelRange{m.attemptIDs + 1, uint64(m.now) * 256}, newest: Number(m.numbers), at: m.now}
	if g.last < g.first {
		g.last = m.attemptIDs + 1<<24
	}
	idle := int64(1 << 20)
	if x := m.messages[g.newest]; x != nil {
		idle = min(idle, m.now-x.AcceptedAt)
	}
	for _, old := range m.gaps {
		idle = min(idle, m.now-old.at)
	}
	if idle >= 60_000 {
		m.skipNumbers(uint64(idle))
	}
	m.gaps = slices.DeleteFunc(m.gaps, func(old *modelGap) bool { return m.now-max(old.at, old.heldAt) > 30*24*3600_000 })
	m.gaps, m.skippedAttempts, m.attemptIDs = append(m.gaps, g), append(m.skippedAttempts, g.modelRange), g.last
	return None{}
}

func (m *model) holdOld(c *Hold) Result {
	for _, g := range m.gaps {
		if g.has(uint64(c.Attempt)) && g.heldAt == 0 {
			g.heldAt = m.now
			m.skipNumbers(1 << 24)
			m.hold(m.now, func(n Number, s State) bool { return n <= g.newest && s != StateSending && s != StateSent })
		}
	}
	return None{}
}

// compareGaps compares the skipped ID ranges of the store and the model. SkippedAttempt must
// recognize the IDs of a range only until Hold is applied to that range.
func (m *model) compareGaps(h *harness) error {
	for _, r := range m.skippedAttempts {
		for _, id := range r.edges() {
			want := slices.ContainsFunc(m.gaps, func(g *modelGap) bool { return g.has(id) && g.heldAt == 0 })
			if got, err := SkippedAttempt(h.Store, h.OutID(AttemptID(id))); err != nil || (got != 0) != want {
				return fmt.Errorf("SkippedAttempt(%d) = %d, %v; expected to be nonzero: %v", id, got, err, want)
			}
		}
	}
	want := m.recoveredAt
	for _, g := range m.gaps {
		want = max(want, g.heldAt)
	}
	if got, err := h.Recovered(); err != nil || got != want {
		return fmt.Errorf("Recovered = %d, %v; want %d", got, err, want)
	}
	return nil
}

func (d *driver) skipOrHold() Command {
	if skipped := d.skips.skippedAttempts; len(skipped) > 0 && d.chance(60) {
		return &Hold{Attempt: AttemptID(skipped[d.pick(len(skipped))].edges()[d.pick(4)])}
	}
	d.h.now += []int64{0, 0, 60_000, 3600_000}[d.pick(4)]
	return &Skip{}
}
