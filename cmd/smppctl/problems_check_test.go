package main

import "testing"

func TestExitCodeOfProblems(t *testing.T) {
	const warning = `{"name":"SmppbridgeBraked","severity":"warning","pending":true}`
	const serious = `{"name":"SmppbridgeNoLeader","severity":"serious"}`
	for response, want := range map[string]int{
		`200 {"problems":[]}`:                                0,
		`200 {"problems":[],"notes":[` + warning + `]}`:      0,
		`503 {"error":"starting"}`:                           1,
		`200 {"problems":[` + warning + `]}`:                 2,
		`200 {"problems":[],"unanswered":["n2"]}`:            2,
		`200 {"problems":[` + serious + `,` + warning + `]}`: 3,
	} {
		_, addr := newClusterNode(t, map[string][]string{"/v1/problems": {response}, "/v1/cluster": {`200 {}`}})
		for _, format := range []string{"--json=false", "--json"} {
			if _, err := runCommand(t, "", "problems", "--check", format, "--http", addr); exitCode(err) != want {
				t.Errorf("%s with %s: exit code = %d (%v), want %d", response, format, exitCode(err), err, want)
			}
		}
		if _, err := runCommand(t, "", "problems", "--http", addr); err != nil && want != 1 {
			t.Errorf("%s without --check: error = %v", response, err)
		}
	}
}
