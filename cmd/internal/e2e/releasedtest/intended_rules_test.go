package releasedtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A difference is an entry of the list in intended_test.go.
type difference struct {
	reason  string
	last    string // the last release with the old behaviour; the entry also holds for earlier ones
	kinds   []kind
	upgrade string             // words from the line in upgrade.md that tells the users
	applies func(outcome) bool // selects the affected cases
}

// maxShare is the greatest share of all cases that an entry may cover.
const maxShare = 0.1

// An intendedList applies the entries, and remembers which of them were needed.
type intendedList struct {
	releases []build
	used     map[string]bool // by reason
}

func newIntendedList(t *testing.T, releases []build) *intendedList {
	t.Helper()
	l := &intendedList{releases, map[string]bool{}}
	for _, d := range intended {
		if d.reason == "" || len(d.kinds) == 0 || d.upgrade == "" || d.applies == nil || l.index(d.last) < 0 {
			t.Fatalf("the intended difference %q needs all its fields, and a release in last", d.reason)
		}
	}
	return l
}

func (l *intendedList) index(commit string) int {
	return slices.IndexFunc(l.releases, func(b build) bool { return b.commit == commit })
}

// reasonFor returns the reason of the entry that allows a difference from a release, or "".
func (l *intendedList) reasonFor(commit string, k kind, o outcome) string {
	for _, d := range intended {
		if slices.Contains(d.kinds, k) && l.index(commit) <= l.index(d.last) && d.applies(o) {
			l.used[d.reason] = true
			return d.reason
		}
	}
	return ""
}

func (l *intendedList) wantNarrow(t *testing.T, outcomes []outcome) {
	t.Helper()
	for _, d := range intended {
		covered := slices.DeleteFunc(slices.Clone(outcomes), func(o outcome) bool { return !d.applies(o) })
		if float64(len(covered)) > maxShare*float64(len(outcomes)) {
			t.Errorf("the intended difference %q covers %d of %d cases: make it narrower", d.reason, len(covered), len(outcomes))
		}
	}
}

// wantDocumented checks that upgrade.md tells the users of each difference that has occurred.
func (l *intendedList) wantDocumented(t *testing.T) {
	t.Helper()
	page := workingTree().file(t, "cmd/manual/en/upgrade.md")
	for _, d := range intended {
		// The page has the newest section first, and users read down to that of their version.
		heading := fmt.Sprintf("\n## From cluster version %d\n", l.releases[l.index(d.last)].version)
		newer, rest, _ := strings.Cut(page, heading)
		own, _, _ := strings.Cut(rest, "\n## ")
		switch notes := strings.Join(strings.Fields(newer+" "+own), " "); {
		case !l.used[d.reason]:
			t.Logf("no case shows the intended difference %q", d.reason)
		case !strings.Contains(notes, d.upgrade):
			t.Errorf("upgrade.md lacks the words %q for the intended difference %q", d.upgrade, d.reason)
		}
	}
}
