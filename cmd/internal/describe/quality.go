package describe

import (
	"cmp"
	"fmt"

	"smppbridge/bridge/quality"
)

var verdicts = map[string]string{
	quality.Better:       "better",
	quality.Equal:        "no significant difference",
	quality.DeliversLess: "delivers less",
	quality.Slower:       "slower",
	quality.FewReports:   "too few reports",
}

// Verdict returns a phrase, such as "slower", that compares a route with the other routes. This
// comparison determines the route's share of the traffic.
func Verdict(s quality.Share) string { return cmp.Or(verdicts[s.Verdict], s.Verdict) }

// Choice returns a text that explains why a message was sent through a particular route.
func Choice(c quality.Choice) string {
	switch c.Why {
	case quality.ByShare:
		return fmt.Sprintf("The message was in the share of route %s.", c.Route)
	case quality.SecondSMS:
		return fmt.Sprintf("Route %s replaced route %s. A second SMS cannot use the provider of the first SMS.", c.Route, c.Preferred)
	case quality.Substitute:
		return fmt.Sprintf("Route %s replaced route %s. The preferred route was full or could not send this message, or the call was a probe.", c.Route, c.Preferred)
	}
	return fmt.Sprintf("Route %s was not compared. It was chosen by priority, percent, weight or failover.", c.Route)
}
