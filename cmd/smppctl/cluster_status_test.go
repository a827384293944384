package main

import (
	"strings"
	"testing"
)

func TestClusterStatusWarnsAboutSilentMembers(t *testing.T) {
	c := threeNodeCluster(true)
	c.Members[2].HeardMS = 8000
	_, addr := newClusterNode(t, map[string][]string{"/v1/cluster": {statusOf(t, c)}})
	var stdout, stderr strings.Builder
	root := newRoot()
	root.SetArgs([]string{"cluster", "status", "--http", addr})
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	const want = "warning: n3 does not respond to n1; it is down or unreachable\n"
	if err := root.ExecuteContext(t.Context()); err != nil || stderr.String() != want {
		t.Errorf("stderr = %q, error = %v; want %q and no error", &stderr, err, want)
	}
}
