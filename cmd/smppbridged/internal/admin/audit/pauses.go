package audit

import (
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// A Pause is a period in which an operator had paused sending.
type Pause struct {
	// Kind and Name identify the paused object, for example "account" and a system_id. Both are
	// empty if all sending was paused.
	Kind, Name string
	// Until is zero if the audit log does not record the end of the pause.
	From, Until time.Time
	Reason      string // the reason that the operator gave at the start of the pause
}

// Pauses returns the past and current pauses. A template can be paused under one of its codes and
// resumed under another, so oneCode must give these codes one name.
func (h *History) Pauses(s *store.Store, oneCode func(string) string) ([]Pause, error) {
	entries, err := h.read(s)
	return pausesOf(entries, oneCode), err
}

func pausesOf(entries []adminapi.AuditEntry, oneCode func(string) string) (pauses []Pause) {
	open := map[string]int{} // index in pauses of each target's unfinished pause
	for _, e := range withoutFailed(entries) {
		target, _, _ := strings.Cut(e.Target, " mode=")
		const ofTemplate = "kind=template name="
		if code, isTemplate := strings.CutPrefix(target, ofTemplate); isTemplate {
			target = ofTemplate + oneCode(code)
		}
		i, paused := open[target]
		switch {
		case !paused && (e.Action == "POST brakes" || e.Action == "POST pause"):
			kind, name, _ := strings.Cut(strings.TrimPrefix(target, "kind="), " name=")
			open[target] = len(pauses)
			pauses = append(pauses, Pause{Kind: kind, Name: name, From: e.At, Reason: e.Reason})
		case paused && (strings.HasPrefix(e.Action, "DELETE brakes") || e.Action == "POST resume"):
			pauses[i].Until = e.At
			delete(open, target)
		}
	}
	return pauses
}

// withoutFailed removes both audit entries of each failed action. The first entry was written
// before the action ran. The second entry has the field Failed set.
func withoutFailed(entries []adminapi.AuditEntry) (done []adminapi.AuditEntry) {
	failures := map[string]int{}
	for _, e := range slices.Backward(entries) {
		switch key := e.Action + " " + e.Target; {
		case e.Failed != "":
			failures[key]++
		case failures[key] > 0:
			failures[key]--
		default:
			done = append(done, e)
		}
	}
	slices.Reverse(done)
	return done
}
