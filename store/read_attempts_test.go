package store

import (
	"fmt"
	"slices"
	"testing"
)

// callEach accepts one message for each phone number, and begins a separate send attempt for
// each message.
func (h *harness) callEach(phones ...int) (ids []AttemptID) {
	c := &Begin{Charges: [][]Charge{nil}}
	for i, n := range h.acceptFor(phones...) {
		m := BeginMember{Number: n, Revision: h.status(n).Revision, Phone: batchPhone(phones[i])}
		c.Attempts = append(c.Attempts, BeginAttempt{Route: "main", CallBy: h.now + 30_000, Members: []BeginMember{m}})
	}
	for _, a := range h.apply(c).(*BeginResult).Attempts {
		ids = append(ids, a.ID)
	}
	return ids
}

func TestAttemptsTo(t *testing.T) {
	h := newest(t)
	ids := h.callEach(1, 2, 1, 1, 3)
	first, _ := h.Attempt(ids[0])
	for limit, want := range map[int][]AttemptID{2: {ids[3], ids[2]}, 9: {ids[3], ids[2], ids[0]}} {
		if got, err := h.AttemptsTo(first.Members[0].Phone, limit); err != nil || !slices.Equal(got, want) {
			t.Errorf("AttemptsTo with limit %d = %v, %v; want %v", limit, got, err, want)
		}
	}
}

// BenchmarkAttemptsTo measures the lookup of send attempts by phone number. The bridge uses
// this lookup when the id in a delivery report has an unexpected format. The index of phone
// numbers is stored in blocks. The benchmark runs with one block and with four blocks.
func BenchmarkAttemptsTo(b *testing.B) {
	h, phones := newHarness(b), make([]int, blockPhones)
	for i := range phones {
		phones[i] = i
	}
	for blocks := 1; blocks <= 4; blocks++ {
		a, _ := h.Attempt(h.callEach(phones...)[0])
		if blocks != 1 && blocks != 4 {
			continue
		}
		b.Run(fmt.Sprint("blocks=", blocks), func(b *testing.B) {
			for b.Loop() {
				if ids, err := h.AttemptsTo(a.Members[0].Phone, 64); err != nil || len(ids) != blocks {
					b.Fatal(ids, err)
				}
			}
		})
	}
}
