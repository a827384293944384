package service

import (
	"context"
	"errors"
	"log/slog"
	"time"
)

// A Teardown holds the steps that stop a fully or partly started node. The step that was added
// last runs first. Each step has a timeout.
type Teardown struct {
	Log   *slog.Logger
	Steps []Step
}

// A Step stops one component.
type Step struct {
	Name    string
	Timeout time.Duration
	Grace   time.Duration // grace period after the step's context has ended
	stop    func(context.Context) error
}

// defaultGrace is how long the teardown waits for a step after the step's context has ended.
const defaultGrace = 500 * time.Millisecond

var errAbandoned = errors.New("the step timed out and was abandoned")

// Add registers a step with a timeout. The stop function must return when its context ends.
func (t *Teardown) Add(name string, timeout time.Duration, stop func(context.Context) error) {
	t.Steps = append(t.Steps, Step{name, timeout, defaultGrace, stop})
}

// AddSlow is like Add, but takes a grace period instead of using defaultGrace. Use it
// for steps that close files, because these steps must finish even in a forced shutdown.
func (t *Teardown) AddSlow(name string, timeout, grace time.Duration, stop func(context.Context) error) {
	t.Steps = append(t.Steps, Step{name, timeout, grace, stop})
}

// Run runs all steps. A failure or timeout of one step is logged, and the next step still runs.
// Cancelling the context forces the shutdown: each remaining step then gets only its grace
// period.
func (t *Teardown) Run(force context.Context) {
	for i := len(t.Steps) - 1; i >= 0; i-- {
		s := t.Steps[i]
		began := time.Now()
		if err := s.run(force); err != nil {
			t.Log.Error("stop", "step", s.Name, "err", err)
		} else {
			t.Log.Debug("stopped", "step", s.Name, "took", time.Since(began))
		}
	}
	t.Steps = nil
}

// run runs the step and waits for it. After the timeout and the grace period, it abandons the
// step. An abandoned step keeps its resources until the process exits.
func (s Step) run(force context.Context) error {
	ctx, cancel := context.WithTimeout(force, s.Timeout)
	defer cancel()
	done := make(chan error, 1)
	// If the step is abandoned, this goroutine keeps running.
	go func() { done <- s.stop(ctx) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		return err
	case <-time.After(s.Grace):
		return errAbandoned
	}
}

// A StopFunc cancels a goroutine's context. It waits until the goroutine has returned or ctx ends.
type StopFunc func(ctx context.Context) error

// Background runs task in a goroutine until the returned function is called.
func Background(task func(context.Context)) StopFunc {
	running, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		task(running)
	}()
	return func(ctx context.Context) error {
		cancel()
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Wait stops the goroutine without a timeout.
func (stop StopFunc) Wait() { _ = stop(context.Background()) }
