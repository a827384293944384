package notify

import (
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
)

// A backlog is a problem whose alert has a Remainder, such as kept texts that wait. It also leaves the
// list if only a part is done, or if its texts are lost. So its absence alone is no all-clear. And each
// new backlog needs a person, so it is posted even if the last one has only just ended.

// belowLimit is the extent of a posted backlog that has left the list, until its all-clear.
const belowLimit = -1

// endBacklog handles a round in which a known backlog is not listed. It reports whether the all-clear is due.
func (t *term) endBacklog(key string, alert *alerts.Alert, list adminapi.Problems) (allClear bool) {
	known := t.known[key]
	left := slices.DeleteFunc(slices.Clone(list.Problems), func(p adminapi.Problem) bool {
		other := alerts.Of(p.Name)
		isRelated := other == alert || other.Name == alert.Remainder
		return !isRelated || objectOf(keyOf(p)) != objectOf(key)
	})
	someWait := slices.ContainsFunc(left, func(p adminapi.Problem) bool { return p.Variant == "" })
	onlyLossesAreLeft := len(left) > 0 && !someWait
	manyAreLost := slices.ContainsFunc(left, func(p adminapi.Problem) bool { return p.Severity == adminapi.SeveritySerious })
	// If texts expire as fast as they come, the backlog crosses its limit all day.
	mayWaver := someWait && manyAreLost && known.absent < shrunkAfter
	switch {
	case mayWaver:
		return false
	case onlyLossesAreLeft:
		t.note(change{key: key})
		return false
	case someWait:
		known.absent = 0
	}
	if known.extent != belowLimit {
		known.extent = belowLimit
		t.unsaved[key] = true
	}
	return known.absent >= absentAfter && t.rounds >= settledAfter
}
