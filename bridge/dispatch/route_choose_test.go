package dispatch

import (
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/policy"
)

// The priorities of the routes are a1, a2, b1.
func TestBestRoutesOfAMessage(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*rig, *group)
		want   []string
	}{
		{"all routes work", func(*rig, *group) {}, []string{"a1"}},
		{"the first is paused", func(r *rig, _ *group) { r.stateOf("a1").paused = true }, []string{"a2"}},
		{"one of two equal routes is down", func(r *rig, _ *group) {
			r.route("a2").Priority = 0
			r.trip("a1")
		}, []string{"a2"}},
		{"only a route with a percentage works", func(r *rig, _ *group) {
			r.route("a1").Percent = new(10)
			r.trip("a2")
			r.trip("b1")
		}, []string{"a1"}},
		{"all are down, also the assigned one", func(r *rig, g *group) {
			g.assigned = r.route("a1")
			r.tripAll(exemptNone)
		}, nil},
		{"all have failed only abroad", func(r *rig, _ *group) { r.tripAll(exemptMainland) }, []string{"a1"}},
		{"all have failed abroad, where the message goes", func(r *rig, g *group) {
			g.abroad = true
			r.tripAll(exemptMainland)
		}, nil},
	} {
		inRigWith(t, tt.name, refusalPolicy, func(t *testing.T, r *rig) {
			p := r.planned(r.acceptTo("any", "知hello", 1))
			g := p.group()
			tt.change(r, &g)
			var got []string
			for route := range r.routes.healthy(g, allowFailed) {
				got = append(got, route.Name)
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("routes = %v, want %v", got, tt.want)
			}
		})
	}
}

// tripAll opens the circuits of all routes of the account "any".
func (r *rig) tripAll(exempt exemption) {
	for _, route := range []string{"a1", "a2", "b1"} {
		r.trip(route).exempt = exempt
	}
}

// Three places ask whether a route can take a call. They must agree, or the dispatcher either
// sleeps while it has work, or reads messages that it cannot send.
func TestRouteHasRoom(t *testing.T) {
	for _, tt := range []struct {
		name         string
		state        circuitState
		exempt       exemption
		paused, busy bool
		room, probe  bool
	}{
		{name: "closed", room: true},
		{name: "closed and paused", paused: true},
		{name: "closed and busy", busy: true},
		{name: "open", state: circuitOpen},
		{name: "open with an exemption", state: circuitOpen, exempt: exemptMainland, room: true},
		{name: "half-open", state: circuitHalfOpen, room: true, probe: true},
		{name: "half-open and paused", state: circuitHalfOpen, paused: true},
		{name: "half-open and busy", state: circuitHalfOpen, busy: true},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			route, now := r.route("a1"), r.node.Now()
			r.stateOf("a1").circuit = circuit{state: tt.state, exempt: tt.exempt, until: now.Add(time.Second)}
			if tt.paused {
				r.pause(policy.PauseRoute, "a1")
			}
			if tt.busy {
				r.setRunning("a1", route.Workers)
			}
			free := r.routes.startRound(&policy.Policy{Routes: map[string]*policy.Route{"a1": route}}, r.loadPauses())
			if (free.room > 0) != tt.room || (free.probes > 0) != tt.probe {
				t.Errorf("capacity = %+v, want room = %t and probe = %t", free, tt.room, tt.probe)
			}
			if got := r.routes.accountHasRoom(r.current.Load().Accounts["main"], now); got != tt.room {
				t.Errorf("accountHasRoom = %t, want %t", got, tt.room)
			}
			if got := r.routes.wantsProbe(route, now); got != tt.probe {
				t.Errorf("wantsProbe = %t, want %t", got, tt.probe)
			}
		})
	}
}
