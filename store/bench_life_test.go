package store

import (
	"path/filepath"
	"testing"
)

// BenchmarkLifecycle measures the five store commands that every message needs: Accept, Begin,
// Finish, Report and Delivered. The commands record one API call per message. The measured time
// includes building and encoding the commands. It excludes fsync and writing the journal's
// files.
func BenchmarkLifecycle(b *testing.B) {
	b.Run("plain", lifeLoad{messages: 100}.run)
	b.Run("steps", lifeLoad{messages: 100, steps: true}.run)
	b.Run("observed", lifeLoad{messages: 100, steps: true, observed: true}.run)
	b.Run("purge", lifeLoad{messages: 100, steps: true, purge: true}.run)
	b.Run("staged", lifeLoad{messages: 100, steps: true, staging: true}.run)
	b.Run("small", lifeLoad{messages: 5, steps: true}.run)
}

// A lifeLoad is one variant of BenchmarkLifecycle.
type lifeLoad struct {
	messages int  // number of messages in each command
	steps    bool // whether to record message changes for the journal
	observed bool // whether a PhoneObserver gets each result, as on a node
	purge    bool // whether to delete old messages
	staging  bool // whether five commands share one commit
}

type idleObserver struct{}

func (idleObserver) Wants([]byte) bool   { return true }
func (idleObserver) Observe(PhoneResult) {}

func (load lifeLoad) run(b *testing.B) {
	s, err := Open(filepath.Join(b.TempDir(), "state"), Options{ClusterID: "bench", NoSync: true})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	if load.steps {
		ReportSteps(s, false, func(*StepBatch) error { return nil })
	}
	if load.observed {
		ObservePhones(s, idleObserver{})
	}
	l := &lifecycleDriver{b: b, s: s, now: 1700000000000, staging: load.staging}
	b.ReportAllocs()
	start := cpuTime(b)
	for round := 1; b.Loop(); round++ {
		numbers := l.accept(load.messages)
		ids := l.begin(numbers)
		l.finish(ids)
		l.report(numbers, ids)
		l.delivered(load.messages)
		if load.purge && round%20 == 0 {
			l.apply(&Purge{Before: l.now - 500})
		}
		if err := s.Commit(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(cpuTime(b)-start)/float64(b.N*load.messages), "cpu-ns/message")
}
