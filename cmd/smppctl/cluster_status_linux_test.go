package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestClusterStatusShowsProgramsOnATerminal(t *testing.T) {
	t.Parallel()
	const program = "0.22.0+20270105090000 0123456789ab"
	out, _ := clusterStatusOnTerminal(t, program, 100)
	wantParts(t, out, "VERSION PROGRAM\n", "- 2 0.9.0\n", "-12ms 2 "+program+"\n", "unknown unknown\n")
}

func TestClusterStatusDoesNotWaitForASilentMember(t *testing.T) {
	t.Parallel()
	for _, heardMS := range []int64{-1, 3001} {
		out, requests := clusterStatusOnTerminal(t, "0.9.0", heardMS)
		wantParts(t, out, "CLOCK VERSION\n")
		if strings.Contains(requests, "/readiness") {
			t.Errorf("requests = %s; want none that waits for the members", requests)
		}
	}
}

// clusterStatusOnTerminal shows a cluster in which n2 runs program, and n3 responded heardMS ago.
func clusterStatusOnTerminal(t *testing.T, program string, heardMS int64) (out, requests string) {
	t.Helper()
	c := threeNodeCluster(true)
	c.Members[2].HeardMS = heardMS
	node, addr := newClusterNode(t, map[string][]string{
		"/v1/cluster":           {statusOf(t, c)},
		"/v1/cluster/readiness": {`200 [{"node":"n2","version":"` + program + `"},{"node":"n1","version":"0.9.0"},{"node":"n3"}]`},
	})
	n := &devNode{t: t, command: func(args string) *exec.Cmd { return exec.Command("smppctl", strings.Fields(args)...) }}
	out = strings.ReplaceAll(n.onTerminal("cluster status --lang en --http "+addr), "\r", "")
	node.mu.Lock()
	defer node.mu.Unlock()
	return out, strings.Join(node.requests, ", ")
}
