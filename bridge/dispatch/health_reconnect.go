package dispatch

import (
	"cmp"
	"context"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/fault"
	"smppbridge/bridge/state"
)

const (
	// reconnectEvery is the interval of probes while a route has no connection. It can be short,
	// because such a probe is only a connection and risks no message.
	reconnectEvery = 2 * time.Second
	// faultLogEvery is the minimum time between two warnings about the same fault of a route.
	faultLogEvery = time.Minute
)

// A silentLink is the Reconnector of an SMSC that is still connected, but has not responded since a
// submit timed out. Package upstream implements it.
type silentLink interface {
	// Responded reports whether the silence has ended on the same connection, without a new bind.
	Responded() bool
}

// isTurnedAway reports whether a call was not made because its SMSC is silent.
func isTurnedAway(a *provider.Answer) bool {
	_, isSilent := a.Reconnector.(silentLink)
	return isSilent
}

func respondedOnSameLink(r provider.Reconnector) bool {
	link, isSilent := r.(silentLink)
	return isSilent && link.Responded()
}

// watchConnection notes the fault of an API call for the operator. If the call got no connection,
// it opens the route's circuit until there is one. The messages wait for the circuit instead of a
// backoff, so they take another route at once, or this one as soon as it connects.
func (l *leadership) watchConnection(ctx context.Context, c *call, a *provider.Answer) {
	s := l.routes
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.states[c.route.Name]
	if c.generation != x.circuit.generation {
		return
	}
	// Without a RequestId, nothing shows that the API was reached.
	if a.Fault != "" || a.Cause == nil || a.RequestID != "" {
		s.noteFault(x, c.route.Name, a.Fault, a.Cause)
	}
	if a.Reconnector == nil || x.circuit.suspended {
		return
	}
	before := x.circuit
	if before.closed() && isTurnedAway(a) {
		x.circuit.suspend(s.node.Steady(), a.Code)
	} else {
		x.circuit.disconnect(s.node.Steady(), a.Code)
	}
	s.logCircuit(c.route.Name, x)
	generation, r := x.circuit.generation, a.Reconnector
	l.calls.Go(func() {
		if s.reconnect(ctx, c.route, x, generation, r, before) {
			l.metrics.happened(c.route.Name, "reconnected", l.node.Now())
		}
	})
}

// reconnect probes a route until it connects, ctx ends, or the route's circuit changes for another
// reason. The parameter "before" is the circuit as it was when the connection failed. It reports
// whether a probe has connected.
func (s *routeStates) reconnect(ctx context.Context, route *policy.Route, x *routeState, generation uint64, r provider.Reconnector, before circuit) (connected bool) {
	for failed, again := 0, true; again; failed++ {
		s.mu.Lock()
		now := s.node.Steady()
		wait := max(x.nextReconnect.Sub(now), 0)
		x.nextReconnect = now.Add(wait + reconnectEvery)
		s.mu.Unlock()
		if !state.Sleep(ctx, wait) {
			return false
		}
		// r knows only the old endpoint. After a change, the next message tries the new one.
		name, ok := "", s.endpointChanged(route)
		if !ok {
			probe, cancel := context.WithTimeout(ctx, reconnectEvery)
			name, ok = r.Reconnect(probe)
			connected = ok
			cancel()
		}
		sameLink := connected && respondedOnSameLink(r)
		s.mu.Lock()
		switch again = false; {
		case ctx.Err() != nil || x.circuit.generation != generation:
		case ok:
			x.fault = ""
			if sameLink {
				x.circuit.resume(s.node.Steady(), &before)
			} else {
				x.circuit.reconnect(s.node.Steady(), &before, failed)
			}
			s.logCircuit(route.Name, x)
			state.Signal(s.freed)
		default:
			again, x.circuit.until = true, x.nextReconnect
			s.noteFault(x, route.Name, cmp.Or(name, x.fault), nil)
		}
		s.mu.Unlock()
	}
	return connected
}

func (s *routeStates) endpointChanged(old *policy.Route) bool {
	r := s.current.Load().Routes[old.Name]
	return r == nil || r.Endpoint != old.Endpoint || r.Plain != old.Plain
}

// noteFault records why a route's calls fail, and logs the cure. An empty name says that the way to
// the API works. The caller must hold s.mu.
func (s *routeStates) noteFault(x *routeState, route, name string, cause error) {
	if x.fault = name; name == "" {
		return
	}
	now := s.node.Steady()
	if at, logged := x.faultsLogged[name]; logged && now.Sub(at) < faultLogEvery {
		return
	}
	x.faultsLogged[name] = now
	attrs := []any{"route", route, "fault", name, "advice", fault.Advice(name)}
	if cause != nil {
		attrs = append(attrs, "err", cause)
	}
	s.node.Log.Warn("route fails", attrs...)
}
