package store

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
)

var walkSeeds = flag.Uint64("walk.seeds", 0, "the number of seeds of TestRandomWalk; 0 means 100, or 4 with -short")

const walkSteps = 800

// TestRandomWalk applies a random mix of all commands to two stores. An error of Apply would stop
// every member of a cluster, so neither store may fail, and their states must agree. Unlike
// TestInvariants, it needs no model of the commands' effects.
//
// To repeat a seed, use "-run 'TestRandomWalk/^17$' -walk.seeds 18".
func TestRandomWalk(t *testing.T) {
	seeds := uint64(100)
	if *walkSeeds > 0 {
		seeds = *walkSeeds
	} else if testing.Short() {
		seeds = 4
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newRandomWalk(t, seed)
			for range walkSteps {
				w.advanceClock()
				w.apply(w.nextCommand())
			}
			w.apply(&Mark{}) // It adds the counters to the hash.
			w.catchUp()
			if w.h.sum() != w.follower.sum() {
				t.Error("the hashes agree, but the contents of the files differ")
			}
		})
	}
}

func TestEveryKindHasAGenerator(t *testing.T) {
	w := newRandomWalk(t, 0)
	generated := make(map[Kind]bool)
	for _, g := range w.generators() {
		for range 50 * g.weight {
			generated[g.generate().kind()] = true
		}
	}
	for kind, empty := range newCommand {
		if empty != nil && !generated[Kind(kind)] {
			t.Errorf("randomWalk.generators has nothing for kind %d (%T)", kind, empty())
		}
	}
}

// A randomWalk has two stores. That of its driver is like a leader: it has all observers, and
// commits each entry. The follower has none, applies batches, and restarts.
type randomWalk struct {
	*driver
	follower  *harness
	pending   []Entry // not yet applied by the follower
	weighted  []func() Command
	lateParts []Message // of concatenated messages, for later Accept commands
	skipped   AttemptID // by the last Skip
}

func newRandomWalk(t *testing.T, seed uint64) *randomWalk {
	w := &randomWalk{
		driver:   &driver{h: newHarness(t), rnd: rand.New(rand.NewPCG(seed, 7)), inc: 1},
		follower: newHarness(t),
	}
	for _, g := range w.generators() {
		for range g.weight {
			w.weighted = append(w.weighted, g.generate)
		}
	}
	observeEverything(w.h.Store, "n1")
	version := uint64(Version)
	if seed%4 == 3 { // This cluster is upgraded during the walk.
		const firstRelease = 3
		version = uint64(firstRelease + w.pick(Version-firstRelease))
	}
	w.apply(&Genesis{ClusterID: "test", Lineage: w.lineage()})
	w.apply(&Raise{Version: version})
	w.apply(&Lead{Node: "n1"})
	return w
}

func (w *randomWalk) advanceClock() {
	const hour = 3600_000
	if w.chance(60) {
		w.h.now += w.rnd.Int64N(2000)
	}
	if w.pick(200) == 0 {
		w.h.now += oneOf[int64](w, -hour, hour, 25*hour, 40*24*hour)
	}
}

// nextCommand returns a command that the cluster version allows.
func (w *randomWalk) nextCommand() Command {
	for {
		if c := oneOf(w, w.weighted...)(); w.allows(Since(c)) {
			return c
		}
	}
}

func (w *randomWalk) allows(version uint64) bool { return w.h.ClusterVersion() >= version }

func (w *randomWalk) apply(c Command) {
	if begin, ok := c.(*Begin); ok {
		defer WatchBegin(w.h.Store, "n1", begin).Stop()
	}
	w.h.apply(c)
	w.pending = append(w.pending, Entry{Index: w.h.index, Term: 1, Command: Encode(w.h.now, c)})
	if w.chance(8) {
		w.catchUp()
	}
}

// catchUp applies the pending entries to the follower, and compares the hashes.
func (w *randomWalk) catchUp() {
	_, err := w.follower.Stage(w.pending[:w.pick(len(w.pending)+1)])
	w.must(err)
	if w.chance(25) {
		w.follower.restart() // The staged entries are lost, and replayed below.
	}
	_, err = w.follower.Apply(w.pending)
	w.must(err)
	if w.follower.machine.meta.hash != w.h.machine.meta.hash {
		w.h.t.Fatalf("the hashes differ after entries %d to %d", w.pending[0].Index, w.h.index)
	}
	w.pending = nil
}

func (w *randomWalk) must(err error) {
	if err != nil {
		w.h.t.Helper()
		w.h.t.Fatal(err)
	}
}

func oneOf[T any](w *randomWalk, values ...T) T { return values[w.pick(len(values))] }

// observeEverything registers each kind of observer, because Apply reads further records for them.
func observeEverything(s *Store, node string) {
	ReportSteps(s, true, func(batch *StepBatch) error {
		for _, err := range batch.All() {
			if err != nil {
				return err
			}
		}
		return nil
	})
	SampleSteps(s, everyStep{})
	ObserveFinals(s, node, func(FinalCount) {})
	ReportFinals(s, node, 0, everyFinal{})
	ObservePhones(s, everyPhone{})
	ObserveResults(s, ResultObserver{Handset: func(string, string, int64) {}})
}

type everyStep struct{}

func (everyStep) Selects(StepKind, Number, AttemptID) bool { return true }
func (everyStep) Observe(Step)                             {}
func (everyStep) Adopt(Number, string)                     {}

type everyFinal struct{}

func (everyFinal) Wants(Number, Ending, int64) bool { return true }
func (everyFinal) Receive([]FinalMessage)           {}

type everyPhone struct{}

func (everyPhone) Wants([]byte) bool   { return true }
func (everyPhone) Observe(PhoneResult) {}
