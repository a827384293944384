package cluster_test

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"

	"smppbridge/store"
)

// judge runs at the end of the test. It compares the clients' results with the stored messages.
// It also checks that the results are linearizable against a model of each rate limit.
func (s *limitsRun) judge() {
	s.t.Helper()
	s.cluster.LeaderOf(0, 1, 2)
	s.cluster.Agree()
	st := s.cluster.Store(0)
	found := s.found(st)
	for _, b := range s.budgets {
		var history []porcupine.Operation
		granted, refused, given := 0, 0, 0
		for _, r := range s.requests {
			if r.budget != b || !s.settle(r, st, found) {
				continue
			}
			for _, u := range r.answer.units {
				if u.number != 0 {
					granted++
				} else {
					refused++
				}
			}
			if r.outcome == doubt {
				given++
			}
			history = append(history, r.operation())
		}
		s.t.Logf("%s: %d requests; %d messages allowed, %d refused; %d requests took effect after the client gave up", b.name, len(history), granted, refused, given)
		if granted < 10 || refused < minRefused {
			s.t.Errorf("limits of %q: %d messages allowed and %d refused, which is too few for a valid test", b.name, granted, refused)
		}
		b.check(s.t, history)
	}
	s.t.Logf("%d requests had an unknown outcome at first", s.doubts.Load())
	for text, ns := range found {
		s.t.Errorf("%q is stored as message %v, but matches no request", text, ns)
	}
}

// found returns the numbers (IDs) of the stored messages, grouped by text.
func (s *limitsRun) found(st *store.Store) map[string][]store.Number {
	s.t.Helper()
	found := make(map[string][]store.Number)
	for n := store.Number(1); n <= st.LastNumber(); n++ {
		m, _, err := st.Lookup(n)
		if err != nil {
			s.t.Fatal(err)
		}
		found[m.Text] = append(found[m.Text], n)
	}
	return found
}

// settle looks up the outcome of a request in the store. It returns false if the request had no
// effect and the client got no result.
func (s *limitsRun) settle(r *request, st *store.Store, found map[string][]store.Number) bool {
	s.t.Helper()
	switch {
	case r.end:
		_, status, err := st.Lookup(r.subject)
		return err == nil && status.State == store.StateFinal
	case r.begin:
		return s.settleBegin(r, st)
	}
	return s.settleAccept(r, st, found)
}

func (s *limitsRun) settleAccept(r *request, st *store.Store, found map[string][]store.Number) bool {
	s.t.Helper()
	some := r.outcome == told
	for i := range r.of {
		text := fmt.Sprint(r.text, " ", i)
		var u unit
		if r.outcome == told {
			u = r.answer.units[i]
		} else {
			u.limit = unknownLimit
			if ns := found[text]; len(ns) > 0 {
				u.number, some = uint64(ns[0]), true
			}
			r.answer.units = append(r.answer.units, u)
		}
		if u.number == 0 {
			continue
		}
		if r.outcome == never {
			s.t.Errorf("%q is stored although Propose returned ErrNotProposed", text)
		}
		ns := found[text]
		if len(ns) != 1 || ns[0] != store.Number(u.number) {
			s.t.Errorf("%q: accepted as number %d, but stored as %v", text, u.number, ns)
		}
		_, status, err := st.Lookup(store.Number(u.number))
		if err != nil {
			s.t.Fatal(err)
		}
		r.answer.units[i].number, r.answer.units[i].at = u.number, status.AcceptedAt
		delete(found, text)
	}
	return some
}

func (s *limitsRun) settleBegin(r *request, st *store.Store) bool {
	s.t.Helper()
	_, status, err := st.Lookup(r.subject)
	if err != nil {
		s.t.Fatal(err)
	}
	if status.Attempt == 0 {
		return r.outcome == told
	}
	a, err := st.Attempt(status.Attempt)
	if err != nil {
		s.t.Fatal(err)
	}
	if r.outcome == told && r.answer.units[0].number != uint64(a.ID) || r.outcome == never {
		s.t.Errorf("message %v: stored attempt = %d, but the client's result was %+v", r.subject, a.ID, r.answer.units)
	}
	r.answer.units = []unit{{number: uint64(a.ID), at: a.Begun}}
	return true
}

// operation converts a request for porcupine, the linearizability checker. If the client got no
// result, the request may take effect at any later time. Such an operation gets an infinite
// return time.
func (r *request) operation() porcupine.Operation {
	op := porcupine.Operation{ClientId: r.lane, Input: r.budgetRequest, Output: r.answer, Call: int64(r.call), Return: int64(r.back)}
	if r.outcome != told {
		w := r.budgetRequest
		w.until = math.MaxInt64
		op.Input, op.Return = w, math.MaxInt64
	}
	return op
}
