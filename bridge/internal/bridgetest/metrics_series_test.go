package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge"
	"smppbridge/smpp"
)

func TestIdleMetricsKeyStartsSeriesAtZero(t *testing.T) {
	reg := prometheus.NewRegistry()
	inRig(t, func(t *testing.T, r *rig) {
		r.bind("any", smpp.Transmitter).accepted("hello")
		if strings.Contains(metricsPage(t, reg), `_total{account="otp"`) {
			t.Error("an idle account has a counter although idle_metrics is off")
		}
		r.putPolicy("idle_metrics: true" + promisePolicy)
		pass(time.Second)
		for name, labels := range map[string]string{"submits": `,status="ESME_ROK"`, "duplicates": "", "unmatched": `,reason="no_template"`} {
			if want := fmt.Sprintf(`smppbridge_bridge_%s_total{account="otp"%s} 0`, name, labels); !strings.Contains(metricsPage(t, reg), want) {
				t.Errorf("missing metric line: %s", want)
			}
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}
