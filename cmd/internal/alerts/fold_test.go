package alerts

import (
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// problemsIn reads words such as "RouteFails/main". A final "?" makes the problem a warning.
func problemsIn(words string) (problems []adminapi.Problem) {
	for word := range strings.FieldsSeq(words) {
		word, isWarning := strings.CutSuffix(word, "?")
		name, object, _ := strings.Cut(word, "/")
		p := Of(name).Conditions[0].Problem(object, 1, time.Time{})
		if isWarning {
			p.Severity = adminapi.SeverityWarning
		}
		problems = append(problems, p)
	}
	return problems
}

func TestCauseFirst(t *testing.T) {
	for given, want := range map[string]string{
		"": "",
		"MessagesWait NoReports QueueFails RouteFails/a MessagesFail/x":   "RouteFails/a[MessagesWait NoReports QueueFails MessagesFail/x]",
		"CapReached MessagesWait RouteStopped/a":                          "RouteStopped/a[MessagesWait] CapReached",
		"MessagesWait RouteStopped/a?":                                    "MessagesWait RouteStopped/a?",
		"CapReached RouteFails/a":                                         "RouteFails/a CapReached",
		"MessagesWait NodeDown/n2 RouteFails/a":                           "RouteFails/a[MessagesWait] NodeDown/n2",
		"MessagesWait RouteFails/a RouteFails/b":                          "RouteFails/a[MessagesWait] RouteFails/b",
		"RouteFails/a RouteFails/b RouteStopped/b":                        "RouteStopped/b[RouteFails/b] RouteFails/a",
		"NodeDown/n1 DiskFull/n2 LogBroken/n1 LogBroken/n2":               "DiskFull/n2[LogBroken/n2] NodeDown/n1 LogBroken/n1",
		"NoLeader UpstreamUnbound/a MessagesFail/x":                       "NoLeader[UpstreamUnbound/a MessagesFail/x]",
		"TemplateBlocked/A TemplateDeliversLess/A TemplateDeliversLess/B": "TemplateBlocked/A[TemplateDeliversLess/A] TemplateDeliversLess/B",
		"AccountRefused/x MessagesWait CallsRejected/a TemplateBlocked/A": "TemplateBlocked/A[MessagesWait CallsRejected/a] AccountRefused/x",
		"RouteFails/a LoginsFail/x TextsKept/x":                           "RouteFails/a LoginsFail/x TextsKept/x",
	} {
		words := strings.Fields(given)
		var got []string
		for _, fold := range CauseFirst(problemsIn(given)) {
			var effects []string
			for _, i := range fold.Effects {
				effects = append(effects, words[i])
			}
			got = append(got, strings.TrimSuffix(words[fold.Lead]+"["+strings.Join(effects, " ")+"]", "[]"))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", given, got, want)
		}
	}
}

// A cycle of causes would never end rootCause.
func TestNoCauseFollowsFromItself(t *testing.T) {
	var follow func(a *Alert, chain []string)
	follow = func(a *Alert, chain []string) {
		if slices.Contains(chain, a.Name) {
			t.Fatalf("%s follows from itself: %q", a.Name, chain)
		}
		for _, cause := range All() {
			if explains(adminapi.Problem{Name: cause.Name}, adminapi.Problem{Name: a.Name}) {
				follow(cause, append(chain, a.Name))
			}
		}
	}
	for _, a := range All() {
		follow(a, nil)
	}
}
