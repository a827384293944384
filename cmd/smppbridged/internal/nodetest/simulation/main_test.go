package simulation

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"
)

var (
	seeds   = flag.Uint64("seeds", 0, "run this many seeds instead of the fixed ones")
	from    = flag.Uint64("from", 1, "the first of these seeds")
	oneSeed = flag.Uint64("seed", 0, "run one seed in this process")
	logFile = flag.String("log", "", "with -seed: write the nodes' logs to this file")
)

// fixedSeeds run in every test of the project. TestFixedSeedsCoverTheFeatures guards their choice.
// In seed 58, replies meet a power loss and snapshots.
var fixedSeeds = []uint64{9, 10, 42, 53, 55, 58}

// TestSimulation runs each seed in a process of its own, and stops at the first failure. A panic or
// a leaked goroutine then still names its seed, and yamux's pool of timers serves only one bubble.
func TestSimulation(t *testing.T) {
	if *oneSeed != 0 {
		dir := dataDir(t)
		synctest.Test(t, func(t *testing.T) {
			c := simulate(t, drawWorld(*oneSeed), dir)
			t.Logf("the judge's reach:\n%v", &c.Reach)
			check(os.WriteFile(filepath.Join(dir, coverageFile), must(json.Marshal(c)), 0o600))
		})
		return
	}
	list := fixedSeeds
	if *seeds > 0 {
		list = nil
		for i := range *seeds {
			list = append(list, *from+i)
		}
	}
	g, ctx := errgroup.WithContext(t.Context())
	g.SetLimit(runtime.GOMAXPROCS(0))
	runs := make([]coverage, len(list))
	for i, seed := range list {
		dir := dataDir(t)
		g.Go(func() error {
			defer os.RemoveAll(dir)
			if err := runSeed(ctx, t, seed, dir); err != nil {
				return err
			}
			return json.Unmarshal(must(os.ReadFile(filepath.Join(dir, coverageFile))), &runs[i])
		})
		if ctx.Err() != nil {
			break
		}
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	checkReach(t, runs)
	checkHandoverIsReached(t, runs)
	checkStreamIsReached(t, runs)
	checkExportsAreReached(t, runs)
}

const (
	coverageFile = "coverage.json" // in a seed's folder
	fullSweep    = 30              // with this many seeds, the reach no longer depends on a few stormy worlds
)

func checkReach(t *testing.T, runs []coverage) {
	var sum reach
	for _, r := range runs {
		sum.add(r.Reach)
	}
	t.Logf("the judge's reach in %d seeds:\n%v", len(runs), &sum)
	if weak := sum.weak(); len(runs) >= fullSweep && len(weak) > 0 {
		t.Errorf("these promises were checked for fewer than half of their messages: %q", weak)
	}
}

func checkHandoverIsReached(t *testing.T, runs []coverage) {
	var cuts, handovers int
	for _, r := range runs {
		cuts += r.APICuts
		handovers += r.Handovers
	}
	t.Logf("in %d of %d cuts from the API, the leader handed over and its successor sent", handovers, cuts)
	if expected := *seeds == 0 || len(runs) >= fullSweep; expected && handovers == 0 {
		t.Error("no seed has reached a handover")
	}
}

func checkStreamIsReached(t *testing.T, runs []coverage) {
	faults := 0
	for _, r := range runs {
		faults += r.FaultsInStreams
	}
	t.Logf("%d faults struck the leader during a stream of submits", faults)
	if len(runs) >= fullSweep && faults == 0 {
		t.Error("no seed has reached a fault during a stream")
	}
}

func TestFixedSeedsCoverTheFeatures(t *testing.T) {
	features := []feature{slowRoutes, internalErrors, keptTexts, apiCut, slowDisks}
	for _, c := range chances {
		features = append(features, c.feature)
	}
	for _, f := range features {
		if !slices.ContainsFunc(fixedSeeds, func(seed uint64) bool { return drawWorld(seed).has(f) }) {
			t.Errorf("no fixed seed has %s", f)
		}
	}
}

func runSeed(ctx context.Context, t *testing.T, seed uint64, dir string) error {
	logs := filepath.Join(dir, "nodes.log")
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestSimulation$", "-test.timeout=5m", fmt.Sprint("-seed=", seed), "-log="+logs)
	// Fake time moves only when all goroutines wait, so further processors would mostly spin.
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=800", dirVariable+"="+dir)
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil { // Another seed has failed.
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("seed %d: %w\n%s\nthe world:\n%s\nthe nodes' logs: %s\nrepeat it with: make simulate FROM=%d SEEDS=1",
			seed, err, out, drawWorld(seed), keepLogs(logs, seed), seed)
	}
	used := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	t.Logf("seed %d passed in %v of processor time", seed, used.Round(10*time.Millisecond))
	return nil
}

// keepLogs copies the logs of a failed seed to a file that outlasts the test, because the failure may
// not repeat. It returns the file's name, or why there is none.
func keepLogs(logs string, seed uint64) string {
	lines, err := os.ReadFile(logs)
	if err != nil {
		return err.Error()
	}
	kept := must(os.CreateTemp("", fmt.Sprintf("smppbridge-seed-%d-*.log", seed)))
	defer kept.Close()
	must(kept.Write(lines))
	return kept.Name()
}

// dirVariable passes a seed's folder to its process, so that the folder is removed after a crash too.
const dirVariable = "SMPPBRIDGE_SIMULATION_DIR"

// dataDir returns a folder for the nodes' files. It prefers memory, where a sync costs nothing.
func dataDir(t *testing.T) string {
	if dir := os.Getenv(dirVariable); dir != "" {
		return dir
	}
	dir, err := os.MkdirTemp("/dev/shm", "smppbridge-simulation-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}
