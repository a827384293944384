package bridgetest

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// This file has what the tests of laws share. Each of them generates scenes, plays them, and judges from
// outside whether a scene breaks a law.

var (
	sceneCount = flag.Uint64("scenes", 0, "number of scenes that each test of laws plays; 0 means its default")
	firstScene = flag.Uint64("first-scene", 0, "seed of the first scene")
	showScenes = flag.Int("show", 0, "number of scenes to shrink and show for each law or limit")
)

// A lawScene is a sequence of steps. The first step describes the configuration. Any other step, and any
// option, can be left out.
type lawScene []sceneStep

// A sceneStep is a verb and its options, such as "send b advert parts".
type sceneStep []string

func (s sceneStep) has(option string) bool { return slices.Contains(s, option) }

// oneOf returns the choice that the step has. The first choice is the default.
func (s sceneStep) oneOf(choices ...string) string {
	return choices[max(0, slices.IndexFunc(choices, s.has))]
}

// back returns how many of the latest SMS or replies the step skips.
func (s sceneStep) back() int {
	choices := []string{"to-last", "to-2nd", "to-3rd"}
	return slices.Index(choices, s.oneOf(choices...))
}

// A stepPattern has a list of choices for each word of a step. The choice "-" leaves the word out, and
// a repeated choice is more likely.
type stepPattern []string

func (p stepPattern) draw(rnd *rand.Rand) (step sceneStep) {
	for _, list := range p {
		choices := strings.Fields(list)
		word := choices[rnd.IntN(len(choices))]
		if word != "-" {
			step = append(step, word)
		}
	}
	return step
}

// A verdict has the name of each law or limit that a scene breaks, with a detail for the report or "".
type verdict map[string]string

func (v verdict) breaks(law string) bool {
	_, isBroken := v[law]
	return isBroken
}

// A scenePlayer plays one scene and judges it.
type scenePlayer func(lawScene) verdict

// A lawTest is a test of laws.
type lawTest struct {
	// scenes is the number of scenes to play without the flag -scenes. Under -short, a tenth are played.
	scenes uint64
	// generate returns the scene of a seed.
	generate func(seed uint64) lawScene
	// withPlayer calls f with a new player, which may use one rig for all of its scenes.
	withPlayer func(t *testing.T, f func(scenePlayer))
	// budgets has the limits that the manual admits, each with the scenes in 10,000 that meet it on
	// average. Any other name in a verdict is a law, which no scene may break.
	budgets map[string]float64
}

// scenesPerPlayer bounds the state that earlier scenes leave in a rig.
const scenesPerPlayer = 100

// run plays the scenes that the flags select. With -v, it counts the scenes that break each law or limit.
func (lt lawTest) run(t *testing.T) {
	t.Logf("%d scenes from seed %d", lt.count(), *firstScene)
	broken := lt.seedsThatBreak(t)
	for _, law := range slices.Sorted(maps.Keys(broken)) {
		seeds := broken[law]
		t.Logf("%s: %d scenes", law, len(seeds))
		if len(seeds) > lt.allowed(law) {
			t.Errorf("%s: %d scenes fail, want at most %d; one is %s", law, len(seeds), lt.allowed(law), lt.describe(t, law, seeds[0]))
		}
		for _, seed := range seeds[:min(*showScenes, len(seeds))] {
			t.Logf("    %s", lt.describe(t, law, seed))
		}
	}
}

// count returns the number of scenes that run plays.
func (lt lawTest) count() uint64 {
	if testing.Short() {
		return cmp.Or(*sceneCount, lt.scenes/10)
	}
	return cmp.Or(*sceneCount, lt.scenes)
}

// seedsThatBreak plays the scenes, and returns the seeds of those that break each law or limit.
func (lt lawTest) seedsThatBreak(t *testing.T) map[string][]uint64 {
	broken := map[string][]uint64{}
	end := *firstScene + lt.count()
	for first := *firstScene; first < end; first += scenesPerPlayer {
		lt.withPlayer(t, func(play scenePlayer) {
			for seed := first; seed < min(first+scenesPerPlayer, end); seed++ {
				for law := range play(lt.generate(seed)) {
					broken[law] = append(broken[law], seed)
				}
			}
		})
	}
	return broken
}

// allowed returns how many of the played scenes may break the law. A limit has a margin of five standard
// deviations, so that any range of seeds passes.
func (lt lawTest) allowed(law string) int {
	mean := lt.budgets[law] * float64(lt.count()) / 10_000
	return int(math.Ceil(mean + 5*math.Sqrt(mean)))
}

// describe returns the seed, its shrunk scene, and the verdict's detail. The scene stays as it is if it
// depends on what earlier scenes left in the rig, such as a route's health.
func (lt lawTest) describe(t *testing.T, law string, seed uint64) (text string) {
	lt.withPlayer(t, func(play scenePlayer) {
		scene := shrinkSteps(lt.generate(seed), func(smaller lawScene) bool { return play(smaller).breaks(law) })
		text = fmt.Sprintf("seed %d: %v %s", seed, scene, play(scene)[law])
	})
	return strings.TrimSpace(text)
}

// shrinkSteps leaves out each step, and then each option, that a scene does not need to fail.
func shrinkSteps(scene lawScene, fails func(lawScene) bool) lawScene {
	try := func(smaller lawScene) {
		if fails(smaller) {
			scene = smaller
		}
	}
	for range 2 {
		for i := len(scene) - 1; i > 0; i-- {
			try(slices.Concat(scene[:i], scene[i+1:]))
		}
	}
	for i := range scene {
		for j := len(scene[i]) - 1; j > 0; j-- {
			smaller := slices.Clone(scene)
			smaller[i] = slices.Concat(scene[i][:j], scene[i][j+1:])
			try(smaller)
		}
	}
	return scene
}
