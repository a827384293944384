package store

import "testing"

// A refused repeat makes the first call the uncertain attempt again. Below RepeatVersion, the
// status stays as older programs write it.
func TestRepeatRemembersTheEarlierCall(t *testing.T) {
	for _, version := range []uint64{RepeatVersion - 1, RepeatVersion} {
		h := newNamed(t)
		h.apply(&Raise{Version: version})
		n := h.accept(message("shop"))[0]
		first := h.begin(n).ID
		h.finish(Outcome{Attempt: first, Kind: OutcomeUncertain})
		h.apply(&Found{Items: []FoundItem{{Number: n, Revision: h.status(n).Revision, Retry: true}}})
		if version < RepeatVersion {
			if got := h.status(n).Earlier; got != 0 {
				t.Errorf("version %d: Earlier = %d, want 0", version, got)
			}
			continue
		}
		h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeBlocked})
		h.finish(Outcome{Attempt: h.begin(n).ID, Kind: OutcomeRepeatRefused})
		h.restart()
		if s := h.want(n, StateUncertain, ActionResolve); s.Attempt != first || s.Earlier != first || !s.Blocked {
			t.Errorf("status = %+v, want Blocked, and %d as Attempt and Earlier", s, first)
		}
	}
}
