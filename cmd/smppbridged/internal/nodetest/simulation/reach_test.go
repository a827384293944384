package simulation

import (
	"fmt"
	"slices"
	"strings"
)

// A reach tells for each promise how many messages the judge could have objected to.
type reach [len(promises)]struct {
	Checked int // a breach would have been an offence
	Excused int // an excuse would have covered a breach
}

// promises asks of each message whether the promise concerns it, and whether the judge would have
// noticed the breach. A message that was treated well counts as excused too, if a breach would have passed.
var promises = [...]struct {
	name, breach string
	concerns     func(*judge, *message) bool
	excuses      func(*judge, *message) bool
}{
	{"1 not lost", "it ends without a call", isAccepted, (*judge).excusesLoss},
	{"2 accepted once", "a second id, a system error, no answer", anyMessage, (*judge).excusesAnswer},
	{"3 sent once", "its SMS is repeated", isSent, (*judge).excusesRepetition},
	{"4 receipt", "it comes twice, or 5 s late", hasResult, (*judge).excusesResult},
	{"5 limits", "its time is too vague to count it", (*judge).isLimited, (*judge).excusesCount},
	{"6 no harm", "its first call is 5 s late", isCalled, (*judge).excusesDelay},
	{"7 privacy", "its text stays in the state", hasID, func(_ *judge, m *message) bool { return !m.erased }},
}

// noticedDelay is the delay that the judge must be able to notice.
const noticedDelay = 5 * sec

func anyMessage(*judge, *message) bool     { return true }
func isAccepted(_ *judge, m *message) bool { return m.accepted() && m.original == nil }
func isCalled(_ *judge, m *message) bool   { return len(m.calls) > 0 }
func isSent(_ *judge, m *message) bool     { return len(m.sent()) > 0 }
func hasResult(_ *judge, m *message) bool  { return len(m.results) > 0 }
func hasID(_ *judge, m *message) bool      { return len(m.ids()) > 0 }

// excusesLoss judges a copy of the message that never got a call.
func (j *judge) excusesLoss(m *message) bool {
	lost := *m
	lost.calls, lost.results = nil, nil
	return j.mayStayUnsent(&lost)
}

func (j *judge) excusesAnswer(m *message) bool {
	return j.mayBeNew(m) || slices.ContainsFunc(m.submits, func(x *exchange) bool { return x.vanished || j.mayLoseContact(x) })
}

func (j *judge) excusesRepetition(m *message) bool {
	return j.mayBeNew(m) || j.hasSecondWay(m) && j.mayHaveChangedProvider(m)
}

func (j *judge) excusesResult(m *message) bool {
	first := m.results[0]
	by := deadline(j.finalAt(m, first.state), j.resultObstacles(m))
	return by >= first.at+noticedDelay || j.mayRepeat(m.results[len(m.results)-1].delivery)
}

func (j *judge) isLimited(m *message) bool {
	a := j.accountOf(m)
	return m.accepted() && (a.rate+a.window+a.quota+j.classOf(m).phoneLimit > 0 || j.has(slowRoutes))
}

// excusesCount reports whether the judge knows only roughly when a limit has counted the message.
func (j *judge) excusesCount(m *message) bool {
	vague := func(c *call) bool { return j.callLag(c) > commitWithin || j.mayBeSecondSMS(m, c) }
	return m.admission().length() > commitWithin || len(m.calls) > 0 && vague(m.calls[0])
}

func (j *judge) excusesDelay(m *message) bool {
	return j.mayBeNew(m) || j.waitsOf(m)[0].deadline >= m.calls[0].at+noticedDelay
}

func (j *judge) measureReach() (r reach) {
	for i, p := range promises {
		for _, m := range j.messages {
			switch {
			case !p.concerns(j, m):
			case p.excuses(j, m):
				r[i].Excused++
			default:
				r[i].Checked++
			}
		}
	}
	return r
}

func (r *reach) add(other reach) {
	for i := range r {
		r[i].Checked += other[i].Checked
		r[i].Excused += other[i].Excused
	}
}

// weak returns the promises that were checked for fewer than half of their messages, or for none.
func (r *reach) weak() (names []string) {
	for i, p := range promises {
		if r[i].Checked < max(r[i].Excused, 1) {
			names = append(names, p.name)
		}
	}
	return names
}

func (r *reach) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-16s %8s %8s %6s  %s\n", "promise", "checked", "excused", "reach", "breach")
	for i, p := range promises {
		percent := 100 * r[i].Checked / max(r[i].Checked+r[i].Excused, 1)
		fmt.Fprintf(&b, "%-16s %8d %8d %5d%%  %s\n", p.name, r[i].Checked, r[i].Excused, percent, p.breach)
	}
	return b.String()
}
