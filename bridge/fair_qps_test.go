package bridge

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

// sharingSlowRoute returns the policy of the routing tests, with more accounts on the route "slow".
func sharingSlowRoute(accounts ...string) string {
	doc := waysPolicy
	for _, name := range accounts {
		doc += fmt.Sprintf("  - {system_id: %s, password_hash: \"HASH\", sign_name: 测试, route: slow}\n", name)
	}
	return doc
}

// The route's qps refuses most planned calls. Such a call must not cost its account the turn.
func TestAccountsTakeTurnsWithinQPS(t *testing.T) {
	accounts := []string{"first", "second", "third"}
	inWays(t, func(t *testing.T, r *rig) {
		r.putPolicy(sharingSlowRoute(accounts...))
		pass(time.Second)
		for i, name := range accounts {
			r.bind(name, smpp.Transmitter).submits(fmt.Sprint("知", i), 40)
		}
		r.Resume()
		pass(15 * time.Second)
		order := r.order(func(c provider.Call) string { return strings.Trim(c.Recipients[0].Params, `{"content:}`) })
		for i, name := range accounts {
			if got := strings.Count(order, fmt.Sprint(i)); got < 9 {
				t.Errorf("account %s has %d calls, want about 10; order: %s", name, got, order)
			}
		}
	})
}
