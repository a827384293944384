//go:build linux

package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// newProcess returns a process that runs a shell script.
func newProcess(t *testing.T, script string) *process {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	p := &process{name: "shell", log: log, launch: (*exec.Cmd).Start, args: []string{"sh", "-c", script}}
	t.Cleanup(p.close)
	return p
}

// If a child program exits unexpectedly, the type process records the exit and restarts the
// program.
func TestUnexpectedExitsAreRecorded(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "mark")
	p := newProcess(t, "echo >>"+mark+"; exit 3")
	if err := p.start(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), defaultTimeout)
	defer cancel()
	if err := until(ctx, func() error {
		b, err := os.ReadFile(mark)
		if len(b) < 2 {
			return errRunning
		}
		return err
	}); err != nil {
		t.Fatalf("the program was not restarted: %v", err)
	}
	if list := p.takeEndings(); len(list) == 0 || list[0].err == nil {
		t.Errorf("unexpected exits = %v, want one with an error", list)
	}
}

// A deliberate kill is not recorded as an unexpected exit, and the program stays down.
func TestDeliberateKillIsNotAnUnexpectedExit(t *testing.T) {
	p := newProcess(t, "exec sleep 600")
	if err := p.start(); err != nil {
		t.Fatal(err)
	}
	p.freeze()
	p.kill()
	p.watch.Wait() // wait for the goroutine that could restart the program
	if list := p.takeEndings(); len(list) > 0 || p.cmd != nil {
		t.Errorf("unexpected exits = %v, running = %t; want none and false", list, p.cmd != nil)
	}
}

func TestTerminate(t *testing.T) {
	for _, tt := range []struct {
		name, script string
		ok           bool
	}{
		{"clean exit", "trap 'exit 0' TERM; echo >$0.up; while :; do sleep 0.01; done", true},
		{"with an error", "trap 'exit 1' TERM; echo >$0.up; while :; do sleep 0.01; done", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := newProcess(t, tt.script)
			name := filepath.Join(t.TempDir(), "shell")
			p.args = append(p.args, name) // becomes $0 in the script
			if err := p.start(); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), defaultTimeout)
			defer cancel()
			if err := until(ctx, func() error { _, err := os.Stat(name + ".up"); return err }); err != nil {
				t.Fatal(err)
			}
			if err := p.terminate(ctx, defaultTimeout); (err == nil) != tt.ok {
				t.Errorf("terminate = %v, want success = %t", err, tt.ok)
			}
		})
	}
}
