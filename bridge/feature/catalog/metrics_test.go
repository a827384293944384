package catalog

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
)

func TestReconcileMetricsLint(t *testing.T) {
	reg := prometheus.NewRegistry()
	newReconcileMetrics(reg).show(&Reconciled{Day: "20000101", Account: "a", Kinds: []KindCount{{Kind: provider.KindAll}}})
	if problems, err := testutil.GatherAndLint(reg); err != nil || len(problems) > 0 {
		t.Errorf("metric lint problems = %v, error = %v; want none", problems, err)
	}
}
