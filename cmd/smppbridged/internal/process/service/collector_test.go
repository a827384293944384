package service

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestGCPercent(t *testing.T) {
	for _, tt := range []struct {
		name                             string
		liveMiB, lastLiveMiB, scannedMiB uint64
		want                             int
	}{
		{"before the first collection", 0, 0, 0, 200},
		{"after the first collection", 4, 0, 2, 200},
		{"small heap", 20, 20, 10, 200},
		{"during a password check", 24, 6, 4, 50},
		{"after a password check", 6, 24, 4, 200},
		{"during a very costly password check", 262, 6, 4, 25},
		{"full load", 40, 40, 20, 160},
		{"records of limits", 128, 128, 10, 50},
		{"some opt-outs", 80, 80, 40, 100},
		{"more opt-outs", 96, 96, 70, 100},
		{"very many records", 2000, 2000, 10, 25},
		{"records and some binds", 700, 700, 122, 50},
		{"50,000 binds", 575, 575, 340, 300},
		{"while those binds arrive", 600, 300, 340, 150},
	} {
		if got := gcPercent(tt.liveMiB<<20, tt.lastLiveMiB<<20, tt.scannedMiB<<20); got != tt.want {
			t.Errorf("%s: gcPercent = %d, want %d", tt.name, got, tt.want)
		}
	}
}

func runtimeSetting(name string) uint64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// TuneCollector changes its whole process, so each case runs in a process of its own.
func TestTuneCollector(t *testing.T) {
	const caseEnv = "SMPPBRIDGE_TEST_COLLECTOR"
	awaitPercent := func(want uint64) {
		for runtimeSetting("/gc/gogc:percent") != want { // The flag -test.timeout ends a wait in vain.
			runtime.GC()
		}
	}
	switch os.Getenv(caseEnv) {
	case "default":
		TuneCollector()
		records := make([]byte, 8*minGrowth) // never written, so it takes no memory
		awaitPercent(minGCPercent)
		runtime.KeepAlive(records)
		awaitPercent(cheapGCPercent)
	case "operator":
		TuneCollector()
		percent, limit := runtimeSetting("/gc/gogc:percent"), runtimeSetting("/gc/gomemlimit:bytes")
		if percent != 77 || limit != 1<<40 {
			t.Errorf("percentage = %d, limit = %d; want the operator's 77 and 1 TiB", percent, limit)
		}
	default:
		for name, env := range map[string][]string{"default": nil, "operator": {"GOGC=77", "GOMEMLIMIT=1TiB"}} {
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestTuneCollector$", "-test.timeout", "1m")
			cmd.Env = append(env, caseEnv+"="+name)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%.500s", name, err, out)
			}
		}
	}
}
