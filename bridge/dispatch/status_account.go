package dispatch

import (
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// loneRefusalWait is how long one refused mainland message may be an exception. If the provider accepts
// nothing meanwhile, it refuses the account. The alert RouteStopped looks back only five minutes.
const loneRefusalWait = 3 * time.Minute

// A standing tells a provider that refuses a route's account from one that refuses a single
// message with an error of the account. Only monitoring uses it.
type standing struct {
	accepted bool // whether the provider has accepted a call under this leader
	// These fields count the messages that were refused since the last accepted one. Retries do
	// not count. Messages abroad have their own credit and permissions.
	mainland, abroad int
}

func (s *standing) learn(c *call, a *provider.Answer, breaker *circuit) {
	p, count := &c.members[0], &s.mainland
	if p.abroad() {
		count = &s.abroad
	}
	switch {
	case a.Kind == store.OutcomeAccepted && breaker.closed():
		s.accepted, *count = true, 0
	case !a.Account || a.BatchDenied:
	case !p.refused:
		*count += len(c.members)
	case !s.accepted:
		*count = max(*count, 1)
	}
}

// known reports whether any answer has shown the standing yet.
func (s standing) known() bool { return s != standing{} }

// refused reports whether the provider refuses the account.
func (s standing) refused(circuitClosed bool) bool {
	most := max(s.mainland, s.abroad)
	return most > 1 || most == 1 && !(s.accepted && circuitClosed)
}
