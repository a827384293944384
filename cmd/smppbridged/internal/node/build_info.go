package node

import (
	"runtime"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/cmd/internal/buildinfo"
)

// newBuildInfo returns the metric that reports the program's version.
func newBuildInfo() prometheus.Collector {
	release, revision, _ := strings.Cut(buildinfo.Version(), " ")
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name:        "smppbridge_build_info",
		Help:        "Always 1. The labels name the program's version, its commit and its Go version.",
		ConstLabels: prometheus.Labels{"version": release, "revision": revision, "goversion": runtime.Version()},
	}, func() float64 { return 1 })
}
