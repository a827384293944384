package dispatch

import (
	"slices"
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
)

// A change of the rules discards the current plan, and what the planner remembers about backlogs.
func TestPlanDoesNotOutliveItsRules(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*rig)
		want   bool
	}{
		{"no change", func(*rig) {}, true},
		{"a new policy", (*rig).renewPolicy, false},
		{"a new pause", func(r *rig) { r.pause(policy.PauseRoute, "a1") }, false},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			r.acceptTo("main", "知hello", 1)
			r.updateRules()
			plan := r.planRound(64)
			tt.change(r)
			if _, valid := r.stillValid(plan); valid != tt.want {
				t.Errorf("the plan is valid = %t, want %t", valid, tt.want)
			}
			if kept := r.updateRules(); kept != tt.want {
				t.Errorf("the backlogs are kept = %t, want %t", kept, tt.want)
			}
		})
	}
}

// updateRules gives the planner the rules in force. It reports whether the planner keeps a backlog.
func (r *rig) updateRules() (kept bool) {
	r.planner.usePolicy(r.current.Load(), r.loadPauses())
	return slices.ContainsFunc(r.planner.share.backlogs[:], func(lane map[string]*backlog) bool { return len(lane) > 0 })
}

func TestPlanIsInvalidIfThePausesCannotBeRead(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.pause(policy.PauseRoute, "a1")
		r.updateRules()
		plan := r.planRound(64)
		r.node.Store = statetest.OpenStore(t)
		if err := r.node.Store.Close(); err != nil {
			t.Fatal(err)
		}
		if _, valid := r.stillValid(plan); valid {
			t.Error("the plan is valid")
		}
	})
}
