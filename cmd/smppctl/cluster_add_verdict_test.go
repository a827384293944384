package main

import (
	"strings"
	"testing"
)

func TestClusterJoinNamesTheUnreachedLeader(t *testing.T) {
	n, addr := newClusterNode(t, map[string][]string{
		"/v1/cluster": {statusOf(t, threeNodeCluster(false))}, "/v1/cluster/join": {`200 {"node":"n3"}`},
		"/v1/cluster/readiness": {`200 [{"node":"n3","unreachable":["n2"]}]`},
	})
	const want = "it cannot reach the leader n2 at 10.0.0.2:7775"
	if _, err := n.run(t, addr, "join", "n3", "10.0.0.3:7775", "--within", "1ms"); !strings.Contains(err, want) {
		t.Errorf("error = %q, want %q", err, want)
	}
}
