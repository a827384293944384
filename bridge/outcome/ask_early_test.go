package outcome

import (
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestRouteIsAskedEarly(t *testing.T) {
	pushed := func(r *rig) { r.sources.notePush("api") }
	for _, tt := range []struct {
		name, route string
		before      func(*rig)
		want        bool
	}{
		{"a new route", "api", func(*rig) {}, true},
		{"reports are pushed", "api", pushed, false},
		{"the last push is old", "api", func(r *rig) {
			pushed(r)
			time.Sleep(trustPushed)
		}, true},
		{"only queries have found results", "api", func(r *rig) { r.sources.noteAnswer("api") }, true},
		{"a message centre", "centre", func(*rig) {}, false},
		{"a dry run", configs.RouteDryRun, func(*rig) {}, false},
		{"a removed route", "removed", func(*rig) {}, false},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			tt.before(r)
			synctest.Wait()
			if got := r.sources.needsAsking(r.pol.Routes[tt.route]); got != tt.want {
				t.Errorf("needsAsking = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestQueryResultMarksTheRouteAsAsked(t *testing.T) {
	for _, tt := range []struct {
		name, route string
		before      func(*rig)
		want        int
	}{
		{"the first result", "api", func(*rig) {}, 1},
		{"a further result", "api", func(r *rig) { r.sources.noteAnswer("api") }, 0},
		{"one lost report among pushed ones", "api", func(r *rig) { r.sources.notePush("api") }, 0},
		{"a dry run", configs.RouteDryRun, func(*rig) {}, 0},
	} {
		inRig(t, tt.name, func(t *testing.T, r *rig) {
			tt.before(r)
			synctest.Wait()
			r.cluster.ForgetProposals()
			r.sources.noteAnswer(tt.route)
			synctest.Wait()
			if got := statetest.Proposed[*store.Put](r.cluster); got != tt.want {
				t.Errorf("%d records were written, want %d", got, tt.want)
			}
		})
	}
}
