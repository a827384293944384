package clustercmd

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
)

// n3 is the new node. n2 leads.
func TestVerdictOfClusterAdd(t *testing.T) {
	const survives = "The cluster survives the loss of one node."
	apart := func(s *survey, from int, to string) {
		s.readiness[from].Unheard, s.readiness[from].Unreachable = []string{to}, []string{to}
	}
	for _, tt := range []struct {
		name          string
		change        func(s *survey)
		outcome, says string
	}{
		{"all is well", func(*survey) {}, "ends", survives},
		{"a link is unknown", func(s *survey) { s.readiness[0].Unheard = []string{"n3"} }, "waits", "n1 has not reached n3 at 10.0.0.3:7775"},
		{"no link from the new node", func(s *survey) { apart(s, 2, "n1") }, "fails", "n3 cannot reach n1 at 10.0.0.1:7775"},
		{"no link to the new node", func(s *survey) { apart(s, 0, "n3"); s.readiness[2].Ready = noResponse }, "fails", "n1 cannot reach n3"},
		{"no link between others", func(s *survey) { apart(s, 0, "n2") }, "ends", "warning: n1 cannot reach n2"},
		{"the new node has died", func(s *survey) { s.readiness[2].Ready = noResponse }, "waits", "n3 has no vote or is not ready"},
		{"a dead member", func(s *survey) {
			s.readiness[1].Ready, s.readiness[2].Unheard = noResponse, []string{"n2"}
		}, "ends", "smppctl cluster remove n2"},
		{"a drained member", func(s *survey) { s.readiness[0].Ready = "drained" }, "ends", "n1 accepts no messages (drained)"},
		{"a member without a vote", func(s *survey) { s.Members[0].Voter = false }, "ends", "n1 has no vote"},
		{"two members", func(s *survey) { s.Members = s.Members[1:] }, "ends", ""},
		{"no way to the leader", func(s *survey) {
			apart(s, 2, "n2")
			s.Members[2].Voter = false
		}, "waits", "n3 cannot reach the leader n2 at 10.0.0.2:7775"},
		{"no way to the only voter", func(s *survey) {
			apart(s, 2, "n2")
			s.Node, s.Members[0].Voter, s.Members[2].Voter = "n2", false, false
		}, "waits", "--advertise"},
	} {
		s := survey{Cluster: adminapi.Cluster{Node: "n1", Leader: "n2", Members: []adminapi.Member{
			{ID: "n1", Addr: "10.0.0.1:7775", Voter: true},
			{ID: "n2", Addr: "10.0.0.2:7775", Voter: true, Leader: true},
			{ID: "n3", Addr: "10.0.0.3:7775", Voter: true},
		}}}
		for _, m := range s.Members {
			s.readiness = append(s.readiness, adminapi.Readiness{Node: m.ID, Ready: "ready"})
		}
		tt.change(&s)
		var out strings.Builder
		a := clusterAdd{cmd: newClusterAdd(), nodes: []newNode{{"n3", "10.0.0.3:7775"}}}
		a.cmd.SetOut(&out)
		a.cmd.SetErr(&out)
		if err := a.cmd.Flags().Set("lang", "en"); err != nil {
			t.Fatal(err)
		}
		outcome, err := "waits", a.canJudge(&s)
		if err == nil {
			outcome = "ends"
			if err = a.judge(&s); err != nil {
				outcome = "fails"
			}
		}
		said := fmt.Sprint(&out, err)
		if outcome != tt.outcome || !strings.Contains(said, tt.says) {
			t.Errorf("%s: add %s with %q, want that it %s with %q", tt.name, outcome, said, tt.outcome, tt.says)
		}
		for _, rare := range []string{survives, "--advertise"} {
			if tt.says != rare && strings.Contains(said, rare) {
				t.Errorf("%s: add says %q", tt.name, rare)
			}
		}
	}
}
