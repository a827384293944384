package changecmd

import (
	"context"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/wording/accounterror"
)

// An apiClock signs queries with the API's time, as a node with a wrong clock does. The API checks the
// timestamp first, so a wrong clock would hide a wrong secret.
type apiClock struct{ ahead time.Duration }

func (c *apiClock) now() time.Time { return time.Now().Add(c.ahead) }

// config returns the settings of a client that uses the clock.
func (c *apiClock) config(routes ...aliyun.Route) aliyun.Config {
	return aliyun.Config{Routes: routes, Corrected: c.now}
}

// correctAfter asks the route for the time if err blames the clock. It reports whether it got an answer.
func (c *apiClock) correctAfter(ctx context.Context, err error, route aliyun.Route) bool {
	if known, _ := accounterror.Of(aliyun.AnsweredCode(err)); known.Cause != accounterror.WrongClock {
		return false
	}
	client, err := aliyun.New(c.config(route))
	if err != nil {
		return false
	}
	now, err := client.Time(ctx)
	if err != nil {
		return false
	}
	c.ahead = time.Until(now)
	return true
}
