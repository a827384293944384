package main

import (
	"testing"

	"smppbridge/store"
)

// The cluster version normally rises once all nodes support a newer version. The option
// cluster.hold_version keeps a new cluster at the version of the first release. If the version
// has already risen, the option does not lower it.
func TestHoldVersion(t *testing.T) {
	t.Parallel()
	s := startSystem(t, func(o *options) { o.Cluster.HoldVersion = true })
	s.eventually("the cluster reaches the first release's version", func() bool { return s.store.ClusterVersion() >= store.FirstReleaseVersion })
	if got := s.store.ClusterVersion(); got != store.FirstReleaseVersion {
		t.Fatalf("cluster version = %d, want %d", got, store.FirstReleaseVersion)
	}
	for _, hold := range []bool{false, true} {
		s.stop()
		s.opts.Cluster.HoldVersion = hold
		s.start()
		s.eventually("the cluster has the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
	}
}
