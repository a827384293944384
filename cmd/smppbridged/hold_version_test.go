package main

import (
	"testing"

	"smppbridge/store"
)

// A cluster normally raises its version once all nodes support a newer one. With the option
// cluster.hold_version, it stays at the version of the first release. Setting the option later
// does not lower the version again.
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
