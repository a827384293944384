package alerts

import (
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
)

// A Fold is a problem with its probable effects. The numbers are indexes into a list of problems.
type Fold struct {
	Lead    int
	Effects []int
}

// CauseFirst arranges problems for people, by the labels "cause" and "follows". The serious causes come
// first, beginning with those that have effects. Otherwise the order stays. Each problem appears once.
func CauseFirst(problems []adminapi.Problem) []Fold {
	var causes []int
	for i, p := range problems {
		if isSeriousCause(p) {
			causes = append(causes, i)
		}
	}
	var leads []int
	effects := map[int][]int{}
	for i := range problems {
		if root := rootCause(problems, causes, i); root == i {
			leads = append(leads, i)
		} else {
			effects[root] = append(effects[root], i)
		}
	}
	var withEffects, withoutEffects, others []Fold
	for _, i := range leads {
		fold := Fold{i, effects[i]}
		switch {
		case len(fold.Effects) > 0:
			withEffects = append(withEffects, fold)
		case isSeriousCause(problems[i]):
			withoutEffects = append(withoutEffects, fold)
		default:
			others = append(others, fold)
		}
	}
	return slices.Concat(withEffects, withoutEffects, others)
}

func isSeriousCause(p adminapi.Problem) bool {
	return p.Severity == adminapi.SeveritySerious && Of(p.Name).Prometheus.Cause != ""
}

// rootCause follows the causes of a problem until one has no cause itself. The catalogue has no cycle.
func rootCause(problems []adminapi.Problem, causes []int, effect int) int {
	for _, cause := range causes {
		if explains(problems[cause], problems[effect]) {
			return rootCause(problems, causes, cause)
		}
	}
	return effect
}

// explains never lets a route, template or node explain the problem of another one. Nor does a template
// explain an account's problem, because the account may not use it.
func explains(cause, effect adminapi.Problem) bool {
	isAboutAnother := cause.Kind == effect.Kind && cause.Object != effect.Object
	mayBeUnrelated := cause.Kind == adminapi.KindTemplate && effect.Kind == adminapi.KindAccount
	follows := strings.Fields(Of(effect.Name).Prometheus.Follows)
	return !isAboutAnother && !mayBeUnrelated && slices.Contains(follows, Of(cause.Name).Prometheus.Cause)
}
