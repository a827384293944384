package doctor

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/policytext"
)

func TestSMPPRouteWithoutQPSIsAWarning(t *testing.T) {
	doc := []byte(`routes:
  - {name: api}
  - {name: limited, kind: smpp, endpoint: "127.0.0.1:1", credentials: c, qps: 20}
  - {name: explicit, kind: smpp, endpoint: "127.0.0.1:1", credentials: c, qps: 1000}
  - {name: forgotten, kind: smpp, endpoint: "127.0.0.1:1", credentials: c}
`)
	d := doctor{policy: policytext.Parse(doc), policySource: doc}
	d.checkRouteRates()
	if len(d.findings) != 1 || d.findings[0].Result != Warn || !strings.Contains(d.findings[0].Text, "route forgotten") {
		t.Errorf("findings = %v, want one warning, about the route forgotten", d.findings)
	}
}
