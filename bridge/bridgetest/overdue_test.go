package bridgetest

import (
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/smpp"
)

func TestPromotionsAreNotOverdueBeforeTheirHours(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		after := func(d time.Duration, want float64, what string) {
			t.Helper()
			pass(d)
			if got := r.metric("queue_oldest_seconds"); math.Abs(got-want) > 9 {
				t.Errorf("%s: queue_oldest_seconds = %v, want %v", what, got, want)
			}
		}
		r.putPolicy(lateAdsPolicy())
		e := r.bind("any", smpp.Transmitter)
		e.submits("推a", 5)
		e.accepted("推a", sar(1, 2, 1))
		e.accepted("b", sar(1, 2, 2))
		after(10*time.Minute, 0, "promotions")
		r.putPolicy(waysPolicy)
		after(0, 600, "after the policy moved the sending hours earlier")
		r.putPolicy(lateAdsPolicy())
		e.accepted("批a")
		after(2*time.Minute, 120, "while a notice is queued behind promotions")
		r.Resume()
		after(time.Minute, 0, "after the notice was sent")
		r.Pause()
		after(48*time.Minute, 60, "one minute after the sending hours began")
	}, func(c *bridge.Config) { c.Registerer = prometheus.NewRegistry() })
}
