package store

import (
	"slices"
	"testing"
)

// An orphan is a delivery report that matches no message. Paging with OrphansAfter returns each
// orphan once, in order and with its id.
func TestOrphansAfter(t *testing.T) {
	h := newHarness(t)
	for _, bizID := range []string{"biz^1", "biz^2", "biz^1", "biz^3"} {
		h.apply(&Report{Reports: []DeliveryReport{{BizID: bizID, Phone: "13800138000", Ending: EndDelivered}}})
	}
	var got []string
	for seen := uint64(0); ; {
		list, err := h.OrphansAfter(seen, 3)
		if err != nil {
			t.Fatal(err)
		}
		if len(list) == 0 {
			break
		}
		for _, d := range list {
			if d.Orphan <= seen {
				t.Errorf("orphan id = %d, want more than the previous id %d", d.Orphan, seen)
			}
			seen = d.Orphan
			got = append(got, d.BizID)
		}
	}
	if want := []string{"biz^1", "biz^2", "biz^1", "biz^3"}; !slices.Equal(got, want) {
		t.Errorf("BizIDs = %q, want %q", got, want)
	}
	if list, err := h.OrphansAfter(1<<64-1, 3); err != nil || len(list) != 0 {
		t.Errorf("OrphansAfter(highest id) = %v, %v; want none", list, err)
	}
}

// BizID is the provider's id of an API call. A delivery report with this id can arrive before
// the API response does. Once the response is recorded, OrphansAnswered must list the BizID.
// Applying the report removes the BizID from the list.
func TestOrphansAnswered(t *testing.T) {
	h := newHarness(t)
	n := h.accept(message("bank"))[0]
	for _, bizID := range []string{"biz^2", "biz^1", "biz^1"} {
		h.apply(&Report{Reports: []DeliveryReport{{BizID: bizID, Phone: "13800138000", Ending: EndDelivered}}})
	}
	if got := h.OrphansAnswered(); len(got) != 0 {
		t.Errorf("before the API call: OrphansAnswered = %q, want none", got)
	}
	attempt := h.begin(n).ID
	h.apply(&Finish{brief: true, Outcomes: []Outcome{{Attempt: attempt, Kind: OutcomeAccepted, BizID: "biz^1", DueAt: h.now + 1000}}})
	if got := h.OrphansAnswered(); !slices.Equal(got, []string{"biz^1"}) {
		t.Errorf("after the API call: OrphansAnswered = %q, want biz^1", got)
	}
	list, err := h.Orphans("biz^1")
	if err != nil || len(list) != 2 {
		t.Fatalf("Orphans = %d reports, %v; want 2", len(list), err)
	}
	for i := range list {
		list[i].Number, list[i].Attempt = n, attempt
	}
	h.apply(&Report{Reports: list})
	if got := h.OrphansAnswered(); len(got) != 0 {
		t.Errorf("after applying the reports: OrphansAnswered = %q, want none", got)
	}
}
