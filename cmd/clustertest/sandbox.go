//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// insideEnv names the environment variable that tells the program that it already runs inside
// the sandbox.
const insideEnv = "SMPPBRIDGE_CLUSTERTEST_INSIDE"

// enter reruns the program in new network, mount and PID namespaces, and returns its exit code.
// When the new process exits or crashes, the kernel removes its devices, mounts and child
// processes.
func enter() (int, error) {
	runtime.LockOSThread() // Linux sends Pdeathsig when the thread that started the child ends, so keep this thread alive
	defer runtime.UnlockOSThread()
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), insideEnv+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID,
		Pdeathsig:  syscall.SIGKILL,
		Setpgid:    true, // the goroutine below forwards Ctrl-C, so the child must not also get it from the terminal
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("%w: create namespaces: %w", errUnsupportedHost, err)
	}
	done := make(chan struct{})
	defer close(done)
	go func() { // the goroutine ends when this function returns
		for {
			select {
			case s := <-signals:
				_ = cmd.Process.Signal(s) // the error is ignored, because the child may have exited already
			case <-done:
				return
			}
		}
	}()
	err := cmd.Wait()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return max(exit.ExitCode(), 1), nil
	}
	return 0, err
}

// setUpSandbox runs inside the sandbox. It makes the mounts private, mounts /proc and brings up the
// loopback device.
func setUpSandbox() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("%w: make mounts private: %w", errUnsupportedHost, err)
	}
	if err := unix.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("%w: mount /proc: %w", errUnsupportedHost, err)
	}
	return loopbackUp()
}
