package releasedtest

import (
	"flag"
	"os"
	"slices"
	"testing"
)

var (
	seed      = flag.Uint64("seed", 1, "seed of the traffic")
	oldCommit = flag.String("old", "", "compare the behaviour only with this release and later ones")
	newCommit = flag.String("new", "", "judge the behaviour of this release instead of the working tree's")
)

// A scene is traffic that has a node to itself.
type scene struct {
	name       string
	policy     string // a file in testdata, without accounts
	accounts   []account
	noOutIDs   bool       // the provider's rows and reports name no call
	hasMetrics bool       // its nodes' metrics are compared, too
	before     func(*run) // optional; it runs before the node starts
	steps      func(*run)
}

// scenes is the whole traffic. In all but the first, two features meet.
var scenes = []*scene{
	{name: "everyday", policy: "policy.yaml", accounts: everydayAccounts, hasMetrics: true, steps: inRounds},
	{name: "catch-alls", policy: "neighbours.yaml", accounts: catchAllAccounts, steps: inRounds},
	{name: "shorten", policy: "shorten.yaml", accounts: shortenAccounts, steps: inRounds},
	{name: "dest_codes", policy: "neighbours.yaml", accounts: destCodeAccounts, steps: inRounds},
	{name: "lists", policy: "neighbours.yaml", accounts: listAccounts, steps: inRounds},
	{name: "rate", policy: "neighbours.yaml", accounts: rateAccounts, steps: inRounds},
	{name: "parts", policy: "neighbours.yaml", accounts: partAccounts, steps: inRounds},
	{name: "lost-calls", policy: "neighbours.yaml", accounts: lostCallAccounts, before: otherProgramSends, steps: inRounds},
	{name: "no-OutIds", policy: "neighbours.yaml", accounts: lostAnswerAccounts, noOutIDs: true, steps: inRounds},
	{name: "refused-batches", policy: "neighbours.yaml", accounts: batchAccounts, before: otherProgramSends, steps: inBatches},
	{name: "drain", policy: "neighbours.yaml", accounts: drainAccounts, steps: inSituations},
	{name: "scripts", policy: "neighbours.yaml", accounts: scriptAccounts, before: prepareScripts, steps: inSituations},
}

func TestBehaviour(t *testing.T) {
	compared, judged := chooseBuilds(t)
	t.Parallel()
	pairs := make([][]pair, len(compared)) // by release and scene
	for i := range pairs {
		pairs[i] = make([]pair, len(scenes))
	}
	t.Run("play", func(t *testing.T) {
		for j, s := range scenes {
			for i, old := range compared {
				t.Run(s.name+"/"+old.commit, func(t *testing.T) {
					t.Parallel()
					pairs[i][j] = s.playBoth(t, old, judged)
				})
			}
		}
	})
	list := newIntendedList(t, allReleases(t))
	for i, old := range compared {
		var played []pair
		for j, p := range pairs[i] {
			p.latest = pairs[len(pairs)-1][j].old
			if p.now != nil && p.latest != nil {
				played = append(played, p)
			}
		}
		outcomes := compare(t, old.commit, played, list)
		// A scene may have failed, or -run may have left it out. Then the shares say nothing.
		if !slices.Contains(pairs[i], pair{}) {
			list.wantNarrow(t, outcomes)
		}
	}
	list.logUnused(t)
}

// chooseBuilds returns the releases that are the reference, and the build that must behave like them.
func chooseBuilds(t *testing.T) (compared []build, judged build) {
	t.Helper()
	compared = slices.DeleteFunc(releases(t), func(b build) bool { return b.version < firstCompared })
	index := func(commit string) int {
		i := slices.IndexFunc(compared, func(b build) bool { return b.commit == commit })
		if i < 0 {
			t.Fatalf("%s is not among the releases that can be compared", commit)
		}
		return i
	}
	judged = workingTree()
	if *oldCommit != "" {
		compared = compared[index(*oldCommit):]
	}
	if *newCommit != "" {
		i := index(*newCommit)
		compared, judged = compared[:i], compared[i]
	}
	if len(compared) == 0 {
		t.Fatalf("no release is left to compare %s with", *newCommit)
	}
	return compared, judged
}

// playBoth plays the scene on a node of a release, and then on a new node.
func (s *scene) playBoth(t *testing.T, old, judged build) pair {
	t.Helper()
	if !slices.ContainsFunc(s.accounts, func(a account) bool { return a.existsAt(old.version) }) {
		return pair{scene: s}
	}
	before := s.play(t, old, old.version)
	var metrics scraped
	if s.hasMetrics {
		metrics = before.metrics()
	}
	before.stop(os.Kill)
	after := s.play(t, judged, old.version)
	if s.hasMetrics {
		compareMetrics(t, old, metrics, after.node)
	}
	return pair{scene: s, old: before, now: after}
}
