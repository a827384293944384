package console

import "testing"

func TestThrottlingProblemPointsOutAMissingQPS(t *testing.T) {
	const hint = "Route r is being throttled"
	for problem, want := range map[string]string{"ApiThrottles": hint, "RouteFails": "!" + hint} {
		s := site{problems: problemsNamed(problem), withoutQPS: []string{"r", "idle"}}
		wantTexts(t, problem, s.open(t, "/routes"), want, "!Route idle")
	}
}
