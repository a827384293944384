package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestClusterStatusShowsProgramsOnATerminal(t *testing.T) {
	t.Parallel()
	for reported, want := range map[string]string{
		"0.8.0+20270105090000 0123456789ab":                     "0.8.0+20270105090000 0123456789ab",
		"v0.0.0-20261201090000-0123456789ab+dirty 0123456789ab": "0.0.0+dirty 0123456789ab",
		"(devel)": "0.0.0",
	} {
		_, addr := newClusterNode(t, map[string][]string{
			"/v1/cluster":           {statusOf(t, threeNodeCluster(true))},
			"/v1/cluster/readiness": {`200 [{"node":"n2","version":"` + reported + `"},{"node":"n1","version":"0.9.0"},{"node":"n3"}]`},
		})
		n := &devNode{t: t, command: func(args string) *exec.Cmd { return exec.Command("smppctl", strings.Fields(args)...) }}
		out := strings.ReplaceAll(n.onTerminal("cluster status --lang en --http "+addr), "\r", "")
		wantParts(t, out, "VERSION PROGRAM\n", "- 2 0.9.0\n", "-12ms 2 "+want+"\n", "never unknown unknown unknown unknown\n")
	}
}
