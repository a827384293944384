//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"
)

// restartPause is the delay before a restart after an unexpected exit.
const restartPause = time.Second

// A process supervises a node's daemon. Like systemd, it restarts the daemon after an
// unexpected exit.
type process struct {
	name   string
	log    *os.File
	launch func(*exec.Cmd) error
	args   []string // the program and its arguments

	mu      sync.Mutex
	cmd     *exec.Cmd     // the running daemon, or nil (guarded by mu)
	exited  chan struct{} // closed when cmd has exited (guarded by mu)
	env     []string      // additional environment variables (guarded by mu)
	wrapper []string      // a command that runs the program (guarded by mu)
	wanted  bool          // whether the daemon should be running (guarded by mu)
	asked   bool          // whether cmd is expected to exit (guarded by mu)
	endings []ending      // unexpected exits (guarded by mu)
	watch   sync.WaitGroup
}

// An ending is an unexpected exit.
type ending struct {
	at  time.Time
	err error
}

// start starts the program. After an unexpected exit, the program is restarted automatically.
func (p *process) start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wanted = true
	if p.cmd != nil {
		return nil
	}
	return p.startLocked()
}

// setEnv sets additional environment variables. They apply from the next start.
func (p *process) setEnv(env ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.env = env
}

// setWrapper sets a command that runs the program. It applies from the next start.
func (p *process) setWrapper(command []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wrapper = command
}

func (p *process) startLocked() error {
	args := slices.Concat(p.wrapper, p.args)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "SMPPBRIDGE_TEST_NO_LOGIN=1") // The test's nodes have no users.
	cmd.Env = append(cmd.Env, p.env...)
	cmd.Stdout, cmd.Stderr = p.log, p.log
	// A separate process group keeps the terminal's Ctrl-C from reaching the daemon.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := p.launch(cmd); err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	exited := make(chan struct{})
	p.cmd, p.exited, p.asked = cmd, exited, false
	_, _ = fmt.Fprintf(p.log, "--- started, pid %d\n", cmd.Process.Pid)
	p.watch.Go(func() { p.await(cmd, exited) })
	return nil
}

// await waits for cmd to exit, and restarts it if the exit was unexpected.
func (p *process) await(cmd *exec.Cmd, exited chan struct{}) {
	err := cmd.Wait()
	_, _ = fmt.Fprintf(p.log, "--- ended: %v\n", cmd.ProcessState)
	p.mu.Lock()
	p.cmd = nil
	again := !p.asked && p.wanted
	if again {
		p.endings = append(p.endings, ending{time.Now(), err})
	}
	p.mu.Unlock()
	close(exited)
	if !again {
		return
	}
	time.Sleep(restartPause)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.wanted && p.cmd == nil {
		_ = p.startLocked() // awaitReady detects a failed start
	}
}

// signal sends s and reports whether the program was running. If the argument "ends" is true,
// the program is expected to exit and is not restarted.
func (p *process) signal(s syscall.Signal, ends bool) (exited <-chan struct{}, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ends {
		p.wanted = false
	}
	if p.cmd == nil {
		return nil, false
	}
	p.asked = p.asked || ends
	// The error is ignored, because the process may have exited already.
	_ = p.cmd.Process.Signal(s)
	return p.exited, true
}

// kill ends the program at once, and waits until it is gone.
func (p *process) kill() {
	if exited, ok := p.signal(syscall.SIGKILL, true); ok {
		<-exited
	}
}

// install replaces the executable. The change applies from the next start.
func (p *process) install(program string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.args[0] = program
}

// freeze suspends the program, and thaw resumes it.
func (p *process) freeze() { p.signal(syscall.SIGSTOP, false) }
func (p *process) thaw()   { p.signal(syscall.SIGCONT, false) }

// errSlowEnd means that a program did not exit in time after SIGTERM.
var errSlowEnd = errors.New("the process did not exit in time")

// terminate sends SIGTERM and waits. It returns an error unless the program exits with 0.
func (p *process) terminate(ctx context.Context, within time.Duration) error {
	p.mu.Lock()
	cmd := p.cmd
	p.mu.Unlock()
	exited, ok := p.signal(syscall.SIGTERM, true)
	if !ok {
		return fmt.Errorf("stop %s: not running", p.name)
	}
	timer := time.NewTimer(within)
	defer timer.Stop()
	select {
	case <-exited:
	case <-timer.C:
		return fmt.Errorf("stop %s: %w", p.name, errSlowEnd)
	case <-ctx.Done():
		return ctx.Err()
	}
	if !cmd.ProcessState.Success() {
		return fmt.Errorf("stop %s: %v", p.name, cmd.ProcessState)
	}
	return nil
}

// takeEndings returns the unexpected exits since the last call.
func (p *process) takeEndings() []ending {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.endings
	p.endings = nil
	return list
}

// expectEnd marks the next exit as expected, so the program is not restarted.
func (p *process) expectEnd() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wanted, p.asked = false, true
}

// close kills the program and waits for the supervising goroutines.
func (p *process) close() {
	p.kill()
	p.watch.Wait()
	_ = p.log.Close()
}
