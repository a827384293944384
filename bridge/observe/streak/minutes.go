package streak

import (
	"cmp"
	"slices"
	"time"
)

const (
	keptMinutes    = 3 * 24 * 60 // A carrier reports within three days.
	seriousPercent = 5
	// judgedFor begins when a loss becomes known. It leaves an alert the time to fire.
	judgedFor = 5 * time.Minute
	// A minute tells repeats from different phones only for its first lost phones.
	namedPhones = 2 * seriousLosses
)

// The type "minutes" sums an account's results by the minutes of their calls. A loss is judged with
// its own minute, widened backwards to latestMessages results.
type minutes struct {
	sums        []minute        // oldest first, without the empty ones
	toJudge     map[int32]int64 // for each minute with a new loss, the time at which that became known
	lastSerious int32           // the latest minute that a loss has made serious
	provenAt    int64           // the call of the last delivery that has proved a recovery
}

type minute struct {
	number int32       // since 1970
	others int32       // deliveries and recipients' errors
	lost   *lostPhones // nil without a loss
}

type lostPhones struct {
	named      []Hash
	further    int
	lastSentAt int64
	// told is true if these losses were part of a problem. They raise no second one after its end.
	told bool
}

func minuteOf(ms int64) int32 { return int32(ms / time.Minute.Milliseconds()) }

func (m *minutes) find(number int32) (index int, found bool) {
	if last := len(m.sums) - 1; last >= 0 && m.sums[last].number == number {
		return last, true
	}
	return slices.BinarySearchFunc(m.sums, number, func(s minute, n int32) int { return cmp.Compare(s.number, n) })
}

// sumFor returns the minute of a result, or nil if it is too old.
func (m *minutes) sumFor(r result) *minute {
	number, oldest := minuteOf(r.sentAt), minuteOf(r.endedAt)-keptMinutes
	for len(m.sums) > 0 && m.sums[0].number < oldest {
		delete(m.toJudge, m.sums[0].number)
		m.sums = m.sums[1:]
	}
	if number < oldest {
		return nil
	}
	i, found := m.find(number)
	if !found {
		m.sums = slices.Insert(m.sums, i, minute{number: number})
	}
	return &m.sums[i]
}

func (m *minutes) addOther(r result) {
	if sum := m.sumFor(r); sum != nil {
		sum.others++
	}
}

// addLoss reports whether the loss has made a later minute serious than any loss before.
func (m *minutes) addLoss(r result) bool {
	sum := m.sumFor(r)
	if sum == nil {
		return false
	}
	if sum.lost == nil {
		sum.lost = new(lostPhones)
	}
	sum.lost.lastSentAt = max(sum.lost.lastSentAt, r.sentAt)
	switch lost := sum.lost; {
	case slices.Contains(lost.named, r.phone):
		return false
	case len(lost.named) < namedPhones:
		lost.named = append(lost.named, r.phone)
	default:
		lost.further++
	}
	if m.toJudge == nil {
		m.toJudge = map[int32]int64{}
	}
	m.toJudge[sum.number] = r.endedAt
	if sum.number <= m.lastSerious {
		return false
	}
	if phones, _ := m.widen(sum.number); phones < seriousLosses {
		return false
	}
	m.lastSerious = sum.number
	return true
}

// judge returns the most lost phones that a minute with a new loss has.
func (m *minutes) judge(now int64) (most int) {
	var told []minute
	for number, knownAt := range m.toJudge {
		phones, period := m.widen(number)
		if !olderThan(judgedFor, knownAt, now) {
			most = max(most, phones)
			continue
		}
		delete(m.toJudge, number)
		if phones >= seriousLosses {
			told = append(told, period...)
		}
	}
	for _, sum := range told {
		if sum.lost != nil {
			sum.lost.told = true
		}
	}
	return most
}

// widen returns the period with which a minute is judged, and its lost phones. These are 0 unless
// they exceed seriousPercent. The period's first minute counts only in part, or a large batch would
// hide the losses after it.
func (m *minutes) widen(number int32) (phones int, period []minute) {
	last, _ := m.find(number)
	seen := make([]Hash, 0, latestMessages)
	first, results := last+1, 0
	for first > 0 && results < latestMessages {
		first--
		sum, lost := m.sums[first], 0
		if m.hasOpenLosses(sum) {
			lost = sum.lost.further
			for _, phone := range sum.lost.named {
				if !slices.Contains(seen, phone) {
					seen = append(seen, phone)
					lost++
				}
			}
		}
		all := int(sum.others) + lost
		if room := latestMessages - results; first < last && all > room {
			lost, all = lost*room/all, room
		}
		phones += lost
		results += all
	}
	if 100*phones <= seriousPercent*results {
		phones = 0
	}
	return phones, m.sums[first : last+1]
}

func (m *minutes) hasOpenLosses(sum minute) bool {
	return sum.lost != nil && (!sum.lost.told || sum.lost.lastSentAt >= m.provenAt)
}
