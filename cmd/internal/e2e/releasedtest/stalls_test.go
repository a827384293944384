package releasedtest

import "testing"

// Releases before this cluster version never admit more than the rate after a stalled commit.
const firstWithStallCredit = 9

// exceedsRate reports whether the account's rate has no room for the case.
func (c *testCase) exceedsRate() bool {
	waitsForDebt := c.inDebt && c.text != codeText
	return c.overLimit || waitsForDebt
}

// passedAfterStall reports whether a node has sent a case above the rate, as it may after a commit
// of over half a second (see bridge/accept/stall.go). No client can depend on that.
func (o outcome) passedAfterStall(release build) bool {
	byRelease := release.version >= firstWithStallCredit && o.old.sent() != ""
	byNewBuild := o.now.sent() != ""
	return o.exceedsRate() && (byRelease || byNewBuild)
}

func TestStallExcusesOnlyCasesAboveTheRate(t *testing.T) {
	for _, tt := range []struct {
		name     string
		c        testCase
		version  int
		old, now string // what was sent
		compared bool
	}{
		{"the release admits a list", testCase{overLimit: true}, 9, "both", "", false},
		{"the release ignores a debt", testCase{inDebt: true, text: orderText}, 10, "one", "", false},
		{"the new build admits a list", testCase{overLimit: true}, 5, "one", "both", false},
		{"a release without the credit", testCase{overLimit: true}, 8, "both", "", true},
		{"both refuse", testCase{overLimit: true}, 10, "", "", true},
		{"a code is lost during a debt", testCase{inDebt: true, text: codeText}, 10, "one", "", true},
		{"a text within the rate is lost", testCase{text: orderText}, 10, "one", "", true},
	} {
		played := func(sent string) *run {
			r := &run{node: &node{build: build{version: tt.version}}, got: newRecord(), cases: []*testCase{&tt.c}}
			r.got.add(tt.c.number, fact{kind: otherContent}, sent)
			return r
		}
		p := pair{old: played(tt.old), now: played(tt.now), latest: played("")}
		if compared := len(p.outcomes()) == 1; compared != tt.compared {
			t.Errorf("%s: compared = %t, want %t", tt.name, compared, tt.compared)
		}
	}
}
