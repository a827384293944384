package main

import (
	"testing"

	"smppbridge/store"
)

// TestHoldVersion: cluster.hold_version keeps the first release's version, and does no harm after the version has risen.
func TestHoldVersion(t *testing.T) {
	t.Parallel()
	s := startSystem(t, func(o *options) { o.Cluster.HoldVersion = true })
	s.eventually("the version is raised", func() bool { return s.store.ClusterVersion() >= store.FirstReleaseVersion })
	if got := s.store.ClusterVersion(); got != store.FirstReleaseVersion {
		t.Fatalf("cluster version %d, want %d", got, store.FirstReleaseVersion)
	}
	for _, hold := range []bool{false, true} {
		s.stop()
		s.opts.Cluster.HoldVersion = hold
		s.start()
		s.eventually("the latest version is in force", func() bool { return s.store.ClusterVersion() == store.Version })
	}
}
